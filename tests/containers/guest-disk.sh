#!/usr/bin/env bash
# Makes the guest's kernel and disk in FOLDER, unless they are up to date: Debian 13 with Docker, and in /stand-ins what a build would
# download. usage, as root in the checkout: guest-disk.sh FOLDER
set -euo pipefail

# Prints the Dockerfile with one instruction on each line.
instructions() { sed -e ':more' -e '/\\$/ { N; s/\\\n//; b more }' Dockerfile; }

# Prints the RUN commands of the stages that start from Debian and whose names match. The last stage has the empty name.
commands_of() {
  instructions | awk -v name="^($1)\$" '$1 == "FROM" { wanted = $2 ~ /^debian:/ && $4 ~ name } wanted && sub(/^RUN /, "")'
}

# Runs as a hook of mmdebstrap, when ROOT is a minimal Debian.
fill() {
  local root=$1 kept=$1/stand-ins packages
  inside() { chroot "$root" env -u APT_CONFIG -u TMPDIR DEBIAN_FRONTEND=noninteractive "$@"; }
  mkdir -p "$kept/packages" "$kept/keytool/opt" "$kept/sources/etc/apt"
  inside apt-get clean

  # The base image. Its apt asks the guest, at the address of Docker's bridge.
  echo 'deb [trusted=yes] http://172.17.0.1:8000/ ./' >"$kept/sources/etc/apt/sources.list"
  tar -C "$root" -cf "$kept/debian.tar" --anchored --exclude={./stand-ins,./etc/apt/sources.list,'./etc/apt/apt.conf.d/*mmdebstrap'} \
    --exclude=./{dev,proc,sys,tmp,var/lib/apt/lists}/\* .
  tar -C "$kept/sources" -rf "$kept/debian.tar" ./etc/apt/sources.list

  mapfile -t packages < <(commands_of 'zstd|' | grep -oP 'apt-get install \K[^&]*' | xargs -n 1 | grep -v '^-')
  inside apt-get install -y --download-only --no-install-recommends "${packages[@]}"
  cp "$root"/var/cache/apt/archives/*.deb "$kept/packages/"
  (cd "$kept/packages" && dpkg-scanpackages . >Packages)

  # Installing a JDK and running jlink would be most of the emulator's work, so the commands of that stage run here.
  inside sh -ec "$(commands_of keytool)"
  mv "$root/opt/keytool" "$kept/keytool/opt/"

  inside apt-get install -y --no-install-recommends docker.io docker-cli docker-buildx docker-compose busybox kmod kcat curl

  # This kernel has NVMe and ext4 built in, so it needs no initramfs, and is only unpacked.
  local kernel
  kernel=$(inside apt-cache depends linux-image-cloud-amd64 | grep -oP -m 1 'Depends: \Klinux-image-.*')
  inside sh -ec "cd /tmp; apt-get download $kernel; dpkg-deb --fsys-tarfile $kernel*.deb | tar -x --keep-directory-symlink -C /"
  inside depmod "${kernel#linux-image-}"
}

if [[ $1 == --fill ]]; then
  fill "$2"
  exit
fi

folder=$1
recipe=$({ cat "$0"; commands_of '.*'; } | sha256sum)
[[ -f $folder/recipe && $(<"$folder/recipe") == "$recipe" ]] && exit
echo "Making the guest's disk. The log is $folder/disk.log."
rm -rf --one-file-system "$folder"/{recipe,root,disk.img}
mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io --dpkgopt=path-exclude=/usr/share/{doc,man,locale}/\* \
  --customize-hook="tests/containers/guest-disk.sh --fill \"\$1\"" trixie "$folder/root" >"$folder/disk.log" 2>&1 ||
  { tail -n 20 "$folder/disk.log" >&2; exit 1; }

# All that differs from run to run comes as an archive on a second disk.
cat >"$folder/root/start" <<'END'
#!/bin/sh -e
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mountpoint -q /dev || mount -t devtmpfs dev /dev
mount -t tmpfs run /run
modprobe -a virtio_pci virtio_blk
tar -xf /dev/vda -C /run
exec bash /run/checkout/tests/containers/guest-init.sh
END
chmod +x "$folder/root/start"
cp "$folder"/root/boot/vmlinuz-* "$folder/kernel"
mke2fs -q -t ext4 -d "$folder/root" "$folder/disk.img" 12G
rm -rf --one-file-system "$folder/root"
echo "$recipe" >"$folder/recipe"
