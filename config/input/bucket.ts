import { type Check, section, text } from "../fields";
import { isUri } from "../formats";
import { NOT_EMPTY, OBJECT_NAME } from "./certificate";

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

/** A bucket for snapshots. */
export const bucket = section({
  bucket: text(BUCKET).describe("Name of the bucket, which must exist."),
  prefix: text(PREFIX)
    .optional()
    .describe(
      "Path in the bucket. Clusters may share it: each deletes only its own snapshots. Default: `<namespace>/<name>`.",
    ),
  endpoint: text(ENDPOINT).optional().describe("URL of the storage, if it is not that of AWS."),
  region: text(NOT_EMPTY).optional().describe("Region of the bucket. Default: us-east-1."),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Name of a Secret in the cluster's namespace with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. It may also have options of rclone, such as `RCLONE_S3_SERVER_SIDE_ENCRYPTION`. Default: none, because the pods have an identity of their own, from `serviceAccountName` or from their node.",
    ),
  serviceAccountName: text(OBJECT_NAME)
    .optional()
    .describe(
      "ServiceAccount of the pods that take snapshots, for identities such as IAM roles for service accounts. Default: the namespace's default one.",
    ),
});
