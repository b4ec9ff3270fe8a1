# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Converts typed values to JSON, and back."""

import base64
import contextlib
import dataclasses
import enum
import functools
import json
import types
import typing
from collections.abc import Callable
from datetime import date, datetime, time
from decimal import Decimal, InvalidOperation
from typing import Annotated, Any, Literal, NotRequired, Required, Union
from uuid import UUID

_NULL = type(None)


def format_time(moment: datetime) -> str:
    if moment.utcoffset() is None:
        raise ValueError(f"the time {moment} has no zone")
    return moment.isoformat()


def _is_model(kind: Any) -> bool:
    """Recognises a class of Pydantic 2 or 1, without importing Pydantic."""
    return isinstance(kind, type) and (
        hasattr(kind, "model_validate_json")
        or hasattr(kind, "parse_raw") and hasattr(kind, "json"))


def _plain(value: Any) -> Any:
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {x.name: getattr(value, x.name)
                for x in dataclasses.fields(value)}
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, datetime):
        return format_time(value)
    if isinstance(value, time) and value.tzinfo and value.utcoffset() is None:
        raise ValueError(f"the zone of the time {value} needs a date")
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, Decimal) and not value.is_finite():
        raise ValueError(f"the Decimal {value} cannot be sent as JSON")
    if isinstance(value, (UUID, Decimal)):
        return str(value)  # As a number, most readers would round a Decimal.
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if _is_model(type(value)):
        if not hasattr(value, "model_dump_json"):
            return json.loads(value.json(by_alias=True))
        return json.loads(value.model_dump_json(by_alias=True, round_trip=True))
    raise TypeError(f"a {type(value).__name__} cannot be sent as JSON")


def _all_plain(value: Any, path: str) -> Any:
    """Is slower than the encoder, but converts keys and knows the place."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, (list, tuple)):
        return [_all_plain(x, f"{path}[{i}]") for i, x in enumerate(value)]
    if isinstance(value, dict):
        return {_plain_key(key, path): _all_plain(x, f"{path}.{key}")
                for key, x in value.items()}
    try:
        value = _plain(value)
    except TypeError as error:
        raise TypeError(f"{path.lstrip('.') or 'data'}: {error}") from None
    return _all_plain(value, path)


def _plain_key(key: Any, path: str) -> Any:
    if isinstance(plain := _all_plain(key, path), (list, dict)):
        raise TypeError(f"a {type(key).__name__} cannot be a key in JSON")
    return plain


_encoder = json.JSONEncoder(ensure_ascii=False, allow_nan=False,
                            separators=(",", ":"), default=_plain)


def encode(value: object) -> bytes:
    with contextlib.suppress(TypeError):
        return _encoder.encode(value).encode()
    return _encoder.encode(_all_plain(value, "")).encode()


def _decimal(text: str) -> Decimal:
    with contextlib.suppress(InvalidOperation):
        if (number := Decimal(text)).is_finite():
            return number
    raise ValueError(f"{text[:80]!r} is not a decimal number")


# The types that JSON has as text.
_PARSERS: dict[Any, Callable[[str], Any]] = {
    datetime: datetime.fromisoformat, date: date.fromisoformat,
    time: time.fromisoformat, UUID: UUID, Decimal: _decimal,
    bytes: functools.partial(base64.b64decode, validate=True),
}


def alternatives(kind: Any) -> tuple[Any, ...]:
    """Returns the types of a union, or else the type, without wrappers."""
    origin, parts = typing.get_origin(kind), typing.get_args(kind)
    if origin in (Union, types.UnionType):
        return tuple(x for part in parts for x in alternatives(part))
    if origin in (Annotated, Required, NotRequired):
        return alternatives(parts[0])
    if hasattr(kind, "__supertype__"):  # A NewType.
        return alternatives(kind.__supertype__)
    return (_NULL if kind is None else kind,)


def check_kind(kind: Any, path: str = "data",
               above: tuple[Any, ...] = ()) -> None:
    """Raises TypeError if no JSON could be read as `kind`, or a part of it."""
    for one in alternatives(kind):
        if one in above or one is ... or _is_model(one):
            continue
        with contextlib.suppress(ValueError):
            decode(object(), one, path)
        for name, part in _parts_of(one):
            check_kind(part, path + name, (*above, one))


def _parts_of(kind: Any) -> list[tuple[str, Any]]:
    if typing.get_origin(kind) in (list, dict, tuple):
        return [("[]", x) for x in typing.get_args(kind)]
    names = getattr(kind, "_fields", ())
    if dataclasses.is_dataclass(kind):
        names = [x.name for x in dataclasses.fields(kind) if x.init]
    elif hasattr(kind, "__required_keys__"):
        names = kind.__annotations__
    with contextlib.suppress(NameError):  # It may be defined further down.
        return [(f".{x}", _hints_of(kind).get(x, Any)) for x in names]
    return []


def decode(value: Any, kind: Any, path: str = "data") -> Any:
    """Returns parsed JSON as an instance of `kind`.

    Raises ValueError if it does not fit, and TypeError if no JSON could.
    """
    if kind is Any or kind is object or kind is type(value) is bytes:
        return value
    if kind is float and type(value) is int:
        return _convert(float, value, path)
    if kind in (str, int, float, bool, _NULL):
        return _expect(value, kind, path)
    if (kinds := alternatives(kind)) != (kind,):
        return _decode_union(value, kinds, path)
    origin, parts = typing.get_origin(kind) or kind, typing.get_args(kind)
    if origin is Literal:
        if (type(value), value) not in [(type(x), x) for x in parts]:
            raise ValueError(f"{path} must be one of {parts}")
        return value
    if dataclasses.is_dataclass(kind):
        return _decode_fields(_expect(value, dict, path), kind, path)
    if hasattr(kind, "__required_keys__"):  # Also that of typing_extensions.
        return _decode_keys(_expect(value, dict, path), kind, path)
    if origin is list:
        return [decode(x, parts[0] if parts else Any, f"{path}[{i}]")
                for i, x in enumerate(_expect(value, list, path))]
    if isinstance(origin, type) and issubclass(origin, tuple):
        return _decode_tuple(_expect(value, list, path), kind, path)
    if origin is dict:
        keys, values = parts or (Any, Any)
        return {_decode_key(key, keys, path): decode(x, values, f"{path}.{key}")
                for key, x in _expect(value, dict, path).items()}
    if kind is Decimal and type(value) in (int, float):
        value = str(value)
    if kind in _PARSERS:
        return _convert(_PARSERS[kind], _expect(value, str, path), path)
    if isinstance(kind, enum.EnumMeta):
        return _convert(kind, value, path)
    if _is_model(kind):
        return _decode_model(value, kind, path)
    raise TypeError(f"{path}: JSON cannot be read as {kind}")


def _decode_model(value: Any, kind: Any, path: str) -> Any:
    # A strict model takes a text as a time or UUID only if it parses the JSON.
    parse = getattr(kind, "model_validate_json", None) or kind.parse_raw
    return _convert(parse, value if type(value) is bytes else encode(value),
                    path)


def _expect(value: Any, kind: type, path: str) -> Any:
    if type(value) is not kind:  # For isinstance, True is an int.
        found = "null" if value is None else type(value).__name__
        raise ValueError(f"{path} must be {kind.__name__}, not {found}")
    return value


def _convert(make: Any, value: Any, path: str) -> Any:
    try:
        return make(value)
    except (ValueError, OverflowError) as error:
        raise ValueError(f"{path}: {error}") from None


def _decode_union(value: Any, kinds: tuple[Any, ...], path: str) -> Any:
    reasons = []
    for kind in kinds:
        try:
            return decode(value, kind, path)
        except ValueError as error:
            if kind is not _NULL or len(kinds) == 1:
                reasons.append(str(error))
    raise ValueError("; or ".join(reasons))


def _decode_key(key: str, kind: Any, path: str) -> Any:
    path = f"the key {key[:80]!r} of {path}"
    try:
        return decode(key, kind, path)
    except ValueError:
        # In JSON, a key that was a number has become a text.
        for number in int, float:
            with contextlib.suppress(ValueError):
                return decode(number(key), kind, path)
        raise


@functools.lru_cache(maxsize=256)
def _hints_of(kind: Any) -> dict[str, Any]:
    return typing.get_type_hints(kind, include_extras=True)


def _decode_tuple(value: list[Any], kind: Any, path: str) -> Any:
    parts, names = typing.get_args(kind), getattr(kind, "_fields", None)
    if names is not None:  # A NamedTuple.
        parts = tuple(_hints_of(kind).get(x, Any) for x in names)
    elif kind in (tuple, typing.Tuple) or parts[1:] == (...,):
        parts = (parts[0] if parts else Any,) * len(value)
    optional = len(getattr(kind, "_field_defaults", ()))
    if not len(parts) - optional <= len(value) <= len(parts):
        raise ValueError(
            f"{path} must have {len(parts)} items, not {len(value)}")
    items = [decode(x, parts[i], f"{path}[{i}]") for i, x in enumerate(value)]
    return tuple(items) if names is None else kind(*items)


def _decode_keys(value: dict[str, Any], kind: Any, path: str) -> Any:
    """Reads a TypedDict, and leaves out the keys that it does not have."""
    given = {}
    for name, hint in _hints_of(kind).items():
        # `__required_keys__` misses these marks if an annotation is text.
        mark = typing.get_origin(hint)
        if name in value:
            given[name] = decode(value[name], hint, f"{path}.{name}")
        elif mark is Required or (mark is not NotRequired
                                  and name in kind.__required_keys__):
            raise ValueError(f"{path}.{name} is missing")
    return given


def _decode_fields(value: dict[str, Any], kind: Any, path: str) -> Any:
    # Unknown fields are ignored, so that a newer sender can add some.
    given, hints = {}, _hints_of(kind)
    for field in dataclasses.fields(kind):
        name = field.name
        if field.init and name in value:
            given[name] = decode(value[name], hints[name], f"{path}.{name}")
        elif (field.init and field.default is dataclasses.MISSING
              and field.default_factory is dataclasses.MISSING):
            raise ValueError(f"{path}.{name} is missing")
    return kind(**given)
