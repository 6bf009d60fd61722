import type { EtcdSpec, LeafSpec, OperationKind } from "../../config";
import type { Action, HandedClients, UpdateRequest } from "../action";
import { lowerQuotaProblems } from "../checks";
import { Cluster, observe, refuse } from "../cluster";
import { NO_SPACE, readHealth } from "../members";
import type { PlanStep } from "../plan";
import type { HostsPorts } from "../ports";
import { closeHosts, hostsToClose } from "./bootstrap";
import { assertData, hasLostMajority } from "./health";
import { installMembers, installPlan } from "./install";
import { adoptionSteps, claimHosts } from "./owner";
import type { ClusterPresence, HostsClaim } from "./presence";
import {
  type HandedLeaf,
  type HandedTls,
  installLeaves,
  leafStep,
  leavesToInstall,
  removeUnused,
  restoreFiles,
  restoreStep,
  withStoredList,
  writeFirstTls,
} from "./tls";

/** An update of hosts. */
export interface HostsRequest
  extends HostsClaim,
    HandedTls,
    Pick<UpdateRequest, "planned" | "revocations" | "createsCaKey"> {
  /** The name of the process that runs the update; see `UpdateRequest`. */
  holder?: string;
  /** With `tls.pauseCAChange`: a server certificate from each previous generation of `tls.ca`. */
  formerLeaves?: HandedLeaf[] | undefined;
  /** The certificates of `tls.clients`, and those of the last update. */
  applications?: HandedClients | undefined;
  earlierApplications?: HandedClients | undefined;
  /** Whether the program supplies the certificates. */
  areSupplied?: boolean | undefined;
  /** The server certificate requested from `tls.ca`. A preview knows this before the certificate exists. */
  ownServer?: LeafSpec | undefined;
  /** Only while `adopt` is true: the program's arguments, used to print a corrected block of arguments. */
  program?: Record<string, unknown> | undefined;
  /** Only while `adopt` is true: the common name of the client certificate that the program issues. */
  ownClientName?: string | undefined;
  /** The differences that an adoption may make, and the clients that may lose access. */
  acceptChanges?: string[] | undefined;
  /** Whether an existing CA signs the certificates. */
  hasCaKey?: boolean | undefined;
  /** Whether the CA is not that of `tls.ca`, and so may sign for others. */
  isCaSupplied?: boolean | undefined;
}

/** The input of the actions that do on hosts what Kubernetes or Pulumi would otherwise do. */
export interface HostsWork {
  cluster: Cluster<HostsPorts>;
  request: HostsRequest;
  presence: ClusterPresence;
  /** Only in a preview: whether the update creates the certificates. The restarts are then not known yet. */
  isEarly?: boolean;
  /** Only in a preview: the spec of the last update, even if none of its members is left. */
  earlier?: EtcdSpec | undefined;
  /** Only in a preview: the hosts that will have received their certificates by this point. */
  provisioned?: string[];
}

/** The note for a cluster with members that are not installed. Installing them comes first. */
export const UNFINISHED = "other changes are planned when these members serve";

export const EARLY_STEP: PlanStep = { kind: "install-certificate", mayRestart: true };

/** Makes the stack the owner of the hosts. */
export const takeOwnership: Action<HostsWork> = {
  sharesReads: true,
  readOnly: "skip",
  plan: async (_, { request, presence }) => ({ steps: adoptionSteps(request, presence.facts), kind: "none" }),

  async run({ journal }, { cluster, request, presence: { facts } }) {
    await claimHosts(cluster.ports.hosts, request, facts);
    for (const step of adoptionSteps(request, facts)) journal.note(step, "UpdateDatabase");
  },
};

/**
 * Writes the files to every host, and starts the members that are not installed. If a preview cannot plan further, the
 * result is the kind of the update.
 */
export const install: Action<HostsWork, OperationKind | undefined> = {
  sharesReads: true,
  readOnly: "skip",

  async plan(_, { cluster, presence, isEarly }) {
    const steps = installPlan(presence);
    const notes = steps.some(({ mayRestart }) => mayRestart) ? [UNFINISHED] : [];
    if (steps.length > 0) return { steps, notes, result: "create" };
    if (hasLostMajority(cluster.spec, presence)) return { result: "none" };
    if (isEarly) {
      await assertQuotaLeft(cluster);
      const adopts = presence.facts.some(({ isForeign }) => isForeign);
      return { steps: [{ ...EARLY_STEP, ...(adopts && { adopts }) }], result: "reissue" };
    }
    const lost = await cluster.ports.hosts.lostFolders();
    return { steps: lost.flatMap(restoreStep), mends: lost.length > 0, result: undefined };
  },

  async run(running, { cluster, request, presence }) {
    const { previous, journal } = running;
    const {
      spec,
      ports: { hosts },
    } = cluster;
    const { facts, start, isKnown } = presence;
    if (start === "continue") await closeHosts(cluster, facts, isKnown);
    const writeTls = () => writeFirstTls(cluster, request);
    const tls = start === "continue" ? spec.tls : await withStoredList(running);
    await installMembers(cluster, hosts, presence, { owner: request.owner, running: previous ?? spec, tls, writeTls });
    await restoreFiles(hosts, journal);
    const steps = installPlan(presence);
    if (start !== "bootstrap" && (steps.length > 0 || hasLostMajority(spec, presence))) assertData(spec, presence);
    if (steps.length > 0) {
      await awaitMembers((await observe(cluster)).cluster);
      for (const step of steps) journal.note(step, "UpdateDatabase");
      // The preview stopped before this check.
      await assertQuotaLeft(cluster);
    }
    await hosts.forgetKept(facts.flatMap(({ name, kept }) => (kept ? [name] : [])));
    return undefined;
  },
};

/** Writes the certificates that have changed. The result is whether there were any. */
export const handOverLeaves: Action<HostsWork, boolean> = {
  sharesReads: true,
  readOnly: "plan",

  async plan(_, { cluster, request, provisioned }) {
    const lost = await cluster.ports.hosts.lostFolders();
    const isRestored = (folder: string): boolean =>
      lost.some(({ path, source }) => source !== undefined && path.endsWith(`/${folder}`));
    const leaves = await leavesToInstall(cluster, request, isRestored, provisioned);
    return { steps: leaves.map(leafStep), result: leaves.length > 0 };
  },

  run: async ({ journal }, { cluster, request }) => (await installLeaves(cluster, request, journal)).length > 0,
};

/** Removes unused files, and closes the bootstrap settings of members that have started or are about to. */
export const close: Action<HostsWork> = {
  sharesReads: true,
  readOnly: "skip",
  plan: async ({ cluster }, { presence }) => ({ steps: closeSteps(cluster.spec, presence) }),

  async run({ journal }, { cluster, presence }) {
    const {
      spec,
      ports: { hosts },
    } = cluster;
    await removeUnused(cluster);
    const survey = () => cluster.retry("the hosts to answer", () => hosts.survey());
    let facts = await survey();
    assertData(spec, { ...presence, facts });
    if (facts.some(({ hasData }) => !hasData)) {
      await awaitMembers(new Cluster(cluster.ports, spec));
      facts = await survey();
    }
    await closeHosts(cluster, facts, true);
    // The drop-in does this too, but only with systemd 231 or later.
    const pods = facts.some(({ hasPrevious }) => hasPrevious) ? await cluster.pods() : [];
    const served = pods.filter(({ ready, hasPrevious }) => ready && hasPrevious);
    if (served.length > 0) await hosts.forgetPrevious(served.map(({ name }) => name));
    for (const step of closeSteps(spec, presence)) journal.note(step, "UpdateDatabase");
  },
};

/** If the update installs members, closing the bootstrap settings is part of those steps. */
function closeSteps(spec: EtcdSpec, presence: ClusterPresence): PlanStep[] {
  return installPlan(presence).length === 0 && hostsToClose(spec, presence.facts, true).length > 0
    ? [{ kind: "close-bootstrap" }]
    : [];
}

async function assertQuotaLeft(cluster: Cluster): Promise<void> {
  refuse(await lowerQuotaProblems(await observe(cluster), cluster.spec));
}

function awaitMembers(cluster: Cluster): Promise<void> {
  return cluster.wait("ETCD_MEMBER_NOT_READY", "the new members to serve", async () => {
    const verdict = await readHealth(cluster, undefined, [NO_SPACE]);
    return verdict.isHealthy ? { done: undefined } : verdict.reasons.join("; ");
  });
}
