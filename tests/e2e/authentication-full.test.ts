import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, describeChange, describeCreation, describeOnCluster, onScenario } from "./harness";
import { putUserSecret } from "./harness/cluster/user-secret";
import { findSecrets } from "./harness/evidence/secret-scan";
import { enableAuthentication } from "./harness/load/etcd-writer";

const USER = { name: "root", password: "correct-horse-battery-staple" };
const SECRET = "database-root";

describeOnCluster("three members with etcd's own authentication", () => {
  const { step, current } = onScenario({ name: "auth", replicas: 3, issuerKind: "Issuer" });

  const putSecret = (password: string) =>
    putUserSecret(current().kube, current().namespace, SECRET, { ...USER, password });

  /** The workload's version and the pods: a refused update must not change them. */
  async function running(): Promise<string[]> {
    const workload = await current().kube.get("apps/v1", "StatefulSet", CLUSTER, current().namespace);
    return [`${workload?.metadata.resourceVersion}`, ...(await current().kube.identities(current().namespace))];
  }

  async function expectRefused(says: string[]): Promise<void> {
    const before = await running();
    const printed = await current().stack.previewRefused();
    for (const part of says) expect(printed).toContain(part);
    expect(printed).not.toContain("horse");
    expect(await running()).toEqual(before);
  }

  describeCreation("created without TLS, before authentication is turned on", step, current, "http");

  step("authentication is turned on", async () => {
    await enableAuthentication(current().environment, current().members, USER, current().folder);
    current().user = USER;
    await current().addTls();
  });

  step(
    "the preview is refused without a user",
    () =>
      expectRefused(["etcd:auth.secretName: is required", "etcdserver: user name is empty", "create secret generic"]),
    120_000,
  );

  step(
    "the preview is refused if the user's Secret does not exist",
    async () => {
      await current().stack.set({ "etcd:auth.secretName": SECRET });
      await expectRefused([`etcd:auth.secretName = "${SECRET}"`, "does not exist"]);
    },
    120_000,
  );

  step(
    "the preview is refused with a wrong password",
    async () => {
      await putSecret("wrong-horse-battery-staple");
      await expectRefused([`etcd:auth.secretName = "${SECRET}"`, "invalid user ID or password", "Correct username"]);
      await putSecret(USER.password);
    },
    120_000,
  );

  describeChange("adding TLS", step, current, { name: "add", from: "http", to: "https", edit: async () => {} });

  step("the output contains no password", () => {
    const secret = { name: "password", bytes: Buffer.from(USER.password) };
    for (const file of ["preview.txt", "up.txt"]) {
      const text = readFileSync(join(current().folder, "add", file), "utf8");
      expect(text).toContain("etcd");
      expect(findSecrets(text, [secret])).toEqual([]);
    }
  });
});
