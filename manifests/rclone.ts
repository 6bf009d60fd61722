import type { core } from "@pulumi/kubernetes/types/input";
import type { BucketSpec, RemoteSpec, SnapshotPlace, StorageCa } from "../config";

/** The key of a remote's Secret. */
export const RCLONE_CONF = "rclone.conf";

const CONFIG_MOUNT = { name: "rclone", mountPath: "/etc/rclone", readOnly: true };
const CA_MOUNT = { name: "storage-ca", mountPath: "/etc/storage-ca", readOnly: true };

/** Relative to the working directory. */
const CA_COPY = "storage-ca.crt";

/** What a pod needs to reach snapshots with rclone. */
export interface Rclone {
  /** The snapshot directory. */
  folder: string;
  /** The path of a file in it. */
  file(name: string): string;
  /** Script lines to run before the first rclone call. */
  setup: string[];
  container: Pick<core.v1.Container, "envFrom"> & { env: core.v1.EnvVar[] };
  mounts: core.v1.VolumeMount[];
  volumes: core.v1.Volume[];
  serviceAccountName: string | undefined;
}

/** Undefined if the snapshots are in a volume. */
export function rcloneOf({ s3, remote }: Pick<SnapshotPlace, "s3" | "remote"> = {}): Rclone | undefined {
  const access = s3 ? bucketAccess(s3) : remote && remoteAccess(remote);
  if (!access) return undefined;
  const { folder, mounts, volumes } = access;
  const { ca, serviceAccountName } = (s3 ?? remote)!;
  return {
    ...access,
    // `remote:/name` would be in the root of a server instead of the user's home.
    file: (name) => (/[:/]$/.test(folder) ? `${folder}${name}` : `${folder}/${name}`),
    setup: ca ? TRUST_CA : [],
    mounts: ca ? [...mounts, CA_MOUNT] : mounts,
    volumes: ca ? [...volumes, caVolume(ca)] : volumes,
    serviceAccountName,
  };
}

type Access = Pick<Rclone, "folder" | "container" | "mounts" | "volumes">;

/** The Secret may add other settings. */
function bucketAccess({ bucket, prefix, endpoint, provider, region, secretName }: BucketSpec): Access {
  const env = variables({
    // No file, and so no warning that there is none.
    RCLONE_CONFIG: "/dev/null",
    RCLONE_S3_PROVIDER: provider ?? (endpoint === undefined ? "AWS" : "Other"),
    RCLONE_S3_ENV_AUTH: "true",
    // Otherwise rclone would need permission to create the bucket.
    RCLONE_S3_NO_CHECK_BUCKET: "true",
    ...(endpoint !== undefined && { RCLONE_S3_ENDPOINT: endpoint }),
    ...(region !== undefined && { RCLONE_S3_REGION: region }),
  });
  const container = { env, ...(secretName !== undefined && { envFrom: [{ secretRef: { name: secretName } }] }) };
  return { folder: `:s3:${bucket}/${prefix}`, container, mounts: [], volumes: [] };
}

function remoteAccess({ path, secretName }: RemoteSpec): Access {
  return {
    folder: path,
    container: { env: variables({ RCLONE_CONFIG: `${CONFIG_MOUNT.mountPath}/${RCLONE_CONF}` }) },
    mounts: [CONFIG_MOUNT],
    volumes: [{ name: CONFIG_MOUNT.name, secret: { secretName, defaultMode: 0o440 } }],
  };
}

function variables(values: Record<string, string>): core.v1.EnvVar[] {
  return Object.entries(values).map(([name, value]) => ({ name, value }));
}

/** Go skips a certificate that is preceded by a byte order mark, or whose lines are indented. */
const TRUST_CA = [
  `LC_ALL=C sed 's/.*-----BEGIN/-----BEGIN/; s/^[[:blank:]]*//' ${CA_MOUNT.mountPath}/ca.crt > ${CA_COPY}`,
  `export RCLONE_CA_CERT=${CA_COPY}`,
];

function caVolume({ configMap, secret }: StorageCa): core.v1.Volume {
  const { name, key } = (configMap ?? secret)!;
  const items = [{ key, path: "ca.crt" }];
  return {
    name: CA_MOUNT.name,
    ...(configMap ? { configMap: { name, items } } : { secret: { secretName: name, items } }),
  };
}
