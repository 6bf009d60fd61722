import { codedProblem, droppedHosts, type LeafSpec, same } from "../../config";
import {
  ANY_FAILURE,
  assertSamePlace,
  Cluster,
  type Cost,
  carryOutHosts,
  costOf,
  destroyHosts,
  type EarlierHosts,
  finishUpdate,
  type HandedCertificates,
  type HandedClients,
  type HandedLeaf,
  type HostsPorts,
  type HostsRequest,
  previewHosts,
  Refusal,
  type RevocationRecord,
  reportPlan,
  reportStatus,
  tolerate,
  unknownCost,
} from "../../engine";
import { Memory, openHosts } from "../../engine/adapters";
import { nearOutagesOutput } from "../state/near-outages";
import type { LastOperation, NearOutages } from "../state/outputs";
import { holder } from "./access";
import { announce, announceOtherUpdate } from "./announce";
import {
  type AwaitingInputs,
  claimOf,
  ifKnown,
  isUnknown,
  type Methods,
  pendingPrerequisites,
  provider,
  UNKNOWN,
} from "./base";
import { endWithEngine } from "./engine-connection";
import { keepPeers, type PeerInputs } from "./hosts-peers";
import { keepUser, type UserInputs } from "./hosts-user";
import { keepVersion, type VersionInputs } from "./hosts-version";
import { type PrerequisitesInputs, prerequisites } from "./prerequisites";
import { EngineReport } from "./report";
import { Command, type Session } from "./session";
import { awaitValidity } from "./validity";

interface HostsInputs extends AwaitingInputs, VersionInputs, UserInputs, PeerInputs {
  owner: string;
  /** PEM. */
  ca?: string;
  /** Certificates with their keys, keyed by directory on the hosts. A Pulumi secret. */
  leaves?: Record<string, HandedLeaf>;
  /** See `HostsRequest`. A Pulumi secret. */
  formerLeaves?: HandedLeaf[];
  /** See `HostsRequest`. Absent if there are none. */
  applications?: HandedClients | undefined;
  /** From the state, because `check` does not get the outputs of the last update. */
  last?: { applications?: HandedClients; revocations?: RevocationRecord };
  /** An output: a copy for hosts that have lost theirs. */
  revocations?: RevocationRecord | undefined;
  /** See `HostsRequest`. `check` removes it from the inputs. */
  ownServer?: LeafSpec;
  /** See `HandedCertificates`. */
  issuedWith?: HandedCertificates["issuedWith"];
  /** A Pulumi secret. */
  rootPassword?: string;
  /** See `HostsRequest`. `check` removes it from the inputs. */
  adopting?: Pick<HostsRequest, "program" | "hasCaKey" | "ownClientName">;
  /** Set by `check`, as are the fields below. */
  operation?: LastOperation["operation"];
  plan?: string[];
  cost?: Cost;
  drift?: string[];
  /** The outages among `drift`. */
  near?: string[];
  /** The last value of `discardData` that was used. */
  discarded?: string;
  /** Whether the supplied certificates have never been renewed. */
  hasFirstLeaves?: boolean | undefined;
  /** An output: imminent outages that the last update found and did not prevent. */
  outages?: NearOutages;
  /** Set by the guard, only for a deletion: see `destroyHosts`. */
  deletable?: string[];
}

type Ports = HostsPorts & { report: EngineReport };

/** Installs a member on every host, and restarts the members one at a time until they match the spec. */
export const hostRollout: Methods<HostsInputs, Ports> = {
  id: ({ spec, owner }) => `${owner}/${spec.name}`,

  async check(own, olds, given, session) {
    assertSamePlace(given.spec, earlierOf(olds));
    if (isUnknown(given.rootPassword) && mayRun(olds, given)) {
      own.report.plan([UNKNOWN_PASSWORD]);
      return {};
    }
    const user = await keepUser(own, olds, given);
    const peers = keepPeers(olds, { ...given, ...user });
    const asked = { ...given, ...user, ...peers };
    const ports = withPrevious(user.spec ? portsOf(asked, session) : own, olds, asked, session);
    const kept = { ...user, ...peers, ...(await keepVersion(ports, olds, asked)) };
    const news = { ...given, ...kept };
    if (goneHosts(news).length > 0) return { ...kept, ...checkGivenUp(ports, olds, news) };
    const missing = await pendingPrerequisites(ports, news);
    if (missing.length > 0) {
      ports.report.plan(missing);
      return kept;
    }
    if (news.dryRun && olds.spec) await announceOtherUpdate(ports, news.spec, session);
    // A preview does not know the certificates that the update creates.
    const unknown = isUnknown([news.ca, news.leaves, news.formerLeaves]);
    if (unknown || !news.dryRun) await awaitNewCertificates(ports, olds, news);
    const {
      operation,
      plan,
      drift: troubles,
      discards,
      ...found
    } = await previewHosts(ports, requestOf(olds, news), earlierOf(olds), unknown);
    const cluster = new Cluster(ports, news.spec);
    const isPartial = unknown && !discards && mayRun(olds, news);
    const request = {
      previous: olds.spec,
      isPreview: news.dryRun === true,
      isCopied: news.access.upload !== undefined,
    };
    const page = await reportPlan(cluster, { ...found, ...(isPartial && { isPartial }) }, request);
    announce(session, news, page);
    const hasWork = changesHosts(olds, {
      ...news,
      plan,
      discarded: discards ? news.access.discardData : news.discarded,
    });
    const hasFirstLeaves =
      Boolean(news.spec.tls) && (!olds.spec?.tls || (olds.hasFirstLeaves && same(olds.leaves, news.leaves)));
    const handed = unknown ? undefined : handedOf({ ...news, hasFirstLeaves });
    const status = await reportStatus(cluster, { ...request, hasWork, handed });
    const drift = [...troubles, ...status.drift, ...status.outages];
    return {
      ...kept,
      ...(hasFirstLeaves && !news.issuedWith && { hasFirstLeaves }),
      operation,
      plan,
      wholePlan: plan,
      cost: page.cost,
      ...(drift.length > 0 && { drift }),
      ...(status.outages.length > 0 && { near: status.outages }),
      ...(discards && { discarded: news.access.discardData }),
    };
  },

  inputsWithoutPlan: (olds, news) => ({
    // Mark it as unknown, or a saved plan would not allow the update to set it.
    ...(news.dryRun && { operation: UNKNOWN }),
    cost: unknownCost(mayRun(olds, news)),
    discarded: olds.discarded,
    keptVersion: olds.keptVersion,
    ...(olds.keptUser && { keptUser: olds.keptUser }),
  }),

  // An outage that was recorded must not outlive its cause.
  diff: (olds, news) =>
    changesHosts(olds, news) || !same(olds.access, news.access) || (news.drift ?? olds.outages) !== undefined,

  isLast: () => true,

  async apply(own, olds, news, session) {
    const ports = withPrevious(own, olds, news, session);
    // New access settings must reach the state even if members are down, because a destroy uses the stored ones.
    if (goneHosts(news).length > 0 || (!same(olds.access, news.access) && !changesHosts(olds, news)))
      return { ...olds, ...news, near: undefined, outages: nearOutagesOutput(news.near ?? [], ports.clock.machine()) };
    const outcome = await carryOutHosts(
      ports,
      { ...requestOf(olds, news), holder, planned: news.operation },
      earlierOf(olds),
    );
    const request = { previous: olds.spec, hadSteps: outcome.steps.length > 0, handed: handedOf(news) };
    const {
      facts,
      due,
      outages,
      revocations = olds.revocations,
    } = await finishUpdate(new Cluster(ports, news.spec), request);
    const { endpoints, members } = facts;
    const caBundle = news.spec.tls?.pauseCAChange ? facts.caBundle : undefined;
    session.command.logOf(news.resourceUrn)?.setDue(due);
    const last = { ...outcome, revocations, completedAt: new Date(ports.clock.now()).toISOString() };
    return {
      ...(last satisfies LastOperation),
      endpoints,
      members,
      caBundle,
      outages: nearOutagesOutput(outages, ports.clock.machine()),
    };
  },

  delete: (ports, { spec, owner, deletable }) => destroyHosts(ports, spec, { owner, deletable }, holder),
};

const command = new Command();
export const hosts = provider(portsOf, hostRollout, command);
export const hostPrerequisites = provider(portsOf, prerequisites, command);

const UNKNOWN_PASSWORD =
  "rootPassword comes from a resource that this update creates or changes: the steps are checked and planned during the update";

/** Waits until new certificates are valid, because members on hosts serve a certificate as soon as it is written. */
async function awaitNewCertificates(ports: Ports, olds: Partial<HostsInputs>, news: HostsInputs): Promise<void> {
  const leavesOf = ({ leaves, formerLeaves }: Partial<HostsInputs>): string[] =>
    [leaves, formerLeaves].flatMap((all) =>
      isUnknown(all) ? UNKNOWN : Object.values<HandedLeaf>(all ?? {}).map(({ certificate }) => certificate),
    );
  if (same([olds.ca, leavesOf(olds)], [news.ca, leavesOf(news)])) return;
  // The ping tells the clock the hosts' time. The plan reports hosts that do not respond.
  await ports.members.ping().catch(tolerate(...ANY_FAILURE));
  const { dryRun, ownServer } = news;
  await awaitValidity(ports, { news: [news.ca], olds: [olds.ca], key: ownServer && "tls.ca.generation", dryRun });
  await awaitValidity(ports, { news: leavesOf(news), olds: leavesOf(olds), key: ownServer && "tls.rotate", dryRun });
}

function changesHosts(olds: Partial<HostsInputs>, news: HostsInputs): boolean {
  const wanted = ({ spec, ca, leaves, applications, discarded, rootPassword }: Partial<HostsInputs>) => [
    spec,
    ca,
    leaves,
    applications,
    discarded,
    rootPassword,
  ];
  return !same(wanted(olds), wanted(news)) || (news.plan ?? []).length > 0;
}

function goneHosts({ access }: HostsInputs): string[] {
  return access.hosts.flatMap(({ name, gone }) => (gone ? [name] : []));
}

/** While a host is marked `gone`, an update only prepares for a destroy. */
function checkGivenUp({ report }: Ports, olds: Partial<HostsInputs>, news: HostsInputs): object {
  const gone = goneHosts(news);
  if (!same([olds.spec, olds.ca], [news.spec, news.ca])) {
    const rule = "is only for pulumi destroy: no cluster is created or changed without one of its hosts";
    throw new Refusal([
      codedProblem(null, `hosts[${gone[0]}].gone`, true, rule, "Leave it out, or revert the other changes"),
    ]);
  }
  report.warn(
    `${gone.join(", ")}: marked as gone for pulumi destroy. As long as \`gone\` is set, no host is checked or changed, and none gets renewed certificates`,
  );
  return { operation: "none", plan: [], wholePlan: [], cost: costOf([]) };
}

/** Whether there may be members that the update restarts. */
function mayRun(olds: Partial<HostsInputs>, { access }: Pick<HostsInputs, "access">): boolean {
  return olds.spec !== undefined || access?.adopt !== undefined;
}

function requestOf(
  olds: Partial<HostsInputs>,
  {
    spec,
    access,
    owner,
    ca,
    leaves = {},
    formerLeaves,
    ownServer,
    adopting,
    applications,
    last,
    issuedWith,
  }: HostsInputs,
): HostsRequest {
  const adopt = typeof access.adopt === "string" ? access.adopt : undefined;
  return {
    spec,
    ...claimOf(olds, { owner, adopt }),
    leaves,
    formerLeaves,
    ownServer: ifKnown(ownServer),
    applications: knownApplications(applications),
    earlierApplications: last?.applications,
    revocations: last?.revocations,
    areSupplied: issuedWith === undefined,
    ...ifKnown(adopting),
    isCaSupplied: issuedWith !== "tls.ca",
    ca,
    acceptChanges: access.acceptChanges,
    discardData: access.discardData,
    discarded: olds.discarded,
  };
}

/** A preview does not know the certificates that the update creates. */
function knownApplications(all: HandedClients = {}): HandedClients {
  return Object.fromEntries(
    Object.entries(all).map(([alias, each]) => [alias, { ...each, certificate: ifKnown(each!.certificate) }]),
  );
}

function handedOf({ ca, leaves = {}, formerLeaves = [], issuedWith, hasFirstLeaves }: HostsInputs): HandedCertificates {
  return { ca, leaves, issuedWith, renewsOldServer: formerLeaves.length > 0, isFirst: hasFirstLeaves };
}

function earlierOf({ spec, ca }: Partial<HostsInputs>): EarlierHosts | undefined {
  return spec && { spec, ca };
}

/** Adds access to the hosts that were removed from the config, using the SSH settings of the last update. */
function withPrevious(ports: Ports, olds: Partial<HostsInputs>, news: HostsInputs, session: Session): Ports {
  const former = droppedHosts(olds.spec, news.spec).flatMap((place) => {
    const ssh = olds.access?.hosts.find(({ name, gone }) => name === place.name && !gone);
    return ssh ? [{ ...ssh, place }] : [];
  });
  return former.length === 0 ? ports : portsOf({ ...news, access: { ...news.access, former } }, session);
}

/** The engine's ports to the hosts. Progress is reported in the resource's row. */
function portsOf(inputs: PrerequisitesInputs, session: Session): Ports {
  const { spec, access, resourceUrn, dryRun, rootPassword } = inputs as HostsInputs;
  const opened = session.command.hosts;
  endWithEngine();
  // `dryRun` is only set during a check, and checks cache their reads.
  const isCheck = dryRun !== undefined;
  const key = JSON.stringify([spec.name, spec.hosts, access, isCheck, rootPassword]);
  const memory = opened.get(key)?.memory ?? (isCheck ? new Memory() : undefined);
  const ports = opened.get(key)?.ports ?? openHosts(spec, access, memory, rootPassword);
  opened.set(key, { ports, memory });
  memory?.forget();
  return { ...ports, report: new EngineReport(resourceUrn, session.command.logOf(resourceUrn)) };
}
