import type { BackupSpec, SnapshotPlace } from "../config";
import { type Rclone, rcloneOf } from "./rclone";
import { namingLines, retentionLines, type SnapshotStore } from "./snapshot-retention";
import type { MemberSpec } from "./types";

/** Files left by killed pods would fill the volume. No pod runs longer than the deadline. */
export function cleanScript({ name }: MemberSpec, deadlineSeconds: number): string {
  const minutes = deadlineSeconds / 60;
  return `find . -maxdepth 1 -name '${name}-*.unverified*' -mmin +${minutes} -exec rm -f {} +`;
}

/**
 * Checks `$file`. A snapshot is whole pages and their SHA-256, which etcd compares only in a restore. BusyBox's `wc -c` and
 * `head -c` would each take 10 s for a GB.
 */
export const CHECKSUM = [
  'size=$(stat -c %s "$file")',
  'sum=$(dd if="$file" bs=4096 count=$((size / 4096)) 2>/dev/null | sha256sum | cut -c1-64)',
  `[ $((size % 4096)) = 32 ] && [ "$sum" = "$(tail -c 32 "$file" | od -An -v -tx1 | tr -d ' \\n')" ] ||`,
  '  { rm -f "$file"; echo "the checksum of the new snapshot is wrong"; exit 1; }',
];

/** Turns the database in `$file` into a snapshot. Only octal escapes work in the `printf` of every shell. */
export const APPEND_CHECKSUM = [
  `bytes=$(sha256sum < "$file" | cut -c1-64 | sed 's/../0x& /g')`,
  'printf "$(printf \'\\\\%03o\' $bytes)" >> "$file"',
];

/**
 * Stores a snapshot if its checksum matches, and deletes old snapshots. With `name`, the snapshot is exempt from
 * retention and nothing is deleted.
 */
export function keepScript(spec: MemberSpec, backup: BackupSpec, name?: string): string {
  const { retention } = backup;
  const rclone = rcloneOf(backup);
  const place = rclone ? inStorage(rclone) : IN_VOLUME;
  const naming = name === undefined ? namingLines(spec, backup) : [`new=${name}`];
  const deletion = retention && name === undefined ? retentionLines(retention, place) : [];
  return [
    'file="$POD_NAME.unverified"',
    ...CHECKSUM,
    ...naming,
    ...(rclone?.setup ?? []),
    place.store,
    'echo "saved $new"',
    ...deletion,
  ].join("\n");
}

export const IN_VOLUME: SnapshotStore = {
  store: 'mv "$file" "$new"',
  list: "ls $own",
  listOlder: (minutes) => `find $own -mmin +${minutes}`,
  remove: 'rm -f "$old"',
};

function inStorage({ folder, file }: Rclone): SnapshotStore {
  const list = `rclone lsf ${folder} --files-only --include "/$own"`;
  return {
    store: `rclone copyto "$file" "${file("$new")}"`,
    list,
    listOlder: (minutes) => `${list} --min-age ${minutes}m`,
    remove: `rclone deletefile "${file("$old")}"`,
  };
}

/** A NetworkPolicy may admit a new pod 30 s late. Every failure is retried, so wrong credentials take as long to surface. */
function patiently(command: string): string[] {
  return [
    "last=$(($(date +%s) + 30))",
    `until began=$(date +%s); ${command}; do [ "$began" -le "$last" ] || exit 1; sleep 3; done`,
  ];
}

/** Fetches a snapshot into the working directory, or lists the available snapshots if it is missing. */
export function fetchScript(place: SnapshotPlace, snapshot: string): string {
  const newest = "sort -r | head -n 20 | tr '\\n' ' '";
  const demand = (list: string) =>
    `[ -e ./${snapshot} ] || { echo "there is no snapshot ${snapshot}. The newest ones: $(${list} | ${newest})"; exit 1; }`;
  const rclone = rcloneOf(place);
  if (!rclone) return demand(`ls | grep '[.]db$'`);
  // rclone treats a missing file as a directory: empty in a bucket, and missing elsewhere (exit code 3).
  const copy = `rclone copyto "${rclone.file(snapshot)}" ./${snapshot}${place.remote ? " || [ $? = 3 ]" : ""}`;
  return [...rclone.setup, ...patiently(copy), demand(`rclone lsf ${rclone.folder} --files-only`)].join("\n");
}
