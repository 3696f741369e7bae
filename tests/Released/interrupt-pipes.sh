#!/usr/bin/env bash
# usage: interrupt-pipes.sh CHECKOUT FOLDER [PORT]
# Lets the pipes of a release work, and stores a node's directory, dumps of the databases and a lake as FOLDER/pipes.tar.gz.
# CHECKOUT is the release's commit, after dotnet build. It needs faketime, two free ports, and the superuser of a new PostgreSQL with
# wal_level=logical in PGHOST, PGPORT and PGUSER.
set -euo pipefail
program=$(realpath "$1")/src/Sluice.Cli/bin/Debug/net11.0/sluice
archive=$(realpath "$2")/pipes.tar.gz
port=${3:-9092}
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill -KILL; rm -rf "$work"' EXIT
cd "$work"

library=$(faketime -m now printenv LD_PRELOAD)
faked=(env "LD_PRELOAD=$library" DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 FAKETIME=-3y)
export XDG_CONFIG_HOME=$work/config SLUICE_BOOTSTRAP_SERVER=127.0.0.1:$port
sluice() { "${faked[@]}" "$program" "$@"; }
pipe() { sluice pipe "$@" --until-caught-up; }
create() { sluice topic create "$@" -c retention.ms=-1; }
dump() { pg_dump "$1" --inserts --no-owner | grep -v '^[\]' >"$1.sql"; }
flags=(--port "$port" --override sluice.console.listeners= --override sluice.http.listeners=)
"${faked[@]}" "$program" up --data data "${flags[@]}" >node.log 2>&1 &
node=$!
until grep -q ' ready in ' node.log; do kill -0 $node; sleep 0.2; done

# A source stops at the last of these rows, which is too large for its topic. By then, it has committed some of the others.
echo "INSERT INTO public.orders SELECT i, CASE WHEN i < 100 THEN repeat('x', 100000) ELSE
  (SELECT string_agg(md5(j::text), '') FROM generate_series(1, 10000) j) END FROM generate_series(2, 100) i" >rows.sql
for name in copying splitting replica; do
  createdb $name
  psql $name -c "CREATE TABLE orders (id int PRIMARY KEY, item text)"
done
follow() { pipe from-postgres "$1" --database "postgres://$PGUSER@$PGHOST:$PGPORT/$1" --table orders; }
for name in copying splitting; do
  create $name.public.orders -p 1 -c max.message.bytes=150000
  psql $name -c "INSERT INTO orders VALUES (1, 'tea')"
  if [[ $name == splitting ]]; then follow $name; fi
  psql $name -f rows.sql
  if follow $name; then exit 1; fi
  psql $name -c "DELETE FROM orders WHERE id > 1" # The test runs rows.sql itself.
  dump $name
  sluice config set --topic $name.public.orders max.message.bytes=1000000
done
sluice consume __sluice_pipe.copying | grep copiedUpTo
sluice consume __sluice_pipe.splitting | grep '"splitChanges":[1-9]'

# The table of payments has no key, so it would show a repeated record. The payment with a note becomes a dead letter.
replica=postgres://$PGUSER@$PGHOST:$PGPORT/replica
psql replica -c "CREATE TABLE payments (id int)"
pipe to-postgres replica --database "$replica" --topic splitting.public.orders --table orders
create payments -p 2
create payments.report.DLT -p 2
echo '{"type": "object", "properties": {"id": {"type": "integer"}, "note": {"type": "string"}}}' >payment.json
sluice produce payments -p 1 '{"id":0,"note":"late"}'
for id in {1..12}; do
  sluice produce payments -p 0 "{\"id\":$id}"
  pipe to-lake history --topic payments --url lake --value-schema-file payment.json
done
pipe to-postgres report --database "$replica" --topic payments --table payments --dead-letters
dump replica
ls lake/_delta_log/*.checkpoint.parquet

kill $node
wait $node
tar --sort=name --owner 0 --group 0 --numeric-owner -c data lake payment.json ./*.sql | gzip -9n >"$archive"
