import {
  type BucketSpec,
  type CodedProblem,
  codedProblem,
  keyName,
  missingProblem,
  orFault,
  type RemoteSpec,
  readCas,
  type SnapshotPlace,
  type StorageCa,
} from "../../config";
import { type KubeObject, RCLONE_CONF } from "../../manifests";
import type { KubeCluster } from "../cluster";

/** Checks the existing volume or the objects that rclone needs, without which no snapshot would ever succeed. */
export async function checkBackupPlace(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { backup } = cluster.spec;
  if (!backup?.volume || !("claim" in backup.volume)) return storageProblems(cluster, "backup", backup ?? {});
  const fix = "Correct the name, or leave the key out: a volume is then created";
  return objectProblems(cluster, "PersistentVolumeClaim", {
    key: "backup.volume.claim",
    name: backup.volume.claim,
    fix,
  });
}

/** The same check for another cluster's snapshots, which are needed only until the restore is done. */
export async function checkRestoreSource(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { claim, ...place } = cluster.spec.backup?.restore?.from ?? {};
  const key = "backup.restore.from";
  if (claim === undefined) return storageProblems(cluster, key, place);
  const fix = "Correct the name. A volume in another namespace cannot be mounted";
  return objectProblems(cluster, "PersistentVolumeClaim", { key: `${key}.claim`, name: claim, fix });
}

async function storageProblems(
  cluster: KubeCluster,
  section: string,
  { s3, remote }: Pick<SnapshotPlace, "s3" | "remote">,
): Promise<CodedProblem[]> {
  const key = `${section}.${s3 ? "s3" : "remote"}`;
  const { ca } = s3 ?? remote ?? {};
  const found = await Promise.all([
    s3 ? bucketProblems(cluster, key, s3) : [],
    remote ? remoteProblems(cluster, key, remote) : [],
    ca ? caProblems(cluster, `${key}.ca`, ca) : [],
  ]);
  return found.flat();
}

async function bucketProblems(
  cluster: KubeCluster,
  key: string,
  { secretName: name, provider }: BucketSpec,
): Promise<CodedProblem[]> {
  if (name === undefined) return [];
  const fix = `Correct the name, or create it: \`kubectl -n ${cluster.spec.namespace} create secret generic ${name} --from-literal=AWS_ACCESS_KEY_ID=ID --from-literal=AWS_SECRET_ACCESS_KEY=KEY\``;
  return objectProblems(cluster, "Secret", { key: `${key}.secretName`, name, fix }, (secret) => {
    if (provider === undefined && fileOf(secret, "RCLONE_S3_PROVIDER"))
      cluster.ports.report.warn?.(`RCLONE_S3_PROVIDER in Secret ${name} has no effect: set ${keyName(key)}.provider`);
    if (!Object.keys((secret.data as object | undefined) ?? {}).some((variable) => /^(AWS|RCLONE)_/.test(variable)))
      cluster.ports.report.warn?.(
        `${keyName(key)}.secretName: Secret ${name} lacks AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
      );
    return [];
  });
}

/** Messages quote only the names of the file's remotes, never its other content. */
function remoteProblems(
  cluster: KubeCluster,
  key: string,
  { path, secretName: name }: RemoteSpec,
): Promise<CodedProblem[]> {
  const create = `\`kubectl -n ${cluster.spec.namespace} create secret generic ${name} --from-file=${RCLONE_CONF}\``;
  const named = { key: `${key}.secretName`, name, fix: `Correct the name, or create it: ${create}` };
  return objectProblems(cluster, "Secret", named, (secret) => {
    const text = fileOf(secret, RCLONE_CONF)?.toString();
    const wrong = (rule: string, fix: string): CodedProblem[] => [
      codedProblem("ETCD_PREREQUISITE_MISSING", named.key, name, rule, fix),
    ];
    if (text === undefined)
      return wrong(`this Secret has no key ${RCLONE_CONF}`, `Delete it, and create it again: ${create}`);
    if (text.includes("\0"))
      return wrong(`its ${RCLONE_CONF} is not in UTF-8`, "Save the file as UTF-8, and recreate the Secret");
    if (/^RCLONE_ENCRYPT_V/m.test(text))
      return wrong(`its ${RCLONE_CONF} has a password`, "Write it without one: `rclone config show > rclone.conf`");
    const remotes = [...text.matchAll(/^\s*\[(.+)\]\s*$/gm)].map(([, remote]) => remote!.trim());
    const [wanted] = path.split(":");
    if (remotes.includes(wanted!)) return [];
    const fix = remotes.length > 0 ? `Use one of these: ${remotes.join(", ")}` : "Add one with `rclone config`";
    return [
      codedProblem(
        "ETCD_PREREQUISITE_MISSING",
        `${key}.path`,
        path,
        `the ${RCLONE_CONF} of Secret ${name} has no remote ${wanted}`,
        fix,
      ),
    ];
  });
}

function caProblems(cluster: KubeCluster, section: string, { configMap, secret }: StorageCa): Promise<CodedProblem[]> {
  const [kind, field, { name, key }] = configMap
    ? ["ConfigMap", "configMap", configMap]
    : ["Secret", "secret", secret!];
  const named = { key: `${section}.${field}.name`, name, fix: "Correct the name, or create it" };
  return objectProblems(cluster, kind, named, (object) => {
    const wrong = (rule: string, fix: string): CodedProblem[] => [
      codedProblem("ETCD_PREREQUISITE_MISSING", `${section}.${field}.key`, key, rule, fix),
    ];
    const file = fileOf(object, key);
    if (!file) {
      const keys = Object.keys({ ...(object.data as object), ...(object.binaryData as object) });
      return wrong(`${kind} ${name} has no such key`, `Use one of these: ${keys.join(", ")}`);
    }
    const pem = orFault(() => readCas(file));
    if (typeof pem !== "string") return wrong(`this key of ${kind} ${name} ${pem.rule}`, pem.fix);
    // The pod reads the file as it is, so it must be plain PEM.
    if (/-----BEGIN CERTIFICATE-----[ \r]*\n/.test(file.toString("latin1"))) return [];
    return wrong(
      `this key of ${kind} ${name} is not PEM in UTF-8`,
      "Convert the file: `openssl x509 -in FILE -out ca.crt`",
    );
  });
}

/** kubectl puts a file that is not UTF-8 into the binaryData of a ConfigMap. */
function fileOf({ kind, data, binaryData }: KubeObject, key: string): Buffer | undefined {
  const [text, binary] = [data, binaryData].map((field) => (field as Record<string, string> | undefined)?.[key]);
  if (text !== undefined) return Buffer.from(text, kind === "Secret" ? "base64" : "utf8");
  return binary === undefined ? undefined : Buffer.from(binary, "base64");
}

/** Reports a missing object, or the problems with its content. */
async function objectProblems(
  cluster: KubeCluster,
  kind: string,
  { key, name, fix }: { key: string; name: string; fix: string },
  contentProblems: (object: KubeObject) => CodedProblem[] = () => [],
): Promise<CodedProblem[]> {
  const object = await cluster.get("v1", kind, name);
  if (object) return contentProblems({ ...object, kind });
  const rule = `there is no such ${kind} in the namespace ${cluster.spec.namespace}`;
  return [missingProblem(key, name, rule, fix)];
}
