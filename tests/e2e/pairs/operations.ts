import { CLUSTER, eventually, OVER_TLS, type Scenario } from "../harness";
import { expectNoFailures } from "../harness/cases/clients";
import { given, giveSecrets } from "../harness/certificates/given-secrets";
import { endedWithoutData, loseVolume } from "../harness/faults/replace-member";
import { etcdctl } from "../harness/load/etcdctl";
import { apartFromLastRemoval } from "../harness/load/last-removal";
import { updateUnderLoad } from "../harness/operations/recorded-update";
import { claimsOf, newSnapshot } from "../harness/operations/snapshots";
import type { Observed } from "../harness/operations/under-load";
import { plannedRecord } from "../harness/program/step-log";

/** A key from before the first operation, and the value that every operation must keep or bring back. */
export const ORDER = { key: "order", value: "paid" } as const;

/** From one member to three, or from three to five and back. */
export async function scale(scenario: Scenario): Promise<void> {
  const first = scenario.members.length;
  if (scenario.source === "secrets") await nameNewPeers(scenario, first + 2);
  expectServed(await resize(scenario, first + 2));
  if (first === 1) return;
  await scenario.stack.preview({ expectNoChanges: true });
  expectServed(await resize(scenario, 3));
}

/** Clients of the member that stays notice nothing. */
export async function shrinkWithClientsOfMember(scenario: Scenario): Promise<void> {
  expectServed(await resize(scenario, 1, [`https://${scenario.members[0]!.address}`]));
  await scenario.stack.preview({ expectNoChanges: true });
}

/** Clients of the Service must retry, as docs/changes.md says. */
export async function shrinkWithClientsOfService(scenario: Scenario): Promise<void> {
  expectServed(apartFromLastRemoval(await resize(scenario, 1)));
}

export async function growOverOldVolumes(scenario: Scenario): Promise<void> {
  const { stack, kube, namespace } = scenario;
  const claims = [1, 2].map((ordinal) => `data-${CLUSTER}-${ordinal}`);
  await stack.set({ "etcd:replicas": "3" });
  expect(await stack.previewRefused()).toContain(`kubectl -n ${namespace} delete pvc ${claims.join(" ")}`);
  for (const name of claims) await kube.delete("v1", "PersistentVolumeClaim", name, namespace);
  await stack.up();
  scenario.resize(3);
}

/** The preview refuses new members until the owner of the peer certificate has added their names. */
async function nameNewPeers(scenario: Scenario, to: number): Promise<void> {
  const { stack, kube, namespace } = scenario;
  await stack.set({ "etcd:replicas": String(to) });
  expect(await stack.previewRefused()).toContain(`does not name ${CLUSTER}-${scenario.members.length}.`);
  const issued = async (key: string): Promise<string> =>
    (await kube.get("v1", "Secret", given("peer"), namespace))?.metadata.annotations?.[`cert-manager.io/${key}`] ?? "";
  scenario.resize(to);
  await giveSecrets(scenario, await issued("issuer-name"));
  await eventually("the new names", 60_000, async () => (await issued("alt-names")).includes(`${CLUSTER}-${to - 1}.`));
}

async function resize(scenario: Scenario, to: number, urls?: string[]): Promise<Observed> {
  const before = await podUids(scenario);
  const from = before.length;
  const planned = await plan(scenario, { "etcd:replicas": String(to) });
  // By default, clients know the Service and the members that stay.
  scenario.resize(Math.min(from, to));
  const title = `replicas ${from} to ${to}${urls ? " without the Service" : ""}`;
  const seen = await updateUnderLoad(scenario, title, { ...OVER_TLS, urls }, async () => {
    const result = await scenario.stack.up({ skipPreview: true });
    scenario.resize(to);
    return result;
  });
  // Another member may lead by the time of the update.
  const isNoMove = (line: string): boolean => !line.includes("move leadership");
  expect(seen.recorded.steps.filter(isNoMove)).toEqual(planned.filter(isNoMove));
  expect(seen.recorded.restarts).toEqual([]);
  const after = await podUids(scenario);
  expect(after).toHaveLength(to);
  expect(after.slice(0, from)).toEqual(before.slice(0, to));
  expect(seen.inspection.members.map(({ name }) => name).sort()).toEqual(scenario.members.map(({ name }) => name));
  return seen;
}

/** Replaces a member that has lost its volume. */
export async function replace(scenario: Scenario): Promise<void> {
  const memberList = async (): Promise<string[]> => (await etcdctl(scenario, "https", "member", "list")).split("\n");
  const [pods, members] = [await podUids(scenario), await memberList()];
  await lose(scenario, ["etcd-1"]);
  const lost = (await scenario.pods()).find(({ name }) => name === "etcd-1")!;
  const planned = await plan(scenario, { "etcd:rollout.replace": "etcd-1" });
  expect(planned).toContain("replace: remove etcd-1 from the cluster");
  // Clients know the other members.
  const replaced = scenario.members.splice(1, 1);
  const seen = await updateUnderLoad(scenario, "rollout.replace", OVER_TLS, async () => {
    const result = await scenario.stack.up({ skipPreview: true });
    scenario.members.splice(1, 0, ...replaced);
    return result;
  });
  // While the kubelet tries the member again, nothing proves that it has no data, so a new volume is tested first.
  const ranAgain = seen.pods.some(({ pod }) => pod.uid === lost.uid && pod.containerRestarts > lost.containerRestarts);
  const isCertain = (step: string): boolean => !ranAgain || step !== "replace: check that etcd-1 can get a new volume";
  // The resource that replaces the member also asks for the CA, and the preview may print its lines first.
  expect(seen.recorded.steps.filter(isCertain).sort()).toEqual(planned.filter(isCertain).sort());
  expect((await podUids(scenario)).map((uid) => pods.includes(uid))).toEqual([true, false, true]);
  const others = (await memberList()).filter((line) => !members.includes(line));
  expect(others).toEqual([expect.stringContaining("started, etcd-1")]);
  expectServed(seen);
}

export async function restore(scenario: Scenario): Promise<void> {
  const snapshot = await newSnapshot(scenario);
  await etcdctl(scenario, "https", "put", ORDER.key, "lost");
  const before = await revision(scenario);
  // A config may have only one of the two requests.
  await scenario.stack.unset("etcd:rollout.recover");
  const planned = await plan(scenario, { "etcd:backup.restore.snapshot": snapshot });
  expect(planned).toContain(`restore: verify the snapshot ${snapshot}`);
  const { stdout } = await scenario.stack.up({ skipPreview: true });
  expect(stdout).toMatch(/set etcd:backup.restore.snapshot: \S+-before-restore.db/);
  await expectNewStart(scenario, before);
}

/** Recovers from the one member of three that still has its volume. */
export async function recover(scenario: Scenario): Promise<void> {
  const before = await revision(scenario);
  await lose(scenario, ["etcd-0", "etcd-2"]);
  const planned = await plan(scenario, { "etcd:rollout.recover": "etcd-1" });
  expect(planned).toContainEqual(expect.stringMatching(/^recover: .*etcd-1/));
  await scenario.stack.up({ skipPreview: true });
  await expectNewStart(scenario, before);
}

/** The revision is far above any that clients have seen, and no spare volume is left. */
async function expectNewStart(scenario: Scenario, formerRevision: number): Promise<void> {
  expect(await revision(scenario)).toBeGreaterThanOrEqual(formerRevision + 1e9);
  expect(await claimsOf(scenario)).toEqual([...scenario.members.map(({ name }) => `data-${name}`), "etcd-backups"]);
}

function expectServed(seen: Observed): void {
  expect(seen.lost).toEqual([]);
  for (const writer of seen.writers) expect(writer.acknowledged).toBeGreaterThan(100);
  expectNoFailures(seen);
}

async function lose(scenario: Scenario, members: string[]): Promise<void> {
  await Promise.all(members.map((member) => loseVolume(scenario, member)));
  await endedWithoutData(scenario, members);
}

async function plan({ stack }: Scenario, settings: Record<string, string>): Promise<string[]> {
  await stack.set(settings);
  return plannedRecord(await stack.preview());
}

async function revision(scenario: Scenario): Promise<number> {
  return JSON.parse(await etcdctl(scenario, "https", "get", ORDER.key, "--write-out=json")).header.revision;
}

/** By ordinal. */
async function podUids(scenario: Scenario): Promise<string[]> {
  return (await scenario.pods()).sort((a, b) => (a.name < b.name ? -1 : 1)).map(({ uid }) => uid);
}
