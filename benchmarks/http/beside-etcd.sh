#!/usr/bin/env bash
# Writes over HTTP beside those of etcd: three nodes each on this machine, 32 and 256 connections to one of them. The sides
# take short turns, so that a change in the machine's speed affects both. Prints the pair of turns with the median ratio,
# and the range of the ratios. A turn with errors fails the run. Needs wrk and etcd (Debian: wrk, etcd-server).
#
#   benchmarks/http/beside-etcd.sh [SECONDS [WARM]]    by default 10 seconds a turn, after 150 to warm up
set -euo pipefail
cd "$(dirname "$0")/../.."
seconds=${1:-10}
warm=${2:-150}
. benchmarks/http/common.sh

# In the first second, which is not measured, the other side finishes its background work.
turn() { # WORKLOAD REMARK CONNECTIONS
  load "$1" "$3" 1
  row "$@" "$seconds"
}

etcd_turn() { # CONNECTIONS
  local port=24791 servers=("${etcd[@]}")
  turn 'etcd: put' '' "$1"
}

rows() { # WORKLOAD REMARK WARM
  load "$1" 32 "$3"
  for connections in 32 256; do
    for _ in 1 2 3; do
      turn "$1" "$2" $connections
      etcd_turn $connections
    done >"$folder/turns"
    paste -d '' - - <"$folder/turns" |
      awk -F '|' -v OFS='|' '{ print sprintf("%.2f", $4 / $10), $2, $3, $4, $5, $6, $10, $11, $12 }' | sort -n |
      awk -F '|' '{ ratio[NR] = $1; cells[NR] = substr($0, length($1) + 1) }
        END { printf "%s| %s (%s to %s) |\n", cells[2], ratio[2], ratio[1], ratio[3] }'
  done
}

start_etcd() {
  local cluster=a=http://127.0.0.1:24801,b=http://127.0.0.1:24802,c=http://127.0.0.1:24803 number=1 name
  etcd=()
  for name in a b c; do
    etcd --name $name --data-dir "$(mktemp -d -p "$folder")" --initial-cluster $cluster --initial-cluster-state new \
      --listen-client-urls http://127.0.0.1:2479$number --advertise-client-urls http://127.0.0.1:2479$number \
      --listen-peer-urls http://127.0.0.1:2480$number --initial-advertise-peer-urls http://127.0.0.1:2480$number \
      >"$folder/etcd-$name.log" 2>&1 &
    etcd+=($!)
    number=$((number + 1))
  done
  await 'ready to serve client requests' "$folder/etcd-a.log"
}

# Writes each of the 100,000 keys, so that reads find them all.
create_keys() {
  for first in $(seq 1 1000 100000); do
    seq -f '{"key": "key-%.0f", "type": "gcounter", "op": "increment"}' "$first" $((first + 999)) | paste -sd, |
      sed 's/.*/{"operations": [&]}/' | curl -sSf --json @- "http://127.0.0.1:$port/v1/data" >/dev/null
  done
}

commands='commands to 1,000 entities'
echo '| | connections | a second | p50 / p99 | CPU µs each, all three | etcd: a second | p50 / p99 | CPU µs | ratio |'
echo '| --- | --- | --- | --- | --- | --- | --- | --- | --- |'
start_etcd

start_converge default
row_at_age "$commands" 30
rows "$commands" '' $((warm > 33 ? warm - 33 : 1))
create_keys
rows 'increments of 100,000 keys' '' $((warm / 4))
load 'GET of 100,000 keys' 32 $((warm / 12))
row 'GET of 100,000 keys' '' 32 "$seconds"
kill $supervisor
wait $supervisor || true

CONVERGE_JAVA_OPTS="${CONVERGE_JAVA_OPTS:-} -Dconverge.database.durability=power" start_converge durable
rows 'commands, write=majority' ', durability = power' "$warm"
create_keys
rows 'increments, write=majority' ', durability = power' $((warm / 4))
