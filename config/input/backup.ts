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
  rule: "must be a cron expression with five fields that runs again and again",
  fix: "Write minute, hour, day, month and weekday, such as `0 3 * * *` for every night at 3:00 UTC",
};

const COUNT: Check<number> = {
  test: (v) => v >= 1,
  rule: "must be 1 or more",
  fix: "Write how many snapshots are kept, such as `7`",
};

const AGE: Check<string>[] = [
  GO_DURATION,
  {
    test: (v) => durationSeconds(v)! >= 3600,
    rule: "must be at least 1h",
    fix: "Write a duration such as `720h` for 30 days",
  },
];

/** A shell reads the name. */
const SNAPSHOT: Check<string> = {
  test: (v) => /^[\w.-]+\.db(\/[\w.-]+)?$/.test(v),
  rule: "must be the name of a snapshot, perhaps with `/` and a token",
  fix: "Write a name such as `etcd-20260101T030000Z.db`",
};

const from = section({
  claim: text(OBJECT_NAME)
    .optional()
    .describe("Name of a PersistentVolumeClaim with snapshots, in the cluster's namespace."),
  s3: bucket.optional().describe("A bucket with snapshots. It cannot be combined with `claim`."),
  remote: remote.optional().describe("A remote of rclone with snapshots. It cannot be combined with `claim`."),
  image: text(IMAGE)
    .optional()
    .describe(
      "Image that reads the snapshot. It needs a shell, and for `s3` or `remote` also `rclone`. Default: `backup.image` if you have set it, and otherwise BusyBox for a claim, or rclone's image for `s3` and `remote`.",
    ),
});

const restore = section({
  snapshot: text(SNAPSHOT).describe(
    "Name of the snapshot, such as `etcd-20260101T030000Z.db`. A new cluster starts with its data. In a running cluster, the data of all members is replaced, and clients fail meanwhile; the present data is saved as another snapshot first. Each value restores once at most: to restore the same snapshot again, add a token of your choice, such as `etcd-20260101T030000Z.db/again`.",
  ),
  discard: flag()
    .optional()
    .describe(
      "Whether the snapshot is also restored if no member answers. The present data then cannot be saved, and is lost. Default: false.",
    ),
  from: from
    .optional()
    .describe(
      "Where to find the snapshot if another cluster has taken it. Nothing there is written or deleted. Default: where this cluster keeps its own.",
    ),
});

/** Snapshots of the data that are taken by a schedule. */
export const backup = section({
  schedule: text(SCHEDULE).describe("When snapshots are taken: a cron expression in UTC, such as `0 3 * * *`."),
  retention: section({
    count: wholeNumber(COUNT)
      .optional()
      .meta({
        description:
          "How many snapshots are kept. By default, a volume or a host keeps 7, and `s3` or `remote` keeps all.",
        type: ["integer", "string"],
        minimum: 1,
      }),
    age: text(...AGE)
      .optional()
      .describe(
        "How long snapshots are kept, as a Go duration such as `720h`. The newest three are kept even if they are older. It cannot be combined with `count`.",
      ),
  })
    .prefault({})
    .describe("Which snapshots are kept. Older ones are deleted only after a new one was verified."),
  volume: section({
    claim: text(OBJECT_NAME)
      .optional()
      .describe(
        "Name of an existing PersistentVolumeClaim in the cluster's namespace. Default: one is created, `<name>-backups`.",
      ),
    size: text(QUANTITY, POSITIVE)
      .optional()
      .describe(
        "Size of the volume that is created. It can be raised if the StorageClass allows that. Default: room for two snapshots more than are kept, each as large as `settings.quota` allows, and at least 16Gi; that is 20Gi with the other defaults. An existing volume keeps its size. In YAML for GitOps, the default is always 16Gi.",
      ),
    class: text({ ...OBJECT_NAME, test: (v) => v === "" || isDnsSubdomain(v) })
      .optional()
      .describe(
        'StorageClass of the volume that is created. Default: the default class of the Kubernetes cluster. `""` means no class. It cannot be changed once the volume exists.',
      ),
  })
    .prefault({})
    .describe("The volume for the snapshots. `pulumi destroy` keeps it."),
  s3: bucket
    .optional()
    .describe(
      "A bucket for the snapshots, in S3 or in storage with the same API. It cannot be combined with `volume`.",
    ),
  remote: remote
    .optional()
    .describe(
      "Any other storage that rclone knows, such as GCS or Azure Blob, also with encryption. It cannot be combined with `volume`.",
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
      `Image that checks new snapshots and deletes old ones. It needs a shell and the usual tools, which etcd's own image lacks. For \`s3\` or \`remote\`, it also needs \`rclone\`. Default: ${DEFAULT_BACKUP.image}. With \`s3\` or \`remote\`, it is ${DEFAULT_BACKUP.s3Image}.`,
    ),
});
