#!/bin/bash
# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Shared by the tests of the archive and the image, which run in the top folder.

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

not_run() {
  echo "NOT RUN: $*"
  exit 77
}

# need_root_and PROGRAM...
need_root_and() {
  local name why
  why=$(unshare --net --pid --fork --mount-proc ip link set lo up 2>&1) \
    || not_run "needs root with CAP_SYS_ADMIN and CAP_NET_ADMIN: $why"
  for name; do
    command -v "$name" >/dev/null || not_run "needs $name"
  done
}

# prints PATTERN COMMAND...: the command succeeds, and its output matches.
prints() {
  local text
  text=$("${@:2}") && [[ $text =~ $1 ]] && return
  echo "wanted '$1' from '${*:2}', but got: ${text:0:2000}" >&2
  return 1
}

# eventually COMMAND...
eventually() {
  local text end=$((SECONDS + 90))
  until text=$("$@" 2>&1); do
    [ $SECONDS -lt $end ] || fail "$*: $text"
    sleep 0.2
  done
}

# Makes build/debian/RELEASE.tar, a bare Debian, unless there is a recent one.
bare_debian() {
  mkdir -p build/debian
  [ -z "$(find build/debian -name "$1.tar" -mtime -7)" ] || return 0
  tools/debian/bootstrap "$1" "build/debian/$1.$$.tar" --quiet
  mv "build/debian/$1.$$.tar" "build/debian/$1.tar"
}

# has_licences DOCS: checks libraries that are static, header-only, shared,
# loaded by another one, and bundled.
has_licences() {
  local name
  for name in raft rocksdb cli11 protozero openssl cyrus-sasl2 gcc; do
    prints "  $name=[0-9]" cat "$1/copyright"
    prints Copyright cat "$1/licences/$name.txt"
  done
  prints preact cat "$1/console-licences.txt"
  prints jsonata cat "$1/transform-licences.txt"
  prints 'linking exception' cat "$1/licences/raft.txt"
  for name in Apache-2.0 GPL-3 LGPL-3; do
    prints Version cat "$1/licences/common/$name"
  done
}

# own_podman FOLDER: keeps the test apart from the user's images and networks.
own_podman() {
  export CONTAINERS_STORAGE_CONF=$1/storage.conf
  export CONTAINERS_CONF=$1/containers.conf
  cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$1/store"
runroot = "$1/run"
END
  cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
[engine]
tmp_dir = "$1/tmp"
lock_type = "file"
runtime = "runc"
events_logger = "file"
[network]
network_config_dir = "$1/networks"
END
}

# remove_podman FOLDER
remove_podman() {
  # podman may have mounted it more than once.
  while mountpoint --quiet "$1/store/overlay"; do
    umount -R "$1/store/overlay" || return
  done
  rm -rf --one-file-system "$1"
}

# import_base RELEASE: makes localhost/base.
import_base() {
  bare_debian "$1"
  podman import --quiet --change 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' \
    "build/debian/$1.tar" localhost/base
}

# Sets $package to TEST_PACKAGE, or to a new package, unless it is set.
need_package() {
  package=${package:-${TEST_PACKAGE-}}
  [ -z "$package" ] || return 0
  DPKG_DEB_COMPRESSOR_LEVEL=1 tools/package
  package=$(echo build/eventd_*.deb)
}

need_compose() {
  PATH=$PATH:$(tools/install/conda docker-compose)
  need_root_and mmdebstrap podman runc podman-compose docker-compose curl jq ip
  docker-compose up --help | grep -- --wait >/dev/null \
    || not_run "needs docker-compose 2 or newer"
  /usr/bin/python3 -c 'import pika' || not_run "needs python3-pika"
  [ -e /usr/lib/podman/aardvark-dns ] || [ -e /usr/lib/cni/dnsname ] \
    || not_run "needs aardvark-dns, or podman's plugin dnsname"
}

# check_chart IMAGE
check_chart() {
  # podman's own limits are higher than some machines allow.
  tests/kubernetes/cluster "$1" --runtime=runc \
    --ulimit=nofile=4096:4096 --ulimit=nproc=4096:4096
}

# check_transform EVENTCTL...: that command must pass its standard input on.
check_transform() {
  "$@" create channel sums
  "$@" apply -f - <<END
apiVersion: eventing.knative.dev/v1alpha1
kind: EventTransform
metadata: {name: sum}
spec:
  jsonata:
    expression: >-
      {"specversion": "1.0", "id": id, "source": source, "type": "sum",
       "data": "sum is " & (data.a + data.b)}
  sink:
    ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: sums}
---
apiVersion: sources.knative.dev/v1
kind: PingSource
metadata: {name: sum}
spec:
  schedule: "* * * * * *"
  contentType: application/json
  data: '{"a": 40, "b": 2}'
  sink:
    ref:
      apiVersion: eventing.knative.dev/v1alpha1
      kind: EventTransform
      name: sum
END
  eventually prints 'sum is 42' "$@" read sums
  "$@" delete pingsource sum
}

# check_image IMAGE FOLDER: its defaults, and its licences, copied to FOLDER.
check_image() {
  local id
  id=$(podman run --detach --pull=never --network=none "$1")
  eventually prints 'ready https://.*:8443' podman logs "$id"
  prints 'uid=10001\(eventd\) gid=10001' podman exec "$id" sh -c id
  prints 'kind.*Config' podman exec "$id" eventctl kubeconfig --admin
  podman exec --interactive "$id" eventctl create user shop <<<a-long-password
  check_transform podman exec --interactive "$id" eventctl
  podman cp "$id:/usr/share/doc/eventd" "$2"
  has_licences "$2"
  podman rm --force --volumes "$id"
  mkdir -m 755 "$2/volume"
  prints 'chown .*10001' sh -c '! "$@" 2>&1' - podman run --rm --pull=never \
    --network=none --volume "$2/volume:/var/lib/eventd" "$1"
}
