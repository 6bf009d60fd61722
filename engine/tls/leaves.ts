import { applicationOf, classify, type EtcdSpec, heldSecretName } from "../../config";
import { type Action, hasTlsMembers, type KubeAction, revocationsFor, type Update } from "../action";
import {
  awaitServing,
  type CertificateSecret,
  movedSecrets,
  notServing,
  refreshApplications,
  releaseSecret,
  unusedSecrets,
  writePlaceholders,
} from "../certificates";
import { assertSecretPermissions } from "../checks";
import { early, unshared } from "../cluster";
import { guardBootstrap } from "../data";
import type { PlanStep } from "../plan";
import type { KubePorts } from "../ports";
import { currentStage } from "../repair";
import { deleteProbes, hasProbes, reissueSteps, sourceOf } from "../sources";
import type { Trust } from "../x509";
import { copyOldServerCert, heldStep, keepsOldServerCert, refreshReleased, servesOldServerCert } from "./held-server";
import { mountsOtherSecrets } from "./mounts";
import { spentKeys } from "./revocation";

/** Deletes the test certificates that a killed update left behind. */
export const deleteTestCertificates: KubeAction = {
  needsKubernetes: true,
  isPlannedOnce: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",
  plan: async ({ cluster }) => ({ steps: (await hasProbes(cluster)) ? [{ kind: "delete-probes" }] : [] }),

  async run({ cluster, journal }) {
    if (await deleteProbes(cluster)) journal.note({ kind: "delete-probes" }, "CertificateSynced");
  },
};

/** Deletes the copy of the old server certificate, and the Secrets that a killed update created for another source. */
export const dropSecrets: KubeAction = {
  needsKubernetes: true,
  sharesReads: true,
  readOnly: "plan",

  async plan(planning) {
    const { spec } = planning.cluster;
    const isWritten = planning.did(copyOldServerCert) || servesOldServerCert((await planning.live()).observation);
    const coming = isWritten && !(await keepsOldServerCert(planning)) ? [heldSecretName(spec)] : [];
    return { steps: dropSteps(spec, [...(await toDrop(planning)).map(({ secretName }) => secretName), ...coming]) };
  },

  async run(running) {
    const { cluster, journal } = running;
    const secrets = await toDrop(running);
    for (const secret of secrets) await unshared(cluster.ports, () => releaseSecret(cluster.ports, secret));
    const names = secrets.map(({ secretName }) => secretName);
    for (const step of dropSteps(cluster.spec, names)) journal.note(step, "CertificateSynced");
  },
};

async function toDrop(update: Update<KubePorts>): Promise<CertificateSecret[]> {
  return (await keepsOldServerCert(update)) ? [] : unusedSecrets(update.cluster, update.previous);
}

function dropSteps(spec: EtcdSpec, names: string[]): PlanStep[] {
  const held = heldSecretName(spec);
  return [
    ...(names.includes(held) ? [heldStep("drop-held", spec)] : []),
    ...(names.some((name) => name !== held) ? [{ kind: "delete-secrets" } as const] : []),
  ];
}

/** Restores and reissues Certificates as the spec or their state requires. Returns whether any certificate is new. */
export const reissueCertificates: KubeAction<Trust | undefined, boolean | undefined> = {
  needsKubernetes: true,
  sharesReads: true,

  async plan(planning, finalCas) {
    const { cluster, previous } = planning;
    const spent = spentKeys((await planning.look()).revocations);
    const steps = await sourceOf(cluster.spec).preview(cluster, {
      previous,
      finalCas: finalCas?.pem,
      spentKeys: spent,
    });
    return { steps, result: steps.length > 0 };
  },

  async readOnly({ previous, request }) {
    const steps = reissueSteps(previous!, request.spec);
    return { steps, result: steps.length > 0 };
  },

  run({ cluster, request, previous, journal }, finalCas) {
    const stored = cluster.retry("the revocations to be read", () => revocationsFor(cluster, request));
    const leaves = { previous, finalCas: finalCas?.pem, spentKeys: early(stored.then(spentKeys)) };
    return sourceOf(cluster.spec).sync(cluster, leaves, journal);
  },
};

/** Copies the members' current certificates to the spec's Secret names, so that a rolling restart can mount them. */
export const copyLeaves: KubeAction = {
  needsKubernetes: true,
  keepsState: true,

  async plan({ cluster }) {
    await assertSecretPermissions(cluster);
    return {};
  },

  readOnly: async (planning) => ({
    steps: movedSecrets((await planning.look()).observation).map(({ from, secretName }) => ({
      kind: "copy-secret",
      secret: secretName,
      from,
    })),
  }),

  run: async (running) => writePlaceholders((await running.look()).observation),
};

/** Waits until every member serves the certificates that are in its Secrets. */
export const awaitNewCertificates: Action = {
  sharesReads: true,
  readOnly: "plan",
  plan: async () => ({ steps: [{ kind: "await-serving" }], after: { answers: true } }),

  async run(running) {
    const { observation } = await running.look();
    // A member that is down can start only if its bootstrap settings exist.
    await guardBootstrap(observation.cluster, currentStage(observation).peer);
    await refreshReleased(observation);
    await Promise.all([awaitServing(observation.cluster), refreshApplications(running.cluster)]);
    running.journal.note({ kind: "await-serving" }, "CertificateSynced");
  },
};

/** Whether every member already serves the certificates in its Secrets. */
const checkServing: Action<void, boolean> = {
  keepsState: true,
  sharesReads: true,
  readOnly: async () => ({ result: true }),
  plan: async (planning) => ({ result: await isServing(planning) }),
  run: isServing,
};

async function isServing(update: Update): Promise<boolean> {
  return (await notServing((await update.live()).observation.cluster)).length === 0;
}

/**
 * Whether to wait until members serve new certificates. Certificates that cert-manager renewed by itself need no wait,
 * unless their old CA is about to be dropped.
 */
export async function mustAwaitNewCertificates(
  update: Update,
  { isNew, drops }: { isNew: boolean; drops: boolean },
): Promise<boolean> {
  const { spec } = update.request;
  if (!spec.tls || !hasTlsMembers((await update.look()).observation)) return false;
  // Members that an interrupted update has left on other Secrets get the new certificates by their restart.
  if (!drops && (await mountsOtherSecrets((await update.look()).observation))) return false;
  const operation = classify(update.previous, spec);
  // If adding TLS was interrupted and continues with another issuer, some members still serve certificates from the
  // first issuer.
  if (operation.kind === "add") return drops;
  const reissues =
    ["reissue", "scale"].includes(operation.kind) && operation.aliases.some((alias) => !applicationOf(alias));
  if (isNew || operation.kind === "rotate" || reissues) return true;
  return drops && !(await update.do(checkServing));
}
