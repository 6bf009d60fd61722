import type { HostsAccess } from "../../config";
import {
  Cluster,
  type Cost,
  carryOutHosts,
  costOf,
  type EarlierHosts,
  type HandedLeaf,
  type HostsPorts,
  type HostsRequest,
  previewHosts,
  previewHostsEarly,
  unforeseenCost,
  uninstallHosts,
  verifyMembership,
} from "../../rollout";
import { openHosts } from "../../rollout/adapters";
import type { LastOperation } from "../outputs";
import { same } from "../same";
import { holder } from "./access";
import { type AwaitingInputs, claimOf, isUnknown, notYet, provider } from "./base";
import { endWithEngine } from "./engine-connection";
import { pageLines, warnOf } from "./page";
import { EngineReport } from "./report";

interface HostsInputs extends AwaitingInputs {
  access: HostsAccess;
  owner: string;
  /** PEM. */
  ca?: string;
  /** Certificates with their keys, by folder on the hosts. A Pulumi secret. */
  leaves?: Record<string, HandedLeaf>;
  /** Found by `check`, as are the fields below. */
  operation?: string;
  plan?: string[];
  cost?: Cost;
}

type Ports = HostsPorts & { report: EngineReport };

/** Installs a member on every host, and restarts the members one at a time until they match the spec. */
export const hosts = provider<HostsInputs, Ports>(portsOf, {
  id: ({ spec, owner }) => `${owner}/${spec.name}`,

  async check(ports, olds, news) {
    const missing = await notYet(ports, news);
    if (missing.length > 0) {
      ports.report.plan(missing);
      return {};
    }
    // A preview does not know the certificates that the update creates.
    const unknown = isUnknown([news.ca, news.leaves]);
    const { operation, plan, ...found } = unknown
      ? await previewHostsEarly(ports, news.spec)
      : await previewHosts(ports, requestOf(olds, news), earlierOf(olds));
    const cost = unknown ? unforeseenCost(mayRun(olds, news)) : costOf(found.steps);
    const page = { ...found, cost };
    warnOf(ports.report, page);
    if (news.dryRun) ports.report.plan(pageLines(page, olds.spec, news.spec));
    return { operation, plan, wholePlan: plan, cost: page.cost };
  },

  unforeseen: (olds, news) => ({ cost: unforeseenCost(mayRun(olds, news)) }),

  diff(olds, news) {
    const wanted = ({ spec, ca, leaves }: HostsInputs) => [spec, ca, leaves];
    return !same(wanted(olds), wanted(news)) || (news.plan ?? []).length > 0;
  },

  async apply(ports, olds, news) {
    const outcome = await carryOutHosts(ports, { ...requestOf(olds, news), holder }, earlierOf(olds));
    const { endpoints, members } = await verifyMembership(new Cluster(ports, news.spec));
    const last = { ...outcome, completedAt: new Date(ports.clock.now()).toISOString() } satisfies LastOperation;
    return { ...last, endpoints, members };
  },

  delete: (ports, { spec }) => uninstallHosts(ports, spec, holder),
});

/** Whether there may be members that the update restarts. */
function mayRun(olds: Partial<HostsInputs>, { access }: Pick<HostsInputs, "access">): boolean {
  return olds.spec !== undefined || access?.adopt === true;
}

function requestOf(olds: Partial<HostsInputs>, { spec, owner, ca, leaves = {} }: HostsInputs): HostsRequest {
  return { spec, ...claimOf(olds, { owner }), leaves, ca };
}

function earlierOf({ spec, ca }: Partial<HostsInputs>): EarlierHosts | undefined {
  return spec && { spec, ca };
}

const opened = new Map<string, Omit<HostsPorts, "report">>();

/** The engine's ports to the hosts. Progress is reported in the resource's row. */
function portsOf({ spec, access, resourceUrn }: HostsInputs): Ports {
  endWithEngine();
  const key = JSON.stringify([spec.hosts, access]);
  const ports = opened.get(key) ?? openHosts(spec, access);
  opened.set(key, ports);
  return { ...ports, report: new EngineReport(resourceUrn) };
}
