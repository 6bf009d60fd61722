#!/bin/sh
# Runs a machine whose process 1 is systemd, and starts it again after each reboot. Its disk is an overlay on the image.
set -eu
image=$1 disk=$2 name=$3
# A cgroup of its own: otherwise each machine's systemd would end the services of the others.
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
  [ -e "$hierarchy/cgroup.procs" ] || continue
  mkdir -p "$hierarchy/$(basename "$disk")"
  echo $$ >"$hierarchy/$(basename "$disk")/cgroup.procs"
done
mount -t overlay -o "lowerdir=$image,upperdir=$disk/written,workdir=$disk/work" overlay "$disk/root"
# systemd-nspawn keeps records of its machines there.
mount -t tmpfs -o mode=0755 tmpfs /run
# The name of the machine's network interface is made from this one.
machine=$name-${JEST_WORKER_ID:-1}
libraries=$image/usr/lib/$(uname -m)-linux-gnu
reboots=133
code=$reboots
while [ "$code" = "$reboots" ]; do
  code=0
  LD_LIBRARY_PATH="$libraries:$libraries/systemd" "$image/usr/bin/systemd-nspawn" --quiet --boot --console=pipe \
    --directory="$disk/root" --machine="$machine" --hostname="$name" --network-bridge=machines \
    --register=no --keep-unit --link-journal=no || code=$?
done
exit "$code"
