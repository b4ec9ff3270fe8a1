# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Builds the package for pip (PEP 517).

With setuptools, pip would need a package index, and would leave build files in
this folder.
"""

import base64
import contextlib
import hashlib
import io
import tarfile
import tomllib
import zipfile
from pathlib import Path

HERE = Path(__file__).parent
PROJECT = tomllib.loads((HERE / "pyproject.toml").read_text("utf-8"))["project"]
NAME = f"{PROJECT['name'].replace('-', '_')}-{PROJECT['version']}"
METADATA = f"""Metadata-Version: 2.1
Name: {PROJECT['name']}
Version: {PROJECT['version']}
Summary: {PROJECT['description']}
License: {PROJECT['license']['text']}
Requires-Python: {PROJECT['requires-python']}
""".encode()
WHEEL = b"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"

# Python has just stored this module's bytecode in the user's clone.
with contextlib.suppress(OSError):
    for cached in HERE.glob("__pycache__/build_backend.*"):
        cached.unlink()
    (HERE / "__pycache__").rmdir()


def read(*more: str) -> dict[str, bytes]:
    return {path.relative_to(HERE).as_posix(): path.read_bytes()
            for pattern in ("eventd/*.py", "eventd/py.typed", *more)
            for path in sorted(HERE.glob(pattern))}


def build_wheel(wheel_directory: str, config_settings: object = None,
                metadata_directory: object = None) -> str:
    info = f"{NAME}.dist-info"
    files = read() | {f"{info}/METADATA": METADATA, f"{info}/WHEEL": WHEEL,
                      f"{info}/LICENSE": (HERE / "LICENSE").read_bytes()}
    name, record = f"{NAME}-py3-none-any.whl", ""
    with zipfile.ZipFile(Path(wheel_directory, name), "w") as wheel:
        for path, content in files.items():
            wheel.writestr(path, content)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest())
            record += f"{path},sha256={digest.decode()[:-1]},{len(content)}\n"
        wheel.writestr(f"{info}/RECORD", f"{record}{info}/RECORD,,\n")
    return name


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    files = read("*.py", "*.toml", "*.md", "LICENSE") | {"PKG-INFO": METADATA}
    name = f"{NAME}.tar.gz"
    with tarfile.open(Path(sdist_directory, name), "w:gz") as archive:
        for path, content in files.items():
            entry = tarfile.TarInfo(f"{NAME}/{path}")
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return name
