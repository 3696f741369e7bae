#!/usr/bin/env bash
# usage: make.sh PROGRAM FOLDER [PORT]
# Lets a released program store data, and print what it holds. README.md says more. It needs faketime, and four free ports.
set -euo pipefail
program=$(realpath "$1")
out=$(realpath "$2")
port=${3:-9092}
work=$(mktemp -d)
nodes=()
trap 'kill "${nodes[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

# The data is old from the start, so that whatever would expire fails the tests at once.
library=$(faketime -m now printenv LD_PRELOAD)
past=(env "LD_PRELOAD=$library" FAKETIME=-3y DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1)
export XDG_CONFIG_HOME=$work/config
sluice() { "${past[@]}" "$program" "$@"; }
until_true() { for _ in {1..300}; do "$@" && return; sleep 0.2; done; echo "never true: $*" >&2; exit 1; }
prints() { [[ $(sluice "${@:2}" 2>/dev/null) == "$1" ]]; }

# up FOLDER PORT SETTING…
up() {
  local setting flags=()
  for setting in offsets.topic.num.partitions=1 transaction.state.log.num.partitions=1 log.initial.task.delay.ms=0 \
    log.cleaner.backoff.ms=200 log.retention.check.interval.ms=200 sluice.console.listeners= sluice.http.listeners= "${@:3}"; do
    flags+=(--override "$setting")
  done
  "${past[@]}" "$program" up --data "$1" --port "$2" "${flags[@]}" >"$1.log" 2>&1 &
  nodes+=($!)
  until_true grep -q ' ready in ' "$1.log"
  broker=127.0.0.1:$2
  export SLUICE_BOOTSTRAP_SERVER=$broker
}
stop() { kill "${nodes[@]}"; wait "${nodes[@]}"; nodes=(); }
pack() { tar --sort=name --owner 0 --group 0 --numeric-owner -c "${@:2}" | gzip -9n >"$out/$1.tar.gz"; }

# Prints a command and its output. BROKER stands for the address.
show() { echo "\$ $*"; sluice "${@/#BROKER/$broker}"; }
show_records() { show consume "$@" -f '%o|%d{unix}|%K|%k|%V|%v|%h'; }
show_cluster() {
  show topic list -o name
  show_records orders -p 0
  show_records orders -p 1
  show_records prices
  show_records payments --read-committed
  show kafka-configs --bootstrap-server BROKER --describe --topic orders
  show kafka-consumer-groups --bootstrap-server BROKER --describe --group billing
}

up data "$port"
sluice topic create orders -p 2 -c retention.ms=-1 -c max.message.bytes=54321
sluice topic create payments -p 1 -c retention.ms=-1
sluice topic create prices -p 1 -c cleanup.policy=compact -c segment.ms=1000 -c min.cleanable.dirty.ratio=0 \
  -c delete.retention.ms=9000000000000
for codec in none gzip snappy lz4 zstd; do
  sluice produce orders -p 0 -z $codec -H "codec:$codec" -K : -n 3 --template 'key{n}:{n} coffees, coffees, coffees, coffees, 커피'
done
sluice produce orders -p 1 trimmed 'without a key' ''
sluice topic trim orders -p 1 --before 1 --yes
sluice produce prices -K : tea:1 milk:2 coffee:3 tea:4
sluice produce prices --tombstone -k milk
sleep 2
sluice produce prices -K : water:5
until_true prints $'2\n3\n4\n5' consume prices -f %o

# The second producer aborts the transaction that the first has left open.
pay=(kafka-producer-perf-test --bootstrap-server "$broker" --topic payments --payload-monotonic --transactional-id till)
"${past[@]}" "$program" "${pay[@]}" --num-records 100 --throughput 2 --transaction-duration-ms 50000 &
until_true prints 0 consume payments -n 1
kill -KILL $!
sluice "${pay[@]}" --num-records 3 --throughput -1
until_true prints $'0\n1\n2' consume payments --read-committed
sluice consume orders -g billing -n 1 >/dev/null
sluice group reset billing -t orders --to +2 --yes
echo secret | sluice user create alice
{
  show_cluster
  show_records payments
  show kafka-configs --bootstrap-server BROKER --describe --entity-type users
} >"$out/data.txt"
sluice backup create backup

source=$broker
up mirror $((port + 2))
sluice mirror --from "$source" --to "$broker" --until-caught-up --interval 200ms
show_cluster >"$out/mirror.txt"
stop

mkdir store
up tiered "$port" remote.log.storage.system.enable=true "sluice.remote.storage.url=file://$work/store" \
  remote.log.manager.task.interval.ms=200
sluice topic create archive -p 1 -c remote.storage.enable=true -c retention.ms=-1 -c local.retention.ms=100
local_start=(kafka-get-offsets --bootstrap-server "$broker" --topic archive --time earliest-local)
sluice produce archive -K : a:coffee b:tea
until_true prints archive:0:2 "${local_start[@]}"
sluice produce archive -K : -z zstd -H from:shop c:milk
until_true prints archive:0:3 "${local_start[@]}"
{ show_records archive; show "${local_start[@]/#$broker/BROKER}"; } >"$out/tiered.txt"
stop

unset SLUICE_BOOTSTRAP_SERVER
sluice context create test -b localhost:19092
sluice context create prod -b one.example:9093,two.example:9093 --use -X security.protocol=SASL_SSL -X sasl.mechanism=PLAIN \
  -X sasl.username=앨리스 -X 'sasl.password= a\b=c#'

for name in data backup mirror config; do pack $name $name; done
pack tiered tiered store
