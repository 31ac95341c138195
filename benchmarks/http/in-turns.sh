#!/usr/bin/env bash
# Commands to a cluster of each of several builds. They take short turns, so that a change in the machine's speed
# affects all of them. Prints each build's median turn, by rate, of those after the warm-up. Needs wrk
# and etcd, which takes turns too.
#
#   benchmarks/http/in-turns.sh LAUNCHER...    absolute paths of the script converge in each checkout
#
# NODES is the size of each cluster, 3 by default, and WARM the seconds of its warm-up, 150 by default.
set -euo pipefail
cd "$(dirname "$0")/../.."
. benchmarks/http/common.sh

workloads=('commands to 1,000 entities' 'commands, write=majority') builds=("$@") ports=() pids=()
for i in "${!builds[@]}"; do
  CONVERGE=${builds[i]} PORT=$((24900 + 100 * i)) start_converge "build-$i" --nodes "${NODES:-3}"
  ports+=("$port") pids+=("${servers[*]}")
done
# Also in turns, because an idle node gives up its entities and its heap.
for _ in $(seq $((${WARM:-150} / 10))); do
  for port in "${ports[@]}"; do
    for workload in "${workloads[@]}"; do load "$workload" 32 5; done
  done
done
start_etcd
for _ in 1 2 3 4 5; do
  for connections in 32 256; do
    port=24791 servers=("${etcd[@]}")
    row 'etcd: put' '' $connections 3 >>"$folder/turns-etcd-$connections"
  done
  for w in "${!workloads[@]}"; do
    for connections in 32 256; do
      for i in "${!builds[@]}"; do
        port=${ports[i]}
        read -ra servers <<<"${pids[i]}"
        row "${workloads[w]}" ", ${builds[i]}" $connections 3 >>"$folder/turns-$w-$connections-$i"
      done
    done
  done
done
echo '| | connections | a second | p50 / p99 | CPU µs each |'
echo '| --- | --- | --- | --- | --- |'
for turns in "$folder"/turns-*; do sort -t'|' -k4n "$turns" | sed -n 3p; done
