import { type Check, section, text } from "../fields";
import { isUri } from "../formats";
import { caReference } from "./ca-reference";
import { NOT_EMPTY, OBJECT_NAME } from "./certificate";
import { S3_PROVIDERS } from "./s3-providers";

/** S3's naming rules for new buckets, except for rare cases. */
const BUCKET: Check<string> = {
  test: (v) => /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(v),
  rule: "must be a bucket name: 3 to 63 lower-case letters, digits, `.` and `-`",
  fix: "Write only the name, such as `etcd-backups`; a path in the bucket belongs in `prefix`",
};

/** The path is used in a shell script. */
const PREFIX: Check<string> = {
  test: (v) => /^[\w.=@+-]+(\/[\w.=@+-]+)*$/.test(v),
  rule: "must be a path without leading or trailing slashes: letters, digits, `/` and `. _ - = @ +`",
  fix: "Write a path such as `production/etcd`",
};

const ENDPOINT: Check<string> = {
  test: (v) => isUri(v) && /^https?:\/\/[^/?#]+\/?$/.test(v),
  rule: "must be a URL that begins with https:// or http://, without a path",
  fix: "Write a URL such as `https://minio.example.org:9000`; the bucket belongs in `bucket`",
};

const PROVIDER: Check<string> = {
  test: (v) => S3_PROVIDERS.includes(v),
  rule: "must be an S3 provider name, as rclone spells it",
  fix: (v) => {
    const meant = S3_PROVIDERS.find((name) => name.toLowerCase() === v.toLowerCase());
    return meant
      ? `Write ${meant}`
      : "Write a name from https://rclone.org/s3/#s3-provider, such as GCS, Minio, Ceph or Other";
  },
};

/** Used in a shell script. Without the remote name, rclone would treat it as a directory in the pod. */
const REMOTE_PATH: Check<string> = {
  test: (v) => /^\w[\w.+@-]*:\/?([\w.=@+-]+(\/[\w.=@+-]+)*)?$/.test(v),
  rule: "must be a remote name, `:` and a path without a trailing slash: letters, digits, `/` and `. _ - = @ +`",
  fix: "Use rclone's syntax, such as `azure:etcd-backups/production`",
};

const ca = section({
  configMap: caReference("ConfigMap").optional().describe("ConfigMap with the certificates."),
  secret: caReference("Secret")
    .optional()
    .describe("Secret with the certificates. It cannot be combined with `configMap`."),
})
  .optional()
  .describe("Private CA that signed the storage server's certificate. Default: the public CAs in the image.");

const serviceAccountName = text(OBJECT_NAME)
  .optional()
  .describe(
    "ServiceAccount of the pods that connect to this storage, for identities such as IAM roles for service accounts. Default: the namespace's default.",
  );

/** Any storage that rclone supports. */
export const remote = section({
  path: text(REMOTE_PATH).describe(
    "A remote from `rclone.conf` and a directory in it, such as `azure:etcd-backups/production`. Clusters may share it: each deletes only its own snapshots.",
  ),
  secretName: text(OBJECT_NAME).describe(
    "Name of a Secret in the cluster's namespace with an `rclone.conf` key. All its keys are mounted in `/etc/rclone`.",
  ),
  ca,
  serviceAccountName,
});

/** A bucket for snapshots. */
export const bucket = section({
  bucket: text(BUCKET).describe("Name of the bucket, which must exist."),
  prefix: text(PREFIX)
    .optional()
    .describe(
      "Path in the bucket. Clusters may share it: each deletes only its own snapshots. Default: `<namespace>/<name>`.",
    ),
  endpoint: text(ENDPOINT).optional().describe("Endpoint URL, for storage other than AWS."),
  provider: text(PROVIDER)
    .optional()
    .describe(
      "S3 provider, by [rclone's name](https://rclone.org/s3/#s3-provider), such as `GCS`, `Minio` or `Alibaba`. Some services reject requests unless this is set. Default: `AWS`, or `Other` with `endpoint`.",
    ),
  ca,
  region: text(NOT_EMPTY).optional().describe("Region of the bucket. Default: us-east-1."),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Name of a Secret in the cluster's namespace with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. It may also hold rclone options, such as `RCLONE_S3_SERVER_SIDE_ENCRYPTION`. Default: none; the pods use the identity of `serviceAccountName` or of their node.",
    ),
  serviceAccountName,
});
