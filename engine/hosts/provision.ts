import { type CodedProblem, hostChanges, keyName, withoutToken } from "../../config";
import { finalStage, layoutOf, type MemberTls, PLAIN, type Stage, stageOf, TRUST_REVISION } from "../../manifests";
import type { Action, Update } from "../action";
import { mismatch } from "../adoption";
import {
  type HostsCluster,
  isRegisteredAt,
  type Observation,
  readBundle,
  readReplacement,
  readRevisions,
  refuse,
  startedBundles,
} from "../cluster";
import type { HostFacts, LivePod } from "../ports";
import { changeLedger, dueSource, isSamePlace, type Place, unused, withUnsettled } from "../requests";
import { renderStage } from "../restarts";
import { chainsTo } from "../x509";
import type { HostsWork } from "./actions";
import { closeHosts } from "./bootstrap";
import { foldersOf, hostsThatKeep, withStoredList, writeFirstTls } from "./tls";
import { mountProblems } from "./unit-faults";

/**
 * Writes the files to the hosts on which members are about to start, and the new host list to all hosts. It does not
 * start or restart anything.
 */
export const installFiles: Action<HostsWork> = {
  sharesReads: true,
  readOnly: "skip",
  problems: (planning, work) => provisionProblems(planning, work),
  plan: async () => ({}),

  async run(running, work) {
    refuse(await provisionProblems(running, work));
    const { cluster, request, presence } = work;
    const { observation } = await running.look();
    const changed = Object.values(hostChanges(running.previous, cluster.spec)).flat();
    const { due, ledger } = running.review;
    const isOpen = ledger.restoring || readReplacement(observation.workload ?? { annotations: {} }).replacing;
    // A reverted config may drop a host that an interrupted update has added.
    const isUnsettled = ledger.unsettled?.some((host) => isOutOfPlace(observation, host));
    if (changed.length === 0 && !isUnsettled && !isOpen && !dueSource({ due }) && !due.replace) return;
    await changeLedger(cluster, (stored) => withUnsettled(stored, changed));
    const { spec, ports } = cluster;
    const stopsAll = ledger.restoring !== undefined || dueSource({ due }) !== undefined;
    const isBare = presence.start === "restore" || (stopsAll && (await hasLostTls(observation, cluster)));
    const { stage, ...tls } = await (isBare ? firstTemplate(running, work) : currentTemplate(observation, work));
    await ports.members.setTemplate(renderStage({ spec, owner: request.owner, ...tls }, stage, true));
    await closeHosts(cluster, presence.facts, true);
  },
};

/** The hosts whose files may be missing, or may belong to an earlier member. */
export function hostsMissingFiles({ cluster, presence }: HostsWork, { members }: Observation): string[] {
  const isMissingFiles = ({ name, hasData, hasTemplate, place }: HostFacts, ordinal: number): boolean => {
    const isMember = members?.some((member) => member.name === name) ?? true;
    return !isMember || !hasData || !hasTemplate || place.address !== cluster.spec.hosts!.members[ordinal]!.address;
  };
  return presence.facts.filter(isMissingFiles).map(({ name }) => name);
}

/** Whether the config and the member list disagree on a host. */
export function isOutOfPlace({ cluster, members = [] }: Observation, host: Place): boolean {
  const isListed = cluster.spec.hosts!.members.some((each) => isSamePlace(each, host));
  const entry = members.find((member) => isRegisteredAt(member, host));
  return isListed ? !entry || entry.isLearner : entry !== undefined;
}

interface Template {
  stage: Stage;
  tls: MemberTls | undefined;
  trustRevision: string | undefined;
}

/** Whether members need TLS files that no host has any more, and the config supplies new ones. */
async function hasLostTls({ liveTls: tls }: Observation, cluster: HostsCluster): Promise<boolean> {
  if (!tls || !cluster.spec.tls) return false;
  const files = await Promise.all([readBundle(cluster), ...foldersOf({ tls }).map((folder) => cluster.secret(folder))]);
  return files.includes(undefined);
}

/** No member has data, or none could restart as it is, so the config's TLS settings apply immediately. */
async function firstTemplate(update: Update, { cluster, request }: HostsWork): Promise<Template> {
  const tls = await withStoredList(update);
  return { stage: finalStage(cluster.spec), tls, trustRevision: await writeFirstTls(cluster, request) };
}

/** New members start with the same settings as the others, even during a TLS change. */
async function currentTemplate(observation: Observation, work: HostsWork): Promise<Template> {
  const { workload, liveTls: tls } = observation;
  const { cluster, request } = work;
  const { templateAnnotations } = workload!;
  const trusted = await trustedNow(cluster, observation);
  for (const folder of tls ? foldersOf({ tls }) : []) {
    const handed = request.leaves[folder];
    const material = handed && isTrustedByAll(handed, trusted) ? handed : await cluster.secret(folder);
    if (material)
      await cluster.ports.certificates.writeLeafOn(
        hostsMissingFiles(work, observation).filter((name) => !hostsThatKeep(request, folder).includes(name)),
        {
          secretName: folder,
          madeFor: folder,
          material,
        },
      );
  }
  // `setTemplate` writes only the revision that members read.
  const files = tls && (await readRevisions(cluster));
  if (files) await cluster.ports.certificates.writeBundle(cluster.spec, { ...workload!.object, data: files });
  const trustRevision = templateAnnotations[TRUST_REVISION];
  return { stage: stageOf(templateAnnotations) ?? PLAIN, tls, trustRevision };
}

/** The trust bundles of clients, of the template and of each member, in PEM. They differ during a CA rotation. */
async function trustedNow(cluster: HostsCluster, observation: Observation): Promise<string[]> {
  const all = [await readBundle(cluster), ...(await startedBundles(cluster, observation))];
  return all.flatMap((bundle) => bundle || []);
}

function isTrustedByAll({ certificate }: { certificate: string }, bundles: string[]): boolean {
  return bundles.length > 0 && bundles.every((bundle) => chainsTo(certificate, bundle));
}

async function provisionProblems(update: Update, work: HostsWork): Promise<CodedProblem[]> {
  const { observation } = await update.live();
  const outdated = outdatedHosts(update, observation, work);
  const ofTls = outdated.length > 0 ? outdated : await untrustedLeaves(update, observation, work);
  const { review } = update;
  const isReplaced = ({ name }: HostFacts): boolean =>
    dueSource(review) !== undefined || withoutToken(review.due.replace ?? "") === name;
  const mounted = await mountProblems(work.cluster, work.presence.facts.filter(isReplaced));
  return [...unaskedMoves(update, observation), ...ofTls, ...mounted];
}

/**
 * A machine that was down when it was removed keeps its files. If TLS has changed since, they would be mistaken for
 * current ones.
 */
function outdatedHosts(
  { cluster, previous, review }: Update,
  { pods, members }: Observation,
  work: HostsWork,
): CodedProblem[] {
  const { added, moved } = hostChanges(previous, cluster.spec);
  const mayHaveJoined = (host: Place): boolean | undefined =>
    members?.some((member) => isRegisteredAt(member, host)) ??
    review.ledger.unsettled?.some((each) => isSamePlace(each, host));
  const coming = [...added, ...moved].filter((host) => !mayHaveJoined(host)).map(({ name }) => name);
  const withData = pods.filter((pod) => work.presence.facts.some(({ name, hasData }) => name === pod.name && hasData));
  const tlsOf = ({ annotations }: LivePod): string =>
    JSON.stringify([stageOf(annotations), annotations[TRUST_REVISION]]);
  const current = withData.filter(({ name }) => !coming.includes(name)).map(tlsOf);
  if (current.length === 0) return [];
  const hosts = cluster.spec.hosts!;
  const { unit, state, tls } = layoutOf(hosts);
  const rule = "still has the files of a previous member, and the cluster's TLS has changed since that member left";
  const fix = `Reinstall the machine. Or stop its service ${hosts.service}, delete ${unit}, ${state} and ${tls}, move the contents of ${hosts.dataDir} elsewhere, and run \`systemctl daemon-reload\``;
  return withData
    .filter((pod) => !current.includes(tlsOf(pod)))
    .map(({ name }) => mismatch(`hosts[${name}]`, undefined, rule, fix));
}

/** Refuses a changed address without a due replacement. The config alone does not show whether its request is still due. */
function* unaskedMoves(
  { cluster, previous, review }: Update,
  { workload, members }: Observation,
): Iterable<CodedProblem> {
  const { due, ledger } = review;
  if (dueSource(review) !== undefined || ledger.restoring) return;
  const { moved } = hostChanges(previous, cluster.spec);
  const begun = workload && readReplacement(workload).replacing?.token;
  for (const host of cluster.spec.hosts!.members) {
    const entry = members?.find(({ name }) => name === host.name);
    const isDoubtful = [...moved, ...(ledger.unsettled ?? [])].some(({ name }) => name === host.name);
    const isElsewhere = entry ? !isRegisteredAt(entry, host) : !members && moved.includes(host);
    const isAsked = [due.replace, begun].some((value) => withoutToken(value ?? "") === host.name);
    if (!isDoubtful || !isElsewhere || isAsked) continue;
    const { value } = unused({ kind: "replace", value: host.name }, [...ledger.entries, ...review.declined]);
    const rule = `is not where the cluster has this member, and no request to move it is due. ${review.warnings.join(". ")}`;
    const fix = `Set it back, or set ${keyName("rollout.replace")} to ${value}`;
    yield mismatch(`hosts[${host.name}].address`, host.address, rule.replace(/\. $/, ""), fix);
  }
}

/** Only the certificates of this update have the new addresses. */
async function untrustedLeaves(update: Update, observation: Observation, work: HostsWork): Promise<CodedProblem[]> {
  const { workload, liveTls } = observation;
  const { cluster, request, presence, isEarly } = work;
  const { added, moved } = hostChanges(update.previous, cluster.spec);
  if (isEarly || presence.start === "restore" || !workload || !liveTls || added.length + moved.length === 0) return [];
  const trusted = await trustedNow(cluster, observation);
  if (Object.values(request.leaves).every((leaf) => isTrustedByAll(leaf, trusted))) return [];
  const rule = "cannot get new addresses during a CA rotation: the members would refuse the new ones";
  return [mismatch("hosts", undefined, rule, "Keep the current CA in this update, and rotate it in the next one")];
}
