# Runs the PostgreSQL server of `converge local` until standard input has a line or ends, so that the server also stops
# if the launcher is killed. The working directory contains the file "password". Prints "started" on success.
bin=$1 port=$2 connections=$3

# Ctrl-C reaches the whole process group, but the workers need their database to stop gracefully.
trap '' INT TERM HUP PIPE
umask 077
mkdir -p data || exit
directory=$PWD/data

if [ "$(id -u)" = 0 ]; then
  if ! command -v setpriv >/dev/null; then
    echo "PostgreSQL does not run as root, and setpriv is not installed. Run the command as another user."
    exit 1
  fi
  chown nobody data || exit
  # The user nobody may be unable to enter the parent directories, such as /root.
  exec 9<data
  directory=/proc/self/fd/9
  run() { (cd / && exec setpriv --reuid="$(id -u nobody)" --regid="$(id -g nobody)" --clear-groups "$@"); }
else
  run() { "$@"; }
fi

if [ ! -f data/PG_VERSION ]; then
  # A copy that the server's user can read. initdb requires an empty directory.
  copy=$(mktemp) && cat password >"$copy" || exit
  [ "$(id -u)" != 0 ] || chown nobody "$copy"
  run "$bin/initdb" -D "$directory" -U converge -A scram-sha-256 --pwfile="$copy" -E UTF8 --no-locale </dev/null >/dev/null
  status=$?
  rm -f "$copy"
  [ $status = 0 ] || exit $status
fi

options="-p $port -h 127.0.0.1 -k '' -c max_connections=$connections -c max_locks_per_transaction=256"
if ! run "$bin/pg_ctl" start -s -w -t 120 -D "$directory" -o "$options" </dev/null >postgresql.log 2>&1; then
  cat postgresql.log
  exit 1
fi
echo started

exec >>postgresql.log 2>&1
# Without a line, the launcher was killed and the workers are still stopping.
if ! read -r _; then
  run "$bin/pg_ctl" stop -s -t 12 -m smart -D "$directory" && exit
fi
run "$bin/pg_ctl" stop -s -m fast -D "$directory"
