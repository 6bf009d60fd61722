import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  hostNames,
  isSupported,
  keyName,
  minorOf,
  OLDEST_VERSION,
  upgradesToSupported,
} from "../../config";
import { FOREIGN_TEMPLATE } from "../../manifests";
import { type Adoption, adoptionNotes, argumentsBlock, compare, mismatch, serviceProblems } from "../adoption";
import { Cluster, type HostsCluster, lastingProblem, type Observation, observe, refuse } from "../cluster";
import { NO_SPACE } from "../members";
import { type AdoptionProblem, ANY_FAILURE, type HostsPorts, type Member, tolerate } from "../ports";
import { type LiveVersions, readVersions, refuseUnhealthy } from "../restarts";
import type { HostsRequest } from "./actions";
import { adoptedDependents } from "./adoption-dependents";
import { sourceProblems } from "./adoption-tls";
import { userProblems } from "./adoption-user";
import { namesOf } from "./health";
import { oneClusterProblems } from "./stranded";

/** An adoption leaves these alarms as they are. */
export const LEFT_ALARMS = [NO_SPACE];

interface Remarks {
  notes: string[];
  warnings?: string[];
}

/**
 * Refuses hosts that are occupied by something else, unless it is an etcd that the config adopts. Returns what the
 * adoption changes. Throws `Refusal` before anything is written.
 */
export async function checkHosts(ports: HostsPorts, request: HostsRequest, isEarly = false): Promise<Remarks> {
  const { spec } = request;
  const [occupied, found] = await Promise.all([ports.hosts.occupied(), ports.hosts.adoption()]);
  if (!found) {
    refuse(occupied);
    return { notes: [] };
  }
  // Report the need to upgrade first, because the upgrade may change which flags the other problems ask for.
  const names = hostNames(spec);
  const dependents = await adoptedDependents(ports.hosts, spec, found);
  const tooOld = tooOldProblems(
    spec,
    found.flatMap(({ etcd }, i) => (etcd?.version ? [{ name: names[i]!, server: etcd.version }] : [])),
  );
  if (tooOld.length > 0) refuse([...dependents, ...tooOld]);
  const asked = new Cluster(ports, spec).tolerating(LEFT_ALARMS);
  const seen = await observe(asked).catch(tolerate(...ANY_FAILURE));
  const adoption: Adoption = {
    spec,
    found,
    program: request.program,
    ca: request.ca?.includes("BEGIN CERTIFICATE") ? request.ca : undefined,
    hasCaKey: request.hasCaKey === true,
    accepted: request.acceptChanges ?? [],
    members: seen?.members,
  };
  // The names in the certificates depend on the hosts' addresses, and the trusted CAs on the source of the certificates.
  const lacking = seen ? await lacks(seen, request, compare(adoption).spec, isEarly) : [];
  const { problems, accepted, unused } = compare(
    adoption,
    lacking.flatMap(({ edits }) => edits ?? []),
  );
  if (request.program && unused.length > 0 && problems.length > 0)
    ports.report.warn?.(`${keyName("acceptChanges")} names no change that the preview has found: ${unused.join(", ")}`);
  refuseWithBlock(ports, request, [
    ...dependents,
    ...serviceProblems(spec, found),
    ...occupied,
    ...problems,
    ...lacking,
  ]);
  const pods = await asked.pods();
  const expired = pods.filter(({ stranded }) => stranded === "expired");
  if (expired.length > 0) refuse(oneClusterProblems(spec, await ports.hosts.survey()));
  else await assertHealthy(asked);
  // A preview that does not know the new certificates has no plan that would show the restarts.
  const restarts = expired.length === 0 ? RESTARTS : `${namesOf(expired)}: ${RESTARTS_EXPIRED}`;
  return {
    notes: [
      ...adoptionNotes(spec, found),
      ...(isEarly ? [restarts] : []),
      ...accepted.map((line) => `accepted: ${line}`),
    ],
    warnings: seen?.alarms?.includes(NO_SPACE) ? [isFull()] : [],
  };
}

function isFull(): string {
  return `the ${NO_SPACE} alarm is raised, and adoption leaves it. To clear it, raise the quota or set ${keyName("maintenance.defragment")} in the next update`;
}

const RESTARTS = "adoption restarts every member, one at a time";

const RESTARTS_EXPIRED =
  "the certificates have expired. All hosts have the data of one cluster, so these members are restarted with new ones, without a health check. Writes may pause until a majority runs";

/** The problems that only the members and their certificates reveal. `pasted`: the spec once the block is pasted. */
async function lacks(
  seen: Observation<HostsPorts>,
  request: HostsRequest,
  pasted: EtcdSpec,
  isEarly: boolean,
): Promise<AdoptionProblem[]> {
  const cluster = new Cluster(seen.cluster.ports, request.spec);
  const [source, user] = await Promise.all([
    // Certificates that the program supplies cannot be checked before they exist.
    isEarly && !request.ownServer ? [] : sourceProblems(cluster, request, pasted, seen.pods),
    userProblems(seen, request, pasted),
  ]);
  return [...source, ...user];
}

function refuseWithBlock({ report }: HostsPorts, { program }: HostsRequest, problems: AdoptionProblem[]): void {
  const edits = problems.flatMap((problem) => problem.edits ?? []);
  const heading = "to adopt the cluster, paste these arguments, instead of any of the same name:";
  if (program && edits.length > 0) report.warnWithCode?.(heading, argumentsBlock(program, edits));
  const distinct = new Map(
    problems.map((problem) => [`${problem.path} ${problem.edits ? "" : problem.rule} ${problem.fix}`, problem]),
  );
  refuse([...distinct.values()]);
}

async function assertHealthy(asked: HostsCluster): Promise<void> {
  const unanswered = await lastingProblem(asked.ports.clock, () => checkMembers(asked));
  // The health check gives the best explanation of why a member does not answer.
  await refuseUnhealthy((await observe(asked)).cluster);
  if (!unanswered) return;
  const rule = `needs the member list and the version and ID of every member, but ${unanswered}`;
  refuse([codedProblem("ETCD_NO_ANSWER", "adopt", true, rule, "Run the update again when all members answer")]);
}

/** Throws `Refusal` for a wrong version or member. Returns which answers are missing, if any. */
async function checkMembers(asked: Cluster): Promise<string | undefined> {
  const { cluster, pods, members, silence = "no member answers" } = await observe(asked);
  const versions = await readVersions(cluster, pods);
  refuse(versionProblems(asked.spec, versions));
  if (!members) return `the list could not be read: ${silence}`;
  const answers = await Promise.all(pods.map((pod) => cluster.identity(pod).catch(tolerate("no-answer"))));
  const ids = new Map(pods.map(({ name }, i) => [name, answers[i]]));
  // An interrupted adoption has already checked these members, and may have left one of them down.
  const own = pods.filter(({ revision }) => revision !== FOREIGN_TEMPLATE).map(({ name }) => name);
  const silent = asked.spec.hosts!.members.filter(
    ({ name }) => !own.includes(name) && (versions.silent.includes(name) || ids.get(name) === undefined),
  );
  if (silent.length > 0) return `${namesOf(silent)} did not answer`;
  refuse(memberProblems(members, ids));
  return undefined;
}

/** An upgrade needs a separate update. Until then, the user can go back to the old unit file. */
function versionProblems(spec: EtcdSpec, versions: LiveVersions): CodedProblem[] {
  const tooOld = tooOldProblems(spec, versions.members);
  const other = versions.members.find(({ server }) => minorOf(server) !== minorOf(spec.version));
  if (tooOld.length > 0 || !other) return tooOld;
  const rule = `${other.name} runs etcd ${other.server}, and members must be adopted at their current version`;
  return [mismatch("version", spec.version, rule, `Set version to ${other.server}, and change it in a later update`)];
}

function tooOldProblems({ version, hosts }: EtcdSpec, members: { name: string; server: string }[]): CodedProblem[] {
  const old = members.find(({ server }) => !isSupported(server));
  if (!old) return [];
  const way = upgradesToSupported(old.server);
  const rule = `${old.name} runs etcd ${old.server}, and pulumi-etcd needs ${OLDEST_VERSION} or later`;
  const fix = `Upgrade it by hand to ${way.join(", then to ")}: take a snapshot, and on one host at a time replace the binary and run \`systemctl restart ${hosts!.service}\`. Then set version to ${way.at(-1)}. See docs/hosts-adoption.md (An etcd that is too old)`;
  return [mismatch("version", version, rule, fix)];
}

/** The cluster must consist of exactly the members on the hosts. `running`: the IDs of those that answer, by name. */
function memberProblems(members: Member[], running: Map<string, string | undefined>): CodedProblem[] {
  const outside = members.filter(({ id, name }) => !running.has(name) && ![...running.values()].includes(id));
  const alone = [...running].filter(([, id]) => id !== undefined && !members.some((member) => member.id === id));
  return [
    ...outside.map(({ id, name, peerUrls }) => {
      const rule = `the cluster also has the member ${name || id} (${peerUrls.join(", ")}), which runs on none of these hosts`;
      return mismatch("hosts", undefined, rule, "Add its host, or remove the member with `etcdctl member remove ID`");
    }),
    ...alone.map(([name]) => {
      const rule = "its etcd belongs to a different cluster than the other hosts";
      return mismatch(`hosts[${name}]`, undefined, rule, "Leave the host out");
    }),
  ];
}
