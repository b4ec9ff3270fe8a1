# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Reads tokens, certificates and kubeconfig files."""

import base64
import json
import os
import re
import ssl
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

from ._errors import Error, log

File = str | os.PathLike[str]
Token = str | Callable[[], str | Awaitable[str]]

_FILE_BYTES_MAX = 1 << 20


def read_text(file: File) -> str:
    """Reads UTF-8 or UTF-16, with or without a byte-order mark."""
    try:
        with open(file, "rb") as stream:
            data = stream.read(_FILE_BYTES_MAX + 1)
    except OSError as error:
        raise Error("invalid_config", 400,
                    f"cannot read {file}: {error.strerror}") from error
    if len(data) > _FILE_BYTES_MAX:
        raise ValueError(f"{file} is larger than 1 MiB")
    try:
        return data.decode(json.detect_encoding(data))
    except UnicodeError:
        raise ValueError(f"{file} is neither UTF-8 nor UTF-16") from None


def checked_token(text: object, origin: object = "the token") -> str:
    if isinstance(text, str) and re.fullmatch(r"[!-~]+", text.strip()):
        return text.strip()
    raise ValueError(f"{origin} must be exactly one token, without spaces")


class TokenFile:
    """Returns the token that a file has now, or else the last that it had."""

    def __init__(self, file: File) -> None:
        self._file = os.path.abspath(file)
        self._token = checked_token(read_text(file), file)
        self._is_pipe = not os.path.isfile(file)  # It can be read only once.
        self._has_failed = False

    def __call__(self) -> str:
        try:
            if not self._is_pipe:
                self._token = checked_token(read_text(self._file), self._file)
            self._has_failed = False
        except (Error, ValueError) as error:
            if not self._has_failed:
                log.warning("keeping the last token: %s", error)
            self._has_failed = True
        return self._token


def trusting(pem: str, origin: object) -> ssl.SSLContext:
    """Returns a context that trusts only these certificates."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # An intermediate authority counts without its root.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    try:
        # Comments between certificates may have other characters.
        text = re.sub(r"\r\n?", "\n", pem).encode("ascii", "ignore").decode()
        context.load_verify_locations(cadata=text)
    except (ssl.SSLError, ValueError):
        raise ValueError(f"{origin} has no certificate in PEM") from None
    return context


def read_kubeconfig(file: File) -> dict[str, Any]:
    """Returns the arguments of `Client` for the current context."""
    text = read_text(file)
    try:
        return _arguments_of(json.loads(text), Path(file))
    except (json.JSONDecodeError, LookupError, TypeError, AttributeError):
        raise ValueError(
            f"{file} is not a kubeconfig in JSON with a current context; "
            "write one with: eventctl kubeconfig -o json") from None


def _arguments_of(config: Any, file: Path) -> dict[str, Any]:
    def find(kind: str, name: str) -> Any:
        return {x["name"]: x[kind] for x in config[f"{kind}s"]}[name]

    context = find("context", config["current-context"])
    cluster = find("cluster", context["cluster"])
    user = find("user", context["user"]) if context.get("user") else {}
    found = {"servers": cluster["server"],
             "namespace": context.get("namespace") or "default"}
    if data := cluster.get("certificate-authority-data"):
        found["ca"] = trusting(base64.b64decode(data).decode(), file)
    elif name := cluster.get("certificate-authority"):
        found["ca"] = file.parent / name
    if name := user.get("tokenFile"):
        found["token_file"] = file.parent / name
    elif token := user.get("token"):
        found["token"] = token
    elif user:
        raise ValueError(f"the user in {file} has no token or tokenFile")
    return found
