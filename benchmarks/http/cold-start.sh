#!/usr/bin/env bash
# The rate of commands to a local cluster with its default options, in steps of ten seconds from the moment that it is
# ready, and then that of a new etcd cluster. Needs wrk and etcd.
#
#   benchmarks/http/cold-start.sh [SECONDS [OPTION...]]    60 seconds by default; the options are for converge local
set -euo pipefail
cd "$(dirname "$0")/../.."
COMPILER=default
. benchmarks/http/common.sh

steps() { # WORKLOAD
  for age in $(seq 10 10 "$seconds"); do row "$1" ", until $age s" 32 10; done
}

seconds=${1:-60}
start_converge cold "${@:2}"
grep 'JIT compiler' "$folder/cold.log" || true
echo '| | connections | a second | p50 / p99 | CPU µs each, all nodes |'
echo '| --- | --- | --- | --- | --- |'
steps 'commands to 1,000 entities'
kill $supervisor
wait $supervisor || true
start_etcd
port=24791 servers=("${etcd[@]}")
steps 'etcd: put'
