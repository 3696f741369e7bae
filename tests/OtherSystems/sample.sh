#!/usr/bin/env bash
# Puts a sample under its own load, kills its broker, and asks it whether its promises hold. The arguments are the words that start it.
set -euo pipefail
address=http://127.0.0.1:$((${SLUICE_PORT:-21200} + 10))
work=$(mktemp -d)
cd "$work"
"$@" --data data --urls "$address" </dev/null >sample.log 2>&1 &
sample=$!

# Its broker stops by itself when the sample has gone.
clean_up() {
  kill -9 "$sample" 2>/dev/null || true
  wait "$sample" 2>/dev/null || true
  for _ in {1..30}; do [[ -f data/sluice/.kafka_cleanshutdown ]] || sleep 1; done
  rm -rf "$work"
}
trap clean_up EXIT

ask() { curl --silent --fail --max-time 600 --noproxy '*' -X "$1" "$address/sample/$2"; }
holds() { ask GET check | grep '"holds":true' | grep -v '"The 0 '; } # A check of nothing holds too.

await() {
  local until=$((SECONDS + 600))
  until "$@"; do
    if ((SECONDS > until)) || ! kill -0 "$sample" 2>/dev/null; then
      echo "FAILED: $*: $(ask GET check)"
      tail -n 30 sample.log
      exit 1
    fi
    sleep 1
  done
}

await ask PUT load
sleep 3
ask DELETE broker
sleep 3
ask DELETE load
await holds
