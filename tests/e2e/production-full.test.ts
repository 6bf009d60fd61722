import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "./harness";
import { ownIssuerObjects } from "./harness/certificates/admission";
import { caOf } from "./harness/certificates/issuers";
import { startStorage, withoutRclone } from "./harness/cluster/storage";
import { putUserSecret } from "./harness/cluster/user-secret";
import { kubectl } from "./harness/faults/nodes";
import { etcdctl } from "./harness/load/etcdctl";
import { restore, SNAPSHOT_MS } from "./harness/operations/snapshots";
import { underLoad } from "./harness/operations/under-load";
import { takeShippedConfig } from "./harness/program/shipped-stack";
import { CA_RESTARTS } from "./harness/program/step-pattern";

/** Its name in etcd and in `tls.clients`. It is set up like Patroni in docs/reference/client-libraries.md. */
const GATEWAY = { name: "gateway", password: "3f9c1e7a5b2d8c4f6e0a9b1d" };

describeOnCluster("the production stack, with gRPC and HTTP clients", describeProduction, withoutRclone);

function describeProduction() {
  const { step, current } = onScenario(
    { name: "production", replicas: 5, issuerKind: "Issuer", idleUpdates: true },
    prepare,
  );
  const objects = (generation) => ["Secret etcd-root", ...ownIssuerObjects(generation, "orders", GATEWAY.name)];
  const ordersRevision = async () =>
    (await current().kube.get("apps/v1", "Deployment", "orders", current().namespace)).metadata.generation;

  describeCreation("created", step, current, "https", { furtherObjects: objects(1) });

  step("its applications start", async () => {
    const scenario = current();
    const { httpEndpoints } = await scenario.stack.outputs();
    expect(httpEndpoints).toEqual([`https://${scenario.service.address.replace(/2379$/, "2383")}`]);
    scenario.gatewayClient = { url: httpEndpoints[0], secret: `etcd-client-${GATEWAY.name}-cert`, user: GATEWAY };
    await deployOrders(scenario);
    await etcdctl(scenario, "https", "put", "/orders/1", "paid");
  });

  describeChange("CA rotation", step, current, {
    ...OVER_TLS,
    name: "generation",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuer.generation": "2" }),
    keepsStreams: true,
    passes: 2,
    renewed: ["server", "peer", "client"],
    trusts: ({ kube, namespace }) => caOf(kube, "etcd-issuer-ca-2", namespace),
    furtherObjects: objects(2),
    plans: [{ kind: "add-ca", subject: /^CN=etcd-issuer CA 2/ }, ...CA_RESTARTS],
  });

  step("the application in `restart` was restarted once", async () => expect(await ordersRevision()).toBe(2));

  step(
    "the snapshot from before the rotation is restored, and all clients go on without a restart",
    async () => {
      const scenario = current();
      await etcdctl(scenario, "https", "del", "/orders/1");
      const listed = await kubectl(
        scenario,
        "-n",
        scenario.namespace,
        "exec",
        "s3",
        "--",
        "sh",
        "-c",
        `ls /data/backups/${scenario.namespace}/etcd`,
      );
      const snapshots = listed.match(/\S+\.db$/gm);
      expect(snapshots).toHaveLength(1);
      const seen = await underLoad(scenario, "restore", OVER_TLS, async () => {
        await restore(scenario, snapshots[0]);
        const restoredAt = Date.now();
        await scenario.stack.preview({ expectNoChanges: true });
        return { restoredAt };
      });
      expect(await etcdctl(scenario, "https", "get", "/orders/1", "--print-value-only")).toBe("paid\n");
      expect(seen.inspection.members).toHaveLength(5);
      expect(seen.writers.map(({ name }) => name)).toEqual(["go", "node", "http"]);
      for (const { name, failures, acknowledgedKeys } of seen.writers) {
        expect({ name, late: failures.filter(({ at }) => at > seen.restoredAt) }).toEqual({ name, late: [] });
        expect(seen.lost).not.toContain(acknowledgedKeys.at(-1));
      }
      // A lease that the snapshot does not have is gone, so each holder must have taken its lock again.
      expect(new Set(seen.application.lostLeases.map(({ holder }) => holder)).size).toBe(6);
      for (const watch of seen.application.watches) expect(watch.isComplete).toBe(true);
    },
    4 * SNAPSHOT_MS,
  );
}

/** The stack as it is shipped, with what its header asks for, apart from the place, the size and the Prometheus Operator. */
async function prepare(scenario: Scenario): Promise<void> {
  const { stack, kube, namespace, environment } = scenario;
  await startStorage(scenario);
  await putUserSecret(kube, namespace, "etcd-root", { name: "root", password: "7d1b9e3c5a8f2c4e6b0d7a9f" });
  await putUserSecret(kube, namespace, GATEWAY.name, GATEWAY);
  takeShippedConfig(stack, "production");
  if (!(await kube.serves("monitoring.coreos.com/v1", "PodMonitor"))) await stack.unset("etcd:monitoring");
  await stack.set({
    "etcd:namespace": namespace,
    "etcd:clusterDomain": environment.clusterDomain,
    ...(environment.image && { "etcd:image": environment.image }),
    "etcd:resources.requests.cpu": "50m",
    "etcd:resources.requests.memory": "64Mi",
    "etcd:backup.image": environment.rcloneImage,
    "etcd:backup.s3.bucket": "backups",
    "etcd:backup.s3.endpoint": "https://s3:9000",
    "etcd:backup.s3.secretName": "s3",
    "etcd:backup.s3.provider": "Rclone",
    "etcd:backup.s3.ca.secret.name": "s3-tls",
    "etcd:tls.clients[1].name": GATEWAY.name,
    "etcd:tls.clients[1].commonName": "",
    "etcd:tls.clients[1].reloads": "true",
    "etcd:auth.users[1].name": GATEWAY.name,
    "etcd:auth.users[1].secretName": GATEWAY.name,
    "etcd:auth.users[1].permissions[0].prefix": "e2e/",
  });
}

/** It only mounts the certificate: applications/restart.test.ts has a real client in such a Deployment. */
async function deployOrders(scenario: Scenario): Promise<void> {
  const { kube, namespace } = scenario;
  const labels = { app: "orders" };
  const container = { name: "orders", image: "localhost/pause:1", volumeMounts: [{ name: "tls", mountPath: "/tls" }] };
  const spec = {
    containers: [container],
    volumes: [{ name: "tls", secret: { secretName: "etcd-client-orders-cert" } }],
  };
  await kube.apply({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "orders", namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await kubectl(scenario, "-n", namespace, "rollout", "status", "deployment/orders");
}
