#!/usr/bin/env bash
# ./campaign containers: runs checks.sh with the machine's Docker, or else in a QEMU guest without a network.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
PATH=$PATH:/usr/sbin:/sbin
cache=$PWD/artifacts/containers
program='' use_qemu=false parts=()

refuse() { echo "$*" >&2; exit 2; }

require() {
  local name
  for name in "${@:2}"; do command -v "$name" >/dev/null || refuse "$name is missing. $1"; done
}

# write_overrides FOLDER KEYS: writes an override for each compose file, which gives these keys to its brokers.
write_overrides() {
  echo "services: {kafka: {$2}}" >"$1/single.yml"
  echo "services: {kafka-1: {$2}, kafka-2: {$2}, kafka-3: {$2}}" >"$1/cluster.yml"
}

run_with_docker() {
  require "The checks need kcat, curl, and timeout from GNU coreutils." kcat curl timeout
  docker compose version >/dev/null || refuse "The checks need Docker's plug-in Compose, 2.18 or later. Install it, or use --qemu."
  if [[ -n $program ]]; then
    echo "Stand-in: $program, for the stage that compiles."
    mkdir -p "$job/build/out"
    install -m 755 "$program" "$job/build/out/sluice"
    write_overrides "$job" "build: {additional_contexts: {build: '$job/build'}}"
  fi
  OVERRIDES=${program:+$job} tests/containers/checks.sh "${parts[@]}"
}

# The guest unpacks this archive in /run. It compiles nothing, and would need minutes to send all sources to Docker.
pack_job() {
  install -D -m 755 "$program" "$job/run/sdk/sluice"
  echo "${parts[*]}" >"$job/run/parts"
  # A health check every two seconds would leave the emulator no time for the brokers.
  write_overrides "$job/run" "build: {additional_contexts: {keytool: 'docker-image://keytool-stage'}},
    healthcheck: {interval: 60s, start_interval: 20s, timeout: 2m, start_period: 20m}"
  tar -cf "$job/job.tar" -C "$job/run" .
  git ls-files -z --cached --others --exclude-standard -- ':(glob)*' 'src/*.csproj' deploy tests/containers |
    tar -rf "$job/job.tar" --ignore-failed-read --transform 's,^,checkout/,' --null -T -
}

run_in_guest() {
  local needs="Without Docker, the campaign needs root on Linux x64, and the packages qemu-system-x86, mmdebstrap, dpkg-dev and e2fsprogs."
  [[ $EUID == 0 && $(uname -sm) == "Linux x86_64" ]] || refuse "$needs"
  require "$needs" qemu-system-x86_64 mmdebstrap dpkg-scanpackages mke2fs
  exec 9>"$cache/lock"
  flock --nonblock 9 || refuse "Another run uses the guest's disk in $cache. Wait until it has ended."
  tests/containers/guest-disk.sh "$cache"
  if [[ -z $program ]]; then
    dotnet publish src/Sluice.Cli -c Release -p:RunAnalyzers=false -p:RequireConsole=true -o "$cache/program" 9>&-
    program=$cache/program/sluice
  fi
  pack_job
  echo "Stand-ins: a minimal Debian 13 for the base images, and $program for the compiler. The stage keytool ran in a chroot."
  # The program needs AVX2. The features that are turned off are costly to emulate.
  # With -icount, a busy guest's clock counts instructions, so a slow host doesn't make elections and health checks time out.
  timeout --foreground 3h qemu-system-x86_64 -accel tcg -cpu max,-erms,-la57,-smap -icount shift=1 \
    -m 3G -nodefaults -nic none -display none -no-reboot \
    -kernel "$cache/kernel" -append 'root=/dev/nvme0n1 rootwait rw init=/start console=ttyS0 quiet panic=-1 mitigations=off norandmaps' \
    -drive "file=$cache/disk.img,format=raw,if=none,id=root,cache=unsafe" -device nvme,drive=root,serial=root \
    -drive "file=$job/job.tar,format=raw,if=virtio,readonly=on" \
    -serial stdio -serial "file:$job/result" -serial "file:$cache/dockerd.log" </dev/null
  grep -q passed "$job/result" || { echo "The checks in the guest have failed. Docker's log is $cache/dockerd.log." >&2; exit 1; }
}

while (($# > 0)); do
  case $1 in
    --program)
      [[ -f ${2-} ]] || refuse "--program needs the path of a native sluice for Linux, but \"${2-}\" is not a file."
      program=$2
      shift
      ;;
    --qemu) use_qemu=true ;;
    single | restricted | cluster) parts+=("$1") ;;
    *) refuse "usage: ./campaign containers [--program FILE] [--qemu] [single] [restricted] [cluster]" ;;
  esac
  shift
done
((${#parts[@]} > 0)) || parts=(single restricted cluster)

mkdir -p "$cache"
job=$(mktemp -d "$cache/job.XXXXXX")
trap 'rm -rf "$job"' EXIT
if ! $use_qemu && docker info &>/dev/null; then run_with_docker; else run_in_guest; fi
