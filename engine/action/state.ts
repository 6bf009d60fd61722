import { claimTemplateMetadata, type EtcdSpec, type LeafAlias, type OperationKind, type TlsSpec } from "../../config";
import { holdsServer, PLAIN, revocationsOf, stageOf, withHeldServer, withRevocations } from "../../manifests";
import { type OwnerClaim, sharedManagers } from "../checks";
import {
  type Cluster,
  contains,
  early,
  type Observation,
  observe,
  type RevocationRecord,
  type Revocations,
  readBundle,
  readDeletedBundle,
  readRevocations,
  withClaimTemplate,
} from "../cluster";
import type { LivePod, Ports, SecretMaterial } from "../ports";
import { type Request, readLedger } from "../requests";
import {
  detectEdits,
  endedAlarms,
  mayGoBack,
  offeredDefaults,
  type Rendering,
  runningRelease,
  sameStage,
} from "../restarts";
import { revisionOf, type Trust } from "../x509";

/**
 * The update that the user requested, and the stack that owns the cluster. Two programs must not change one cluster.
 */
export interface UpdateRequest extends OwnerClaim {
  spec: EtcdSpec;
  /** The cluster's own CA, as PEM. Absent with other certificate sources, and in a preview until the CA exists. */
  ca?: string | undefined;
  /** Only in a preview: whether the update creates a new key for the cluster's own CA. */
  createsCaKey?: boolean;
  /** Only in a preview: fingerprints of the certificates that Pulumi will write, by alias. An unknown one matches none. */
  leaves?: Record<string, string> | undefined;
  /** Only in a preview: whether the program is known to create none of the objects that pods refer to. */
  createsNoObjects?: boolean | undefined;
  /** Only in a preview: whether the program may create the objects that the config refers to. */
  awaits?: boolean | undefined;
  /** Only in a preview: whether a Secret that is not found may still exist, because the account is read-only. */
  hidesSecrets?: true;
  /** Only in the second half: the final content of the trust bundle, as PEM. Absent until that is known. */
  finalCas?: string;
  /** While a CA rotation is paused: the TLS settings from before the rotation. */
  formerTls?: TlsSpec | undefined;
  /**
   * If `formerTls` has `tls.ca`: a server certificate issued by that CA. `unknown` in a preview if the update creates
   * it.
   */
  formerLeaf?: SecretMaterial | "unknown" | undefined;
  /**
   * The previous config known to the check of the first half. After the state was lost, the second half may have none.
   * The first half itself runs with the config of its own last run, which may be older.
   */
  previousOfFirstHalf?: EtcdSpec | undefined;
  /** One-time requests of earlier configs, which the ledger lacks if the cluster was lost. */
  earlier?: Request[] | undefined;
  /** The copy in the driver's state, for a cluster that has lost its own. */
  revocations?: RevocationRecord | undefined;
  /** By user, the version of the Secret from which an update last set the password. Absent if that is unknown. */
  passwords?: Record<string, string> | undefined;
  /** Only on hosts, whose spec lacks the key. */
  acceptChanges?: string[] | undefined;
  /** Only in a preview of the first half by itself, whose previous spec may be that of an unfinished update. */
  isFirstHalf?: true;
  /** Only in the second half: whether the first has ended an outage. */
  isRepair?: true | undefined;
  /** Whether the cluster was lost together with its record of certificates. */
  isRebuilt?: boolean | undefined;
  /** Only on hosts, whose spec has no applications: the certificates of this update and of the last one. */
  clients?: { now: HandedClients; before: HandedClients; members: HandedClients; areSupplied: boolean } | undefined;
  /** Only in the first half, which knows the config of a failed first update: whether Pulumi's state lacks the workload. */
  isUnrecorded?: boolean | undefined;
  /** Only in an update: the kind that its preview determined, which cannot be derived from an unchanged config. */
  planned?: OperationKind | undefined;
  /** Only in an update: whether its preview found that the cluster never formed and will be recreated. */
  startsOver?: boolean | undefined;
  /** Only in an update: the workloads whose restart for another reason comes late enough to renew their tokens. */
  tokens?: { served: string[]; byPassword: string[] } | undefined;
  /**
   * Identifies the process that runs the update, for example by host and process ID. Only one holder at a time may
   * update a cluster. If absent, no concurrent update is possible, so no Lease is taken.
   */
  holder?: string;
}

/** A preview does not know the certificates that the update creates. They are PEM. */
export type HandedClients = Partial<
  Record<LeafAlias, { generation?: number | undefined; certificate?: string | undefined }>
>;

/** The cluster between two actions. */
export interface State<P extends Ports = Ports> extends Predicted {
  /**
   * Its `cluster` restarts members with the etcd release that they already run. Only `rollToConfig` changes the
   * release.
   */
  observation: Observation<P>;
  /** What the trust bundle holds, or held before somebody deleted it; absent if there is none. */
  bundle?: Trust | undefined;
  /** Whether members need the trust bundle, but it does not exist. */
  lacksBundle?: boolean;
  /** Absent if neither the config nor the members have TLS. */
  revocations?: Revocations | undefined;
}

/** Only in a preview: the effects of the plan so far, which the live cluster does not show. */
interface Predicted {
  /** The ordinals of members whose volumes are recreated. */
  newVolumes?: number[];
  /** The ordinals of members whose volumes have grown. */
  grownVolumes?: number[];
  /** Whether all members and their volumes are discarded and replaced with other data. */
  hasOtherData?: boolean;
  /** Whether the first member has started from scratch, with the spec's etcd version. */
  startsAnew?: boolean;
  /** Whether the cluster has been prepared for the spec's etcd version, which members run after their next restart. */
  isPrepared?: boolean;
  hasOtherLeader?: boolean;
  /** Whether members that were down have received the config's settings. */
  isRevived?: boolean;
  /** Whether members answer again: after a restart, with new certificates, or with restored data. */
  answers?: boolean;
}

/** Reads the state of the cluster. If somebody edited the member template, it counts as different from the update's. */
export async function lookAt(cluster: Cluster, request: UpdateRequest, previous?: EtcdSpec): Promise<State> {
  const [observed, live, ledger, revocations] = await Promise.all([
    observe(cluster),
    readBundle(cluster),
    (cluster.spec.auth ?? previous?.auth) ? readLedger(cluster, undefined) : undefined,
    revocationsFor(cluster, request),
  ]);
  const running = mayGoBack(observed, cluster.spec)
    ? cluster.spec
    : runningRelease(observed.workload, cluster.spec, previous);
  const lacksBundle = live === undefined && hasTlsMembers(observed);
  const pem = lacksBundle ? await readDeletedBundle(cluster, observed.liveTls) : live;
  const bundle = pem === undefined ? undefined : { pem };
  const rendering = renderingOf(request, { observation: observed, bundle, revocations });
  const observation = await detectEdits(observed, rendering, isWritten(observed, request.spec, previous));
  const current = observation.cluster
    .withSpec(withSize(running, observed))
    .tolerating(endedAlarms(request.spec, previous));
  const lastTls = previous?.tls && { lastTls: previous.tls };
  const due = ledger?.mustRestart && { mustRestart: ledger.mustRestart };
  return { observation: { ...observation, cluster: current, ...lastTls, ...due }, bundle, lacksBundle, revocations };
}

/** The revocations, if the config or the members have TLS. */
export async function revocationsFor(cluster: Cluster, request: UpdateRequest): Promise<Revocations | undefined> {
  const workload = early(cluster.workload());
  if (!request.spec.tls && !revocationsOf((await workload)?.templateAnnotations)) return undefined;
  return readRevocations(cluster, workload, request.revocations);
}

/** Whether the update writes the workload for a reason other than its template or its metadata. */
function isWritten({ workload }: Observation, spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  if (!workload) return false;
  if (workload.replicas !== spec.replicas) return true;
  return sharedManagers(workload.object) !== undefined && !(contains(previous, spec) && contains(spec, previous));
}

/**
 * Renders the current number of members, because scaling comes after the last restart. `keepsHeld`: whether members
 * that serve a copy of their old server certificate keep doing so.
 */
export function renderingOf(
  { spec: wanted, owner }: UpdateRequest,
  { observation, bundle, revocations }: State,
  keepsHeld = wanted.tls?.pauseCAChange,
): Rendering {
  const spec = withSize(wanted, observation);
  const { liveTls } = observation;
  const mounted =
    spec.tls && keepsHeld && holdsServer(spec, liveTls) ? withHeldServer(spec, spec.tls) : (spec.tls ?? liveTls);
  const tls = withRevocations(mounted, revocations?.list?.number);
  const offered = offeredDefaults(observation);
  return { spec, owner, offered, ...(tls && { tls }), ...(bundle && { trustRevision: revisionOf(bundle) }) };
}

/** The current members, with the update's spec. */
export function wantedCluster<P extends Ports>({ spec }: UpdateRequest, { observation }: State<P>): Cluster<P> {
  return observation.cluster.withSpec(withSize(spec, observation));
}

/** The spec with the current number of members, and the workload's immutable storage settings. */
function withSize(spec: EtcdSpec, { cluster }: Pick<Observation, "cluster">): EtcdSpec {
  const { replicas, storage } = cluster.spec;
  const { size, className } = spec.storage;
  const isSame = replicas === spec.replicas && storage.size === size && storage.className === className;
  return withClaimTemplate(isSame ? spec : { ...spec, replicas, storage }, claimTemplateMetadata(cluster.spec));
}

/** Whether any member has TLS material, or would have it if it was recreated. */
export function hasTlsMembers({ workload, pods }: Pick<Observation, "workload" | "pods">): boolean {
  if (!workload) return false;
  return [workload.templateAnnotations, ...pods.map((pod) => pod.annotations)].some(hasMaterial);
}

export function hasMaterial(annotations: LivePod["annotations"]): boolean {
  const stage = stageOf(annotations);
  return stage !== undefined && !sameStage(stage, PLAIN);
}
