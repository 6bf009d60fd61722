#!/bin/sh
# The first process in the cluster's namespaces: prepares the mounts, and then becomes
# the keeper. When the keeper ends, all processes in the namespaces end.
# usage: keeper.sh CLUSTER_FOLDER CACHE_FOLDER KEEPER_PROGRAM NODE_NAME memory|disk
set -eu
cluster=$1 cache=$2 program=$3 node=$4 volumes=$5

hostname "$node" 2>/dev/null || echo "$node" >/proc/sys/kernel/hostname
mkdir -p "$cluster/run" "$cluster/var/lib" "$cluster/var/log" "$cluster/var/tmp"
ln -sfn /run "$cluster/var/run"
mount -n -t tmpfs -o mode=755 tmpfs "$cluster/run"
# -n: do not write /run/mount/utab.
mkdir "$cluster/run/cluster" "$cluster/run/tools" "$cluster/run/netns"
mount -n --bind "$cluster" "$cluster/run/cluster"
mount -n --bind "$cache" "$cluster/run/tools"
mount -n --move "$cluster/run" /run
mount -n --bind /run/cluster/var /var
# In memory, because etcd syncs every write: a busy disk would cost the members their leader.
[ "$volumes" = disk ] || mount -n -t tmpfs -o mode=755 tmpfs /run/cluster/data/volumes
# The kubelet can propagate mounts to pods only from a shared tree.
mount -n --make-rshared /
exec "$program"
