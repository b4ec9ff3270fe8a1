# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2154,SC2034
#
# The last part of tools/demo, which sources it: a replay through a Subscription
# whose subscriber checks signatures.

readonly replayed_type=com.github.push

post_unsigned() { # PORT
  unsigned_status=$(curl --silent --output "$work/unsigned" --data '{}' \
    --write-out '%{http_code}' "http://127.0.0.1:$1/")
}

add_signed_subscriber() { # SERVER
  local receiver_port
  receiver_port=$(free_port)
  step "Add the subscriber deploys, which takes only signed requests"
  echo "whsec_$(head -c 32 /dev/urandom | base64)" >"$work/key"
  node tools/demo-parts/receiver.mjs "$work/key" "$receiver_port" \
    >"$work/deploys.1.ndjson" &
  receiver_pid=$!
  sed -e "s/127.0.0.1:9103/127.0.0.1:$receiver_port/" \
    -e "s|whsec_KEY|$(cat "$work/key")|" "$examples/signed.yaml" \
    | "$bin/eventctl" --server "$1" apply -f - | sed 's/^/   /'
  wait_for post_unsigned "$receiver_port" || die "deploys does not start"
  check "its answer to a request without a signature" "$unsigned_status" 401
}

start_replay_through() { # SERVER [FLAG]...
  local filter="type = '$replayed_type'"
  step "Replay the pushes of the last hour to deploys, and to nobody else"
  say "replay --channel $channel --since 1h \\"
  say "  --filter \"$filter\" --through deploys" "${@:2}"
  timeout "$wait_s" "$bin/replay" --server "$1" --channel "$channel" \
    --since 1h --filter "$filter" --through deploys "${@:2}" \
    >"$work/through.log" 2>&1 &
  replay_pid=$!
}

# Waits for the replay, and compares with a file of all the channel's events.
check_replay_through() { # FILE
  local code=0
  wait "$replay_pid" || code=$?
  replay_pid=''
  sed 's/^/   /' "$work/through.log"
  check "exit code of replay" "$code" 0
  grep -F "\"$replayed_type\"" "$1" | ids >"$work/pushes"
  check "pushes that arrived with a valid signature" \
    "$(ids "$work"/deploys.* | comm -12 "$work/pushes" - | wc -l)" \
    "$(wc -l <"$work/pushes")"
  check "other events that arrived" \
    "$(ids "$work"/deploys.* | comm -13 "$work/pushes" - | wc -l)" 0
}
