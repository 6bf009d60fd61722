import { type CodedProblem, classify, type EtcdSpec, keyName } from "../../config";
import type { Action, KubeAction, Planning, Update } from "../action";
import { type Observation, Refusal, refreshMounts, refuse } from "../cluster";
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
import { discoverCas, setBundle } from "./bundle";
import { findLastLeaves, issueTemporary, type LastLeaves, temporarySteps } from "./last-leaves";

/** Replaces expired certificates in Secrets that members mount and nobody renews. */
export const renewExpired: KubeAction<RenewalPhase> = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning, when) {
    const { found, steps } = await previewMounts((await planning.live()).observation, when);
    return { steps, mends: found };
  },

  async run(running, when) {
    const { observation } = await running.look();
    if (observation.workload) await renewMounts(observation, { journal: running.journal, when });
  },
};

/**
 * Finds members that do not trust the certificates in their own Secrets. `wanted` has the CAs of the next certificates.
 */
export const findBrokenTrust: Action<{ wanted: Trust | undefined; phase: RenewalPhase }, Finding> = {
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning, { wanted, phase }) {
    if (planning.did(repairTrust)) return { result: undefined };
    const found = await findRepair((await planning.live()).observation, wanted?.pem);
    const cause = found?.blocked !== undefined && found.isUnfit ? found.blocked : found?.repair?.cause;
    if (cause === undefined) return { mends: found !== undefined, result: await leftOf(planning, found, phase) };
    // An issuer that reveals its CA only when it signs most likely still has the same.
    const keepsCa = !wanted && !classify(planning.previous, planning.request.spec).caMayChange;
    return { mends: true, result: await leftOf(planning, keepsCa ? { blocked: cause } : found, phase) };
  },

  async run(running, { wanted }) {
    const { observation } = await running.look();
    const found = await findRepair(observation, wanted?.pem, awaitReissued);
    if (found?.repair && found.blocked === undefined) refuse(await repairProblems(observation));
    return found;
  },
};

/** Whether a member that restarted now and its peers would accept each other's certificates. */
export async function isTrustIntact(update: Update): Promise<boolean> {
  return (await findRepair((await update.live()).observation, undefined)) === undefined;
}

/** Prefetches and parses the certificates that `findBrokenTrust` will need. */
export async function readTrustAhead(observation: Observation): Promise<void> {
  await findRepair(observation, undefined);
}

/** What remains of a finding in the live cluster once the certificates planned so far have been issued. */
async function leftOf(planning: Planning, found: Finding, phase: RenewalPhase): Promise<Finding> {
  const { spec } = planning.request;
  if (found?.blocked !== undefined) {
    if (phase === "before certificates") return found;
    const issuesLast = [reissueLast, issueLast]
      .flatMap((action) => planning.partsOf(action))
      .some(({ steps = [] }) => steps.length > 0);
    if (!spec.tls && !issuesLast) throw new Refusal([noWayOut(spec, found.blocked)]);
  }
  if (found?.unknown !== undefined) return found;
  if (!found?.repair) return undefined;
  refuse(await repairProblems((await planning.live()).observation));
  return { repair: found.repair };
}

/** Restarts the affected members with the repair's trust bundle. Skips the health check, which could not pass. */
export const repairTrust: Action<Repair> = {
  readOnly: "plan",

  async plan(planning, repair) {
    const { after, ...part } = await planRepair(planning.request.owner, (await planning.live()).observation, repair);
    return { ...part, after: { observation: after, answers: true } };
  },

  run: async (running, repair) =>
    carryOutRepair(
      running.request.owner,
      (await running.look()).observation,
      repair,
      running.journal,
      running.previous,
    ),
};

/**
 * Has cert-manager reissue the previous spec's certificates, when TLS is being removed but the current ones are
 * unusable.
 */
const reissueLast: KubeAction<{ spec: EtcdSpec; finalCas: string | undefined }> = {
  needsKubernetes: true,
  readOnly: "skip",

  plan: async ({ cluster }, { spec, finalCas }) => ({
    steps: await sourceOf(spec).preview(cluster.withSpec(spec), { previous: spec, finalCas }),
  }),

  async run(running, { spec, finalCas }) {
    const { cluster, pods } = (await running.look()).observation;
    await sourceOf(spec).sync(cluster.withSpec(spec), { previous: spec, finalCas }, running.journal);
    await refreshMounts(cluster, pods);
  },
};

/** Like `reissueLast`, but with a CA that exists only for this update. */
const issueLast: Action<Required<LastLeaves>> = {
  readOnly: "skip",
  plan: async (planning) => ({ steps: await temporarySteps((await planning.live()).observation) }),

  async run(running, { spec, ca }) {
    const { observation } = await running.look();
    await issueTemporary(observation, spec, ca, running.journal);
    await refreshMounts(observation.cluster, observation.pods);
  },
};

/**
 * While TLS is being removed, members need certificates that their peers accept until they have restarted without TLS.
 * Returns the CAs of these certificates if they had to be reissued.
 */
export async function renewForRemoval(update: Update): Promise<Trust | undefined> {
  const last = await update.do(findLastLeaves);
  if (!last) return undefined;
  const { bundle } = await update.look();
  const { spec, ca } = last;
  // The issuer may have a different CA by now.
  const wide = mergeTrust(bundle, ca ? { pem: ca.certificate } : await update.do(discoverCas, spec))!;
  await update.do(setBundle, wide);
  await (ca ? update.do(issueLast, { spec, ca }) : update.do(reissueLast, { spec, finalCas: wide.pem }));
  return wide;
}

/** Runs once the certificates are in place. Repairs members that do not trust them, or adds missing CAs to the bundle. */
export async function ensureTrust(update: Update, wanted: Trust | undefined): Promise<void> {
  const found = await update.do(findBrokenTrust, { wanted, phase: "after certificates" });
  const { bundle } = await update.look();
  if (found?.repair && found.blocked === undefined) {
    await update.do(setBundle, { ...bundle, pem: found.repair.bundle });
    await update.do(repairTrust, { ...found.repair, coming: bundle?.coming });
  } else if (found?.unknown !== undefined) await update.do(setBundle, withMissingCas(bundle, found)!);
}

/** The trust bundle plus the CAs that it lacks, without which the update could not connect to any member. */
export function withMissingCas(bundle: Trust | undefined, found: Finding): Trust | undefined {
  return found?.unknown === undefined ? bundle : mergeTrust(bundle, { pem: found.unknown });
}

/**
 * The problem to report if TLS is being removed, but the certificates are unusable and nobody issues new ones. Members
 * on the `bridge` stage still need them while they restart.
 */
function noWayOut({ name }: EtcdSpec, reason: string): CodedProblem {
  return {
    code: "ETCD_CERTIFICATE_UNUSABLE",
    path: "etcd:tls",
    value: "absent",
    rule: `TLS cannot be removed from ${name} now: ${reason}, and members still need their certificates while they are restarted`,
    fix: `Update with ${keyName("tls")} as before, which reissues the certificates, and then remove ${keyName("tls")}. If their issuer is down, use ${keyName("tls.ca")} for that update`,
  };
}
