import type { ConfigProblem, EtcdSpec } from "../../config";
import type { Action, Planning, Update } from "../action";
import { refreshMounts } from "../certificates";
import { Refusal, refuse } from "../cluster";
import {
  awaitReissued,
  carryOutRepair,
  type Finding,
  findRepair,
  planRepair,
  previewMounts,
  type RenewalPhase,
  type Repair,
  renewMounts,
  repairProblems,
} from "../repair";
import { sourceOf } from "../sources";
import { mergeTrust, type Trust } from "../x509";
import { learnCas, setBundle } from "./bundle";
import { issueTemporary, type LastLeaves, lastLeaves, temporarySteps } from "./last-leaves";
import { syncLeaves } from "./leaves";

/** Replaces expired leaf certificates in Secrets that members mount and nobody renews. */
export const renewExpired: Action<RenewalPhase> = {
  keepsState: true,

  async plan(planning, when) {
    const { found, steps } = await previewMounts((await planning.live()).observation, when);
    return { steps, mends: found };
  },

  assume: async () => ({}),

  async run(running, when) {
    const { observation } = await running.look();
    if (observation.workload) await renewMounts(observation, { journal: running.journal, when });
  },
};

/** Looks for members that do not trust the certificates in their own Secrets. The input: the CAs of those to come. */
export const findDistrust: Action<Trust | undefined, Finding> = {
  keepsState: true,

  async plan(planning, wanted) {
    if (planning.did(repairTrust)) return { result: undefined };
    const found = await findRepair((await planning.live()).observation, wanted?.pem);
    return { mends: found !== undefined, result: await leftOf(planning, found) };
  },

  assume: async () => ({ result: undefined }),

  async run(running, wanted) {
    const { observation } = await running.look();
    const found = await findRepair(observation, wanted?.pem, awaitReissued);
    if (found?.repair && found.blocked === undefined) refuse(await repairProblems(observation));
    return found;
  },
};

/** What is left of a finding in the live cluster, once the certificates of the plan so far are issued. */
async function leftOf(planning: Planning, found: Finding): Promise<Finding> {
  const { spec } = planning.request;
  if (found?.blocked !== undefined) {
    if (!planning.did(syncLeaves)) return found;
    const issuesLast = planning.partsOf(issueLastLeaves).some(({ steps = [] }) => steps.length > 0);
    if (!spec.tls && !issuesLast) throw new Refusal([noWayOut(spec, found.blocked)]);
  }
  if (found?.unknown !== undefined) return found;
  if (!found?.repair) return undefined;
  refuse(await repairProblems((await planning.live()).observation));
  return { repair: found.repair };
}

/** Restarts these members onto the trust bundle, without the gate, which could not open. */
export const repairTrust: Action<Repair> = {
  async plan(planning, repair) {
    const { after, ...part } = await planRepair(planning.request.owner, (await planning.live()).observation, repair);
    return { ...part, after: { observation: after, answers: true } };
  },

  run: async (running, repair) =>
    carryOutRepair(running.request.owner, (await running.look()).observation, repair, running.journal),
};

/** Reissues the leaf certificates for members that lose TLS but cannot use their present ones. */
const issueLastLeaves: Action<LastLeaves & { settled: string | undefined }> = {
  plan: async (planning, { spec, ca, settled }) => ({
    steps: ca
      ? await temporarySteps((await planning.live()).observation)
      : await sourceOf(spec).preview(planning.cluster.withSpec(spec), { previous: spec, settled }),
  }),

  async run(running, { spec, ca, settled }) {
    const { observation } = await running.look();
    const { cluster, pods } = observation;
    if (ca) await issueTemporary(observation, spec, ca, running.journal);
    else await sourceOf(spec).sync(cluster.withSpec(spec), { previous: spec, settled }, running.journal);
    await refreshMounts(cluster, pods);
  },
};

/**
 * While TLS is being removed, members need leaf certificates that the others accept, until they have been restarted
 * without TLS. Returns the CAs of these certificates if they had to be reissued.
 */
export async function makeLeavesUsable(update: Update): Promise<Trust | undefined> {
  const { observation, bundle } = await update.look();
  const last = await lastLeaves(observation, update.previous, bundle?.pem);
  if (!last) return undefined;
  // The issuer may have another CA now.
  const wide = mergeTrust(bundle, last.ca ? { pem: last.ca.certificate } : await update.do(learnCas, last.spec))!;
  await update.do(setBundle, wide);
  await update.do(issueLastLeaves, { ...last, settled: wide.pem });
  return wide;
}

/** With the certificates in place: repairs the members that do not trust them, or adds the CAs that the bundle lacks. */
export async function mendTrust(update: Update, wanted: Trust | undefined): Promise<void> {
  const found = await update.do(findDistrust, wanted);
  const { bundle } = await update.look();
  if (found?.repair && found.blocked === undefined) {
    await update.do(setBundle, { ...bundle, pem: found.repair.bundle });
    await update.do(repairTrust, found.repair);
  } else if (found?.unknown !== undefined) await update.do(setBundle, withUnknown(bundle, found)!);
}

/** The trust bundle with the CAs that it lacks: otherwise no member could be asked. */
export function withUnknown(bundle: Trust | undefined, found: Finding): Trust | undefined {
  return found?.unknown === undefined ? bundle : mergeTrust(bundle, { pem: found.unknown });
}

/**
 * The problem if TLS is to be removed, but the leaves are unusable and nobody issues new ones. Members on the bridge
 * still need them while they restart.
 */
function noWayOut({ name }: EtcdSpec, reason: string): ConfigProblem {
  return {
    path: "etcd:tls",
    value: "absent",
    rule: `TLS cannot be removed from ${name} now: ${reason}, and members still need their certificates while they are restarted`,
    fix: "Update with etcd:tls as before, which reissues the certificates, and then remove etcd:tls",
  };
}
