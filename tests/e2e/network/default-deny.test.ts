import { describeOnCluster, onScenario, type Scenario } from "../harness";
import { environment } from "../harness/cluster/environment";
import { runPod } from "../harness/cluster/run-pod";
import { startStorage, withoutRclone } from "../harness/cluster/storage";
import { etcdctl } from "../harness/load/etcdctl";
import { SNAPSHOT_MS, takeSnapshot } from "../harness/operations/snapshots";

const UPDATE_MS = 2 * SNAPSHOT_MS;

describeOnCluster("a namespace that denies all traffic", describeDenied, withoutRclone);

function describeDenied() {
  const { step, current } = onScenario({ name: "deny", replicas: 3, issuerKind: "Issuer" }, prepare);

  step(
    "the first preview names the policy, and the key that helps",
    async () => {
      const { stdout } = await current().stack.preview();
      expect(stdout).toContain(
        "NetworkPolicy deny-all denies connections from members to DNS, between members, from Jobs",
      );
      expect(stdout).toContain("networkPolicy.egress");
    },
    UPDATE_MS,
  );

  step(
    "with that key the cluster forms, while another pod does not even reach DNS",
    async () => {
      const { stack } = current();
      await stack.set({ "etcd:networkPolicy.egress": "{}" });
      expect((await stack.up()).stdout).not.toContain("denies connections");
      const script = "sleep 5; nc -w 2 s3 9000 </dev/null && echo open >/dev/termination-log; true";
      expect(await runPod(current(), "stranger", { script })).toBe("");
    },
    UPDATE_MS,
  );

  step(
    "a snapshot goes to the bucket, and comes back",
    async () => {
      const scenario = current();
      const { stack } = scenario;
      await etcdctl(scenario, "https", "put", "order", "paid");
      await takeSnapshot(scenario, "first");
      await etcdctl(scenario, "https", "put", "order", "lost");
      await stack.set({ "etcd:backup.restore.snapshot": "missing.db" });
      const [snapshot] = /etcd-\d{8}T\d{6}Z-\w{8}\.db/.exec(await stack.upRefused({ skipPreview: true }))!;
      await stack.set({ "etcd:backup.restore.snapshot": snapshot });
      await stack.up({ skipPreview: true });
      expect(await etcdctl(scenario, "https", "get", "order", "--print-value-only")).toBe("paid\n");
    },
    UPDATE_MS,
  );
}

async function prepare(scenario: Scenario): Promise<void> {
  const { kube, namespace, stack } = scenario;
  const policy = (name, spec) =>
    kube.apply({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name, namespace }, spec });
  await Promise.all([startStorage(scenario), scenario.addTls()]);
  await policy("deny-all", { podSelector: {}, policyTypes: ["Ingress", "Egress"] });
  await policy("storage", { podSelector: { matchLabels: { app: "s3" } }, ingress: [{}] });
  await stack.set({
    "etcd:service.stablePeers": "true",
    "etcd:backup.schedule": "0 0 1 1 *",
    "etcd:backup.image": environment().rcloneImage!,
    "etcd:backup.s3.bucket": "backups",
    "etcd:backup.s3.endpoint": "https://s3:9000",
    "etcd:backup.s3.secretName": "s3",
    "etcd:backup.s3.provider": "Rclone",
    "etcd:backup.s3.ca.secret.name": "s3-tls",
  });
}
