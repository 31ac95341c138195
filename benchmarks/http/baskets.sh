#!/usr/bin/env bash
# Real shopping baskets through the Java client, beside the simple command of the other scripts, and beside etcd storing
# the same carts. The sides take three turns after a warm-up. Needs wrk and etcd.
#
#   benchmarks/http/baskets.sh [SECONDS [WARM]]    by default 10 seconds a turn, after 60 to warm up
set -euo pipefail
cd "$(dirname "$0")/../.."
. benchmarks/http/common.sh

classes=$("${CONVERGE:-./converge}" classpath)
start_etcd
start_converge baskets
# One process for all turns, so that the client is warm too. It shares the cores, so it has the quick compiler.
coproc java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classes" benchmarks/http/Baskets.java "$port" 24791
exec {to_client}>&"${COPROC[1]}" {from_client}<&"${COPROC[0]}"
client=$COPROC_PID

baskets() { # SIDE SECONDS
  local before=$(cpu "${servers[@]}") own=$(cpu "$client") count
  echo "$1 $2" >&"$to_client"
  read -r count <&"$from_client"
  echo "| baskets, $1 | 32 | $((count / $2)) | | $((($(cpu "${servers[@]}") - before) * 10000 / count))" \
    "| $((($(cpu "$client") - own) * 10000 / count)) |"
}

commands='commands to 1,000 entities' seconds=${1:-10} warm=${2:-60}
load "$commands" 32 $((warm / 3))
baskets converge $((warm * 2 / 3)) >/dev/null
on_etcd baskets etcd 3 >/dev/null
echo '| | connections | a second | p50 / p99 | CPU µs each, all nodes | and the client |'
echo '| --- | --- | --- | --- | --- | --- |'
for _ in 1 2 3; do
  load "$commands" 32 2
  row "$commands" '' 32 "$seconds"
  baskets converge "$seconds"
  on_etcd baskets etcd "$seconds"
done
