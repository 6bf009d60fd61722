import type { Files } from "./installed";
import { UNIT } from "./layouts";
import { type Story, upWithLocks } from "./story";

/** A member could not start on its new unit, so the update refuses. Then the program is corrected. */
export async function failFirst({ operator }: Story): Promise<void> {
  operator.edits = 'args.extraArgs = { "log-outputs": "/missing/etcd.log" };';
  expect(await operator.pulumi(["up", "--yes", "--skip-preview"], true)).toContain("could not write its log");
  operator.edits = "";
}

/** The installer runs again, before and after a CA rotation. */
export async function overwriteUnits(story: Story): Promise<Files> {
  const { cluster, operator } = story;
  const [first, second, third] = cluster.machines;
  const expectOwnUnits = () => {
    for (const machine of cluster.machines) {
      expect(machine.inside(`cat ${UNIT}`)).toContain("Made by pulumi-etcd");
      expect(machine.inside("find /var/lib/etcd ! -user root")).toBe("");
    }
  };

  // The installer's members work beside ours, so they restart in turn. One has not been restarted.
  cluster.runInstaller(first);
  await cluster.expectServing(cluster.files);
  cluster.runInstaller(second);
  await cluster.expectServing(cluster.files);
  cluster.runInstaller(third, false);
  await upWithLocks(story, cluster.files, "delete args.adopt");
  expectOwnUnits();
  await operator.expectNoChanges();

  await operator.up('delete args.caKey; args.tls.ca = {}; args.acceptChanges = ["client/orders"]');
  const files = await operator.clientFiles("orders");
  const release = await cluster.holdLocks(files, 20);
  cluster.runInstaller(third);
  expect(await operator.up()).toContain("somebody has replaced its unit");
  expect(await release()).toEqual([]);
  expectOwnUnits();
  await operator.expectNoChanges();

  for (const machine of cluster.machines) cluster.runInstaller(machine);
  await cluster.expectServing(cluster.files);
  expect(await operator.up()).toContain("Writes pause");
  await cluster.expectServing(files);
  expectOwnUnits();
  return files;
}
