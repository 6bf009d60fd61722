import { join } from "node:path";
import { describeOnCluster, onScenario, type Scenario } from "../harness";
import { giveSecrets } from "../harness/certificates/given-secrets";
import { makeIssuer } from "../harness/certificates/issuers";
import { type Environment, environment } from "../harness/cluster/environment";
import { putUserSecret } from "../harness/cluster/user-secret";
import { snapshotsOf, takeSnapshot } from "../harness/operations/snapshots";
import { PulumiStack } from "../harness/program/pulumi";
import { assertNew, recordState } from "../harness/program/recorded-state";

const RECORDING_TIMEOUT_MS = 12 * 60_000;

const fixture = (what: string) => join(process.env.PULUMI_ETCD_E2E_STATES ?? "", `${what}.json`);

type Action = (scenario: Scenario) => Promise<unknown>;

/** Records the state of a stack after an update with nothing left to do. `use`: what happens to the new cluster. */
function describeState(what: string, replicas: number, prepare: Action, use?: Action): void {
  describe(what, () => {
    const { step, current } = onScenario({ name: `state-${what}`, replicas, issuerKind: "Issuer" }, prepare);
    step(
      "is recorded",
      async () => {
        assertNew(fixture(what));
        const { stack, kube } = current();
        await stack.up({ skipPreview: true });
        await use?.(current());
        await stack.preview({ expectNoChanges: true });
        await recordState(fixture(what), stack, kube, await current().secrets());
      },
      RECORDING_TIMEOUT_MS,
    );
  });
}

describeOnCluster("states of this release", () => {
  describeState("plain", 3, async () => {});
  describeState("issuer", 3, (scenario) => scenario.addTls());
  describeState("own-ca", 3, (scenario) => scenario.takeCertificatesFrom("ca", { "etcd:tls.ca.generation": "1" }));
  describeState("own-issuer", 3, ({ stack }) =>
    stack.set({ "etcd:tls.issuer.generation": "1", "etcd:tls.clients": JSON.stringify([{ name: "checkout" }]) }),
  );
  describeState("given-secrets", 3, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "corp");
    await scenario.takeCertificatesFrom("secrets", await giveSecrets(scenario, "corp"));
  });
  describeState("restored", 1, withUsersAndBackups, async (scenario) => {
    await takeSnapshot(scenario, "first");
    await scenario.stack.set({ "etcd:backup.restore.snapshot": (await snapshotsOf(scenario)).at(-1)! });
    await scenario.stack.up({ skipPreview: true });
  });

  describe("namespace", () => {
    const { step, current } = onScenario({ name: "state-namespace", replicas: 1, issuerKind: "Issuer" });
    let own: PulumiStack | undefined;
    afterAll(async () => {
      if (!own) return;
      await current().kube.delete("v1", "Namespace", own.name);
      await own.remove();
    }, 240_000);

    step(
      "is recorded for a stack that creates and protects its namespace",
      async () => {
        assertNew(fixture("namespace"));
        const { kube } = current();
        own = await namespaced(current(), environment());
        await own.up({ skipPreview: true });
        await own.preview({ expectNoChanges: true });
        await recordState(fixture("namespace"), own, kube, await current().secrets());
      },
      RECORDING_TIMEOUT_MS,
    );
  });
});

/** A stack with the rights of an administrator, which creating a namespace needs. */
async function namespaced({ namespace, folder }: Scenario, where: Environment): Promise<PulumiStack> {
  const stack = await PulumiStack.create(where, `${namespace}-own`, folder);
  await stack.set({
    "etcd:namespace": stack.name,
    "etcd:replicas": "1",
    "etcd:clusterDomain": where.clusterDomain,
    "etcd:storage.size": "256Mi",
    "etcd:resources.requests.cpu": "50m",
    "etcd:resources.requests.memory": "64Mi",
    ...(where.image && { "etcd:image": where.image }),
  });
  return stack;
}

async function withUsersAndBackups(scenario: Scenario): Promise<void> {
  const { kube, namespace, stack } = scenario;
  const { shellImage } = scenario.environment;
  await scenario.addTls();
  for (const name of ["root", "app"])
    await putUserSecret(kube, namespace, `etcd-${name}`, { name, password: `only-for-${name}-in-this-test` });
  await stack.set({
    "etcd:auth.secretName": "etcd-root",
    "etcd:auth.enabled": "true",
    "etcd:auth.users": JSON.stringify([{ name: "app", secretName: "etcd-app", permissions: [{ prefix: "/app/" }] }]),
    "etcd:backup.schedule": "0 3 1 * *",
    ...(shellImage && { "etcd:backup.image": shellImage }),
  });
}
