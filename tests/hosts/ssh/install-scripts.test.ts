import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Client } from "ssh2";
import { Cluster } from "../../../engine/cluster/cluster";
import { carryOutHosts, verifyMembership } from "../../../engine/update";
import { firstBootScript } from "../../../manifests";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { type Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "./cluster";
import { BOOTSTRAP, HostsStack } from "./stack";
import { describeWithHosts, testHosts } from "./test-host";

jest.setTimeout(240_000);

const ADDRESS = "127.0.0.21";

describeWithHosts(
  "one host, installed by its script like in Kubernetes the Hard Way; a small supervisor instead of systemd",
  () => {
    const cluster = new HostsCluster(testHosts(ADDRESS));
    const authority = new TestAuthority("Kubernetes");
    let server: Leaf;

    beforeAll(async () => {
      await cluster.start();
      server = cluster.leaf(authority, "kubernetes");
    });
    afterEach(() => cluster.close());
    afterAll(async () => {
      await cluster.remove();
      authority.remove();
    });

    const request = () => cluster.request({ name: "kubernetes", tls: {} }, [authority], { server });

    function memberList(...files: string[]) {
      const args = ["member", "list", `--endpoints=https://${ADDRESS}:2379`, "--command-timeout=5s", ...files];
      return spawnSync(join(dirname(findEtcd()!), "etcdctl"), args, { encoding: "utf8", timeout: 30_000 });
    }

    test("the script installs and starts the member, and can run twice", async () => {
      const { spec, owner, ca, leaves } = request();
      const [host] = cluster.hosts;
      writeFileSync(join(host!.folder, "install.sh"), firstBootScript(spec, 0, { ca: ca!, leaves }, owner));
      host!.inside(`sh ${host!.folder}/install.sh`);
      await verifyMembership(new Cluster(cluster.ports(spec), spec));
      host!.inside(`sh ${host!.folder}/install.sh`);
      await verifyMembership(new Cluster(cluster.ports(spec), spec));
    });

    test("etcdctl lists the member with CA, certificate and key, and is refused without the certificate", () => {
      const files = [`--cacert=${authority.caFile}`, `--cert=${server.certificateFile}`, `--key=${server.keyFile}`];
      expect(memberList(...files).stdout).toContain(
        `started, etcd-0, https://${ADDRESS}:2380, https://${ADDRESS}:2379`,
      );
      const refused = memberList(`--cacert=${authority.caFile}`);
      expect(refused.status).not.toBe(0);
      expect(refused.stdout).toBe("");
    });

    test("the first update finds the installed member, and only closes the bootstrap", async () => {
      const { preview, outcome } = await cluster.up(request());
      expect(preview.plan).toEqual(["bootstrap: members without data can no longer join"]);
      expect(outcome).toMatchObject({ steps: preview.plan, restarts: [] });
      expect(await cluster.plan(request())).toEqual([]);
      const [host] = cluster.hosts;
      const files = () => host!.inside("find /etc/etcd /etc/systemd/system -type f -printf '%p %i\\n'");
      const before = files();
      expect(host!.inside(`sh ${host!.folder}/install.sh`)).toMatch(/^etcd-0 is already installed/);
      expect(files()).toBe(before);
      expect(await cluster.plan(request())).toEqual([]);
      expect(host!.inside("cat /etc/etcd/pulumi-etcd/bootstrap.env")).toContain('STATE="existing"');
    });

    test("certificates are judged by the host's clock", async () => {
      const { members, clock } = cluster.ports(request().spec);
      const seconds = Number(cluster.hosts[0]!.inside("date +%s"));
      expect(Math.abs((await members.ping())! / 1000 - seconds)).toBeLessThan(5);
      // A port with a wrong time shows that the clock follows it.
      Object.defineProperty(members, "serverTime", { value: 1_000_000 });
      expect(clock.now()).toBe(1_000_000);
    });

    test("a service, data and certificates of others are refused, and nothing is written", async () => {
      const [host] = cluster.hosts;
      host!.inside("systemctl stop etcd.service; rm -rf /etc/etcd /etc/systemd/system/etcd.service");
      host!.inside("mkdir -p /etc/etcd/tls && echo key >/etc/etcd/tls/ca.key");
      // As the package of a distribution installs it.
      host!.inside("echo '[Service]' >/usr/lib/systemd/system/etcd.service");
      const refusals = [
        /etcd:service = "etcd": etcd-0 has a service of this name that .*: \/usr\/lib\/systemd\/system\/etcd.service/,
        /etcd:dataDir = "\/var\/lib\/etcd": etcd-0 has files in this directory: member/,
        /etcd:configDir = "\/etc\/etcd": etcd-0 has files where .*: \/etc\/etcd\/tls\/ca.key/,
      ];
      const { spec } = request();
      for (const attempt of [() => cluster.plan(request()), () => carryOutHosts(cluster.ports(spec), request())]) {
        const refused = String(await attempt().catch((error: Error) => error));
        for (const refusal of refusals) expect(refused).toMatch(refusal);
      }
      const script = host!.inside(`sh ${host!.folder}/install.sh 2>&1 || true`);
      expect(script).toMatch(/^the service etcd exists, but was not created by pulumi-etcd/);
      expect(host!.inside("find /etc/etcd -type f")).toBe("/etc/etcd/tls/ca.key\n");
      host!.inside("rm -rf /etc/etcd /var/lib/etcd/*; echo '[Service]' >/etc/systemd/system/etcd.service");
      await expect(cluster.plan(request())).rejects.toThrow(/this program: \/etc\/systemd\/system\/etcd.service/);
    });

    test("names a missing prerequisite", async () => {
      const lacking = cluster.request({ name: "kubernetes", binary: { path: "/opt/etcd" } });
      await expect(cluster.plan(lacking)).rejects.toThrow(
        "etcd-0: etcd is not at /opt/etcd: install it, or set binary.file",
      );
    });
  },
);

describeWithHosts("a cluster is founded once; a small supervisor instead of systemd", () => {
  const stack = new HostsStack(testHosts("127.0.0.61", "127.0.0.62", "127.0.0.63"));
  beforeAll(() => stack.cluster.start(), 60_000);
  afterAll(() => stack.remove());

  test("from install scripts, through a destroy, to a recovery and the loss of all data", async () => {
    stack.runScripts(0, 1, 2);
    await stack.serving(0);
    stack.etcdctl(0, "put", "key", "precious");
    await stack.up();
    await stack.destroy();
    await stack.up();
    const [commands, tunnels] = ["exec", "forwardOut"].map((method) => jest.spyOn(Client.prototype, method));
    await stack.expectWhole();
    // Each costs round trips.
    expect(commands.mock.calls.length).toBeLessThanOrEqual(10);
    expect(tunnels.mock.calls.length).toBeLessThanOrEqual(12);

    stack.hosts[1].inside(`echo '# edited' >>${BOOTSTRAP}`);
    stack.loseData(0, 2);
    await expect(stack.up()).rejects.toThrow(/^ETCD_HOST_DATA_LOST: etcd-0, etcd-2: no data .* The data is on etcd-1/);
    for (const host of stack.hosts) expect(host.inside(`cat ${BOOTSTRAP}`)).toContain('STATE="existing"');
    await stack.change({ rollout: { recover: "etcd-1" } });
    await stack.expectWhole();

    stack.loseData(0, 1, 2);
    expect(await stack.refusal()).toMatch(/no host has data .* set discardData to "lost-/);
  });
});
