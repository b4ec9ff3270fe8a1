# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""The flags with which Clang's tools read the code as GCC does."""
import subprocess
from pathlib import Path

from passed import ROOT


def gcc_folder() -> Path:
    """Without it, Clang would take the standard library of Debian's GCC."""
    return Path(subprocess.check_output(
        ["g++", "-print-libgcc-file-name"], text=True).strip()).parent


FLAGS = ("-std=c++23", f"--gcc-install-dir={gcc_folder()}", f"-I{ROOT}",
         # Clang 22 rejects how Debian 13's fmt checks format strings.
         "-DFMT_CONSTEVAL=",
         *(f'-DEVENTD_{x}=""' for x in (
             "VERSION", "BIN_DIR", "GOLDEN_DIR", "SAMPLES_DIR",
             "SCENARIO_DIR")))
C_FLAGS = ("-std=c23", f"-I{ROOT}")
