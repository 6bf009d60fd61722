import { longestPause } from "../cron";
import { type Check, flag, section, text, wholeNumber } from "../fields";
import { durationSeconds, isDnsSubdomain } from "../formats";
import { bucket, remote } from "./bucket";
import { GO_DURATION, OBJECT_NAME } from "./certificate";
import { DEFAULT_BACKUP } from "./constants";
import { IMAGE } from "./image";
import { POSITIVE, QUANTITY } from "./quantity";

const SCHEDULE: Check<string> = {
  test: (v) => longestPause(v) !== undefined,
  rule: "must be a recurring cron expression with five fields",
  fix: "Write minute, hour, day, month and weekday, such as `0 3 * * *` for every night at 3:00 UTC",
};

const COUNT: Check<number> = {
  test: (v) => v >= 1,
  rule: "must be 1 or more",
  fix: "Write the number of snapshots to keep, such as `7`",
};

const AGE: Check<string>[] = [
  GO_DURATION,
  {
    test: (v) => durationSeconds(v)! >= 3600,
    rule: "must be at least 1h",
    fix: "Write a duration such as `720h` for 30 days",
  },
];

/** The name is used in a shell script. */
const SNAPSHOT: Check<string> = {
  test: (v) => /^[\w.-]+\.db(\/[\w.-]+)?$/.test(v),
  rule: "must be a snapshot name, optionally followed by `/` and a token",
  fix: "Write a name such as `etcd-20260101T030000Z.db`",
};

const from = section({
  claim: text(OBJECT_NAME)
    .optional()
    .describe("Name of a PersistentVolumeClaim with snapshots, in the cluster's namespace."),
  s3: bucket.optional().describe("A bucket with snapshots. It cannot be combined with `claim`."),
  remote: remote.optional().describe("An rclone remote with snapshots. It cannot be combined with `claim`."),
  image: text(IMAGE)
    .optional()
    .describe(
      "Image that reads the snapshot. It needs a shell, and for `s3` or `remote` also `rclone`. Default: `backup.image` if set, otherwise BusyBox for a PVC, or rclone's image for `s3` and `remote`.",
    ),
});

const restore = section({
  snapshot: text(SNAPSHOT).describe(
    "Name of the snapshot, such as `etcd-20260101T030000Z.db`. A new cluster starts with its data. In a running cluster, the current data is saved as another snapshot and then replaced on all members; client requests fail during the restore. Each value is applied at most once: to restore the same snapshot again, append a token, as in `etcd-20260101T030000Z.db/again`.",
  ),
  discard: flag()
    .optional()
    .describe(
      "Whether to restore even if no member responds. The current data then cannot be saved, and is lost. Default: false.",
    ),
  from: from
    .optional()
    .describe(
      "Where to find a snapshot taken by another cluster. Nothing there is written or deleted. Default: this cluster's backup location.",
    ),
});

/** Scheduled snapshots. */
export const backup = section({
  schedule: text(SCHEDULE).describe("When snapshots are taken: a cron expression in UTC, such as `0 3 * * *`."),
  retention: section({
    count: wholeNumber(COUNT)
      .optional()
      .meta({
        description: "Number of snapshots to keep. Default: 7 on a volume or a host, and all in `s3` or `remote`.",
        type: ["integer", "string"],
        minimum: 1,
      }),
    age: text(...AGE)
      .optional()
      .describe(
        "How long to keep snapshots, as a Go duration such as `720h`. The newest three are always kept. It cannot be combined with `count`.",
      ),
  })
    .prefault({})
    .describe("Which snapshots to keep. Old snapshots are deleted only after a new one is verified."),
  volume: section({
    claim: text(OBJECT_NAME)
      .optional()
      .describe(
        "Name of an existing PersistentVolumeClaim in the cluster's namespace. Default: a new PVC named `<name>-backups`.",
      ),
    size: text(QUANTITY, POSITIVE)
      .optional()
      .describe(
        "Size of the new volume. You can increase it if the StorageClass allows expansion. Default: space for the retained snapshots plus two, each the size of `settings.quota`, and at least 16Gi; that is 20Gi with the other defaults. An existing volume keeps its size. In GitOps YAML, the default is always 16Gi.",
      ),
    class: text({ ...OBJECT_NAME, test: (v) => v === "" || isDnsSubdomain(v) })
      .optional()
      .describe(
        'StorageClass of the new volume. Default: the default StorageClass. `""` means no class. It cannot be changed once the volume exists.',
      ),
  })
    .prefault({})
    .describe("The volume for the snapshots. `pulumi destroy` keeps it."),
  s3: bucket
    .optional()
    .describe("An S3 or S3-compatible bucket for the snapshots. It cannot be combined with `volume`."),
  remote: remote
    .optional()
    .describe(
      "Any other storage that rclone supports, such as GCS or Azure Blob, optionally encrypted. It cannot be combined with `volume`.",
    ),
  before: flag()
    .optional()
    .describe(
      "Whether an update takes a snapshot before it restarts members for a TLS change or a new etcd version, and before it moves them to another StorageClass. If the snapshot fails, no member is restarted or moved. Default: false.",
    ),
  restore: restore.optional().describe("Restores a snapshot."),
  image: text(IMAGE)
    .optional()
    .describe(
      `Image that checks new snapshots and deletes old ones. It needs a shell and the usual tools, which etcd's own image lacks. For \`s3\` or \`remote\`, it also needs \`rclone\`. Default: ${DEFAULT_BACKUP.image}, or ${DEFAULT_BACKUP.s3Image} with \`s3\` or \`remote\`.`,
    ),
});
