import { codedProblem, droppedHosts, type LeafSpec, same } from "../../config";
import { Memory, openHosts } from "../../engine/adapters";
import {
  prerequisites as awaited,
  type Cost,
  hosts as engine,
  hasWork,
  Refusal,
  type RevocationRecord,
  unknownCost,
} from "../../engine/driver";
import type { HostsPorts } from "../../engine/ports";
import { nearOutagesOutput } from "../state/near-outages";
import type { LastOperation, NearOutages } from "../state/outputs";
import { holder } from "./access";
import { announce, announceOtherUpdate } from "./announce";
import { type AwaitingInputs, claimOf, ifKnown, isUnknown, type Methods, provider, UNKNOWN } from "./base";
import { endWithEngine } from "./engine-connection";
import { type PrerequisitesInputs, prerequisites } from "./prerequisites";
import { EngineReport } from "./report";
import { Command, type Session } from "./session";

interface HostsInputs extends AwaitingInputs, Omit<engine.Stored, "spec">, engine.KeptInputs {
  owner: string;
  /** See `HostsRequest`. Absent if there are none. */
  applications?: engine.HandedClients | undefined;
  /** From the state, because `check` does not get the outputs of the last update. */
  last?: { applications?: engine.HandedClients; revocations?: RevocationRecord };
  /** An output: a copy for hosts that have lost theirs. */
  revocations?: RevocationRecord | undefined;
  /** See `HostsRequest`. `check` removes it from the inputs. */
  ownServer?: LeafSpec;
  /** Identifies the private key of `tls.ca`. `check` removes it from the inputs. */
  ownCaKey?: string;
  /** A Pulumi secret. */
  rootPassword?: string;
  /** See `HostsRequest`. `check` removes it from the inputs. */
  adopting?: Pick<engine.HostsRequest, "program" | "hasCaKey" | "ownClientName">;
  /** Set by `check`, as are the fields below. */
  operation?: LastOperation["operation"];
  plan?: string[];
  cost?: Cost;
  drift?: string[];
  /** The outages among `drift`. */
  near?: string[];
  /** The last value of `discardData` that was used. */
  discarded?: string;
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
    engine.assertSamePlace(given.spec, engine.earlierOf(olds));
    if (isUnknown(given.rootPassword) && mayRun(olds, given)) {
      own.report.plan([UNKNOWN_PASSWORD]);
      return {};
    }
    const user = await engine.keepUser(own, olds, given);
    const peers = engine.keepPeers(olds, { ...given, ...user });
    const asked = { ...given, ...user, ...peers };
    const ports = withPrevious(user.spec ? portsOf(asked, session) : own, olds, asked, session);
    const kept = { ...user, ...peers, ...(await engine.keepVersion(ports, olds, asked)) };
    const news = { ...given, ...kept };
    if (goneHosts(news).length > 0) return { ...kept, ...checkGivenUp(ports, olds, news) };
    const missing = await awaited.pending(ports, news);
    if (missing.length > 0) {
      ports.report.plan(missing);
      return kept;
    }
    if (news.dryRun && olds.spec) await announceOtherUpdate(ports, news.spec, session);
    const { operation, plan, summary, discards, hasFirstLeaves, outages, ...status } = await engine.check(
      ports,
      requestOf(olds, news),
      [olds, news],
      {
        isPreview: news.dryRun === true,
        isEarly: isUnknown([news.ca, news.leaves, news.formerLeaves]),
        mayRun: mayRun(olds, news),
        isCopied: news.access.upload !== undefined,
      },
    );
    announce(session, news, summary);
    const drift = [...status.drift, ...outages];
    return {
      ...kept,
      ...(hasFirstLeaves && !news.issuedWith && { hasFirstLeaves }),
      operation,
      plan,
      wholePlan: plan,
      cost: summary.cost,
      ...(drift.length > 0 && { drift }),
      ...(outages.length > 0 && { near: outages }),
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
    hasWork(olds, news) || !same(olds.access, news.access) || (news.drift ?? olds.outages) !== undefined,

  isLast: () => true,

  async apply(own, olds, news, session) {
    const ports = withPrevious(own, olds, news, session);
    // New access settings must reach the state even if members are down, because a destroy uses the stored ones.
    if (goneHosts(news).length > 0 || (!same(olds.access, news.access) && !hasWork(olds, news)))
      return { ...olds, ...news, near: undefined, outages: nearOutagesOutput(news.near ?? [], ports.clock.machine()) };
    const request = { ...requestOf(olds, news), holder, planned: news.operation };
    const {
      outcome,
      facts,
      due,
      outages,
      revocations = olds.revocations,
    } = await engine.run(ports, request, [olds, news]);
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

  delete: (ports, { spec, owner, deletable }) => engine.destroy(ports, spec, { owner, deletable }, holder),
};

const command = new Command();
export const hosts = provider(portsOf, hostRollout, command);
export const hostPrerequisites = provider(portsOf, prerequisites, command);

const UNKNOWN_PASSWORD =
  "rootPassword comes from a resource that this update creates or changes: the steps are checked and planned during the update";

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
  return { operation: "none", plan: [], wholePlan: [], cost: unknownCost(false) };
}

/** Whether there may be members that the update restarts. */
function mayRun(olds: Partial<HostsInputs>, { access }: Pick<HostsInputs, "access">): boolean {
  return olds.spec !== undefined || access?.adopt !== undefined;
}

function requestOf(olds: Partial<HostsInputs>, news: HostsInputs): engine.HostsRequest {
  const { spec, access, owner, ca, leaves = {}, formerLeaves, last, issuedWith } = news;
  const adopt = typeof access.adopt === "string" ? access.adopt : undefined;
  return {
    spec,
    ...claimOf(olds, { owner, adopt }),
    leaves,
    formerLeaves,
    ownServer: ifKnown(news.ownServer),
    createsCaKey: isUnknown(news.ownCaKey),
    applications: knownApplications(news.applications),
    earlierApplications: last?.applications,
    revocations: last?.revocations,
    areSupplied: issuedWith === undefined,
    ...ifKnown(news.adopting),
    isCaSupplied: issuedWith !== "tls.ca",
    ca,
    acceptChanges: access.acceptChanges,
    discardData: access.discardData,
    discarded: olds.discarded,
  };
}

/** A preview does not know the certificates that the update creates. */
function knownApplications(all: engine.HandedClients = {}): engine.HandedClients {
  return Object.fromEntries(
    Object.entries(all).map(([alias, each]) => [alias, { ...each, certificate: ifKnown(each!.certificate) }]),
  );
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
