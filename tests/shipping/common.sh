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
  for name in raft rocksdb cli11 protozero openssl cyrus-sasl2; do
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

# import_base RELEASE: makes localhost/base. "" is this machine's release.
import_base() {
  local release=${1:-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}
  bare_debian "$release"
  podman import --quiet --change 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' \
    "build/debian/$release.tar" localhost/base
}

# check_image IMAGE FOLDER: its defaults, and its licences, copied to FOLDER.
check_image() {
  local id
  id=$(podman run --detach --pull=never --network=none "$1")
  eventually prints 'ready https://.*:8443' podman logs "$id"
  prints 'uid=10001\(eventd\) gid=10001' podman exec "$id" sh -c id
  prints 'kind.*Config' podman exec "$id" eventctl kubeconfig --admin
  podman cp "$id:/usr/share/doc/eventd" "$2"
  has_licences "$2"
  podman rm --force --volumes "$id"
}
