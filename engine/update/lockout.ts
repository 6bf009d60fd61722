import { applicationOf, type CodedProblem, codedProblem, type EtcdSpec, keyName, type LeafAlias } from "../../config";
import type { Planning } from "../action";
import { readVisibleClients, type VisibleClient } from "../applications";
import { type Cluster, isOnKubernetes, refuse } from "../cluster";
import type { Lockout } from "../plan";
import { findBrokenTrust, renewExpired } from "../tls";
import { type Acceptance, ALL_CLIENTS, type Change, readAcceptance } from "./acceptance";
import { type ComingTrust, earlierSpecs, findCauses } from "./lockout-causes";
import type { Cause } from "./narrowing/cause";
import type { Handed } from "./narrowing/certificates";

const MAX_NAMES = 8;

/** A cause, and the clients that it affects. */
export interface Loss {
  cause: Cause;
  /** The workloads in the namespace that will or may lose access. */
  workloads: string[];
  /** The workloads and the entries of `tls.clients` that are known to lose access, as `acceptChanges` names them. */
  known: string[];
  fix: string;
}

/** Call this after planning the first half. It lists pods only if some change could lock clients out. */
export async function findLosses(planning: Planning, trust: ComingTrust, handed: Handed = {}): Promise<Loss[]> {
  const { causes, servedNames } = await findCauses(planning, trust, handed);
  return lossesOf(planning.cluster, causes, earlierSpecs(planning), servedNames);
}

export async function lossesOf(
  cluster: Cluster,
  causes: Cause[],
  earlier: EtcdSpec[],
  servedNames?: string[],
): Promise<Loss[]> {
  if (causes.length === 0) return [];
  const clients = isOnKubernetes(cluster) ? await readVisibleClients(cluster, earlier, servedNames) : [];
  const losses = await Promise.all(causes.map((cause) => lossOf(cause, clients)));
  return losses.filter(({ cause, workloads, known }) => !cause.isOnlyForPods || workloads.length + known.length > 0);
}

async function lossOf(cause: Cause, clients: VisibleClient[]): Promise<Loss> {
  const hit = await those(clients, cause.hits);
  const running = cause.onlyIf ? [] : hit.filter(({ isTerminating }) => !isTerminating);
  const sure = cause.proves ? await those(running, cause.proves) : running;
  // A workload stands for the entry whose Secret it reads.
  const isRead = (alias: LeafAlias): boolean =>
    (cause.isJudgedByPods ? clients : sure).some(({ leaves }) => leaves.some((leaf) => leaf.alias === alias));
  const entries = cause.onlyIf ? [] : (cause.entries ?? []).filter((alias) => !isRead(alias));
  return {
    cause,
    workloads: refsOf(hit),
    known: [...refsOf(sure), ...entries.map(clientName), ...(cause.hitsAll ? [ALL_CLIENTS] : [])],
    fix: cause.fixFor?.(sure, entries) ?? cause.fix,
  };
}

export function clientName(alias: LeafAlias): string {
  return `client/${applicationOf(alias)}`;
}

async function those(clients: VisibleClient[], test: Cause["hits"]): Promise<VisibleClient[]> {
  const passes = await Promise.all(clients.map(test));
  return clients.filter((_, index) => passes[index]);
}

function refsOf(clients: VisibleClient[]): string[] {
  return [...new Set(clients.map(({ ref }) => ref))].sort();
}

/**
 * Call this once the half is planned. Throws `Refusal` if a client is known to lose access, unless the config asks for
 * that or the update is a repair.
 */
export async function judgeLosses(planning: Planning, losses: Loss[]): Promise<{ lockouts?: Lockout[] }> {
  const isRepair = losses.length > 0 && (await repairs(planning));
  // A read-only preview cannot tell a repair, or which certificates a pod has.
  const isUnsure = planning.request.hidesSecrets === true;
  const problems = isRepair ? [] : await unacceptedProblems(planning, losses);
  if (!isUnsure) refuse(problems.map(({ problem }) => problem));
  const isAlone = losses.every(({ cause }) => cause.onlyIf || cause.isOnlyForPods);
  const lockouts = losses.map((loss) => {
    const { rule, fix } = problems.find((each) => each.loss === loss)?.problem ?? {};
    const warning = rule ? `the update will probably stop: ${rule}. ${fix}` : followUp(loss, isRepair);
    return { ...lockoutOf(loss, isAlone), ...(warning && { warning }) };
  });
  return lockouts.length > 0 ? { lockouts } : {};
}

/** Whether members or clients have already lost access, so that a refusal would prolong an outage. */
export async function repairs(planning: Planning): Promise<boolean> {
  const { pods } = (await planning.live()).observation;
  return (
    planning.request.isRepair === true ||
    planning.parts.some(({ outage }) => outage !== undefined) ||
    [findBrokenTrust, renewExpired].some((action) => planning.partsOf(action).some(({ mends }) => mends)) ||
    pods.some(({ stranded }) => stranded === "expired")
  );
}

/** Throws `Refusal` unless the config accepts every known loss. */
export async function assertAccepted(change: Change, losses: Loss[]): Promise<void> {
  refuse((await unacceptedProblems(change, losses)).map(({ problem }) => problem));
}

async function unacceptedProblems(change: Change, losses: Loss[]): Promise<{ loss: Loss; problem: CodedProblem }[]> {
  const unasked = losses.filter(({ cause, known }) => !cause.isAsked && known.length > 0);
  if (unasked.length === 0) return [];
  const acceptance = await readAcceptance(change);
  const unused = acceptance.besides(unasked.flatMap(({ known }) => known));
  return unasked.flatMap((loss) => {
    const names = loss.known.filter((name) => !acceptance.has(name));
    return names.length > 0 ? { loss, problem: problemOf(loss, names, acceptance, unused) } : [];
  });
}

function problemOf({ cause, fix }: Loss, names: string[], acceptance: Acceptance, unused: string[]): CodedProblem {
  const { kind, change, victims, isUncertain } = cause;
  const rule = `${listed(names)} ${isUncertain ? "may" : "would"} lose access: ${change}, which cuts off ${victims}`;
  const entries = names.map((name) => JSON.stringify(acceptance.entryFor(name))).join(", ");
  const used = names.some(acceptance.isUsedUp) ? ", whose entries count for one update only" : "";
  const typo = unused.length > 0 ? `. Check the spelling of ${listed(unused)} there` : "";
  const accept = `To accept the loss for this change, add ${entries} to ${keyName("acceptChanges")}${used}${typo}`;
  return codedProblem("ETCD_CLIENT_LOCKOUT", pathOf(kind), undefined, rule, `To prevent this, ${fix}. ${accept}`);
}

const PATHS: [prefix: string, path: string][] = [
  ["user/", "auth"],
  ["flag/", "extraArgs"],
  ["network/policy", "networkPolicy"],
  ["network/members", "replicas"],
  ["network/", "service"],
];

function pathOf(kind: string): string {
  return PATHS.find(([prefix]) => kind.startsWith(prefix))?.[1] ?? "tls";
}

/** What the user must still do for clients that lose access without a refusal. */
function followUp({ cause, known }: Loss, isRepair: boolean): string | undefined {
  const action = cause.afterwards ?? (isRepair && !cause.isAsked && "give them the new files right after the update");
  return action && known.length > 0 ? `${listed(known)} will lose access: ${cause.change}, so ${action}` : undefined;
}

function lockoutOf({ cause, workloads, known, fix }: Loss, isAlone: boolean): Lockout {
  const { kind, victims, summary, isUncertain, onlyIf, otherwise } = cause;
  if (onlyIf) {
    const besideOthers = `more clients lose access if ${onlyIf}`;
    return {
      kind,
      workloads,
      summary: isAlone ? `no client loses access, unless ${onlyIf}` : besideOthers,
      besideOthers,
    };
  }
  const names = [...new Set([...workloads, ...known])].filter((name) => name !== ALL_CLIENTS).join(", ");
  const general = summary ?? `${victims} ${isUncertain ? "may " : ""}lose access`;
  const named = `${general}, ${summary ? "which affects" : "including"} ${names}`;
  return {
    kind,
    workloads,
    summary: names ? named : (known.length === 0 && otherwise) || general,
    ...(known.length > 0
      ? { outcome: `${listed(known)} ${isUncertain ? "may have " : ""}lost access, because ${cause.change}` }
      : !cause.isAsked && { advice: `${cause.change}. If you have such clients, ${fix}` }),
  };
}

function listed(names: string[]): string {
  const more = names.length - MAX_NAMES;
  return names.slice(0, MAX_NAMES).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
