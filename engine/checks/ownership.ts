import { type CodedProblem, codedProblem, dataSource, type EtcdSpec, keyName, terms } from "../../config";
import { OWNER } from "../../manifests";
import { isBeingDeleted, isMigrated, type KubeCluster, Refusal, refuse } from "../cluster";
import type { KubePorts, LiveWorkload, WorkloadPlace } from "../ports";
import { isOwnerWithoutId } from "../upgrade";

/** The stack that claims to own a cluster. */
export interface OwnerClaim {
  /**
   * The owner, as written in the workload's annotation: the organization, project and stack (for human readers), a space,
   * and the id from the stack's state. Only the id is compared, so the owner stays the same if a stack or project is
   * renamed or its state is moved. Two stacks of the same name in different backends are different owners.
   */
  owner: string;
  /** The owner that the last update wrote. */
  previousOwner?: string;
  /** The current owner from which the user wants to adopt the cluster: the whole text, or its id. */
  adopt?: string;
}

/** The workload belongs to another owner. */
export class ForeignOwner extends Refusal {
  constructor(
    problem: CodedProblem,
    readonly owner: string,
  ) {
    super([problem]);
  }
}

const idOf = (owner: string) => owner.split(" ")[1];
const stackOf = (owner: string) => owner.split(" ")[0]!;

export function isOurs(live: string, { owner, previousOwner }: OwnerClaim): boolean {
  return (
    live === previousOwner || (idOf(live) === undefined ? isOwnerWithoutId(live, owner) : idOf(live) === idOf(owner))
  );
}

export function isHandedOver(live: string, { adopt }: OwnerClaim): boolean {
  return adopt !== undefined && (adopt === live || adopt === idOf(live));
}

/**
 * Checks the owner before an update does anything else, so that the update never touches another stack's cluster. Returns
 * the step that adopts the cluster from another stack; undefined if this stack owns it, or if it does not exist yet.
 * Throws `Refusal`.
 */
export async function claimCluster(
  ports: KubePorts,
  place: WorkloadPlace,
  claim: OwnerClaim,
  workload = ports.kube.workload(place as EtcdSpec),
): Promise<string | undefined> {
  const live = await workload;
  const owner = live?.annotations[OWNER];
  // If the annotation is missing, later checks explain why.
  // A stack that was just destroyed may still own a workload whose pods are stopping. The update waits until it is gone.
  if (!live || isBeingDeleted(live) || owner === undefined || isOurs(owner, claim)) return undefined;
  if (!isHandedOver(owner, claim)) throw new ForeignOwner(foreign(place, claim, live, owner), owner);
  return `adopt ${live.kind} ${place.namespace}/${place.name} from ${owner}`;
}

/** Throws `Refusal` if a workload that is not in the stack's state belongs to no stack. */
export function assertOwner(place: WorkloadPlace, claim: OwnerClaim, live: LiveWorkload | undefined): void {
  if (live && !isBeingDeleted(live) && live.annotations[OWNER] === undefined)
    refuse([foreign(place, claim, live, undefined)]);
}

/**
 * Throws `Refusal` if the stack would create a namespace that already exists, and so silently adopt it with everything in
 * it. A namespace that an earlier stack created for this cluster may be reused, because `pulumi destroy` keeps it, with
 * the volumes.
 */
export async function assertOwnNamespace(ports: KubePorts, { namespace, name }: WorkloadPlace): Promise<void> {
  const live = await ports.kube.get("v1", "Namespace", undefined, namespace);
  const { "app.kubernetes.io/managed-by": by, "app.kubernetes.io/instance": instance } = live?.metadata.labels ?? {};
  if (!live || (by === "pulumi-etcd" && instance === name)) return;
  refuse([foreignNamespace(namespace)]);
}

export function foreignNamespace(namespace: string): CodedProblem {
  const rule = `the namespace ${namespace} already exists, and this cluster did not create it`;
  const fix = `Set ${keyName("createNamespace")} to false to use the existing namespace, or choose another one in ${keyName("namespace")}`;
  return codedProblem("ETCD_NAME_IN_USE", "createNamespace", true, rule, fix);
}

/**
 * Reports problems if this stack does not own the existing workload, or if the cluster is new to the stack and its number
 * of members differs from the config.
 */
export function checkOwnership(
  spec: EtcdSpec,
  claim: OwnerClaim,
  live: LiveWorkload,
  previous?: EtcdSpec,
): CodedProblem[] {
  const owner = live.annotations[OWNER];
  const problems: CodedProblem[] = [];
  if (owner === undefined && previous) problems.push(recreatedByOthers(spec, live));
  else if (owner === undefined || !(isOurs(owner, claim) || isHandedOver(owner, claim)))
    problems.push(foreign(spec, claim, live, owner));
  // The first update of a restored or migrated cluster may have been interrupted.
  const isGrowing = mayBeRestoring(spec, live) || !isMigrated(live, spec);
  if (live.replicas !== spec.replicas && !isGrowing && !previous) {
    const rule = `the running cluster has ${live.replicas} members`;
    const fix = `Set it to ${live.replicas} to adopt the cluster, and change it in the next update`;
    problems.push(codedProblem("ETCD_WORKLOAD_MISMATCH", "replicas", spec.replicas, rule, fix));
  }
  return problems;
}

/** A restore starts with no members, and adds them one at a time. */
function mayBeRestoring(spec: EtcdSpec, { replicas }: LiveWorkload): boolean {
  return replicas === 0 || (dataSource(spec) !== undefined && replicas < spec.replicas);
}

function foreign(
  spec: WorkloadPlace,
  claim: OwnerClaim,
  { kind }: LiveWorkload,
  owner: string | undefined,
): CodedProblem {
  const namesake = owner !== undefined && stackOf(owner) === stackOf(claim.owner);
  const belongs = owner ?? "somebody else (it has no owner annotation)";
  const adopt = owner ? `. To adopt the cluster, set ${keyName("adopt")} to "${idOf(owner) ?? owner}"` : "";
  const rule = `${kind} ${spec.namespace}/${spec.name} already exists and belongs to ${belongs}${namesake ? ", a stack of the same name with another state" : ""}`;
  const fix = `${namesake ? `If you have renamed or moved the component, give it the aliases that ${terms().preview} names. Otherwise choose` : "Choose"} another name or namespace${adopt}`;
  return codedProblem("ETCD_NAME_IN_USE", "name", spec.name, rule, fix);
}

/** Runs `checkOwnership` on the current workload, and throws `Refusal`. Returns whether a workload exists. */
export async function refuseForeign(cluster: KubeCluster, claim: OwnerClaim, previous?: EtcdSpec): Promise<boolean> {
  const workload = await cluster.workload();
  const problems = workload ? checkOwnership(cluster.spec, claim, workload, previous) : [];
  refuse(problems);
  return workload !== undefined;
}

/** The workload was recreated without the engine's annotations, so it does not show the TLS settings of its pods. */
function recreatedByOthers({ name, namespace }: EtcdSpec, { kind }: LiveWorkload): CodedProblem {
  const object = `${kind} ${namespace}/${name}`;
  const rule = `${terms().state} has this cluster, but somebody has recreated its ${object} without the annotations of this stack`;
  const fix = `Delete this object, but keep its pods (kubectl -n ${namespace} delete ${kind.toLowerCase()} ${name} --cascade=orphan), and recreate it for these pods: run ${terms().recreate}. If it is another cluster, choose another name or namespace`;
  return codedProblem("ETCD_WORKLOAD_MISMATCH", "name", name, rule, fix);
}
