import { type EtcdSpec, parseHosts, parseSpec } from "../../../../config";
import { checkPrerequisites } from "../../../../engine/checks";
import { checkOwnership } from "../../../../engine/checks/ownership";
import { awaitPrerequisites, missingPrerequisites } from "../../../../engine/checks/prerequisites";
import { Cluster } from "../../../../engine/cluster/cluster";
import { Failure } from "../../../../engine/ports";
import { issuersOf } from "../../../../engine/sources";
import { OWNER, plainSpec, Scenario, tlsSpec, type World } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

async function problems(spec: EtcdSpec, change: (world: World) => void = () => {}) {
  const scenario = new Scenario(spec);
  change(scenario.world);
  return scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, spec)));
}

const issuers = (world: World) => world.certManager.issuers;

test("a cluster with all prerequisites has no problems", async () => {
  expect(await problems(tlsSpec())).toEqual([]);
  expect(await problems(plainSpec())).toEqual([]);
});

test("a PodMonitor and a PrometheusRule need the Prometheus Operator", async () => {
  const { spec } = parseSpec({ monitoring: { podMonitor: {}, rules: {} } });
  const missing = (key: string) => expect.objectContaining({ path: `etcd:monitoring.${key}`, missing: true });
  expect(await problems(spec)).toEqual([missing("podMonitor"), missing("rules")]);
  const installed = (world: World) => void world.served.add("monitoring.coreos.com/v1 PodMonitor");
  expect(await problems(spec, installed)).toEqual([missing("rules")]);
});

test("without TLS, cert-manager is not needed", async () => {
  const change = (world: World) => {
    world.served.delete("cert-manager.io/v1 Certificate");
    issuers(world).clear();
  };
  expect(await problems(plainSpec(), change)).toEqual([]);
});

test.each<[string, (world: World) => void, { path: string; rule: string; fix: string }]>([
  [
    "cert-manager is not installed",
    (world) => void world.served.delete("cert-manager.io/v1 Certificate"),
    { path: "etcd:tls.issuerRef", rule: "cert-manager is not installed", fix: "Install cert-manager" },
  ],
  [
    "the issuer does not exist",
    (world) => issuers(world).clear(),
    { path: "etcd:tls.issuerRef.name", rule: "Issuer data/ca-a does not exist", fix: "Create it first" },
  ],
  [
    "the issuer is a ClusterIssuer",
    (world) => {
      issuers(world).clear();
      world.certManager.addIssuer("ClusterIssuer", "ca-a");
    },
    { path: "etcd:tls.issuerRef.kind", rule: "but there is a ClusterIssuer of that name", fix: "to ClusterIssuer" },
  ],
  [
    "the issuer is in another namespace",
    (world) => {
      issuers(world).clear();
      world.issuersElsewhere.push({ name: "ca-a", namespace: "web" });
    },
    {
      path: "etcd:tls.issuerRef.name",
      rule: "is in namespace web, where certificates of data cannot",
      fix: "own namespace",
    },
  ],
  [
    "the issuer is not Ready",
    (world) => world.certManager.addIssuer("Issuer", "ca-a", { ready: false, message: "no such Secret" }),
    { path: "etcd:tls.issuerRef.name", rule: "Issuer data/ca-a is not Ready: no such Secret", fix: "fix it first" },
  ],
  [
    "the issuer is not Ready, and has no message",
    (world) => world.certManager.addIssuer("Issuer", "ca-a", { ready: false }),
    { path: "etcd:tls.issuerRef.name", rule: "Issuer data/ca-a is not Ready", fix: "fix it first" },
  ],
  [
    "the issuer is self-signed",
    (world) => world.certManager.addIssuer("Issuer", "ca-a", { type: "selfSigned" }),
    { path: "etcd:tls.issuerRef.name", rule: "is self-signed", fix: "a CA issuer with that certificate" },
  ],
  [
    "the issuer is an ACME issuer",
    (world) => world.certManager.addIssuer("Issuer", "ca-a", { type: "acme" }),
    { path: "etcd:tls.issuerRef.name", rule: "is an ACME issuer", fix: "a CA, Vault or other private issuer" },
  ],
])("%s", async (_, change, { path, rule, fix }) => {
  const found = await problems(tlsSpec(), change as (world: World) => void);
  expect(found).toEqual([
    expect.objectContaining({ path, rule: expect.stringContaining(rule), fix: expect.stringContaining(fix) }),
  ]);
});

test("a ClusterIssuer has no namespace in messages", async () => {
  const spec = tlsSpec(3, { tls: { issuerRef: { name: "ca-c", kind: "ClusterIssuer" } } });
  expect((await problems(spec))[0]?.rule).toBe("ClusterIssuer ca-c does not exist");
});

test("the error names the right kind if the ClusterIssuer of the spec is an Issuer", async () => {
  const spec = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "ClusterIssuer" } } });
  expect(await problems(spec)).toEqual([
    expect.objectContaining({
      path: "etcd:tls.issuerRef.kind",
      rule: "ClusterIssuer ca-a does not exist, but there is an Issuer of that name",
      fix: "Set etcd:tls.issuerRef.kind to Issuer",
    }),
  ]);
});

test("issuers of other names in other namespaces are not mentioned", async () => {
  const found = await problems(tlsSpec(), (world) => {
    issuers(world).clear();
    world.issuersElsewhere.push({ name: "another", namespace: "web" });
  });
  expect(found.map(({ rule }) => rule)).toEqual(["Issuer data/ca-a does not exist"]);
});

test("PetSets need their CustomResourceDefinition", async () => {
  const found = await problems(plainSpec(3, { workload: "PetSet" }), (world) =>
    world.served.delete("apps.k8s.appscode.com/v1 PetSet"),
  );
  expect(found).toEqual([expect.objectContaining({ path: "etcd:workload", value: "PetSet" })]);
});

test("an API server that does not answer is an error, not a problem of the config", async () => {
  const scenario = new Scenario(plainSpec());
  scenario.disturb([{ kind: "unreachable", choice: 10 }]);
  await expect(scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, plainSpec())))).rejects.toThrow(
    "ECONNREFUSED",
  );
});

test("an issuer of another API group is not checked", async () => {
  const issuerRef = { name: "vault", kind: "PCAIssuer", apiGroup: "awspca.cert-manager.io" };
  const spec = structuredClone(tlsSpec());
  spec.tls!.issuerRef = issuerRef;
  for (const certificate of spec.tls!.certificates) certificate.issuerRef = issuerRef;
  expect(await problems(spec)).toEqual([]);
});

test("every issuer that certificates name is checked once, under its own config path", async () => {
  const certificates = [{ alias: "peer", issuerRef: { name: "ca-peer", kind: "Issuer" } }];
  const spec = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, certificates } });
  expect(
    issuersOf(spec)
      .map(({ name }) => name)
      .sort(),
  ).toEqual(["ca-a", "ca-peer"]);
  const found = await problems(spec);
  expect(found.map(({ path }) => path)).toEqual(["etcd:tls.certificates[peer].issuerRef.name"]);
});

describe("the existing workload", () => {
  const live = async (change: (world: World) => void = () => {}) => {
    const scenario = await Scenario.settled(plainSpec(3));
    change(scenario.world);
    return scenario.world.workload!.live();
  };

  test("has no problems if this stack owns it", async () => {
    expect(checkOwnership(plainSpec(3), { owner: OWNER }, await live())).toEqual([]);
  });

  test("is refused if another stack owns it", async () => {
    const [problem] = checkOwnership(plainSpec(3), { owner: "organization/other/stack" }, await live());
    expect(problem).toMatchObject({ path: "etcd:name", value: "db" });
    expect(problem?.rule).toBe(`StatefulSet data/db already exists and belongs to ${OWNER}`);
  });

  test("is refused without an owner annotation", async () => {
    const unowned = { ...(await live()), annotations: {} };
    expect(checkOwnership(plainSpec(3), { owner: OWNER }, unowned)[0]?.rule).toContain("it has no owner annotation");
  });

  test("is refused if it has another number of members", async () => {
    const [problem] = checkOwnership(plainSpec(5), { owner: OWNER }, await live());
    expect(problem).toMatchObject({ path: "etcd:replicas", value: 5 });
    expect(problem?.rule).toContain("the running cluster has 3 members");
  });
});

describe("an issuer that the program itself creates", () => {
  const spec = tlsSpec(3, { rollout: { stepTimeout: "2m", issueTimeout: "10s" } });

  test("is awaited", async () => {
    const scenario = new Scenario(spec);
    const issuer = issuers(scenario.world).get("Issuer/ca-a")!;
    issuers(scenario.world).delete("Issuer/ca-a");
    scenario.world.timeline.after(5000, () => void issuers(scenario.world).set("Issuer/ca-a", issuer));
    const began = scenario.world.now();
    await scenario.faults.run((ports) => awaitPrerequisites(new Cluster(ports, spec)));
    expect(scenario.world.now() - began).toBeGreaterThanOrEqual(5000);
  });

  test("is awaited for at most `issueTimeout`", async () => {
    const scenario = new Scenario(spec);
    issuers(scenario.world).clear();
    await expect(scenario.faults.run((ports) => awaitPrerequisites(new Cluster(ports, spec)))).rejects.toThrow(
      "waited 10 s for the objects that this program creates for the cluster: Issuer data/ca-a does not exist",
    );
  });

  test("is missing only if it does not exist yet; an unusable issuer is a problem for the preview", async () => {
    const scenario = new Scenario(spec);
    const missing = () => scenario.faults.run((ports) => missingPrerequisites(new Cluster(ports, spec)));
    issuers(scenario.world).clear();
    expect(await missing()).toMatchObject([{ path: "etcd:tls.issuerRef.name", missing: true }]);
    scenario.world.certManager.addIssuer("Issuer", "ca-a", { type: "selfSigned" });
    expect(await missing()).toEqual([]);
  });
});

describe("hosts that the program itself creates", () => {
  const { spec } = parseHosts({ hosts: [{ name: "a", address: "10.0.0.1" }], rollout: { stepTimeout: "1m" } });

  /** The hosts answer after some time. Returns how long the wait was, and its progress. */
  async function wait(startMs: number): Promise<{ tookMs: number; progress: string[] }> {
    const { world, faults } = new Scenario(plainSpec());
    const [began, progress] = [world.now(), [] as string[]];
    await faults.run(async (ports) => {
      const ping = async () => {
        if (world.now() - began < startMs) throw new Failure("no-answer", "a: no connection\nb: no etcd");
        return undefined;
      };
      const report = override(ports.report, { progress: (line) => void progress.push(line) });
      await awaitPrerequisites(new Cluster({ clock: ports.clock, report, members: { ping } }, spec));
    });
    return { tookMs: world.now() - began, progress };
  }

  test("are awaited; the reason is reported once", async () => {
    const { tookMs, progress } = await wait(20_000);
    expect(tookMs).toBeGreaterThanOrEqual(20_000);
    expect(tookMs).toBeLessThan(30_000);
    expect(progress).toEqual(["waiting for the hosts that this program creates: a: no connection; b: no etcd"]);
  });

  test("are awaited for at most `stepTimeout`", () =>
    expect(wait(300_000)).rejects.toThrow(
      "waited 60 s for the hosts that this program creates: a: no connection; b: no etcd",
    ));
});
