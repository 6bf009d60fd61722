import { type EtcdSpec, heldSecretName, type LeafSpec, ownCertificates, roleOf, trustBundleName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { tolerate } from "../ports";
import { chainsTo } from "../x509";
import { endpointReader } from "./addresses";
import type { Endpoint } from "./endpoints";
import { readFiles } from "./loaded";
import { type PodSpec, referencesOf, withoutOptional, workloadOf } from "./references";
import { applicationPod, createdAt, declaredWorkloads, isWorkload, readPods } from "./workloads";

/** A pod in the namespace, and what its spec shows about how it connects. */
export interface VisibleClient {
  /** Such as `deployment/storefront`. */
  ref: string;
  createdAt: number;
  /** When its newest running container started, or else `createdAt`. */
  startedAt: number;
  isTerminating: boolean;
  /** The certificates, from earlier specs and the current one, whose Secrets it reads. */
  leaves: LeafSpec[];
  /** The `leaves` whose Secrets are not in the current spec. */
  orphans: LeafSpec[];
  readsBundle: boolean;
  /** Whether it cannot start without a Secret of `leaves`, or without the trust bundle. */
  needsOurFiles: boolean;
  /** The `tls.crt` of its other Secrets, as PEM. */
  otherCertificates(): Promise<string[]>;
  /** The addresses of the cluster in its settings. The first call reads its ConfigMaps. */
  endpoints(): Promise<Endpoint[]>;
  labels: Record<string, string>;
  /** The names of all Secrets that it reads. */
  secrets: string[];
  /** Whether it gets new files in time: the update restarts it, or it reloads them. */
  keepsUp: boolean;
  /** Whether an update would restart it for a new CA if it were in `tls.clients[].restart`. */
  isRestartable: boolean;
}

/** Excludes the cluster's own pods. `servedNames` are the names in the current server certificate. */
export async function readVisibleClients(
  cluster: KubeCluster,
  earlier: EtcdSpec[],
  servedNames: string[] = [],
): Promise<VisibleClient[]> {
  const { spec } = cluster;
  const current = ownCertificates(spec.tls);
  const gone = earlier
    .flatMap(({ tls }) => ownCertificates(tls))
    .filter((old) => !current.some((each) => each.secretName === old.secretName));
  const restarted = declaredWorkloads(spec).map(({ ref }) => ref);
  const readEndpoints = endpointReader(cluster, [...current, ...gone], servedNames);
  return (await readPods(cluster))
    .filter((pod) => !isOwn(spec, pod))
    .map((pod) => {
      const [ref, podSpec] = [workloadOf(pod), pod.spec as PodSpec];
      const { secrets, configMaps } = referencesOf(podSpec);
      const isRead = ({ secretName }: LeafSpec): boolean => secrets.includes(secretName);
      const [leaves, orphans] = [[...current, ...gone].filter(isRead), gone.filter(isRead)];
      const readsBundle = configMaps.includes(trustBundleName(spec));
      const isRestartable = isWorkload(ref) && (readsBundle || leaves.some(({ alias }) => roleOf(alias) === "client"));
      const keepsUp =
        orphans.length === 0 &&
        ((isRestartable && restarted.includes(ref)) || (readsBundle && reloads(spec, podSpec, leaves)));
      const { starts, isTerminating } = applicationPod(pod);
      const needed = referencesOf(withoutOptional(podSpec));
      const others = secrets.filter((name) => !leaves.some(({ secretName }) => secretName === name));
      return {
        ref,
        createdAt: createdAt(pod),
        startedAt: Math.max(createdAt(pod), ...starts),
        isTerminating,
        needsOurFiles:
          needed.configMaps.includes(trustBundleName(spec)) ||
          leaves.some(({ secretName }) => needed.secrets.includes(secretName)),
        otherCertificates: () => readCertificates(cluster, others),
        leaves,
        orphans,
        readsBundle,
        endpoints: () => readEndpoints(podSpec),
        labels: pod.metadata.labels ?? {},
        secrets,
        keepsUp,
        isRestartable,
      };
    });
}

async function readCertificates(cluster: KubeCluster, secrets: string[]): Promise<string[]> {
  const all = await Promise.all(secrets.map((name) => cluster.secret(name).catch(tolerate("forbidden"))));
  return all.flatMap((material) => material?.certificate || []);
}

/** Whether the pod started with both CAs and its new certificates. Applies while members keep their old certificate. */
export async function startedWithNewFiles(cluster: KubeCluster, client: VisibleClient): Promise<boolean> {
  // The copy is made after the new CA is added to the trust bundle.
  const held = await cluster.get("v1", "Secret", heldSecretName(cluster.spec));
  if (!held || client.orphans.length > 0) return false;
  const { leaves } = await readFiles(cluster, client, "");
  return client.createdAt > Math.max(createdAt(held), ...leaves.map(({ writtenAt }) => writtenAt));
}

/** Whether the pod has started with the certificates that its Secrets have now, and these CAs have signed them. */
export async function hasCertificatesOf(cluster: KubeCluster, client: VisibleClient, cas: string): Promise<boolean> {
  const { leaves } = await readFiles(cluster, client, "");
  const chains = await readCertificates(
    cluster,
    client.leaves.map(({ secretName }) => secretName),
  );
  return leaves.every(({ writtenAt }) => client.createdAt > writtenAt) && chains.every((pem) => chainsTo(pem, cas));
}

function isOwn({ name, workload }: EtcdSpec, pod: KubeObject): boolean {
  const { "app.kubernetes.io/managed-by": manager, "app.kubernetes.io/instance": instance } = pod.metadata.labels ?? {};
  return (
    (manager === "pulumi-etcd" && instance === name) || workloadOf(pod) === `${workload.kind.toLowerCase()}/${name}`
  );
}

/** The kubelet updates neither environment variables nor files that are mounted with `subPath`. */
function reloads(spec: EtcdSpec, pod: PodSpec, leaves: LeafSpec[]): boolean {
  const { containers = [], volumes = [] } = pod;
  const pinned = containers
    .flatMap(({ volumeMounts }) => volumeMounts ?? [])
    .filter((each) => each.subPath || each.subPathExpr);
  const fixed = referencesOf({
    containers,
    volumes: volumes.filter(({ name }) => pinned.some((each) => each.name === name)),
  });
  const isReloaded = ({ alias, secretName }: LeafSpec): boolean =>
    !fixed.secrets.includes(secretName) &&
    (spec.tls?.applications ?? []).some((each) => each.alias === alias && each.reloads);
  return leaves.length > 0 && leaves.every(isReloaded) && !fixed.configMaps.includes(trustBundleName(spec));
}
