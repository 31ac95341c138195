#!/usr/bin/env bash
# Writes over HTTP beside those of etcd: three nodes each on this machine, 32 and 256 connections to one of them. etcd's rows
# directly follow those of each workload, because a machine's speed changes within minutes. Prints a table; latencies are
# those of all requests of a row. A row with errors fails the run. Needs wrk and etcd (Debian: wrk, etcd-server).
#
#   benchmarks/http/beside-etcd.sh [SECONDS [WARM]]    by default 8 seconds a row, after 150 to warm up
set -euo pipefail
cd "$(dirname "$0")/../.."
seconds=${1:-8}
warm=${2:-150}
. benchmarks/http/common.sh

rows() { # WORKLOAD REMARK WARM
  load "$1" 32 "$3"
  row "$1" "$2" 32 "$seconds"
  row "$1" "$2" 256 "$seconds"
}

etcd_rows() { on_etcd rows 'etcd: put' '' 1; }

# Writes each of the 100,000 keys, so that reads find them all.
create_keys() {
  for first in $(seq 1 1000 100000); do
    seq -f '{"key": "key-%.0f", "type": "gcounter", "op": "increment"}' "$first" $((first + 999)) | paste -sd, |
      sed 's/.*/{"operations": [&]}/' | curl -sSf --json @- "http://127.0.0.1:$port/v1/data" >/dev/null
  done
}

commands='commands to 1,000 entities'
echo '| | connections | a second | p50 / p99 | CPU µs each, all three |'
echo '| --- | --- | --- | --- | --- |'
start_etcd

CONVERGE_JAVA_OPTS="${CONVERGE_JAVA_OPTS:-} -Dconverge.database.durability=process" start_converge unflushed
rows "$commands" '' "$warm"
etcd_rows
create_keys
rows 'increments of 100,000 keys' '' $((warm / 4))
etcd_rows
rows 'GET of 100,000 keys' '' $((warm / 12))
kill $supervisor
wait $supervisor || true

start_converge durable
rows 'commands, write=majority' ', durability = power' "$warm"
etcd_rows
create_keys
rows 'increments, write=majority' ', durability = power' $((warm / 4))
etcd_rows
