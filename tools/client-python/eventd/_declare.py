# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Creates a channel and its Subscription, unless they exist."""

from dataclasses import dataclass
from typing import Any, Literal

from ._cluster import Cluster
from ._codec import encode
from ._errors import Error, log
from ._node import Request

Mode = Literal["shared", "by-key", "exclusive"]

_API = "messaging.knative.dev/v1"


def _ref(channel: str) -> dict[str, str]:
    return {"apiVersion": _API, "kind": "Channel", "name": channel}


def _given(fields: dict[str, Any]) -> dict[str, Any]:
    return {name: x for name, x in fields.items() if x not in (None, {})}


def _contains(found: Any, wanted: Any) -> bool:
    if not isinstance(wanted, dict):
        return bool(found == wanted)
    return all(_contains((found or {}).get(k), x) for k, x in wanted.items())


@dataclass
class Declaration:
    """All names are in `namespace`. Nothing that exists is ever changed."""

    namespace: str
    channel: str
    group: str | None = None
    dead_letter: str | None = None
    name: str | None = None
    mode: Mode | None = None
    start: str = "earliest"
    retry: int | None = None
    job_timeout: float | None = None

    def __post_init__(self) -> None:
        if not self.group and (self.name or self.mode or self._delivery()):
            raise ValueError("the settings of a Subscription need a group")

    async def apply(self, cluster: Cluster,
                    timeout: float | None = None) -> None:
        objects = _Objects(cluster, self.namespace, timeout)
        await objects.create("Channel", {"name": self.channel})
        if self.group is None or await self._is_subscribed(objects):
            return
        if self.dead_letter:
            await objects.create("Channel", {"name": self.dead_letter})
        name = self.name or f"{self.channel}-{self.group}"
        notes = {"eventd.dev/start": self.start, "eventd.dev/mode": self.mode}
        group = {"apiVersion": "eventd.dev/v1", "kind": "Group",
                 "name": self.group}
        await objects.create(
            "Subscription", {"name": name, "annotations": _given(notes)},
            channel=_ref(self.channel), subscriber={"ref": group},
            delivery=self._delivery())
        if not await self._is_subscribed(objects):
            raise Error("conflict", 409, f"the Subscription {name} has another "
                        "channel or subscriber; choose another name")

    def _delivery(self) -> dict[str, Any]:
        seconds, sink = self.job_timeout, self.dead_letter
        return _given({"retry": self.retry,
                       "timeout": seconds and f"PT{round(seconds, 3):g}S",
                       "deadLetterSink": sink and {"ref": _ref(sink)}})

    async def _is_subscribed(self, objects: "_Objects") -> bool:
        """Any name counts: a second Subscription would double each job."""
        for found in (await objects.get("subscriptions"))["items"]:
            spec, metadata = found["spec"], found["metadata"]
            to = spec.get("subscriber", {}).get("ref", {})
            if (spec["channel"]["name"] != self.channel
                    or not _contains(to, {"kind": "Group", "name": self.group})
                    or to.get("namespace") not in (None, "", self.namespace)):
                continue
            mode = metadata.get("annotations", {}).get("eventd.dev/mode")
            if (self.mode not in (None, mode or "shared")
                    or self.name not in (None, metadata["name"])
                    or not _contains(spec.get("delivery"), self._delivery())):
                log.warning("the Subscription %s exists with other settings, "
                            "and keeps them", metadata["name"])
            return True
        return False


class _Objects:
    """The Channels and Subscriptions of a namespace."""

    def __init__(self, cluster: Cluster, namespace: str,
                 timeout: float | None) -> None:
        self._cluster, self._timeout = cluster, timeout
        self._path = f"/apis/{_API}/namespaces/{namespace}/"

    async def get(self, path: str) -> Any:
        request = Request("GET", self._path + path)
        return (await self._cluster.ask(request, self._timeout)).json()

    async def create(self, kind: str, metadata: dict[str, Any],
                     **spec: object) -> None:
        path = f"{self._path}{kind.lower()}s"
        body = encode({"apiVersion": _API, "kind": kind, "metadata": metadata,
                       "spec": _given(spec)})
        # These answers are final, also after an attempt that got none.
        request = Request("POST", path, body=body,
                          accepts=lambda x: x.status in (403, 409))
        answer = await self._cluster.ask(request, self._timeout)
        try:
            answer.checked()
        except Error as error:
            # A worker needs no right to create an object that exists.
            if not (error.type == "already_exists" or error.status == 403
                    and await self._exists(f"{path}/{metadata['name']}")):
                raise

    async def _exists(self, path: str) -> bool:
        request = Request("GET", path, accepts=lambda x: x.status in (403, 404))
        return (await self._cluster.ask(request, self._timeout)).status == 200
