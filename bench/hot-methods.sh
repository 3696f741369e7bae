#!/usr/bin/env bash
# Writes src/Sluice.Cli/HotMethods.txt: the methods that processor loops run under load, which the native program keeps side by side.
# usage: bench/hot-methods.sh FOLDER    FOLDER has the program, published with -p:CopyOutputSymbolsToPublishDirectory=true.
# It needs perf and kcat. LOAD may name a built Sluice.Load.
set -euo pipefail
export LC_ALL=C
folder=${1:?must name the folder of the native program} bench=$(dirname "$0")
[[ -f $folder/sluice.dbg ]] || { echo "$folder lacks sluice.dbg. Publish with -p:CopyOutputSymbolsToPublishDirectory=true." >&2; exit 2; }
load=(dotnet run -c Release --project "$bench/Sluice.Load" --)
[[ -z ${LOAD:-} ]] || load=("$LOAD")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Adds the managed methods that were seen at least three times in these cells.
add() {
  perf record -q -e cpu-clock:u -F 10000 -o "$work/samples" -- "${load[@]}" "sluice=$folder" "$@" --pairs 1 --repeats 0 --warm 1
  perf script -i "$work/samples" -F comm,ip,sym,dso \
    | awk '$1 ~ /^processor/ && $NF ~ /\/sluice\)$/ && $3 ~ /^[^_].*__/ && ++seen[$3] == 3 { print $3 }' | sort >>"$work/methods"
}

# Those of a produce request come first, so that it needs the fewest pages.
add paced-16k kcat-zstd-16k
add kcat-lz4-16k kcat-snappy-16k session-300 cluster-paced-16k tls-produce-1k-1
[[ -s $work/methods ]] || { echo "perf has named no method. Is $folder/sluice.dbg of the same build as the program?" >&2; exit 1; }
awk '!seen[$0]++' "$work/methods" >"$bench/../src/Sluice.Cli/HotMethods.txt"
