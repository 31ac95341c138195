#!/usr/bin/env bash
# How the rate of commands grows after the start of a local cluster, for comparing JVMs and their options, which
# JAVA_HOME and CONVERGE_JAVA_OPTS select. To run several at once, give each its own PORT, 100 apart. Needs wrk.
#
#   benchmarks/http/cold-start.sh [NODES [SECONDS]]    by default 3 nodes, with a row every 30 of 120 seconds
set -euo pipefail
cd "$(dirname "$0")/../.."
. benchmarks/http/common.sh

commands='commands to 1,000 entities'
echo '| | connections | a second | p50 / p99 | CPU µs each, all nodes |'
echo '| --- | --- | --- | --- | --- |'
start_converge cold --nodes "${1:-3}"
for age in $(seq 30 30 "${2:-120}"); do row_at_age "$commands" "$age"; done
row "$commands" ', afterwards' 256 6
