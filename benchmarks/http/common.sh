# Shared by the scripts beside this one: a temporary folder, servers that end with the script, and load from wrk.
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$folder"' EXIT

# Nodes get the full JIT compiler, as in production. Unlike --compiler, this option also works for releases.
export CONVERGE_JAVA_OPTS="-XX:TieredStopAtLevel=4 ${CONVERGE_JAVA_OPTS:-}"

# Waits until the last background job has logged a text.
await() { # TEXT LOG
  until grep -qs "$1" "$2"; do
    kill -0 $! || { cat "$2" >&2; exit 1; }
    sleep 0.2
  done
}

# Starts a local cluster in a folder of that name; CONVERGE names the command of another checkout or a package.
start() { # NAME OPTIONS...
  "${CONVERGE:-./converge}" local --fresh --data "$folder/$1" "${@:2}" >"$folder/$1.log" 2>&1 &
  await 'The cluster is up' "$folder/$1.log"
}

# Hundredths of a second that these processes have taken.
cpu() { cat $(printf '/proc/%s/stat ' "$@") | awk '{ sum += $14 + $15 } END { print sum }'; }

load() { # WORKLOAD CONNECTIONS SECONDS
  # wrk leaves responses beyond its timeout out of the latencies, and counts them among the socket errors.
  ROW=$1 wrk -t1 -c"$2" -d"$3" --timeout 30 --latency -s benchmarks/http/rows.lua "http://127.0.0.1:$port" >"$folder/wrk"
  local errors='Non-2xx|Socket errors'
  [ "${competes:-}" ] || errors+='|^ *0 requests in' # a node that competes for one entity may never win
  if grep -E "$errors" "$folder/wrk" >&2; then
    echo "The row '$1' had errors." >&2
    exit 1
  fi
}

row() { # WORKLOAD REMARK CONNECTIONS SECONDS
  local before
  before=$(cpu "${servers[@]}")
  load "$1" "$3" "$4"
  awk -v name="$1$2" -v connections="$3" -v cpu=$(($(cpu "${servers[@]}") - before)) '
    $1 == "50%" { p50 = $2 } $1 == "99%" { p99 = $2 } /requests in/ { count = $1 } /Requests\/sec/ { rate = $2 }
    END { printf "| %s | %d | %d | %s / %s | %d |\n", name, connections, rate, p50, p99, count ? cpu * 10000 / count : 0 }' "$folder/wrk"
}

start_converge() { # NAME OPTIONS...
  port=${PORT:-24700}
  start "$1" --http-port "$port" --remote-port $((port + 50)) "${@:2}"
  mapfile -t servers < <(pgrep -f -- "--config $folder/$1")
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

# Runs a command against etcd. The nodes are suspended meanwhile, so that etcd does not pay for their background work.
# They recover in the next warm-up.
on_etcd() (
  trap "kill -CONT ${servers[*]}" EXIT
  kill -STOP "${servers[@]}"
  port=24791 servers=("${etcd[@]}")
  "$@"
)
