#!/usr/bin/env bash
# Writes over HTTP beside those of etcd: three nodes each on this machine, 32 connections to one of them, one row after
# the other. Prints a table; latencies are those of all requests of a row. A row with errors fails the run. Needs wrk and
# etcd (Debian: wrk, etcd-server).
#
#   benchmarks/http/beside-etcd.sh [SECONDS [WARM]]    by default 300 seconds a row, after 60 to warm up
set -euo pipefail
cd "$(dirname "$0")/../.."
seconds=${1:-300}
warm=${2:-60}
. benchmarks/http/common.sh

cluster=a=http://127.0.0.1:24801,b=http://127.0.0.1:24802,c=http://127.0.0.1:24803
etcd=()
number=1
for name in a b c; do
  etcd --name $name --data-dir "$folder/etcd-$name" --initial-cluster $cluster --initial-cluster-state new \
    --listen-client-urls http://127.0.0.1:2479$number --advertise-client-urls http://127.0.0.1:2479$number \
    --listen-peer-urls http://127.0.0.1:2480$number --initial-advertise-peer-urls http://127.0.0.1:2480$number \
    >"$folder/etcd-$name.log" 2>&1 &
  etcd+=($!)
  number=$((number + 1))
done
start converge --http-port 24700 --remote-port 24750
nodes=$(pgrep -f -- "--config $folder/converge" | paste -sd' ')

# Hundredths of a second that these processes have taken.
cpu() { cat $(printf '/proc/%s/stat ' "$@") | awk '{ sum += $14 + $15 } END { print sum }'; }

load() { # NAME PORT SECONDS
  # wrk leaves responses beyond its timeout out of the latencies, and counts them among the socket errors.
  ROW=$1 wrk -t1 -c32 -d"$3" --timeout 30 --latency -s benchmarks/http/rows.lua "http://127.0.0.1:$2" >"$folder/wrk"
  if grep -E 'Non-2xx|Socket errors|^ *0 requests in' "$folder/wrk" >&2; then
    echo "The row '$1' had errors." >&2
    exit 1
  fi
}

row() { # NAME PORT PIDS...
  local name=$1 port=$2 before
  shift 2
  before=$(cpu "$@")
  load "$name" "$port" "$seconds"
  awk -v name="$name" -v cpu=$(($(cpu "$@") - before)) '
    $1 == "50%" { p50 = $2 } $1 == "99%" { p99 = $2 } /requests in/ { count = $1 } /Requests\/sec/ { rate = $2 }
    END { printf "| %s | %d | %s / %s | %d |\n", name, rate, p50, p99, cpu * 10000 / count }' "$folder/wrk"
}

# Writes each of the 100,000 keys, so that reads find them all.
create_keys() {
  for first in $(seq 1 1000 100000); do
    seq -f '{"key": "key-%.0f", "type": "gcounter", "op": "increment"}' "$first" $((first + 999)) | paste -sd, |
      sed 's/.*/{"operations": [&]}/' | curl -sSf --json @- http://127.0.0.1:24700/v1/data >/dev/null
  done
}

echo '| | a second | p50 / p99 | CPU µs each, all three |'
echo '| --- | --- | --- | --- |'
row 'etcd: put' 24791 "${etcd[@]}"
create_keys
for name in 'commands to 1,000 entities' 'increments of 100,000 keys' 'commands, write=majority' \
  'increments, write=majority' 'GET of 100,000 keys'; do
  load "$name" 24700 "$warm"
  # shellcheck disable=SC2086
  row "$name" 24700 $nodes
done
row 'etcd: put' 24791 "${etcd[@]}"
