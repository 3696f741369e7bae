#!/usr/bin/env bash
# ./campaign release, whose help explains the options: a short round of each kind, and one table.
set -euo pipefail
scale=1 jobs=1 program='' previous='' builds=true only=() except='' hour=''
refuse() { echo "$1. ./campaign release --help lists the options." >&2; exit 2; }
while (($# > 0)); do
  [[ $1 != --* || $1 == --no-build || $# -gt 1 ]] || refuse "$1 is unknown, or needs a value"
  case $1 in
    --scale) scale=$2 && shift ;;
    --jobs) jobs=$2 && shift ;;
    --program) program=$(realpath -m "$2") && shift ;;
    --previous) previous=$2 && shift ;;
    --except) except=${2//,/ } && shift ;;
    --hour) hour=${2//,/ } && shift ;;
    --no-build) builds=false ;;
    *) only+=("$1") ;;
  esac
  shift
done
[[ $scale =~ ^[0-9]*\.?[0-9]+$ && $jobs =~ ^[1-9][0-9]*$ ]] || refuse "--scale and --jobs take positive numbers"
[[ -z $program || (-x $program && $program == */sluice) ]] || refuse "--program takes a program that is named sluice"
$builds || [[ -n $program ]] || refuse "--no-build needs --program"

n() { awk "BEGIN { n = int($1 * $scale); print n < 1 ? 1 : n }"; }
pick() { tr ' ' '\n' <<<"${*:2}" | shuf -n "$1" | paste -s -d ,; }

# Each line has a mode, a kind and its options. A kind runs "alone" if it uses all cores or judges times, and else "beside" others,
# on ports of its own. One that is "named" runs only if the command line names it, for the reason behind #.
# A simulation doesn't depend on the real time, so its long round can run in the "background" of all others, whenever a core is idle.
list_rounds() {
  local kind faults=(split rejected silent broker-port-{in,out} mtu client-port link lossy flapping {data,only,slow}-disk)
  faults+=(fsync clock kill no-quorum new-node)
  for kind in simulate quorum voters cluster repair transactions shares scheduler tiering relay balancing restores handovers sick zones; do
    if [[ " $hour " == *" $kind "* ]]; then
      echo "background $kind --cpu-seconds 3600 --seconds 86400 --failures 10"
    else
      echo "alone $kind --seconds $(n 60)"
    fi
  done
  cat <<ROUNDS
beside years
beside grow
beside client --on sluice3
beside everyday --minutes $(n 3) --partitions 600 --port 30200
beside chaos --rounds $(n 8)
beside damage --rounds $(n 8) --port 30300
beside power --cuts $(n 2) --port 30400
beside streams-app --faults $(n 13) --session-timeout 6000 --port 30500
beside streams-memory --megabytes $(n 300)
beside exactly-once --records $(n 8)0000 --port 30600
beside queue --faults $(n 8) --port 30700
beside schedules --faults $(n 6) --port 31100
beside pipes --faults $(n 9) --postgres $(pick 1 14 18) --port 31200
beside mirror --records $(n 10)0000 --rounds $(n 1) --nodes 1 --port 30800
beside capacity --on sluice --seconds $(n 10) --port 30900
beside uploads --kills $(n 3) --on $(pick 1 folder s3 azure seaweed)
beside upgrade $previous
beside migrate --only-move --on $(pick 1 combined-dynamic separate-static) --port 31000
beside kill --rounds $(n 20)
beside groups --rounds $(n 3)
beside streams --rounds $(n 3)
beside registry --rounds $(n 2)
beside backup
beside logins sluice1
beside schema-clients
beside apache
beside coordinator --seconds $(n 30)
beside fuzz --seconds $(n 2)
beside hostile --rounds $(n 50)
beside streams-oracle --rounds $(n 50)
beside avro --rounds $(n 500)
beside deploy
alone install
alone kubernetes
alone alarms
alone samples --rounds $(n 2)
alone outages --faults $(pick "$(n 4)" "${faults[@]}")
alone moves --megabytes 40 --rounds $(n 2)
alone scale --partitions 50000 --topics 2000 --groups 2000 --logs 500
alone console PROGRAM 1000,10000 $(n 3)
named planted # it judges the simulations
named mutate --count $(n 20) # it judges the tests
named tools # it judges recordings of Apache Kafka
named acls # it judges recordings of Apache Kafka
named portable # it repeats whole test projects, and has no short round
named containers single --program PROGRAM # it uses the machine's Docker or a guest, and downloads images
named differential # it needs a build that is not native
named aspire # it needs a build that is not native
named windows life # it needs a build that is not native
named arm64 # it needs a build that is not native
named confluent ${CONFLUENT_CLONE:-} # it needs a build that is not native, and a clone in CONFLUENT_CLONE
ROUNDS
}

row() { printf '%-15s %-8s %7s %7s  %s\n' "$@"; }

# Prints why a campaign or a test has left something out.
find_omission() { sed -n -e 's/.* left out: //p' -e '/ is missing\. /p' -e '/\[SKIP\]/ { n; s/^ *//p; }' "$1" | sed -n 1p; }

# Runs a round, and writes its row. The limit in minutes only ends a round that hangs.
play() {
  local minutes=$1 && shift
  local kind=$1 log=$out/$1.log code=0 result=FAILED note user system wall TIMEFORMAT='%U %S %0R'
  { time timeout --foreground --kill-after 60 "${minutes}m" ./campaign "$@" </dev/null >"$log" 2>&1 || code=$?; } 2>"$out/$kind.time"
  read -r user system wall < <(tail -1 "$out/$kind.time" | tr , .)
  note=$(find_omission "$log")
  if ((code == 2)) && [[ -n $note ]]; then
    result=skipped
  elif ((code != 0)); then
    note=$(sed -n 's/^ *repeat: //p' "$log" | tail -1)
    note=${note:-./campaign $*}
  elif grep -qE 'Total: (0\b|([0-9]+),.* Skipped: \2,)' "$log"; then
    result=skipped note=${note:-no test has run}
  else
    result=passed note=${note:+in part: $note}
  fi
  row "$kind" $result "$(awk "BEGIN { print int($user + $system + 0.5) }")" "$wall" "$note" | tee "$out/$kind.row"
}

rounds=$(list_rounds)
for kind in "${only[@]}" $except; do cut -d ' ' -f 2 <<<"$rounds" | grep -xF -- "$kind" >/dev/null || refuse "$kind is unknown"; done
for kind in $hour; do grep "^background $kind " <<<"$rounds" >/dev/null || refuse "--hour takes simulations, and $kind is none"; done
((${#only[@]} == 0)) || for kind in $hour; do only+=("$kind"); done
mkdir -p artifacts
out=$(mktemp -d "$PWD/artifacts/release-XXXX")
if [[ -z $program ]]; then
  dotnet publish src/Sluice.Cli -c Release -v q --use-current-runtime -p:Native=true -p:RequireConsole=true -o "$out/program"
  program=$out/program/sluice
fi
! $builds || dotnet build Sluice.slnx -v q
export SLUICE_BUILT=1 NO_COLOR=1 SLUICE_PORT=30100
export SLUICE_PROGRAM=$program SLUICE_TEST_PROGRAM_FOLDER=${program%/*} SLUICE_MEGABYTES=${SLUICE_MEGABYTES:-100}
echo "The logs are in $out."

# Each round is a process group, so that an interruption reaches all its processes.
set -m
rows=() background=()
trap 'for group in $(jobs -p) "${background[@]}"; do kill -- "-$group" || true; done; exit 130' INT TERM
while IFS='#' read -r round reason; do
  read -r mode kind options <<<"$round"
  read -r -a words <<<"$options"
  [[ ${#only[@]} == 0 || " ${only[*]} " == *" $kind "* ]] || continue
  rows+=("$out/$kind.row")
  if [[ " $except " == *" $kind "* ]]; then
    row "$kind" skipped 0 0 "--except names it" >"$out/$kind.row"
  elif [[ $mode == named && ${#only[@]} == 0 ]]; then
    row "$kind" skipped 0 0 "unless named:$reason" >"$out/$kind.row"
  elif [[ $mode == background ]]; then
    row "$kind" FAILED 0 0 "./campaign $kind $options" >"$out/$kind.row"
    { chrt --idle --pid 0 $BASHPID && play 720 "$kind" "${words[@]}"; } &
    background+=($!)
    disown # No other round waits for this one.
  else
    [[ $mode == beside ]] || wait
    while (($(jobs -pr | wc -l) >= jobs)); do wait -n || true; done
    row "$kind" FAILED 0 0 "./campaign $kind $options" >"$out/$kind.row" # This stays if the round is killed.
    play $((30 + $(n 30))) "$kind" "${words[@]/#PROGRAM/$program}" &
    [[ $mode == beside ]] || wait
  fi
done <<<"$rounds"
wait
for group in "${background[@]}"; do
  tail --pid="$group" -f /dev/null &
  wait # Unlike a command in the foreground, this lets the trap run at once.
done

echo
{
  row Kind Result 'CPU, s' 'Wall, s' 'The command that repeats a failure, or what was left out'
  awk '{ print; count[$2]++; cpu += $3 }
    END { printf "%d passed, %d failed, %d skipped, in %.2f CPU-hours\n", count["passed"], count["FAILED"], count["skipped"], cpu / 3600 }
  ' "${rows[@]}"
  printf 'To repeat with the same program: export SLUICE_PROGRAM=%q SLUICE_TEST_PROGRAM_FOLDER=%q\n' "$program" "${program%/*}"
} | tee "$out/table.txt"
! grep -qE '^[^ ]+ +FAILED' "${rows[@]}"
