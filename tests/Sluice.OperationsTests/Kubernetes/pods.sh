#!/bin/bash
# Networks and mounts for the pods of KubernetesCampaign.cs. All of it is in private namespaces, which reach nothing else, and which the
# kernel removes when the first process ends.
set -euo pipefail
umask 022
export NO_PROXY="*" no_proxy="*"
export PATH=$PATH:/usr/sbin:/sbin
state=/run/sluice-pods
root=$state/root

# boot COMMAND …: runs the test with a network and a hosts file of its own.
boot() {
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir -p $root
  echo "127.0.0.1 localhost" >$state/hosts
  mount --bind $state/hosts /etc/hosts
  ip link set lo up
  ip link add name switch address 02:00:00:00:00:01 up type bridge
  ip address add 10.0.0.1/24 dev switch
  "$@"
}

# connect NUMBER: makes the network of a pod, with the address 10.0.0.NUMBER.
connect() {
  ip netns add "pod$1"
  ip link add name "port$1" up master switch type veth peer name eth0 netns "pod$1"
  printf '%s\n' "link set lo up" "link set eth0 up" "address add 10.0.0.$1/24 dev eth0" | nsenter --net="/run/netns/pod$1" ip -batch -
}

disconnect() { ip link delete "port$1"; }

# execute NUMBER USER PROGRAM DOTNET [SOURCE:TARGET:ro|rw …] -- [VARIABLE=VALUE …] COMMAND …: becomes a command with a read-only root.
execute() { exec nsenter --net="/run/netns/pod$1" unshare --mount bash "$0" enter "${@:2}"; }

lend() { mkdir -p "$root$2"; mount --bind -o "$3" "$1" "$root$2"; }

enter() {
  local user=$1 folder file source target mode
  mount -t tmpfs -o mode=755 tmpfs $root
  mkdir -p $root/{dev,etc,proc,opt/kafka/bin}
  for folder in /usr /bin /lib /lib64; do [[ ! -d $folder ]] || lend $folder $folder ro; done
  for file in /dev/{null,random,urandom} /etc/hosts; do touch "$root$file"; mount --bind "$file" "$root$file"; done
  mount -t proc proc $root/proc
  echo 'appuser:x:1000:1000::/home/appuser:/bin/bash' >$root/etc/passwd
  lend "$(dirname "$2")" /program ro
  lend "$3" /dotnet ro
  ln -s "/program/$(basename "$2")" $root/opt/kafka/bin/sluice
  shift 3
  while [[ $1 != -- ]]; do
    IFS=: read -r source target mode <<<"$1"
    lend "$source" "$target" "$mode"
    shift
  done
  mount -o remount,ro $root
  exec chroot --userspec="$user" --groups= $root env -i PATH=/opt/kafka/bin DOTNET_ROOT=/dotnet "${@:2}"
}

[[ $1 == boot && $$ == 1 || -d $state ]] || { echo "This must run in namespaces of its own." >&2; exit 2; }
"$@"
