#!/usr/bin/env bash
# Commands to one node of each of several builds. The nodes take short turns, so that a change in the machine's speed
# affects all of them. Prints each build's median turn, by rate, of those after the warm-up. Needs wrk.
#
#   benchmarks/http/in-turns.sh LAUNCHER...    absolute paths of the script converge in each checkout
set -euo pipefail
cd "$(dirname "$0")/../.."
. benchmarks/http/common.sh

commands='commands to 1,000 entities' builds=("$@") ports=() pids=()
for i in "${!builds[@]}"; do
  CONVERGE=${builds[i]} PORT=$((24700 + 100 * i)) start_converge "build-$i" --nodes 1
  ports+=("$port") pids+=("${servers[0]}")
  load "$commands" 32 45
done
for _ in 1 2 3 4 5; do
  for i in "${!builds[@]}"; do
    port=${ports[i]} servers=("${pids[i]}")
    for connections in 32 256; do
      row "$commands" ", ${builds[i]}" $connections 3 >>"$folder/turns-$i-$connections"
    done
  done
done
echo '| | connections | a second | p50 / p99 | CPU µs each |'
echo '| --- | --- | --- | --- | --- |'
for turns in "$folder"/turns-*; do sort -t'|' -k4n "$turns" | sed -n 3p; done
