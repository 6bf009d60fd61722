import { type ClusterConfig, DEFAULT_BACKUP, type HostsConfig } from "../input";
import type { Identity } from "../names";
import type { BackupSpec, BucketSpec, RetentionSpec, SnapshotPlace } from "../types";

type BackupConfig = NonNullable<ClusterConfig["backup"]>;

/** The `backup` section with its defaults. */
export function backupSpec(config: BackupConfig, identity: Identity): BackupSpec {
  const { schedule, retention, volume, s3, remote, before, restore, image } = config;
  const common = {
    schedule,
    before: before || undefined,
    restore: restore && {
      snapshot: restore.snapshot,
      discard: restore.discard || undefined,
      from: sourceSpec(config, identity),
    },
  };
  if (s3 || remote) {
    return {
      ...common,
      // The bucket may have its own lifecycle rules.
      retention: retentionSpec(retention),
      s3: s3 && bucketSpec(s3, identity),
      remote,
      image: image ?? DEFAULT_BACKUP.s3Image,
    };
  }
  const { claim, size = DEFAULT_BACKUP.size, class: className } = volume;
  return {
    ...common,
    retention: retentionSpec(retention) ?? { count: DEFAULT_BACKUP.count },
    volume: claim === undefined ? { size, class: className } : { claim },
    image: image ?? DEFAULT_BACKUP.image,
  };
}

export function backupOnHosts(config: NonNullable<HostsConfig["backup"]>): BackupSpec {
  const { schedule, directory, retention, before, restore } = config;
  return {
    schedule,
    directory,
    retention: retentionSpec(retention) ?? { count: DEFAULT_BACKUP.count },
    before: before || undefined,
    restore: restore && { snapshot: restore.snapshot, discard: restore.discard || undefined },
    image: "",
  };
}

function bucketSpec(s3: NonNullable<BackupConfig["s3"]>, { name, namespace }: Identity): BucketSpec {
  return { ...s3, prefix: s3.prefix ?? `${namespace}/${name}` };
}

function sourceSpec({ restore, image: own }: BackupConfig, identity: Identity): SnapshotPlace | undefined {
  if (!restore?.from) return undefined;
  const { claim, s3, remote, image = own } = restore.from;
  if (s3) return { s3: bucketSpec(s3, identity), image: image ?? DEFAULT_BACKUP.s3Image };
  if (remote) return { remote, image: image ?? DEFAULT_BACKUP.s3Image };
  return { claim, image: image ?? DEFAULT_BACKUP.image };
}

function retentionSpec({ count, age }: BackupConfig["retention"]): RetentionSpec | undefined {
  if (age !== undefined) return { age };
  return count === undefined ? undefined : { count };
}
