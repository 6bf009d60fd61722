#!/bin/sh
# The first process of a further node. Its own files get the paths that those of the first node have.
# usage: worker.sh NODE_FOLDER KEEPER_PROGRAM NODE_NAME
set -eu
own=$1 program=$2 node=$3

hostname "$node" 2>/dev/null || echo "$node" >/proc/sys/kernel/hostname
mkdir -p "$own/var/lib" "$own/var/log" "$own/var/tmp" "$own/data/volumes" /run/containerd
ln -sfn /run "$own/var/run"
mount -n --bind "$own/var" /var
for folder in containerd netns; do mount -n -t tmpfs -o mode=755 tmpfs "/run/$folder"; done
# One provisioner makes the folders of all nodes. Their node affinity keeps each on its node.
mount -n --bind /run/cluster/data/volumes "$own/data/volumes"
for folder in config pki data; do mount -n --rbind "$own/$folder" "/run/cluster/$folder"; done
mount -n --make-rshared /
exec "$program"
