#!/usr/bin/env bash
# Linearizable commands and reads beside those of etcd: three nodes each on this machine, durability = power, 1,000
# entities or keys, and 32 connections to one node. Each workload takes three turns with etcd's, because a machine's speed
# changes within minutes. Prints a table. A row with errors fails the run. Needs wrk and etcd (Debian: wrk, etcd-server).
#
#   benchmarks/http/linearizable.sh [SECONDS [WARM]]    by default 5 seconds a row, after 130 to warm up
set -euo pipefail
cd "$(dirname "$0")/../.."
seconds=${1:-5}
warm=${2:-130}
. benchmarks/http/common.sh

post() { curl -sSf --json @- "http://127.0.0.1:$1"; }
get() { curl -sSf "${@:2}" "http://127.0.0.1:$port/v1/entities/stock/$1?read=linearizable"; }

create() {
  seq -f '{"id": "s%.0f", "body": {"command": "patch", "fields": {"key": "value"}}}' 1000 | paste -sd, |
    sed 's/.*/{"commands": [&]}/' | post "$port/v1/entities/stock?timeout=60s" >/dev/null
  TAG=$(get s1 -o /dev/null -w '%header{etag}')
  export TAG
  for hundred in $(seq 0 9); do # a transaction has at most 128 operations
    seq -f '{"requestPut": {"key": "a2V5%04.0f", "value": "dmFsdWU="}}' $((hundred * 100)) $((hundred * 100 + 99)) |
      paste -sd, | sed 's/.*/{"success": [&]}/' | post 24791/v3/kv/txn >/dev/null
  done
}

# The nodes were stopped during etcd's turn, and answer once they hear each other again.
warm_up() { # WORKLOAD SECONDS
  get s1 -o /dev/null --retry 3
  load "$1" 32 "$2"
}

in_turns() { # WORKLOAD ETCD_WORKLOAD WARM
  on_etcd load "$2" 32 1
  warm_up "$1" "$3"
  for _ in 1 2 3; do
    row "$1" '' 32 "$seconds"
    on_etcd row "$2" '' 32 "$seconds"
    warm_up "$1" 2
  done
}

# Each of the first nodes gets an equal share of 12 connections.
one_entity() { # NODES
  local writers=() node competes=yes
  for node in $(seq "$1"); do port=$((port + node - 1)) warm_up 'increments of one entity' 2; done
  for node in $(seq "$1"); do
    mkdir -p "$folder/$node"
    folder=$folder/$node port=$((port + node - 1)) row 'increments of one entity' ", at node $node of $1" $((12 / $1)) "$seconds" &
    writers+=($!)
  done >"$folder/writers"
  for node in "${writers[@]}"; do wait "$node"; done
  sort "$folder/writers" | awk -F'|' -v nodes="$1" '{ print "|" $2 "|" $3 "|" $4 "|" $5 "| |"; sum += $4 }
    END { if (nodes > 1) printf "| increments of one entity, all %d nodes | 12 | %d | | |\n", nodes, sum }'
}

start_etcd
CONVERGE_JAVA_OPTS="${CONVERGE_JAVA_OPTS:-} -Dconverge.documents.stock.resolver=linearizable" \
  start_converge linearizable
create
echo '| | connections | a second | p50 / p99 | CPU µs each, all three |'
echo '| --- | --- | --- | --- | --- |'
in_turns compare-and-set 'etcd: compare-and-swap' "$warm"
in_turns 'linearizable read' 'etcd: linearizable read' $((2 + warm / 6))
one_entity 1
one_entity 3
