import { type EtcdSpec, keyName, terms } from "../../config";
import type { KubeObject } from "../../manifests";
import { declaredWorkloads } from "../applications";
import { Journal, type KubeCluster } from "../cluster";
import { deleteData, namesOf, readClaims } from "../data";
import { awaitStop, scaling } from "../members";
import type { ApplyOptions } from "../ports";
import { type Findings, overriding } from "../update";
import { forgetStaleTokens, noteStaleTokens, readStaleTokens, renewTokens, signInStep } from "../users";
import type { Rebuild } from "./loss";
import type { DriverPorts } from "./ports";
import type { WholeRequest } from "./state";

/*
 * A cluster without data is rebuilt with the steps that create a new one, so that it starts with the config's
 * certificates, whatever CA the lost cluster had. The workload belongs to a pipeline and cannot be deleted, so it is
 * stopped, and hidden from the engine until the engine writes it.
 */

const REBUILD_MANAGER = "pulumi-etcd-rebuild";

/** The request for a new cluster. Without a previous config, the engine lets members without data start. */
export function rebuilding<Request extends WholeRequest>(request: Request, rebuild: Rebuild | undefined): Request {
  const { spec } = request;
  if (!rebuild || rebuild.restores) return request;
  const { restore: _, ...backup } = spec.backup ?? {};
  return { ...request, spec: spec.backup ? { ...spec, backup } : spec, isNew: true };
}

export function withoutWorkload(ports: DriverPorts, rebuild: Rebuild, shown = { workload: false }): DriverPorts {
  const { kube } = ports;
  const { object, declared = object } = rebuild.workload;
  const isHidden = (name: string): boolean => !shown.workload && name === object.metadata.name;
  const hiding = overriding(kube, {
    workload: async (place) => (isHidden(place.name) ? undefined : kube.workload(place)),
    pods: async (place) => (isHidden(place.name) ? [] : kube.pods(place)),

    async get(...place) {
      const found = await kube.get(...place);
      const isBlank = found && rebuild.claims.some(({ metadata }) => metadata.uid === found.metadata.uid);
      return isBlank && !shown.workload ? undefined : found;
    },

    async apply(next: KubeObject, options?: ApplyOptions) {
      if (next.kind !== object.kind || !isHidden(next.metadata.name) || options?.dryRun)
        return kube.apply(next, options);
      // Kubernetes does not let this field change.
      const { volumeClaimTemplates } = declared.spec as { volumeClaimTemplates: KubeObject[] };
      const applied = await kube.apply({ ...next, spec: { ...(next.spec as object), volumeClaimTemplates } }, options);
      shown.workload = true;
      return applied;
    },
  });
  const { view } = ports as { view?(): DriverPorts };
  return { ...ports, kube: hiding, ...(view && { view: () => withoutWorkload(view(), rebuild, shown) }) };
}

export function rebuildLines({ workload, claims, restores }: Rebuild): string[] {
  const names = namesOf(claims.map((claim) => ({ claim }))).join(", ");
  return [
    `No member has any data, so the cluster is created again ${restores ? "from the snapshot" : "without any"}:`,
    workload.replicas > 0 ? "  the members stop first" : "  the members are stopped",
    ...(restores && names ? [`  their empty volumes are deleted: ${names}`] : []),
  ];
}

/** Stops the members, whose template may have a CA that no longer exists. A restore also needs their volumes gone. */
export async function clearBlank(cluster: KubeCluster, { workload, claims, restores }: Rebuild): Promise<void> {
  await awaitStop(cluster, "the members to stop", { reason: "never-formed", ...scaling(workload, 0, REBUILD_MANAGER) });
  const uids = claims.map(({ metadata }) => metadata.uid);
  await cluster.wait("ETCD_DELETION_BLOCKED", "the members without data to be gone", async () => {
    const pods = (await cluster.allPods()).map(({ name }) => name);
    if (pods.length > 0) return `the pods ${pods.join(", ")} are still there`;
    const left = restores ? (await readClaims(cluster)).filter(({ claim }) => uids.includes(claim.metadata.uid)) : [];
    if (left.length === 0) return { done: undefined };
    const doubt = await deleteData({ reason: "blank", cluster, claims: left.map(({ claim }) => claim) });
    return doubt ?? `PersistentVolumeClaim ${namesOf(left).join(", ")} is still there`;
  });
}

/** The plan for a new cluster knows nothing of the clients that are waiting for this one. */
export function withWaitingClients(found: Findings, spec: EtcdSpec): Findings {
  const { steps, warnings = [] } = found;
  const isOtherCa = steps.some(({ kind }) => kind === "drop-ca");
  const stale = `the CA changes. Restart the clients that have loaded the old one, unless ${keyName("tls.clients")}[].restart lists them, and give clients outside the cluster ${terms().caBundle} and new certificates`;
  return {
    ...found,
    outage: "clients cannot connect until the first member serves",
    steps: [...steps, ...listed(spec).map(signInStep)],
    warnings: isOtherCa ? [...warnings, stale] : warnings,
  };
}

/** The listed workloads have started with the lost cluster's trust bundle. The ledger remembers that after a kill. */
export function noteWaitingClients(cluster: KubeCluster): Promise<void> {
  return noteStaleTokens(cluster, listed(cluster.spec));
}

export async function restartWaitingClients(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  const journal = new Journal(ports, spec);
  const present = await cluster.retry("the applications to be read", () => readStaleTokens(cluster));
  await renewTokens(cluster, present, (step) => journal.note(step, "UpdateDatabase"));
  await forgetStaleTokens(cluster, listed(spec));
}

function listed(spec: EtcdSpec): string[] {
  return [...new Set(declaredWorkloads(spec).map(({ ref }) => ref))];
}
