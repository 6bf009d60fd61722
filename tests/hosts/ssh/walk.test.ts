import { spawnSync } from "node:child_process";
import { get } from "node:https";
import { dirname, join } from "node:path";
import { Cluster, Refusal } from "../../../engine/cluster";
import { inspectMembership, verifyMembership } from "../../../engine/update";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { type Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "./cluster";
import { describeWithHosts, testHosts } from "./test-host";
import { type ClientWay, expectUndisturbed, overTls, Writer } from "./writer";

jest.setTimeout(300_000);

const ADDRESSES = ["127.0.0.11", "127.0.0.12", "127.0.0.13"];
const PLAIN: ClientWay = { scheme: "http" };

/** These tests take minutes each and run only in `make test-release`. */
const long: typeof test | ((...test: unknown[]) => void) = process.env.PULUMI_ETCD_E2E_FULL ? test : () => undefined;

describeWithHosts("three hosts with real sshd and etcd; a small supervisor instead of systemd", () => {
  const cluster = new HostsCluster(testHosts(...ADDRESSES));
  const [old, next] = [new TestAuthority("old-ca"), new TestAuthority("new-ca")];
  let server: Leaf;

  beforeAll(() => cluster.start());
  afterEach(() => cluster.close());
  afterAll(async () => {
    await cluster.remove();
    for (const authority of [old, next]) authority.remove();
  });

  function etcdctl(...args: string[]) {
    return spawnSync(join(dirname(findEtcd()!), "etcdctl"), args, { encoding: "utf8", timeout: 20_000 });
  }

  function makeLeader(name: string): void {
    const endpoints = `--endpoints=${ADDRESSES.map((address) => `https://${address}:2379`).join(",")}`;
    const flags = [endpoints, `--cacert=${old.caFile}`, `--cert=${server.certificateFile}`, `--key=${server.keyFile}`];
    const [, id] = new RegExp(`^(\\w+), started, ${name},`, "m").exec(etcdctl("member", "list", ...flags).stdout)!;
    expect(etcdctl("move-leader", id!, ...flags).status).toBe(0);
  }

  /** The number of restarts by member. */
  function restartsOf(outcome: { restarts: { member: string }[] }): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { member } of outcome.restarts) counts[member] = (counts[member] ?? 0) + 1;
    return counts;
  }

  const each = (times: number) => ({ "etcd-0": times, "etcd-1": times, "etcd-2": times });

  test("are installed without TLS, and the next plan is empty", async () => {
    const request = cluster.request({});
    const { preview, outcome } = await cluster.up(request);
    const installed = ["install the member etcd-0", "install the member etcd-1", "install the member etcd-2"];
    expect(preview).toMatchObject({ operation: "create", plan: installed });
    expect(outcome.steps).toEqual(installed);
    expect(await cluster.plan(request)).toEqual([]);
    const facts = await verifyMembership(new Cluster(cluster.ports(request.spec), request.spec));
    expect(facts.endpoints).toEqual(ADDRESSES.map((address) => `http://${address}:2379`));
    expect(cluster.hosts[0]!.inside("stat -c '%a %U' /var/lib/etcd /etc/etcd/pulumi-etcd")).toBe(
      "700 etcd\n755 root\n",
    );
    expect(cluster.hosts[0]!.inside("ps -o user= -C etcd").trim()).toBe("etcd");
  });

  test("TLS is added in two passes, without a failed write", async () => {
    server = cluster.leaf(old, "server");
    const writer = new Writer(ADDRESSES, [PLAIN, overTls(old, server)], "add/").start();
    const request = cluster.request({ tls: {} }, [old], { server });
    const { preview, outcome } = await cluster.up(request);
    const tally = await writer.stop();
    expect(outcome.steps).toEqual(preview.plan);
    expect(preview.operation).toBe("add");
    expect(restartsOf(outcome)).toEqual(each(2));
    expectUndisturbed(tally);
    console.info(`add: ${outcome.durationMs} ms, ${tally.acknowledged} writes, longest ${tally.longestMs} ms`);
    await verifyMembership(new Cluster(cluster.ports(request.spec), request.spec));
    expect(await cluster.plan(request)).toEqual([]);
  });

  test("etcdctl lists the members with CA, certificate and key, and is refused without the certificate", () => {
    const endpoints = `--endpoints=${ADDRESSES.map((address) => `https://${address}:2379`).join(",")}`;
    const files = [`--cacert=${old.caFile}`, `--cert=${server.certificateFile}`, `--key=${server.keyFile}`];
    const listed = etcdctl("member", "list", endpoints, ...files);
    expect(
      listed.stdout
        .trim()
        .split("\n")
        .map((line) => line.split(", ").slice(1, 5))
        .sort(),
    ).toEqual(
      ADDRESSES.map((address, i) => ["started", `etcd-${i}`, `https://${address}:2380`, `https://${address}:2379`]),
    );
    const refused = etcdctl("member", "list", endpoints, `--cacert=${old.caFile}`, "--command-timeout=3s");
    expect(refused.status).not.toBe(0);
    expect(refused.stdout).toBe("");
  });

  test("only root and etcd's group can read the keys on the hosts", () => {
    for (const host of cluster.hosts) {
      const modes = host.inside("cd /etc/etcd/tls && stat -c '%a %U:%G %n' server server/tls.key");
      expect(modes).toBe("750 root:etcd server\n640 root:etcd server/tls.key\n");
    }
  });

  test("a deleted certificate and an edited unit file are restored, and only the edited member restarts", async () => {
    const request = cluster.request({ tls: {} }, [old], { server });
    // A leader without its certificate accepts no lease renewal, so the leases would depend on the speed of the update.
    makeLeader("etcd-2");
    const writer = new Writer(ADDRESSES, [overTls(old, server)], "restored/").start();
    cluster.hosts[0]!.inside("rm -r /etc/etcd/tls/server");
    cluster.hosts[1]!.inside("sed -i s/RestartSec=5/RestartSec=7/ /etc/systemd/system/etcd.service");
    const { preview, outcome } = await cluster.up(request);
    expectUndisturbed(await writer.stop());
    expect(preview.plan[0]).toBe("restore the files in /etc/etcd/tls/server on etcd-0");
    expect(outcome.steps).toEqual(preview.plan);
    expect(restartsOf(outcome)).toEqual({ "etcd-1": 1 });
    expect(cluster.hosts[0]!.inside("stat -c '%a %U:%G' /etc/etcd/tls/server/tls.key")).toBe("640 root:etcd\n");
    expect(await cluster.plan(request)).toEqual([]);
  });

  long("the peer port is limited without a failed write, then the client port, and both are opened again", async () => {
    const stranger = old.issue("stranger", []);
    const shown = { ca: old.ca, cert: stranger.certificate, key: stranger.key, agent: false };
    const opens = (port) =>
      new Promise((resolve) => {
        const answered = (answer) => resolve(answer.resume().statusCode === 200);
        get(`https://${ADDRESSES[0]}:${port}/version`, shown, answered).on("error", () => resolve(false));
      });
    const tls = { peer: { membersOnly: true }, client: { allowedNames: [] } };
    const nameless = cluster.request({ tls }, [old], { server, client: stranger });
    await expect(cluster.plan(nameless)).rejects.toThrow(/certificates.client: the certificate has none of/);
    const writer = new Writer(ADDRESSES, [overTls(old, server)], "names/").start();
    await cluster.up(cluster.request({ tls: { peer: tls.peer } }, [old], { server }));
    expect([await opens(2379), await opens(2380)]).toEqual([true, false]);
    // The writer uses etcd's HTTP gateway, which allowedNames turns off.
    expectUndisturbed(await writer.stop());
    const limited = await cluster.up(cluster.request({ tls }, [old], { server }));
    expect([await opens(2379), await opens(2380)]).toEqual([false, false]);
    const opened = await cluster.up(cluster.request({ tls: {} }, [old], { server }));
    expect([await opens(2379), await opens(2380)]).toEqual([true, true]);
    for (const { preview, outcome } of [limited, opened]) expect(outcome.steps).toEqual(preview.plan);
    expect(restartsOf(limited.outcome)).toEqual(each(1));
  });

  long("a new leaf certificate of the same CA is served without a restart", async () => {
    server = cluster.leaf(old, "server-2");
    const { preview, outcome } = await cluster.up(cluster.request({ tls: {} }, [old], { server }));
    expect(preview.plan).toEqual(["install the certificate server on every host"]);
    expect([preview.operation, outcome.operation]).toEqual(["reissue", "reissue"]);
    expect(outcome.steps).toEqual(preview.plan);
    expect(outcome.restarts).toEqual([]);
  });

  long(
    "a new CA is trusted before its certificates are served, the old CA is dropped last, and no write fails",
    async () => {
      const before = server;
      server = cluster.leaf(next, "server");
      const client = next.issue("root", []);
      const writer = new Writer(ADDRESSES, [overTls(old, before), overTls(next, client)], "ca/");
      writer.ways = writer.ways.map((each) => ({ ...each, ca: old.ca + next.ca }));
      writer.start();
      const request = cluster.request({ tls: {} }, [next], { server, client });
      const { preview, outcome } = await cluster.up(request);
      const tally = await writer.stop();
      expect(outcome.steps).toEqual(preview.plan);
      expect(preview.plan).toContain("trust bundle: add CN=new-ca");
      expect(preview.plan).toContain("trust bundle: drop CN=old-ca");
      expect(restartsOf(outcome)).toEqual(each(2));
      expectUndisturbed(tally);
      console.info(`new CA: ${outcome.durationMs} ms, ${tally.acknowledged} writes, longest ${tally.longestMs} ms`);
      expect(await cluster.plan(request)).toEqual([]);
      expect(cluster.hosts[1]!.inside("stat -c '%a %U' /etc/etcd/tls/client/tls.key")).toBe("600 root\n");
    },
  );

  /** Like a configuration tool that no update knows of. Members read their leaf certificate at every handshake. */
  function overwriteLeaf({ certificate, key }: Leaf): void {
    for (const host of cluster.hosts) {
      host.inside(`cd /etc/etcd/tls/server; echo '${certificate}' >tls.crt; echo '${key}' >tls.key`);
    }
  }

  long("overwritten leaf certificates of an untrusted CA are restored without a restart", async () => {
    const request = cluster.request({ tls: {} }, [next], { server });
    overwriteLeaf(cluster.leaf(old, "foreign"));
    const members = new Cluster(cluster.ports(request.spec), request.spec);
    expect((await inspectMembership(members)).reasons).not.toEqual([]);
    const { preview, outcome } = await cluster.up(request);
    expect(outcome.steps).toEqual(preview.plan);
    expect(outcome.restarts).toEqual([]);
    await verifyMembership(new Cluster(cluster.ports(request.spec), request.spec));
    expect(await cluster.plan(request)).toEqual([]);
  });

  long("if the config wants that CA, the members are restarted with both CAs, and no write is lost", async () => {
    const before = server;
    const writer = new Writer(ADDRESSES, [overTls(next, before)], "repair/").start();
    await new Promise((resolve) => setTimeout(resolve, 4000));
    const { acknowledged, lost } = await writer.stop();
    expect(lost).toEqual([]);
    expect(acknowledged).toBeGreaterThan(5);
    server = cluster.leaf(old, "moved");
    overwriteLeaf(server);
    // A restarted member cannot join: the other members do not trust its certificate.
    cluster.hosts[1]!.inside("systemctl restart etcd.service --no-block");
    const request = cluster.request({ tls: {} }, [old], { server });
    const { preview, outcome } = await cluster.up(request);
    expect(preview.plan.filter((step) => /^repair: restart /.test(step))).toHaveLength(3);
    expect(preview.notes).toContainEqual(expect.stringContaining("repair: writes pause"));
    // The preview cannot know which member will lead after the repair, and so restarts last.
    const unordered = (lines: string[]) => lines.filter((line) => !/move leadership/.test(line)).sort();
    expect(unordered(outcome.steps)).toEqual(unordered(preview.plan));
    expect(preview.plan).toContain("trust bundle: drop CN=new-ca");
    await verifyMembership(new Cluster(cluster.ports(request.spec), request.spec));
    const files = [`--cacert=${old.caFile}`, `--cert=${server.certificateFile}`, `--key=${server.keyFile}`];
    const found = etcdctl(
      "get",
      "repair/",
      "--prefix",
      "--count-only",
      "--write-out=fields",
      "--endpoints=https://127.0.0.11:2379",
      ...files,
    );
    expect(Number(/"Count" : (\d+)/.exec(found.stdout)?.[1])).toBeGreaterThanOrEqual(acknowledged);
    expect(await cluster.plan(request)).toEqual([]);
  });

  test("unusable certificates are refused before anything is changed", async () => {
    const foreign = cluster.request({ tls: {} }, [next], { server: cluster.leaf(old, "foreign") });
    await expect(cluster.plan(foreign)).rejects.toThrow(/certificates.server: the certificate does not chain/);
    const nameless = cluster.request({ tls: {} }, [next], { server: next.issue("nameless", ["DNS:etcd-0"]) });
    await expect(cluster.plan(nameless)).rejects.toThrow(/certificates.server: the certificate lacks etcd-1/);
    const garbled = { ...server, key: "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n" };
    const broken = cluster.plan(cluster.request({ tls: {} }, [next], { server: garbled }));
    await expect(broken).rejects.toThrow(Refusal);
    await expect(broken).rejects.not.toThrow(/c2VjcmV0/);
  });

  test("an update of another stack is refused", async () => {
    const request = { ...cluster.request({}), owner: "org/other/stack" };
    await expect(cluster.plan(request)).rejects.toThrow(/belongs to org\/project\/stack/);
  });

  long("TLS is removed without a failed write; the next update completes a killed one", async () => {
    const client = old.issue("writer", []);
    const writer = new Writer(ADDRESSES, [overTls(old, client), PLAIN], "remove/").start();
    const request = cluster.request({});
    const restarts = [];
    const counting = (ports) => ({
      ...ports,
      members: new Proxy(ports.members, {
        get(target, name) {
          const own = Reflect.get(target, name);
          if (name !== "restart") return typeof own === "function" ? own.bind(target) : own;
          return async (...args: Parameters<typeof target.restart>) => {
            const answer = await target.restart(...args);
            restarts.push({ member: args[1].name });
            // The member restarts anyway: systemd already has the request.
            if (restarts.length === 2) throw Object.assign(new Error("killed"), { name: "FatalError" });
            return answer;
          };
        },
      }),
    });
    const dies = cluster.up(request, (ports) => ({
      ...counting(ports),
      clock: {
        now: () => Date.now(),
        machine: () => Date.now(),
        monotonic: () => performance.now(),
        sleep: (ms: number) =>
          restarts.length >= 2
            ? Promise.reject(new Error("killed"))
            : new Promise((resolve) => setTimeout(resolve, ms)),
      },
    }));
    await expect(dies).rejects.toThrow("killed");
    const underWay = `pass 1/2: restart ${restarts[1].member}`;
    const { preview, outcome } = await cluster.up({ ...request, holder: "test/second" }, counting, underWay);
    const tally = await writer.stop();
    expect(preview.operation).toBe("remove");
    expect(preview.plan.length).toBeGreaterThan(0);
    expect(restartsOf({ restarts })).toEqual(each(2));
    expectUndisturbed(tally);
    console.info(`remove: ${outcome.durationMs} ms, ${tally.acknowledged} writes, longest ${tally.longestMs} ms`);
    await verifyMembership(new Cluster(cluster.ports(request.spec), request.spec));
    expect(await cluster.plan(request)).toEqual([]);
    expect(cluster.hosts[0]!.inside("ls /etc/etcd/tls")).toBe("");
  });

  test("an unreachable host fails the preview, with its name", async () => {
    const [, second] = cluster.hosts;
    await second!.stop();
    await expect(cluster.plan(cluster.request({}))).rejects.toThrow(/^etcd-1: 127.0.0.12:\d+: SSH: /m);
  });
});
