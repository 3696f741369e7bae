#!/bin/bash
# Runs the unit under a real systemd, which SystemdTests.cs starts in new namespaces. That systemd has a root in memory and a control group
# of its own. It knows none of this machine's units, and sees /usr and the kernel's settings read-only.
set -euo pipefail
umask 022
export PATH=$PATH:/usr/sbin:/sbin
root=/run/sluice-systemd

lend() { mkdir -p "$root$2"; mount --bind -o ro "$1" "$root$2"; }

make_root() {
  mkdir $root
  mount -t tmpfs -o mode=755 tmpfs $root
  cd $root
  mkdir -p dev proc sys run tmp old var/{tmp,log} etc/pam.d etc/systemd/system/sluice.service.d opt/sluice/bin
  for folder in /usr /bin /sbin /lib /lib64; do
    if [[ -L $folder ]]; then cp -P $folder .; elif [[ -d $folder ]]; then lend $folder $folder; fi
  done
  lend "$1/deploy" /deploy
  lend "$(dirname "$2")" /program
  lend "$3" /dotnet
  ln -s "/program/$(basename "$2")" opt/sluice/bin/sluice
  mount -t tmpfs -o mode=755 tmpfs dev
  cp -a /dev/{null,zero,full,random,urandom,tty,ptmx} dev
  echo root:x:0:0::/:/bin/sh >etc/passwd
  echo root:x:0: >etc/group
  echo 127.0.0.1 localhost >etc/hosts
  touch etc/machine-id
  printf '%s required pam_permit.so\n' auth account session >etc/pam.d/runuser
  for target in sysinit basic multi-user; do echo '[Unit]' >etc/systemd/system/$target.target; done
  printf '[Service]\nEnvironment=DOTNET_ROOT=/dotnet\nStandardOutput=append:/var/log/sluice\n' \
    >etc/systemd/system/sluice.service.d/test.conf
}

boot() {
  cd $root
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sysfs sys
  mount --bind "$1" sys/fs/cgroup
  pivot_root . old
  umount --lazy /old
  mount --make-rshared /
  exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot \
    env -i container=test SYSTEMD_UNIT_PATH=/etc/systemd/system /lib/systemd/systemd --unit=multi-user.target
}

inside() { nsenter --target "$(pgrep -P "$machine")" --all env -i PATH="$PATH:/opt/sluice/bin" DOTNET_ROOT=/dotnet "$@"; }
show() { inside systemctl show --value --property "$1" sluice; }

wait_for_start() {
  until (($(grep -c ' ready in ' $root/var/log/sluice) >= $1)); do
    (($(show NRestarts) < $1))
    sleep 0.2
  done
}

finish() {
  cat $root/var/log/sluice || true
  echo 1 >"$group/cgroup.kill"
  until grep -q 'populated 0' "$group/cgroup.events"; do sleep 0.1; done
  find "$group" -depth -type d -exec rmdir {} +
}

# check REPOSITORY PROGRAM DOTNET
check() {
  mount -t tmpfs -o mode=755 tmpfs /run
  make_root "$@"
  group=$(mktemp -d -p "$(findmnt -nf -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)" sluice-XXXXXX)
  trap finish EXIT
  chmod 755 "$group"
  (echo 0 >"$group/cgroup.procs" && exec unshare --cgroup --mount --uts --ipc --pid --kill-child bash "$0" boot "$group") &
  machine=$!
  # Before the root has changed, commands would reach the files of this machine.
  until pgrep -x -P $machine systemd >/dev/null && inside systemctl -q is-active multi-user.target; do kill -0 $machine; sleep 0.2; done

  sed -n 's/^ *`sudo \(.*\)`\\\?$/\1/p' "$1/docs/deploy/systemd.md" | inside bash -ex
  wait_for_start 1
  inside grep -q '^Seccomp:.2' "/proc/$(show MainPID)/status"
  inside sluice topic create greetings
  inside sluice produce greetings hello
  inside systemctl kill --signal KILL sluice
  wait_for_start 2
  [[ $(inside sluice consume greetings) == hello ]]
  inside systemctl stop sluice
  [[ $(show Result) == success ]]
  grep -q 'node 1 stopped' $root/var/log/sluice
}

[[ $$ == 1 ]] || { echo "This must run in namespaces of its own." >&2; exit 2; }
"$@"
