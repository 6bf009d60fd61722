import { eventually } from "../eventually";
import { SNAPSHOT_MS } from "../operations/snapshots";
import type { Scenario } from "../scenario";
import { environment } from "./environment";

export const withoutRclone = () => (environment().rcloneImage ? undefined : "the cluster has no image with rclone");

const CONF = `[storage]
type = s3
provider = Rclone
endpoint = https://s3:9000
access_key_id = backup-writer
secret_access_key = correct-horse
`;

/** An S3 storage with a private CA at https://s3:9000, and the Secrets for it. */
export async function startStorage({
  kube,
  namespace,
  issuerName,
  environment: { rcloneImage },
}: Pick<Scenario, "kube" | "namespace" | "issuerName" | "environment">): Promise<void> {
  const labels = { app: "s3" };
  const apply = (kind: string, name: string, fields: object, apiVersion = "v1") =>
    kube.apply({ apiVersion, kind, metadata: { name, namespace, labels }, ...fields });
  await apply("Secret", "s3", {
    stringData: { AWS_ACCESS_KEY_ID: "backup-writer", AWS_SECRET_ACCESS_KEY: "correct-horse" },
  });
  await apply("Secret", "rclone", { stringData: { "rclone.conf": CONF } });
  const certificate = { secretName: "s3-tls", dnsNames: ["s3"], issuerRef: { name: issuerName } };
  await apply("Certificate", "s3", { spec: certificate }, "cert-manager.io/v1");
  await apply("Service", "s3", { spec: { selector: labels, ports: [{ port: 9000 }] } });
  const serve =
    "rclone serve s3 --config /dev/null --addr :9000 --auth-key backup-writer,correct-horse --cert /tls/tls.crt --key /tls/tls.key";
  const container = {
    name: "s3",
    image: rcloneImage,
    command: ["/bin/sh", "-c", `mkdir -p /data/backups; exec ${serve} /data`],
    volumeMounts: [{ name: "tls", mountPath: "/tls" }],
  };
  await apply("Pod", "s3", {
    spec: { containers: [container], volumes: [{ name: "tls", secret: { secretName: "s3-tls" } }] },
  });
  await eventually("the storage to run", SNAPSHOT_MS, async () => {
    const { status } = (await kube.get("v1", "Pod", "s3", namespace))!;
    return (status as { phase?: string }).phase === "Running";
  });
}
