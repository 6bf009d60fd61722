import { type Check, section, text } from "../fields";
import { isUri } from "../formats";
import { caReference } from "./ca-reference";
import { NOT_EMPTY, OBJECT_NAME } from "./certificate";
import { S3_PROVIDERS } from "./s3-providers";

/** The rules of S3 for new buckets, apart from rare ones. */
const BUCKET: Check<string> = {
  test: (v) => /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(v),
  rule: "must be the name of a bucket: 3 to 63 lower-case letters, digits, `.` and `-`",
  fix: "Write the name alone, such as `etcd-backups`; a path in the bucket belongs to `prefix`",
};

/** A shell reads the path. */
const PREFIX: Check<string> = {
  test: (v) => /^[\w.=@+-]+(\/[\w.=@+-]+)*$/.test(v),
  rule: "must be a path without slashes at its ends: letters, digits, `/` and `. _ - = @ +`",
  fix: "Write a path such as `production/etcd`",
};

const ENDPOINT: Check<string> = {
  test: (v) => isUri(v) && /^https?:\/\/[^/?#]+\/?$/.test(v),
  rule: "must be a URL that begins with https:// or http://, without a path",
  fix: "Write a URL such as `https://minio.example.org:9000`; the bucket belongs to `bucket`",
};

const PROVIDER: Check<string> = {
  test: (v) => S3_PROVIDERS.includes(v),
  rule: "must be the name of a provider of S3, as rclone spells it",
  fix: (v) => {
    const meant = S3_PROVIDERS.find((name) => name.toLowerCase() === v.toLowerCase());
    return meant
      ? `Write ${meant}`
      : "Write a name of https://rclone.org/s3/#s3-provider, such as GCS, Minio, Ceph or Other";
  },
};

/** A shell reads it. Without the name, rclone would take it for a folder in the pod. */
const REMOTE_PATH: Check<string> = {
  test: (v) => /^\w[\w.+@-]*:\/?([\w.=@+-]+(\/[\w.=@+-]+)*)?$/.test(v),
  rule: "must be the name of a remote, `:` and a path without a slash at its end: letters, digits, `/` and `. _ - = @ +`",
  fix: "Write it as for rclone, such as `azure:etcd-backups/production`",
};

const ca = section({
  configMap: caReference("ConfigMap").optional().describe("ConfigMap with the certificates."),
  secret: caReference("Secret")
    .optional()
    .describe("Secret with the certificates. It cannot be combined with `configMap`."),
})
  .optional()
  .describe("The CA of the storage's certificate, if it is a private one. Default: the public CAs in the image.");

const serviceAccountName = text(OBJECT_NAME)
  .optional()
  .describe(
    "ServiceAccount of the pods that connect to this storage, for identities such as IAM roles for service accounts. Default: the namespace's default one.",
  );

/** Any storage that rclone knows. */
export const remote = section({
  path: text(REMOTE_PATH).describe(
    "A remote of `rclone.conf` and the folder in it, such as `azure:etcd-backups/production`. Clusters may share it: each deletes only its own snapshots.",
  ),
  secretName: text(OBJECT_NAME).describe(
    "Name of a Secret in the cluster's namespace with the key `rclone.conf`. All its keys are files in `/etc/rclone`.",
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
  endpoint: text(ENDPOINT).optional().describe("URL of the storage, if it is not that of AWS."),
  provider: text(PROVIDER)
    .optional()
    .describe(
      "Who runs the storage, by [rclone's name](https://rclone.org/s3/#s3-provider), such as `GCS`, `Minio` or `Alibaba`. Some services reject requests unless this names them. Default: `AWS`. With `endpoint`, it is `Other`.",
    ),
  ca,
  region: text(NOT_EMPTY).optional().describe("Region of the bucket. Default: us-east-1."),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Name of a Secret in the cluster's namespace with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. It may also have options of rclone, such as `RCLONE_S3_SERVER_SIDE_ENCRYPTION`. Default: none, because the pods have an identity of their own, from `serviceAccountName` or from their node.",
    ),
  serviceAccountName,
});
