#!/usr/bin/env bash
# A broker's life, with the program's own commands as clients. The arguments are the words that start the program.
# SLUICE_CLIENT names another program for the commands.
set -euo pipefail
program=("$@") client=("$@")
[[ -z ${SLUICE_CLIENT:-} ]] || client=("$SLUICE_CLIENT")
port=${SLUICE_PORT:-21200}
work=$(mktemp -d)
cd "$work"
broker=

clean_up() {
  (($? == 0)) || tail -n 30 broker.log
  [[ -z $broker ]] || kill -9 "$broker" 2>/dev/null || true
  rm -rf "$work"
}
trap clean_up EXIT

fail() { echo "FAILED: $1"; exit 1; }
step() { echo "$SECONDS s: $1"; }
same() { [[ $2 == "$3" ]] || fail "$1: expected '$2', but got '$3'"; }

# Wine gives a program only pipes and files as they are.
sluice() { "${client[@]}" "$@" --bootstrap-server "localhost:$port" 2> >(cat >&2) | tr -d '\r'; }

await() {
  local what=$1 until=$((SECONDS + 600))
  until "${@:2}"; do
    ((SECONDS < until)) || fail "$what did not happen"
    kill -0 "$broker" 2>/dev/null || fail "the broker has ended before $what"
    sleep 0.3
  done
}

none() { ! compgen -G "$1" >/dev/null; }

start() {
  rm -f input && mkfifo input
  "${program[@]}" up --until-eof --port "$port" --override log.dirs=a,b --override sluice.console.listeners= \
    --override log.initial.task.delay.ms=0 --override log.retention.check.interval.ms=500 --override log.cleaner.backoff.ms=500 \
    --override log.segment.delete.delay.ms=0 --override offsets.topic.num.partitions=2 \
    --override sluice.deleted.topic.retention.ms=0 <input >broker.log 2>&1 &
  broker=$!
  exec 3>input
  await "the start" grep -q ' ready in ' broker.log
  sluice cluster health --exit-when-healthy --timeout 10m </dev/null >/dev/null
}

stop() {
  exec 3>&-
  wait "$broker" || fail "the broker has ended with code $?"
  broker=
  [[ -f a/.kafka_cleanshutdown && -f b/.kafka_cleanshutdown ]] || fail "the stop was not clean"
  ! grep -E ' (ERROR|FATAL) ' broker.log || fail "the broker has logged errors"
}

step "start, and create topics whose names Windows reserves"
start
sluice topic create orders con nul.stays aux.events </dev/null
sluice topic create prices -c cleanup.policy=compact -c segment.ms=500 -c min.cleanable.dirty.ratio=0.01 </dev/null

step "produce with each codec, and consume in a group with a Korean name"
for codec in none gzip snappy lz4 zstd; do seq -f "$codec 주문 %g" 2000 | tee -a sent | sluice produce orders -z $codec; done
sluice consume orders -g 주문 --from start </dev/null | cmp - sent || fail "other records came back"
sluice group list -o json </dev/null | grep -F '"주문"' || fail "the group has another name"

step "compact"
printf 'tea:1\ntea:2\n' | sluice produce prices -K :
sleep 1
echo coffee:3 | sluice produce prices -K :
is_compact() { [[ $(sluice consume prices </dev/null) == $'2\n3' ]]; }
await "compaction" is_compact

step "move a replica to the other directory"
[[ -d a/orders-0 ]] && from=a to=b || from=b to=a
sluice kafka-log-dirs --describe </dev/null >dirs.json
target=$(grep -o "\"logDir\":\"[^\"]*/$to\"" dirs.json | cut -d : -f 2-)
echo "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1],\"log_dirs\":[$target]}]}" >move.json
sluice kafka-reassign-partitions --execute --reassignment-json-file move.json </dev/null >/dev/null
await "the move" none "$from/orders-0*"

step "back up, and delete topics that have records"
echo reserved | sluice produce aux.events
same "the records of aux.events" reserved "$(sluice consume aux.events </dev/null)"
sluice backup create backups </dev/null
sluice topic delete aux.events prices --yes </dev/null
await "the deletion" none "[ab]/[ap][ur]*"

step "kill, recover, and stop"
echo last | tee -a sent | sluice produce orders
kill -9 "$broker"
wait "$broker" 2>/dev/null || true
exec 3>&-
start
sluice consume orders </dev/null | cmp - sent || fail "records were lost"
same "what the group has not read" last "$(sluice consume orders -g 주문 </dev/null)"
stop
step "passed"
