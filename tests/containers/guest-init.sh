#!/usr/bin/env bash
# The first process of the QEMU guest. It starts Docker, gives it stand-ins for the images of registries, and runs the checks.
# The second serial port gets the result, and the third Docker's log.
set -euo pipefail
[[ $$ == 1 ]] || { echo "This runs only in the guest of ./campaign containers." >&2; exit 2; }
export HOME=/root
cd /run/checkout
trap 'sync; busybox poweroff -f' EXIT

start_docker() {
  mkdir -p /dev/{pts,shm}
  mount -t devpts devpts /dev/pts
  mount -t cgroup2 cgroup /sys/fs/cgroup
  ln -s /proc/self/fd /dev/fd
  busybox ip link set lo up
  hostname guest
  echo 127.0.0.1 localhost guest >/etc/hosts
  echo nameserver 127.0.0.1 >/etc/resolv.conf
  ulimit -n 524288

  # Docker would restart the brokers of an interrupted run.
  rm -rf /var/lib/docker/{containers,network}

  # Docker would wait only 15 seconds for a containerd of its own.
  containerd --log-level warn &>/dev/ttyS2 &
  wait_for_socket $! /run/containerd/containerd.sock
  dockerd --log-level warn --containerd /run/containerd/containerd.sock &>/dev/ttyS2 &
  wait_for_socket $! /run/docker.sock
  docker version --format 'Docker {{.Server.Version}}'
}

# wait_for_socket PROCESS PATH: fails if the process ends.
wait_for_socket() { until [[ -S $2 ]]; do kill -0 "$1"; sleep 1; done; }

base_of() { awk -v stage="$1" '$1 == "FROM" && $4 == stage { print $2 }' Dockerfile; }

add_stand_ins() {
  local debian
  debian=$(base_of zstd)
  busybox httpd -p 172.17.0.1:8000 -h /stand-ins/packages
  docker image inspect "$debian" &>/dev/null || docker import /stand-ins/debian.tar "$debian"
  docker image inspect keytool-stage &>/dev/null || tar -cC /stand-ins/keytool . | docker import - keytool-stage
  docker tag "$debian" "$(base_of node)"

  # Compiling would take hours here. This dotnet checks that it was given the project and libzstd, and hands out the finished program.
  cat >/run/sdk/dotnet <<'END'
#!/bin/sh -e
ls "$2"/*.csproj
while [ $# -gt 0 ]; do
  case $1 in
    -p:ZstdFolder=*) ls "${1#*=}/include/zstd.h" "${1#*=}/lib/libzstd.a" ;;
    -o) install -D /usr/bin/sluice "$2/sluice" ;;
  esac
  shift
done
END
  chmod +x /run/sdk/dotnet
  cp /usr/bin/true /run/sdk/apt-get
  printf 'FROM %s\nCOPY . /usr/bin/\n' "$debian" | docker build --quiet --tag "$(base_of build)" --file - /run/sdk
}

start_docker
add_stand_ins
read -ra parts </run/parts
# Without a terminal, Docker prints plain lines.
OVERRIDES=/run tests/containers/checks.sh "${parts[@]}" </dev/null 2>&1 | cat
echo passed >/dev/ttyS1
