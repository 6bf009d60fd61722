import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, eventually, OVER_TLS, onScenario } from "./harness";
import { copySecret } from "./harness/applications/handshakes";
import { expectNoFailures } from "./harness/cases/clients";
import { portsOpenTo } from "./harness/certificates/admission";
import { LeakedCopy } from "./harness/certificates/leaked-copy";
import { putUserSecret } from "./harness/cluster/user-secret";
import { restarts } from "./harness/evidence/timeline";
import { kubectl } from "./harness/faults/nodes";
import { underLoad } from "./harness/operations/under-load";

const UPDATE_MS = 900_000;
const GATEWAY = { name: "gateway", password: "3f9c1e7a5b2d8c4f6e0a9b1d" };
const ORDERS = "etcd-client-orders-cert";

function applications(...others) {
  const clients = [{ name: GATEWAY.name, commonName: "" }, ...others];
  const users = [{ name: GATEWAY.name, secretName: GATEWAY.name }, ...others.map(({ name }) => ({ name }))];
  return {
    "etcd:tls.clients": JSON.stringify(clients.map((each) => ({ ...each, reloads: true }))),
    "etcd:auth.users": JSON.stringify(users.map((user) => ({ ...user, permissions: [{ prefix: "e2e/" }] }))),
  };
}

describeOnCluster("a leaked key, on three members with users and the HTTP gateway", () => {
  const { step, current } = onScenario({ name: "leak", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace, stack } = scenario;
    await putUserSecret(kube, namespace, "root", { name: "root", password: "7d1b9e3c5a8f2c4e6b0d7a9f" });
    await putUserSecret(kube, namespace, GATEWAY.name, GATEWAY);
    await stack.set({
      "etcd:tls.issuer.generation": "1",
      // So that the copy opens the peer port, too.
      "etcd:tls.peer.membersOnly": "false",
      "etcd:settings.httpPort": "2383",
      "etcd:auth.secretName": "root",
      "etcd:auth.enabled": "true",
      ...applications({ name: "orders" }),
    });
  });

  step(
    "the cluster is created",
    async () => {
      const scenario = current();
      await scenario.stack.up({ skipPreview: true });
      const [url] = (await scenario.stack.outputs()).httpEndpoints;
      scenario.gatewayClient = { url, secret: `etcd-client-${GATEWAY.name}-cert`, user: GATEWAY };
    },
    UPDATE_MS,
  );

  /** cert-manager issues another certificate if the Secret is gone. */
  async function renew({ kube, namespace }) {
    await kubectl(current(), "-n", namespace, "delete", "secret", ORDERS);
    await eventually("a new certificate", 60_000, () => kube.get("v1", "Secret", ORDERS, namespace));
  }

  async function expectShutOut(name, config, copies) {
    const scenario = current();
    const names = scenario.members.map((member) => member.name);
    for (const copy of copies) expect(await copy.readableThrough("e2e/1")).toEqual(names);
    await scenario.stack.set(config);
    const seen = await underLoad(scenario, name, { ...OVER_TLS, keepsStreams: true }, async () => {
      try {
        for (const copy of copies) await copy.watch("e2e/");
        const { stdout } = await scenario.stack.up();
        const endedAt = Date.now();
        await sleep(5000);
        return { stdout, endedAt };
      } finally {
        for (const copy of copies) copy.stop();
      }
    });
    for (const copy of copies) {
      expect(copy.lastEventAt).toBeLessThan(seen.endedAt);
      expect(await copy.readableThrough("e2e/1")).toEqual([]);
    }
    expectNoFailures(seen);
    expect([seen.lost, seen.application.lostLeases]).toEqual([[], []]);
    expect(seen.writers.map((writer) => writer.name)).toEqual(["go", "node", "http"]);
    expect(restarts(seen.pods)).toHaveLength(3);
    expect(seen.stdout).not.toContain("no update has seen");
    await scenario.stack.preview({ expectNoChanges: true });
  }

  step(
    "a new generation ends the watches of copies, also of one that was renewed between updates, and nobody loses a lock",
    async () => {
      const scenario = current();
      const copies = [];
      for (const name of ["first", "between", "last"]) {
        if (copies.length > 0) await renew(scenario);
        copies.push(await LeakedCopy.of(scenario, ORDERS, name));
      }
      await copySecret(scenario, ORDERS, "old-orders");
      expect(await portsOpenTo(scenario, "old-orders", [2383])).toEqual([2383]);
      await expectShutOut("generation", applications({ name: "orders", generation: 2 }), copies);
      expect(await portsOpenTo(scenario, "old-orders", [2380, 2383])).toEqual([]);
      expect(await portsOpenTo(scenario, ORDERS, [2383])).toEqual([2383]);
    },
    UPDATE_MS,
  );

  step(
    "removing the application with its user takes one rolling restart, too",
    async () => {
      await expectShutOut("removal", applications(), [await LeakedCopy.of(current(), ORDERS)]);
    },
    UPDATE_MS,
  );

  step(
    "a pod does not start without the list, which the next update restores",
    async () => {
      const scenario = current();
      const ctl = (...args) => kubectl(scenario, "-n", scenario.namespace, ...args);
      await ctl("delete", "configmap", "etcd-revocations", "etcd-issued");
      await ctl("delete", "pod", "etcd-2");
      await eventually("the missing volume", 60_000, async () =>
        /"etcd-revocations" not found/.test(await ctl("get", "events")),
      );
      expect((await scenario.stack.up()).stdout).toContain("restore the revocation list");
      await scenario.membersUp();
      expect(await portsOpenTo(scenario, "old-orders", [2383])).toEqual([]);
      await scenario.stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );
});
