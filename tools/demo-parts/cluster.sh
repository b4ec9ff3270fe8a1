# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2154
#
# The part of tools/demo --cluster, which sources it: three nodes, a publisher
# that knows all of them, and the death of the leader. Sets no traps and makes
# no folder of its own.

readonly pause_ms_max=3000 # What a failover may take at worst.

server_of() { echo "http://127.0.0.$1:${ports[$1]}"; } # NODE
ports=('') links=('') peers=''
for n in 1 2 3; do
  ports[n]=$(free_port "127.0.0.$n")
  links[n]=$(free_port "127.0.0.$n")
  peers+=${peers:+,}$n=127.0.0.$n:${links[n]}
done

start_node() { # NODE
  "$bin/eventd" --listen "127.0.0.$1:${ports[$1]}" \
    --data-dir "$work/data$1" --node-id "$1" \
    --cluster-listen "127.0.0.$1:${links[$1]}" --peers "$peers" \
    >>"$work/eventd$1.log" 2>&1 &
  node_pids[$1]=$!
}
node_is_ready() { # NODE
  curl --silent --fail --output "$work/readyz" "$(server_of "$1")/readyz"
}
wait_node() { wait_for node_is_ready "$1" || die "node $1 does not get ready"; }

# Publishes one event after the other until there is a file `stop`. What has no
# 202 is sent again, with the same id, to the next node. Notes the time (µs) of
# each acknowledgement.
publish_on() {
  local n=1 count=0 id kinds=(push issues pull_request) kind
  while [ ! -e "$work/stop" ]; do
    count=$((count + 1))
    id=$(printf '%06d' "$count")
    kind=${kinds[count % 3]}
    until "$bin/eventctl" --server "$(server_of "$n")" publish "$channel" \
      --type "com.github.$kind" --source "$source" --id "demo-$id" \
      --data "@$examples/events/$kind.json" >>"$work/publish.log" 2>&1; do
      [ ! -e "$work/stop" ] || return 0
      n=$((n % 3 + 1))
    done
    echo "${EPOCHREALTIME//[.,]/} $id" >>"$work/acks"
  done
}
acks() { wc -l 2>/dev/null <"$work/acks" || echo 0; }
has_acks() { [ "$(acks)" -ge "$1" ]; } # EVENTS

# The longest time without an acknowledgement since a moment. Unit: ms.
longest_pause() { # SINCE, in µs
  awk -v since="$1" '
    $1 < since { last = $1; next }
    { if (last && $1 - last > longest) longest = $1 - last; last = $1 }
    END { printf "%d\n", longest / 1000 }' "$work/acks"
}

# Asks a node who leads the channel. Prints nothing where nobody is known to.
leader_by() { # NODE
  local shard path=/apis/messaging.knative.dev/v1/namespaces
  path+=/${channel%/*}/channels/${channel#*/}
  shard=$(curl --silent --fail "$(server_of "$1")$path" \
    | grep -o '"shard": *[0-9]*' | head -n 1 | tr -dc 0-9) || return 1
  curl --silent --fail "$(server_of "$1")/v1/cluster" \
    | grep -o '"shard": *'"$shard"',[^{}]*"leader": *[1-9][0-9]*' \
    | grep -o '[0-9]*$'
}
find_leader() { # NODE
  leader=$(leader_by "$1") && [ -n "$leader" ]
}
kill_leader() {
  { stop "${node_pids[leader]}" KILL; } 2>/dev/null # bash would tell of it
  unset "node_pids[leader]"
}

step "Start three nodes on 127.0.0.1, 127.0.0.2 and 127.0.0.3"
for n in 1 2 3; do
  start_node "$n"
done
for n in 1 2 3; do
  wait_node "$n"
  say "node $n serves at $(server_of "$n")"
done
[ -z "$stay" ] || stay_at "$(server_of 1)"

step "Apply a Channel through node 2, and look at the cluster through node 3"
"$bin/eventctl" --server "$(server_of 2)" apply -f "$examples/channel.yaml" \
  | sed 's/^/   /'
"$bin/eventctl" --server "$(server_of 3)" -o table cluster | sed 's/^/   /'

step "Publish one event after the other, without an end"
publish_on &
publisher_pid=$!
wait_for has_acks 50 || die "nothing is acknowledged"
say "each was answered 202, which means: it is synced on two disks at least"

wait_for find_leader 1 || die "nobody leads the channel"
step "Kill the channel's leader, node $leader, with SIGKILL"
before=$(acks)
killed_at=${EPOCHREALTIME//[.,]/}
kill_leader
wait_for has_acks $((before + 50)) || die "no other node takes over"
pause=$(longest_pause "$killed_at")
say "longest time without an acknowledgement: $pause ms"
check "at most $pause_ms_max ms" "$((pause <= pause_ms_max))" 1
wait_for find_leader $((leader % 3 + 1)) || die "nobody leads the channel"
say "node $leader leads now"

step "Start the dead node again, and let the publisher go on for a moment"
for n in 1 2 3; do
  [ -n "${node_pids[n]-}" ] || { start_node "$n" && wait_node "$n"; }
done
wait_for has_acks $(($(acks) + 50)) || die "publishing does not go on"
: >"$work/stop"
wait "$publisher_pid" || true
publisher_pid=''
total=$(acks)

step "Replay the channel from its first event, through each node"
cut -d ' ' -f 2 "$work/acks" | sort -u >"$work/wanted"
for n in 1 2 3; do
  "$bin/replay" --server "$(server_of "$n")" --channel "$channel" \
    --from earliest --output "$work/replay.$n.ndjson" 2>"$work/replay.log" \
    || { cat "$work/replay.log" >&2; die "replay through node $n failed"; }
  check "acknowledged events missing through node $n" \
    "$(ids "$work/replay.$n.ndjson" | comm -23 "$work/wanted" - | wc -l)" 0
  check "events stored twice" "$(($(wc -l <"$work/replay.$n.ndjson") - $(
    count "$work/replay.$n.ndjson")))" 0
done

add_signed_subscriber "$(server_of 1)"
start_replay_through "$(server_of 1),$(server_of 2),$(server_of 3)" --speed 5/s
wait_for has deploys 5 || die "the replay does not begin"
wait_for find_leader 1 || die "nobody leads the channel"
kill_leader
before=$(count "$work"/deploys.*)
say "the leader, node $leader, got SIGKILL after $before events"
check_replay_through "$work/replay.1.ndjson"
check "the next leader went on" "$(($(count "$work"/deploys.*) > before))" 1

step "Stop the other nodes with SIGTERM"
for n in "${!node_pids[@]}"; do
  code=0
  kill -TERM "${node_pids[n]}"
  wait "${node_pids[n]}" || code=$?
  unset "node_pids[n]"
  check "exit code of node $n" "$code" 0
done

if [ "$wrong" = 0 ]; then
  printf '\n%sRESULT: ok%s, %d events acknowledged, none lost, %s\n' \
    "$green" "$plain" "$total" "the leader's death was felt for $pause ms"
else
  printf '\n%sRESULT: wrong%s, see above\n' "$red" "$plain"
  exit 1
fi
