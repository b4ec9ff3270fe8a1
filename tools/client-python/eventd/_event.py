# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""A CloudEvent."""

import base64
import contextlib
import uuid
from collections.abc import Callable, Mapping
from dataclasses import KW_ONLY, dataclass, field
from datetime import datetime
from typing import Any, TypeVar, cast

from ._codec import alternatives, decode, format_time
from ._errors import Failure

T = TypeVar("T")

SOURCE = "/eventd-python"
# eventd adds these to what it hands out, and refuses them in a publish.
_OF_SERVER = ("eventdoffset", "eventdtime", "eventdpartition", "eventddead")


@dataclass(slots=True)
class Event:
    """A CloudEvent 1.0. `data` is bytes, or anything that becomes JSON.

    It gets its id when it is made, so you can publish it again after an error.
    """

    type: str
    data: Any = None
    _: KW_ONLY
    source: str = SOURCE
    id: str = field(default_factory=lambda: str(uuid.uuid4()))
    subject: str | None = None
    time: datetime | None = None
    datacontenttype: str | None = None
    dataschema: str | None = None
    extensions: dict[str, Any] = field(default_factory=dict)

    def data_as(self, kind: "Callable[..., T]") -> T:
        """Returns the data as a `kind`, such as a dataclass.

        Raises a `Failure` with the status 400 if it does not fit.
        """
        # eventd hands out text/plain and the like as text, and not in base64.
        if (isinstance(self.data, str) and bytes in alternatives(kind)
                and "json" not in (self.datacontenttype or "json").lower()):
            is_text = str in alternatives(kind)
            return cast(T, self.data if is_text else self.data.encode())
        try:
            data: T = decode(self.data, kind)
        except ValueError as error:
            raise Failure("invalid_argument", str(error), 400) from None
        return data

    @staticmethod
    def from_dict(fields: Mapping[str, Any]) -> "Event":
        """Reads the JSON format of CloudEvents."""
        rest = dict(fields)
        take = rest.pop
        take("specversion", None)
        try:
            event = Event(
                take("type"), take("data", None), source=take("source"),
                id=take("id"), subject=take("subject", None),
                datacontenttype=take("datacontenttype", None),
                dataschema=take("dataschema", None), extensions=rest)
        except KeyError as name:
            raise ValueError(f"the event has no {name}") from None
        if "data_base64" in rest:
            event.data = base64.b64decode(take("data_base64"))
        if "time" in rest:
            # Python has no leap seconds. Such a time stays an extension.
            with contextlib.suppress(ValueError):
                event.time = datetime.fromisoformat(str(rest["time"]).upper())
                del rest["time"]
        return event

    def to_dict(self) -> dict[str, Any]:
        """Returns the JSON format, without the attributes that eventd adds."""
        fields = self._attributes()
        if isinstance(self.data, (bytes, bytearray)):
            fields["data_base64"] = base64.b64encode(self.data).decode()
        elif self.data is not None:
            fields["data"] = self.data
        return fields

    @staticmethod
    def from_sdk(event: Any) -> "Event":
        """Converts a `CloudEvent` of the CloudEvents SDK."""
        return Event.from_dict(
            {**event.get_attributes(), "data": event.get_data()})

    def to_sdk(self, kind: Callable[..., T]) -> T:
        """Converts to `kind`, a `CloudEvent` class of the CloudEvents SDK."""
        attributes = self._attributes()
        # The classes of the SDK's version 2 want a datetime, older ones text.
        if self.time and hasattr(kind, "get_time"):
            attributes["time"] = self.time
        return kind(attributes, self.data)

    def _attributes(self) -> dict[str, Any]:
        own = {
            "specversion": "1.0", "type": self.type, "source": self.source,
            "id": self.id, "subject": self.subject,
            "time": format_time(self.time) if self.time else None,
            "datacontenttype": self.datacontenttype,
            "dataschema": self.dataschema,
        }
        return {name: x for part in (self.extensions, own)
                for name, x in part.items()
                if x is not None and not name.startswith(_OF_SERVER)}
