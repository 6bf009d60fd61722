import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, describeOnCluster, eventually, onScenario } from "./harness";
import { repository } from "./harness/cluster/environment";
import { withoutShell } from "./harness/cluster/run-pod";
import { etcdctl } from "./harness/load/etcdctl";
import { newSnapshot } from "./harness/operations/snapshots";
import { BackgroundCommand, runCommand, tail } from "./harness/program/command";

const STEP_MS = 10 * 60_000;

/** Stands in for Argo CD or Flux: it applies what was pushed again and again, and so undoes every edit. */
const SYNC = `while :; do
  git -C synced pull -q && kubectl apply --server-side --force-conflicts --field-manager=gitops -f synced/deploy > /dev/null
  sleep 5
done`;

/** The commands of the guide, one block for each step. */
function guide() {
  const section = readFileSync(join(repository, "docs/reference/manual-restore.md"), "utf8");
  return [...section.matchAll(/^ *```sh\n(.*?)^ *```$/gms)].map(([, commands]) => commands);
}

describeOnCluster("a cluster that GitOps manages is restored by the guide", describeRestore, withoutShell);

function describeRestore() {
  const { step, current } = onScenario({ name: "gitops", replicas: 3, issuerKind: "Issuer", restricted: true });
  const ctl = (...args) => etcdctl(current(), "https", ...args);
  const read = (user) => ctl(`--user=${user}`, "get", "/orders/1", "--print-value-only");
  const ready = () =>
    `kubectl -n ${current().namespace} wait statefulset/etcd --for=jsonpath='{.status.readyReplicas}'=3 --timeout=5m`;
  let tool: BackgroundCommand | undefined;
  let snapshot = "";

  afterAll(() => tool?.kill());

  async function shell(script) {
    const { folder, environment } = current();
    // The package is not installed in that folder.
    const npx = `npx() { [ "$1" = pulumi-etcd-synth ] && node ${repository}/dist/commands/synth/cli.js "\${@:2}"; }`;
    const options = { cwd: join(folder, "work"), env: environment.variables, timeoutMs: STEP_MS };
    const { code, stdout, stderr } = await runCommand(["bash", "-euo", "pipefail", "-c", `${npx}\n${script}`], options);
    if (code !== 0) throw new Error(`the commands ended with code ${code}:\n${tail(stdout)}\n${tail(stderr)}`);
  }

  /** Only the namespace and the snapshot are others than on the page. */
  async function restore() {
    expect(guide()).toHaveLength(5);
    const script = guide().join("\n");
    await shell(script.replaceAll("-n etcd ", `-n ${current().namespace} `).replace(/etcd-2026\w+\.db/, snapshot));
  }

  async function expectRestored() {
    // Members are ready a moment before DNS and the Services know all of them.
    await eventually("the restored data", 60_000, async () => (await read("orders:secret")) === "paid\n");
    await expect(read("orders:wrong")).rejects.toThrow("authentication failed");
    const { header, members } = JSON.parse(await ctl("member", "list", "--write-out=json"));
    expect(members.map(({ name, peerURLs }) => `${name} ${peerURLs.length}`).sort()).toEqual([
      "etcd-0 2",
      "etcd-1 2",
      "etcd-2 2",
    ]);
    const written = JSON.parse(await ctl("put", "/orders/1", "lost", "--write-out=json"));
    expect(written.header.revision).toBeGreaterThan(1e9);
    return header.cluster_id;
  }

  step(
    "three members with TLS and users are created by commits",
    async () => {
      const { folder, namespace, environment } = current();
      const config = {
        "etcd:name": CLUSTER,
        "etcd:namespace": namespace,
        "etcd:createNamespace": false,
        "etcd:clusterDomain": environment.clusterDomain,
        "etcd:image": environment.image,
        "etcd:storage": { size: "256Mi" },
        "etcd:resources": { requests: { cpu: "10m", memory: "64Mi" } },
        "etcd:service": { stablePeers: true },
        "etcd:tls": { issuer: {} },
        "etcd:backup": { schedule: "0 0 29 2 *", image: environment.shellImage, volume: { size: "256Mi" } },
      };
      mkdirSync(join(folder, "work"), { recursive: true });
      writeFileSync(join(folder, "work", "stack.yaml"), JSON.stringify({ config }));
      await shell(`git init -q --bare ../remote && git init -q . && git remote add origin ../remote
        git config user.name test && git config user.email test@example.org && git config commit.gpgsign false
        npx pulumi-etcd-synth stack.yaml --new -o deploy
        git add . && git commit -qm new && git push -qu origin HEAD && git clone -q ../remote ../synced`);
      tool = new BackgroundCommand(["sh", "-c", SYNC], environment.variables, join(folder, "sync.log"), folder);
      await eventually("the workload", 60_000, async () =>
        Boolean(await current().kube.get("apps/v1", "StatefulSet", CLUSTER, namespace)),
      );
      // The trust bundle is only for the etcdctl of this test.
      await shell(`${ready()}
        npx pulumi-etcd-synth stack.yaml -o deploy && git commit -qam formed && git push -q
        kubectl -n ${namespace} get secret etcd-client-cert -o jsonpath='{.data.ca\\.crt}' | base64 -d > ../ca.crt
        kubectl -n ${namespace} create configmap etcd-trust-bundle --from-file=../ca.crt`);
      await eventually("a first write", 60_000, async () => Boolean(await ctl("put", "/orders/1", "paid")));
      for (const command of [
        "user add root --no-password",
        "user grant-role root root",
        "user add orders:secret",
        "role add orders",
        "role grant-permission orders --prefix readwrite /orders/",
        "user grant-role orders orders",
        "auth enable",
      ])
        await ctl(...command.split(" "));
      snapshot = await newSnapshot(current());
    },
    STEP_MS,
  );

  let first = 0;

  step(
    "the data and the users of running members are replaced",
    async () => {
      await ctl("del", "/orders/1");
      await ctl("user", "delete", "orders");
      await restore();
      first = await expectRestored();
    },
    STEP_MS,
  );

  step(
    "the same commands work when the members and their volumes are gone",
    async () => {
      await shell(`kubectl -n ${current().namespace} delete pvc data-etcd-0 data-etcd-1 data-etcd-2 --wait=false
        kubectl -n ${current().namespace} delete pod etcd-0 etcd-1 etcd-2`);
      await restore();
      expect(await expectRestored()).not.toBe(first);
    },
    STEP_MS,
  );
}
