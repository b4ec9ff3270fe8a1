#!/bin/sh
# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# The handler of ../README.md as a command for `eventctl work`. It waits while
# the folder $1 exists and has no file `released`.
say() { echo "{\"$1\":\"$JOB_ID\"}"; }
wait_in() { while [ -d "$1" ] && [ ! -e "$1/released" ]; do sleep 0.1; done; }

data=$(cat)
case $JOB_ATTEMPT$data in
  1*'"postponeMs"'*)
    echo "Retry-After: $(echo "$data" | jq '.postponeMs / 1000')" >&2
    exit 1 ;;
esac
say began
case $data in
  *'"crash"'*) kill -KILL "$PPID"; exit 1 ;;
  *'"hold"'*) trap 'say cancelled; exit 1' TERM; wait_in "$1" ;;
  *'"hang"'*) trap '' TERM; wait_in "$1" ;;
esac
say 'done'
