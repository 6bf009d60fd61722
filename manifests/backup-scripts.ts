import type { core } from "@pulumi/kubernetes/types/input";
import type { BackupSpec, BucketSpec, SnapshotPlace } from "../config";
import { namingLines, retentionLines, type SnapshotStore } from "./snapshot-retention";
import type { MemberSpec } from "./types";

/** Files of pods that were killed would fill the volume. No pod runs longer than the deadline. */
export function cleanScript({ name }: MemberSpec, deadlineSeconds: number): string {
  const minutes = deadlineSeconds / 60;
  return `find . -maxdepth 1 -name '${name}-*.unverified*' -mmin +${minutes} -exec rm -f {} +`;
}

/** A snapshot ends with the SHA-256 of the rest, which etcd compares only in a restore. */
const CHECKSUM = [
  'file="$POD_NAME.unverified"',
  'size=$(wc -c < "$file")',
  'sum=$(head -c $((size - 32)) "$file" | sha256sum | cut -c1-64)',
  `[ "$sum" = "$(tail -c 32 "$file" | od -An -v -tx1 | tr -d ' \\n')" ] ||`,
  '  { rm -f "$file"; echo "the checksum of the new snapshot is wrong"; exit 1; }',
];

/**
 * Stores a snapshot whose checksum is right, and deletes old ones. `name`: a name outside of retention; then nothing is
 * deleted.
 */
export function keepScript(spec: MemberSpec, backup: BackupSpec, name?: string): string {
  const { s3, retention } = backup;
  const place = s3 ? inBucket(s3) : IN_VOLUME;
  const naming = name === undefined ? namingLines(spec, backup) : [`new=${name}`];
  const deletion = retention && name === undefined ? retentionLines(retention, place) : [];
  return [...CHECKSUM, ...naming, place.store, 'echo "saved $new"', ...deletion].join("\n");
}

const IN_VOLUME: SnapshotStore = {
  store: 'mv "$file" "$new"',
  list: "ls $own",
  listOlder: (minutes) => `find $own -mmin +${minutes}`,
  remove: 'rm -f "$old"',
};

function inBucket(bucket: BucketSpec): SnapshotStore {
  const place = bucketPath(bucket);
  const list = `rclone lsf ${place} --files-only --include "/$own"`;
  return {
    store: `rclone copyto "$file" "${place}/$new"`,
    list,
    listOlder: (minutes) => `${list} --min-age ${minutes}m`,
    remove: `rclone deletefile "${place}/$old"`,
  };
}

/** Brings a snapshot into the folder, or says which there are. */
export function fetchScript({ s3 }: SnapshotPlace, snapshot: string): string {
  const newest = "sort -r | head -n 20 | tr '\\n' ' '";
  const demand = (list: string) =>
    `[ -e ./${snapshot} ] || { echo "there is no snapshot ${snapshot}. The newest ones: $(${list} | ${newest})"; exit 1; }`;
  if (!s3) return demand(`ls | grep '[.]db$'`);
  const place = bucketPath(s3);
  // rclone takes a file that does not exist for an empty folder, and copies nothing.
  return `rclone copyto "${place}/${snapshot}" ./${snapshot}\n${demand(`rclone lsf ${place} --files-only`)}`;
}

/** The place of the snapshots, for rclone. */
function bucketPath({ bucket, prefix }: BucketSpec): string {
  return `:s3:${bucket}/${prefix}`;
}

/** The settings of rclone. The Secret may add others. */
export function bucketAccess({ endpoint, region, secretName }: BucketSpec): Partial<core.v1.Container> {
  const settings = {
    // No file, and so no warning that there is none.
    RCLONE_CONFIG: "/dev/null",
    RCLONE_S3_PROVIDER: endpoint === undefined ? "AWS" : "Other",
    RCLONE_S3_ENV_AUTH: "true",
    // Otherwise rclone would need the right to create the bucket.
    RCLONE_S3_NO_CHECK_BUCKET: "true",
    ...(endpoint !== undefined && { RCLONE_S3_ENDPOINT: endpoint }),
    ...(region !== undefined && { RCLONE_S3_REGION: region }),
  };
  return {
    env: Object.entries(settings).map(([name, value]) => ({ name, value })),
    ...(secretName !== undefined && { envFrom: [{ secretRef: { name: secretName } }] }),
  };
}
