#!/usr/bin/python3
# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Lists, watches and applies Channels with Kubernetes' client for Python.

Reads the KUBECONFIG of the environment. Debian's Python runs it, because Debian
has the client. Ends with an exception if anything is not as it should be.
"""
import json

from kubernetes import client, config, dynamic, watch  # type: ignore

GROUP, VERSION = "messaging.knative.dev", "v1"
PLACE = (GROUP, VERSION, "default", "channels")


def channel(name: str, **annotations: str) -> dict:
    """The manifest of a Channel."""
    return {
        "apiVersion": f"{GROUP}/{VERSION}",
        "kind": "Channel",
        "metadata": {"name": name, "annotations": annotations},
    }


def names(api: client.CustomObjectsApi) -> list[str]:
    """The names of all Channels in the namespace."""
    found = api.list_namespaced_custom_object(*PLACE)
    return [x["metadata"]["name"] for x in found["items"]]


def changes_from(api: client.CustomObjectsApi, version: str) -> list[str]:
    """What happened to the Channel "python" after a version."""
    seen: list[str] = []
    events = watch.Watch().stream(
        api.list_namespaced_custom_object, *PLACE,
        resource_version=version, timeout_seconds=20)
    for event in events:
        if event["object"]["metadata"]["name"] == "python":
            seen.append(event["type"])
        if event["type"] == "DELETED":
            break
    return seen


def main() -> None:
    """Uses the custom objects, the core and the dynamic API."""
    config.load_kube_config()
    api = client.CustomObjectsApi()
    assert names(api) == []
    api.create_namespaced_custom_object(*PLACE, channel("first"))
    version = api.list_namespaced_custom_object(*PLACE)["metadata"][
        "resourceVersion"]

    api.create_namespaced_custom_object(*PLACE, channel("python"))
    api.patch_namespaced_custom_object(
        *PLACE, "python", {"metadata": {"labels": {"team": "snakes"}}})
    assert names(api) == ["first", "python"]

    channels = dynamic.DynamicClient(client.ApiClient()).resources.get(
        api_version=f"{GROUP}/{VERSION}", kind="Channel")
    body = channel("python", colour="green")
    # Debian 13's client encodes the body itself, and Debian 12's does not.
    encodes = int(client.__version__.split(".")[0]) > 22
    applied = channels.patch(
        body=body if encodes else json.dumps(body), name="python",
        namespace="default", field_manager="test",
        content_type="application/apply-patch+yaml")
    assert applied.metadata.labels.team == "snakes"
    assert applied.metadata.annotations.colour == "green"
    api.delete_namespaced_custom_object(*PLACE, "python")

    seen = changes_from(api, version)
    assert seen[0] == "ADDED" and seen[-1] == "DELETED", seen

    core = client.CoreV1Api()
    core.create_namespaced_secret("default", client.V1Secret(
        metadata=client.V1ObjectMeta(name="python"), string_data={"key": "x"}))
    assert core.read_namespaced_secret("python", "default").data == {
        "key": "eA=="}
    try:
        core.read_namespaced_secret("ruby", "default")
    except client.ApiException as refused:
        assert refused.status == 404 and refused.reason == "Not Found"
    else:
        raise AssertionError("a Secret that was not created was read")


if __name__ == "__main__":
    main()
