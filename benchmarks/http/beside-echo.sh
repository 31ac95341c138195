#!/usr/bin/env bash
# A node beside a server on Pekko HTTP that only echoes, each plain and with TLS; the node with TLS also asks for a token.
# 32 connections to each in turn, ten seconds at a time. Prints each round, and the medians of the second half: the first
# warms up. Needs wrk, and `mvn -pl benchmarks -am package -DskipTests` before.
#
#   benchmarks/http/beside-echo.sh [ROUNDS]    10 if nothing is said
set -euo pipefail
cd "$(dirname "$0")/../.."
. benchmarks/http/common.sh

start plain --nodes 1 --http-port 24700 --remote-port 24750
start secure --nodes 1 --http-port 24710 --remote-port 24760 --secure
token=$(cat "$folder/secure/token")
# The echo ends with its standard input, so it gets one that stays open.
mkfifo "$folder/input"
echo=(java -Xmx512m -XX:+UseSerialGC -cp 'benchmarks/target/classes:benchmarks/target/lib/*' dev.converge.benchmarks.PekkoEcho)
"${echo[@]}" 24720 <>"$folder/input" >"$folder/echo.log" 2>&1 &
await READY "$folder/echo.log"
"${echo[@]}" 24721 "$folder"/secure/certs/{node-1.crt,node-1.key,ca.crt} <>"$folder/input" >"$folder/echo-tls.log" 2>&1 &
await READY "$folder/echo-tls.log"
for node in http://127.0.0.1:24700 https://127.0.0.1:24710; do
  curl -sSf --cacert "$folder/secure/certs/ca.crt" -H "authorization: Bearer $token" \
    --json '{"type": "gcounter", "op": "increment"}' $node/v1/data/key-1 >/dev/null
done

cell() { # ROW URL [TOKEN]
  ROW=$1 TOKEN=${3:-} wrk -t1 -c32 -d10 --latency -s benchmarks/http/rows.lua "$2" | awk '
    $1 == "50%" { p50 = $2 * ($2 ~ /us/ ? 0.001 : $2 ~ /ms/ ? 1 : 1000) } /Requests\/sec/ { rate = $2 }
    /Non-2xx/ { bad = " (" $NF " refused)" }
    END { printf " %d%s; %.2f |", rate, bad, p50 }'
}

median() { # COLUMN PART
  tail -n $(((rounds + 1) / 2)) "$folder/rounds" | cut -d'|' -f"$1" | cut -d';' -f"$2" | sort -n |
    awk '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

rounds=${1:-10}
echo '| a second; p50, ms | echo | echo, TLS | GET | GET, TLS and token | command | command, TLS and token |'
echo '| --- | --- | --- | --- | --- | --- | --- |'
for round in $(seq "$rounds"); do
  printf '| round %s |' "$round"
  cell 'GET of a key' http://127.0.0.1:24720
  cell 'GET of a key' https://127.0.0.1:24721
  for row in 'GET of a key' 'commands to 1,000 entities'; do
    cell "$row" http://127.0.0.1:24700
    cell "$row" https://127.0.0.1:24710 "$token"
  done
  echo
done | tee "$folder/rounds"
printf '| median |'
for column in 3 4 5 6 7 8; do printf ' %s; %s |' "$(median $column 1)" "$(median $column 2)"; done
echo
