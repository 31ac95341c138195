# Shared by the scripts beside this one: a temporary folder, and servers that end with the script.
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$folder"' EXIT

# Waits until the last background job has logged a text.
await() { # TEXT LOG
  until grep -qs "$1" "$2"; do
    kill -0 $! || { cat "$2" >&2; exit 1; }
    sleep 1
  done
}

# Starts a local cluster in a folder of that name; CONVERGE names the command of another checkout or a package.
start() { # NAME OPTIONS...
  "${CONVERGE:-./converge}" local --fresh --data "$folder/$1" "${@:2}" >"$folder/$1.log" 2>&1 &
  await 'The cluster is up' "$folder/$1.log"
}
