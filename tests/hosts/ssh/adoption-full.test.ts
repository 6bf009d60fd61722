import { Cluster } from "../../../engine/cluster";
import { destroyHosts } from "../../../engine/hosts";
import type { HostsPorts } from "../../../engine/ports";
import { verifyMembership } from "../../../engine/update";
import { TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "./cluster";
import { handMadeUnit, setUpByHand } from "./hand-made";
import { answering } from "./identities";
import { describeWithHosts, type TestHost, testHosts } from "./test-host";
import { expectUndisturbed, overTls, Writer } from "./writer";

jest.setTimeout(300_000);

/** What an update must not touch before the first restart: service, process, data and certificates. */
function stateOf(host: TestHost): string {
  return host.inside(
    "pgrep -x etcd; cat /etc/systemd/system/etcd.service; stat -c '%n %a %U' /etc/etcd /etc/etcd/*.pem /var/lib/etcd || true",
  );
}

/** Ports whose update is killed around the eviction with this number. `restarts`: whether that one still happens. */
function dying(ports: HostsPorts, number: number, restarts: boolean): HostsPorts {
  let evictions = 0;
  const killed = () => Object.assign(new Error("killed"), { name: "FatalError" });
  const members = new Proxy(ports.members, {
    get(target, name) {
      const own = Reflect.get(target, name);
      if (name !== "restart") return typeof own === "function" ? own.bind(target) : own;
      return async (...args: Parameters<typeof target.restart>) => {
        evictions += 1;
        if (evictions < number) return target.restart(...args);
        if (restarts) await target.restart(...args);
        throw killed();
      };
    },
  });
  const sleep = (ms: number) =>
    evictions >= number ? Promise.reject(killed()) : new Promise<void>((resolve) => setTimeout(resolve, ms));
  const clock = { now: () => Date.now(), machine: () => Date.now(), monotonic: () => performance.now(), sleep };
  return { ...ports, members, clock };
}

describeWithHosts("three hosts with an etcd that was set up by hand; a small supervisor instead of systemd", () => {
  const addresses = ["127.0.0.31", "127.0.0.32", "127.0.0.33"];
  const settings = { autoCompaction: { retention: 0 } };
  const cluster = new HostsCluster(testHosts(...addresses), { adopt: true, settings });
  /** The same hosts, if the config does not ask for an adoption. */
  const careful = new HostsCluster(cluster.hosts, { settings });
  const [old, next] = [new TestAuthority("old-ca"), new TestAuthority("new-ca")];
  /** People often issue certificates for addresses only. */
  const previous = old.issue(
    "kubernetes",
    [...addresses, "127.0.0.1"].map((address) => `IP:${address}`),
  );
  const server = cluster.leaf(next, "server");
  let before: string[];

  beforeAll(async () => {
    await cluster.start();
    setUpByHand(cluster.hosts, { authority: old, leaf: previous });
    before = await answering(addresses[0]!, old, previous);
  });
  afterEach(async () => {
    await cluster.close();
    await careful.close();
  });
  afterAll(async () => {
    await cluster.remove();
    for (const authority of [old, next]) authority.remove();
  });

  // The writer has the files of both CAs.
  const wanted = () => cluster.request({ tls: {}, acceptChanges: ["clients"] }, [next], { server });

  test("is refused with a new CA, unless the config pauses or accepts the loss", async () => {
    const plan = (tls) => cluster.plan(cluster.request({ tls }, [next], { server }));
    await expect(plan({})).rejects.toThrow(/clients would lose access.*pauseCAChange.*add "clients"/);
    expect(await plan({ pauseCAChange: true })).toContain("trust bundle: add CN=new-ca");
  });

  test("is refused, unless the config asks for an adoption", async () => {
    await expect(careful.plan(careful.request({ tls: {} }, [next], { server }))).rejects.toThrow(
      /etcd-0 has a service of this name that was not created by this program: .*\. To adopt the etcd that it runs, set adopt/,
    );
    await expect(cluster.plan(cluster.request({}))).rejects.toThrow("etcd:tls: every member uses TLS. Set tls");
  });

  test("the preview says what stays and what changes, and changes nothing", async () => {
    const found = cluster.hosts.map(stateOf);
    const { plan, notes } = await cluster.preview(wanted());
    expect(plan.filter((step) => /restart/.test(step))).toHaveLength(6);
    expect(plan.indexOf("trust bundle: add CN=new-ca")).toBe(0);
    expect(notes).toContainEqual(expect.stringMatching(/^adopts etcd-0, etcd-1, etcd-2: the data, .* stay/));
    expect(notes).toContain("etcd-0, etcd-1, etcd-2: etcd runs as etcd instead of root");
    expect(cluster.hosts.map(stateOf)).toEqual(found);
    expect(cluster.hosts[0]!.inside("ls /etc/etcd")).toBe("ca.pem\nkubernetes-key.pem\nkubernetes.pem\n");
  });

  test("if the update is killed before the first restart, the hosts run on as they were", async () => {
    const found = cluster.hosts.map(stateOf);
    await expect(cluster.up(wanted(), (ports) => dying(ports, 1, false))).rejects.toThrow("killed");
    expect(cluster.hosts.map(stateOf)).toEqual(found);
    await expect(careful.plan(careful.request({ tls: {} }, [next], { server }))).rejects.toThrow(/set adopt/);
    const { spec } = wanted();
    await destroyHosts(careful.ports(spec), spec, wanted(), "test/removal");
    expect(cluster.hosts.map(stateOf)).toEqual(found);
    expect(cluster.hosts[0]!.inside("ls /etc/etcd")).toBe("ca.pem\nkubernetes-key.pem\nkubernetes.pem\n");
  });

  test("a killed adoption is completed by the next update, without a failed write", async () => {
    const writer = new Writer(addresses, [overTls(old, previous), overTls(next, server)], "adoption/");
    writer.ways = writer.ways.map((way) => ({ ...way, ca: old.ca + next.ca }));
    writer.start();
    await expect(cluster.up(wanted(), (ports) => dying(ports, 2, true))).rejects.toThrow("killed");
    const { outcome } = await cluster.up({ ...wanted(), holder: "test/second" });
    expectUndisturbed(await writer.stop());
    expect(outcome.restarts).toHaveLength(4);
    const { spec } = wanted();
    await verifyMembership(new Cluster(cluster.ports(spec), spec));
    expect(await answering(addresses[0]!, next, server)).toEqual(before);
  });

  test("afterwards the config need not ask for an adoption any more, and nothing of the previous setup is lost", async () => {
    expect(await cluster.plan(wanted())).toEqual([]);
    careful.earlier = cluster.earlier;
    expect(await careful.plan(careful.request({ tls: {} }, [next], { server }))).toEqual([]);
    for (const host of cluster.hosts) {
      const kept = host.inside("cat /etc/systemd/system/etcd.service.replaced");
      expect(kept).toBe(handMadeUnit(cluster.hosts, host, { authority: old, leaf: previous }));
      expect(host.inside("ls /etc/etcd")).toContain("kubernetes-key.pem");
      expect(host.inside("ps -o user= -C etcd").trim()).toBe("etcd");
    }
  });
});
