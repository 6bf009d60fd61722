import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { LiveObject } from "../cluster/kube";
import { runPod } from "../cluster/run-pod";
import { eventually } from "../eventually";
import type { Reachable } from "../load/etcdctl";
import { PulumiStack } from "../program/pulumi";
import { CLUSTER, type Scenario } from "../scenario";

export const SNAPSHOT_MS = 5 * 60_000;

/** Name of the second cluster, which gets the data of the first one. */
export const RESTORED = "restored";

export async function cronJobOf({ kube, namespace }: Scenario): Promise<LiveObject> {
  const cronJob = await kube.get("batch/v1", "CronJob", CLUSTER, namespace);
  if (!cronJob) throw new Error(`there is no CronJob ${namespace}/${CLUSTER}`);
  return cronJob;
}

/** As `kubectl create job --from=cronjob/etcd NAME`, and waits until the snapshot is there. */
export async function takeSnapshot(scenario: Scenario, name: string, withinMs = SNAPSHOT_MS): Promise<void> {
  const { kube, namespace } = scenario;
  const { metadata, spec } = (await cronJobOf(scenario)) as LiveObject & { spec: { jobTemplate: { spec: object } } };
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: CLUSTER, uid: metadata.uid, controller: true };
  const annotations = { "cronjob.kubernetes.io/instantiate": "manual" };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace, annotations, ownerReferences: [owner] },
    spec: spec.jobTemplate.spec,
  };
  await kube.apply(job);
  await eventually(`the snapshot ${name}`, withinMs, async () => {
    const { status } = (await kube.get("batch/v1", "Job", name, namespace)) as { status?: { succeeded?: number } };
    if (status?.succeeded) return true;
    throw new Error(await troubleOf(scenario, name));
  });
}

/** Names of the snapshots in the volume, the oldest first. */
export async function snapshotsOf(scenario: Scenario): Promise<string[]> {
  return (await onVolume(scenario, `${CLUSTER}-backups`, "ls > /dev/termination-log")).split("\n").sort();
}

/** What the Pod Security Standard `restricted` demands of a container. */
const RESTRICTED = {
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  seccompProfile: { type: "RuntimeDefault" },
};

/** Runs a script in a volume, as the user of the members. */
export function onVolume(scenario: Scenario, claimName: string, script: string): Promise<string> {
  return runPod(scenario, "volume", {
    script,
    spec: {
      securityContext: { runAsUser: 10001, fsGroup: 10001, fsGroupChangePolicy: "OnRootMismatch" },
      volumes: [{ name: "volume", persistentVolumeClaim: { claimName } }],
    },
    container: {
      securityContext: RESTRICTED,
      workingDir: "/volume",
      volumeMounts: [{ name: "volume", mountPath: "/volume" }],
    },
  });
}

/** Snapshots in a volume, on a schedule that does not come during a test. */
export function backUpOnRequest({ stack, environment: { shellImage } }: Scenario): Promise<void> {
  const month = ((new Date().getUTCMonth() + 6) % 12) + 1;
  return stack.set({
    "etcd:backup.schedule": `0 0 1 ${month} *`,
    ...(shellImage && { "etcd:backup.image": shellImage }),
  });
}

/** Takes a snapshot, and returns its name. */
export async function newSnapshot(scenario: Scenario): Promise<string> {
  await takeSnapshot(scenario, `snapshot-${Date.now()}`);
  return (await snapshotsOf(scenario)).at(-1)!;
}

/** Returns what the update has printed. */
export async function restore({ stack }: Scenario, snapshot: string): Promise<string> {
  await stack.set({ "etcd:backup.restore.snapshot": snapshot });
  return (await stack.up({ skipPreview: true })).stdout;
}

export async function claimsOf({ kube, namespace }: Scenario): Promise<string[]> {
  return (await kube.list("v1", "PersistentVolumeClaim", namespace)).map(({ metadata }) => metadata.name).sort();
}

/** The last log lines of containers that failed. */
async function troubleOf({ kube, namespace }: Scenario, job: string): Promise<string> {
  const pods = await kube.list("v1", "Pod", namespace);
  const own = pods.filter(({ metadata }) => metadata.labels?.["batch.kubernetes.io/job-name"] === job);
  return JSON.stringify(own.map(({ status }) => status)).slice(0, 3000);
}

/** A stack in the same namespace with the settings of the first one, apart from `backup`. */
export async function secondStack(scenario: Scenario, settings: Record<string, string>): Promise<PulumiStack> {
  const { namespace, stack, folder } = scenario;
  const variables = { ...scenario.environment.variables, KUBECONFIG: join(folder, "deployer.kubeconfig") };
  const place = join(folder, RESTORED);
  mkdirSync(place, { recursive: true });
  const second = await PulumiStack.create({ ...scenario.environment, variables }, `${namespace}-${RESTORED}`, place);
  // The salt belongs to the stack.
  const salt = second.saveConfig();
  second.restoreConfig(stack.saveConfig().replace(/^encryptionsalt:.*\n?/m, "") + saltOf(salt));
  await second.unset("etcd:backup");
  await second.set({ "etcd:name": RESTORED, ...settings });
  return second;
}

function saltOf(config: string): string {
  return /^encryptionsalt:.*\n?/m.exec(config)?.[0] ?? "";
}

/** The new cluster, for etcdctl. */
export function restoredPlace(scenario: Scenario, replicas: number): Reachable {
  const { kube, namespace, folder, environment: place } = scenario;
  const members = Array.from({ length: replicas }, (_, ordinal) => {
    const name = `${RESTORED}-${ordinal}`;
    return { name, address: `${name}.${RESTORED}-pods.${namespace}.svc.${place.clusterDomain}:2379` };
  });
  // Both clusters have the same issuer, so the trust bundle of the old one is good for both.
  return { kube, namespace, folder, environment: place, members, clientSecrets: [`${RESTORED}-client-cert`] };
}
