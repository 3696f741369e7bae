#!/bin/bash
# A small container engine, which ContainerEngine.cs calls. This machine's /usr stands in for the base image.
#
# Nothing is ever deleted or unmounted here. All files are in a tmpfs of a private mount namespace, and the machine's folders are mounted
# read-only. When the first process ends, the kernel removes the processes, the mounts and the network.
set -euo pipefail
umask 022
export PATH=$PATH:/usr/sbin:/sbin
state=/run/sluice-engine

lend() { mkdir -p "$2"; mount --bind -o ro "$1" "$2"; }

mount_system() {
  local folder device
  for folder in usr bin sbin lib lib64; do [[ -L /$folder || ! -d /$folder ]] || lend /$folder "$1/$folder"; done
  for folder in program dotnet; do lend $state/$folder "$1/$folder"; done
  for device in null zero random urandom; do touch "$1/dev/$device"; mount --bind /dev/$device "$1/dev/$device"; done
  mount -t proc proc "$1/proc"
  mount --bind $state/hosts "$1/etc/hosts"
}

# boot REPOSITORY PROGRAM DOTNET: builds the image as the Dockerfile does, and waits for the end of the standard input.
boot() {
  mount -t tmpfs -o mode=755 tmpfs /run
  lend "$(dirname "$2")" $state/program
  lend "$3" $state/dotnet
  echo "127.0.0.1 localhost" >$state/hosts
  ip link set lo up
  ip link add name switch up type bridge
  ip address add 10.0.0.1/24 dev switch

  mkdir -p $state/{volumes,roots,pids} $state/image/{dev,proc,etc/kafka,opt/kafka/bin}
  cd $state/image
  mkdir -m 1777 tmp
  touch etc/hosts
  for folder in bin sbin lib lib64; do [[ ! -L /$folder ]] || cp -P /$folder .; done
  ln -s "/program/$(basename "$2")" opt/kafka/bin/sluice
  cp -r "$1/deploy/image" etc/kafka/docker
  unshare --mount bash "$0" lay_out >&2
  echo ready
  cat
}

lay_out() {
  mount_system $state/image
  DOTNET_ROOT=/dotnet chroot $state/image bash /etc/kafka/docker/lay-out.sh
}

# connect NAME [HOST:PORT:TARGET …]: gives a container a network with an address of its own, and publishes its ports.
connect() {
  local name=$1 number=$(($(wc -l <$state/hosts) + 1)) ports port target
  echo "10.0.0.$number $name" >>$state/hosts
  ip netns add "$name"
  ip link add name port$number up master switch type veth peer name eth0 netns "$name"
  printf '%s\n' "link set lo up" "link set eth0 up" "address add 10.0.0.$number/24 dev eth0" \
    | nsenter --net="/run/netns/$name" ip -batch -
  for ports in "${@:2}"; do
    IFS=: read -r _ port target <<<"$ports"
    socat "TCP4-LISTEN:$port,fork,reuseaddr,nodelay" "TCP4:10.0.0.$number:$target,nodelay" &>/dev/null &
  done
}

# create NAME [SOURCE:TARGET …]: gives a container a fresh copy of the image. A new volume gets the owner of the folder that it hides.
create() {
  local root volume source target
  root=$(mktemp -d -p $state)
  cp -aT $state/image "$root"
  ln -sfnT "$root" "$state/roots/$1"
  mount_system "$root"
  for volume in "${@:2}"; do
    IFS=: read -r source target _ <<<"$volume"
    if [[ $source == /* ]]; then
      lend "$source" "$root$target"
    else
      [[ -d $state/volumes/$source ]] || cp -a "$root$target" "$state/volumes/$source"
      mount --bind "$state/volumes/$source" "$root$target"
    fi
  done
}

# execute NAME USER [VARIABLE=VALUE …] COMMAND …: runs a command in a container, with the process id 1.
execute() { exec nsenter --net="/run/netns/$1" unshare --uts --pid --fork --mount-proc="$state/roots/$1/proc" bash "$0" enter "$@"; }

enter() {
  hostname "$1"
  exec chroot --userspec="$2" --groups= "$state/roots/$1" env -i HOME=/home/appuser DOTNET_ROOT=/dotnet "${@:3}"
}

# start takes the arguments of execute, and stop sends SIGTERM to that command.
start() { echo $$ >"$state/pids/$1"; execute "$@" 2>&1; }
stop() { kill -TERM "$(pgrep -P "$(<"$state/pids/$1")")"; }

# beside NAME COMMAND …: runs a command where it sees the processes of a container that was started.
beside() { nsenter --target="$(pgrep -P "$(<"$state/pids/$1")")" --mount --pid --root --wd env DOTNET_ROOT=/dotnet "${@:2}"; }

[[ $1 == boot && $$ == 1 || -d $state ]] || { echo "This must run in namespaces of its own." >&2; exit 2; }
"$@"
