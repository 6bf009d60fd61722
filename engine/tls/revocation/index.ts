import { type CodedProblem, type LeafAlias, same } from "../../../config";
import { type Action, type KubeAction, revocationsFor, type Update } from "../../action";
import {
  type Cluster,
  isOnKubernetes,
  type RevocationList,
  type Revocations,
  refreshMounts,
  refuse,
  writeList,
  writeRecord,
} from "../../cluster";
import type { PlanStep } from "../../plan";
import { collisionProblems, enforcementProblems, revocationWarnings, spentKeyProblems } from "./problems";
import { enforcementFaults, readsList } from "./proof";
import {
  afterRevoking,
  dueRevocations,
  type Revocation,
  type Sighting,
  startsGeneration,
  withSightings,
} from "./record";
import { mayStartGeneration, readSightings, removedClients } from "./sightings";
import { listSizeProblems } from "./size";

/*
 * A revocation has two steps. The first half notes which certificates a client has, before it gets a new one. The second
 * half puts them on the list once the applications have moved, and the last rolling restart ends their connections.
 */

export { enforcementFaults, readsList } from "./proof";
export { spentKeys } from "./record";

/** The clients whose old certificates the rest of this update revokes. */
export async function revokedClients(update: Update): Promise<Record<"retired" | "removed", LeafAlias[]>> {
  const { revocations = { clients: {} } } = await update.look();
  const retired = dueRevocations(revocations, []).map(({ alias }) => alias);
  return { retired, removed: removedClients(update, revocations) };
}

interface Seen {
  stored: Revocations;
  sightings: Sighting[];
  /** `stored` with the sightings. */
  noted: Revocations;
  due: Revocation[];
  /** What is stored once those are revoked. */
  revoked: Revocations;
}

/** Undefined if there is nothing to revoke or to check, which spares most updates the reads. */
async function see(update: Update, mayRetire: boolean): Promise<Seen | undefined> {
  const { revocations: stored } = await update.look();
  if (!stored || !update.request.spec.tls) return undefined;
  const removed = removedClients(update, stored);
  const isIdle = !stored.list && dueRevocations(stored, []).length + removed.length === 0;
  // Hosts have no other step that notes the certificates.
  if (isIdle && !mayStartGeneration(update, stored) && isOnKubernetes(update.cluster)) return undefined;
  const now = update.cluster.ports.clock.now();
  const sightings = await readSightings(update, stored);
  const noted = withSightings(stored, sightings, now, mayRetire);
  const due = dueRevocations(noted, removed);
  return { stored, sightings, noted, due, revoked: afterRevoking(noted, due, now) };
}

/** Records the certificates that the clients have now, because the next update may replace them. */
export const noteCertificates: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",
  plan: async () => ({}),

  async run(running) {
    const { cluster, request } = running;
    if (!request.spec.tls) return;
    const note = async (): Promise<void> => {
      const stored = (await revocationsFor(cluster, request))!;
      const noted = withSightings(stored, await readSightings(running, stored), cluster.ports.clock.now());
      await store(cluster, noted, stored);
    };
    // The next step needs the look, and the write takes no time beside it.
    await Promise.all([cluster.retry(READING, note), running.look()]);
  },
};

const READING = "the clients' certificates to be read";

async function problemsOf(
  update: Update,
  { noted, sightings, revoked, due }: Seen,
  isFinal = false,
): Promise<CodedProblem[]> {
  const { spec } = update.request;
  if (!revoked.list) return [];
  return [
    ...enforcementProblems(spec),
    ...spentKeyProblems(update, noted, sightings),
    ...(due.some(({ certificates }) => certificates.length > 0) ? await listSizeProblems(update, revoked) : []),
    ...(await collisionProblems(update, revoked, isFinal)),
  ];
}

/** Retires the certificates of the clients that have a new generation. It must precede every write of a certificate. */
export const retireCertificates: Action = {
  isPlannedOnce: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",

  async plan(planning) {
    const seen = await see(planning, true);
    if (!seen) return {};
    refuse(await problemsOf(planning, seen));
    const steps = retireSteps(seen);
    return steps.length > 0 ? { steps, after: { revocations: seen.noted }, kind: "reissue" } : {};
  },

  async run(running) {
    const { cluster, journal } = running;
    const seen = await cluster.retry(READING, () => see(running, true));
    if (!seen) return;
    refuse(await problemsOf(running, seen));
    if (await store(cluster, seen.noted, seen.stored)) running.forget();
    for (const step of retireSteps(seen)) journal.note(step, "CertificateSynced");
  },
};

function retireSteps({ stored, sightings }: Seen): PlanStep[] {
  return sightings.filter((each) => startsGeneration(stored, each)).map(({ alias }) => ({ kind: "retire", alias }));
}

/** Revokes the certificates that are retired or whose client was removed. */
export const revokeCertificates: Action = {
  isPlannedOnce: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",

  async plan(planning) {
    const seen = await see(planning, false);
    if (!seen) return {};
    refuse(await problemsOf(planning, seen));
    const steps = revokeSteps(seen);
    const warnings = revocationWarnings(planning.request.spec, seen.due);
    return { steps, warnings, after: { revocations: seen.revoked }, ...(steps.length > 0 && { kind: "reissue" }) };
  },

  async run(running) {
    const { cluster, journal } = running;
    const seen = await cluster.retry(READING, () => see(running, false));
    if (!seen) return;
    const { stored, revoked } = seen;
    refuse(await problemsOf(running, seen, true));
    const { observation } = await running.look();
    // The record comes first: it restores a list that is missing, and so finishes an update that is killed in between.
    if (await store(cluster, revoked, stored)) running.forget();
    if (revoked.list && !same(stored.list, revoked.list)) await publish(observation.cluster, revoked.list);
    if (observation.workload) for (const step of revokeSteps(seen)) journal.note(step, "CertificateSynced");
  },
};

function revokeSteps({ due }: Seen): PlanStep[] {
  return due
    .filter(({ certificates }) => certificates.length > 0)
    .map(({ alias }) => ({ kind: "revoke-client", alias }));
}

/** Writes the list again if it is missing or damaged. Without it no member starts, or members refuse everybody. */
export const restoreRevocations: Action = {
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",

  async plan(planning) {
    const { revocations, observation } = await planning.look();
    if (!revocations?.isDamaged) return {};
    const after = { revocations: { ...revocations, isDamaged: false }, answers: true };
    return { steps: observation.workload ? [{ kind: "restore-revocations" }] : [], after, mends: true };
  },

  async run(running) {
    const { revocations, observation } = await running.look();
    if (!revocations?.isDamaged) return;
    await store(running.cluster, revocations, revocations);
    running.forget();
    await publish(observation.cluster, revocations.list!);
    // For a new cluster, the list is part of its creation.
    if (observation.workload) running.journal.note({ kind: "restore-revocations" }, "CertificateSynced");
  },
};

/** Returns whether the record has changed. */
async function store(cluster: Cluster, { clients, list }: Revocations, { recorded }: Revocations): Promise<boolean> {
  if (same({ clients, list }, recorded ?? { clients: {} })) return false;
  await cluster.retry("the record of client certificates to be written", () => writeRecord(cluster, { clients, list }));
  return true;
}

/**
 * Writes the list, and waits until the members that already read one enforce it. A member that restarted with an older
 * list could accept a connection that nothing ends.
 */
async function publish(cluster: Cluster, list: RevocationList): Promise<void> {
  await cluster.retry("the revocation list to be written", () => writeList(cluster, list));
  const readers = async () => (await cluster.pods()).filter((pod) => pod.running && !pod.terminating && readsList(pod));
  const pods = await cluster.retry("the members to be read", readers);
  if (pods.length === 0) return;
  await refreshMounts(cluster, pods);
  await cluster.wait("ETCD_MEMBER_NOT_READY", "the members to enforce the revocation list", async () => {
    cluster.forgetCredentials();
    const serving = (await readers()).filter(({ ready }) => ready);
    const faults = (await Promise.all(serving.map((pod) => enforcementFaults(cluster, pod, list)))).flat();
    return faults.length > 0 ? faults.join("; ") : { done: undefined };
  });
}
