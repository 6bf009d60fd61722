import "./world/quick";
import { ALL, issuer, memory, Operator, RESTART } from "./advice/operator";
import { needMemory } from "./world/mistakes";
import { preview } from "./world/program";
import { ANY_NAME } from "./world/specs";

const OUTAGES = {
  "is not Ready": (issuers, name) => {
    const found = issuers.get(name);
    found.ready = false;
    return () => Object.assign(found, { ready: true });
  },
  "does not exist": (issuers, name) => {
    const found = issuers.get(name);
    issuers.delete(name);
    return () => issuers.set(name, found);
  },
};

async function running(config = {}, type = "vault") {
  const operator = new Operator(false);
  await operator.begin({ ...memory("1Gi"), ...config, tls: { ...(config.tls ?? issuer("ca-a").tls), ...ANY_NAME } });
  const { issuers } = operator.world.certManager;
  issuers.get("Issuer/ca-a").type = type;
  const stop = (how = "is not Ready", name = "ca-a") => OUTAGES[how](issuers, `Issuer/${name}`);
  return { operator, stop };
}

/** The program fails with these after the update. */
const outagesOf = ({ scenario }) => scenario.state.dynamic.outputs("membership").outages?.lines ?? [];
const previewOf = ({ scenario, spec }) => scenario.faults.run((ports) => preview(ports, spec, scenario.state));

describe.each(Object.keys(OUTAGES))("an issuer that %s", (how) => {
  const warning = expect.stringContaining(
    `etcd:tls.issuerRef.name: Issuer data/ca-a ${how}. No certificate is renewed`,
  );

  test.each([
    ["vault", ALL],
    ["ca", ["db-1"]],
    ["vault", []],
  ])("and is of the type %s lets a higher limit reach %j and the others", async (type, names) => {
    const { operator, stop } = await running({}, type);
    const resume = stop(how);
    needMemory(operator.world, names, "2Gi");
    const { preview: shown, warnings, planned, recorded } = await operator.succeeds(memory("4Gi"));
    for (const lines of [shown.warnings, warnings])
      expect(lines.filter((line) => line.includes(how))).toEqual([warning]);
    expect([planned, recorded].map((steps) => steps.filter((step) => !/restart|template|leader/.test(step)))).toEqual([
      [],
      [],
    ]);
    expect([operator.scenario.invariants.evictions.length, outagesOf(operator)]).toEqual([3, []]);
    resume();
    await operator.succeeds();
    expect(operator.scenario.invariants.evictions).toHaveLength(3);
    await operator.verify();
  });

  test("fails every update that has nothing to do, until it is back", async () => {
    const { operator, stop } = await running();
    const resume = stop(how);
    const { notes } = await previewOf(operator);
    expect(notes.filter((line) => /certificate/.test(line))).toEqual([
      warning,
      expect.stringMatching(/^unless it is renewed, the \w+ certificate expires on .* ETCD_OUTAGE_NEAR$/),
    ]);
    for (const _ of [1, 2]) {
      expect((await operator.succeeds()).preview.changed).toEqual(["membership"]);
      expect(outagesOf(operator)).toEqual([warning]);
    }
    resume();
    await operator.succeeds();
    await operator.verify();
  });

  test("leaves no early date in the outputs once it has renewed the certificates", async () => {
    const { operator, stop } = await running();
    const { scenario, world } = operator;
    const daysLeft = () =>
      (Date.parse(scenario.state.dynamic.outputs("membership").trustHoldsUntil) - world.now()) / 86_400_000;
    const resume = stop(how);
    world.passTime(55);
    await operator.succeeds();
    expect(daysLeft()).toBeCloseTo(35, 0);
    resume();
    world.passTime(10);
    await operator.succeeds();
    expect(daysLeft()).toBeGreaterThan(50);
    await operator.verify();
  });

  test("lets TLS go when all certificates have expired", async () => {
    const { operator, stop } = await running();
    stop(how);
    const { certificates } = operator.world.certManager;
    const unrenewed = [...certificates];
    certificates.clear();
    operator.world.passTime(100);
    for (const [name, certificate] of unrenewed) certificates.set(name, certificate);
    expect(await operator.fails()).toContain(`Issuer data/ca-a ${how}`);
    await operator.succeeds({ tls: undefined });
    await operator.verify();
  });
});

test.each([
  ["a rotation", { tls: { rotate: "1" } }],
  ["another name", { tls: { certificates: [{ alias: "server", dnsNames: ["example.org"] }] } }],
  ["one name less", { tls: { certificates: undefined } }],
  ["a new client", { tls: { clients: [{ name: "orders" }] } }],
])("%s is refused while the issuer is down, and the repair alone is accepted", async (_, edit) => {
  const before = {
    tls: { ...issuer("ca-a").tls, ...ANY_NAME, certificates: [{ alias: "server", uris: ["spiffe://db"] }] },
  };
  const { operator, stop } = await running(before);
  stop();
  needMemory(operator.world, ALL, "2Gi");
  expect(await operator.fails({ ...edit, ...memory("4Gi") })).toMatch(/^ETCD_CERTIFICATE_NOT_ISSUED: .* is not Ready/);
  expect(operator.scenario.invariants.evictions).toEqual([]);
  operator.edit({ tls: undefined });
  await operator.succeeds(before);
});

test("a repair does not wait for a renewal that hangs", async () => {
  const { operator, stop } = await running();
  const { certManager } = operator.world;
  stop();
  const unrenewed = [...certManager.certificates];
  certManager.certificates.clear();
  operator.world.passTime(80);
  for (const [name, certificate] of unrenewed) certManager.certificates.set(name, certificate);
  for (const [name] of unrenewed) certManager.renew(name);
  needMemory(operator.world, ALL, "2Gi");
  await operator.succeeds(memory("4Gi"));
  operator.scenario.checkReached(operator.spec);
  operator.scenario.verify();
});

test("the issuer of etcd:tls.issuer holds up no repair either", async () => {
  const { operator, stop } = await running({ tls: { issuer: {} } });
  stop("is not Ready", operator.spec.tls.issuerRef.name);
  needMemory(operator.world, ALL, "2Gi");
  expect((await operator.succeeds(memory("4Gi"))).warnings).toContainEqual(
    expect.stringMatching(/^etcd:tls.issuer: .* not Ready/),
  );
});

test("the old CA of an interrupted change stays during the outage, and goes when the issuer is back", async () => {
  const { operator, stop } = await running();
  operator.world.certManager.issuers.get("Issuer/ca-b").type = "vault";
  await operator.succeeds({ tls: { issuerRef: { name: "ca-b" }, pauseCAChange: true } });
  const resume = stop("is not Ready", "ca-b");
  needMemory(operator.world, ALL, "2Gi");
  await operator.succeeds(memory("4Gi"));
  const { recorded } = await operator.succeeds({ tls: { pauseCAChange: undefined }, ...RESTART });
  const drops = (steps) => steps.filter((step) => step.includes("CN=ca-a"));
  expect(drops(recorded)).toEqual([]);
  resume();
  expect((await previewOf(operator)).changed).toContain("trustBundle");
  expect(drops((await operator.succeeds()).recorded)).toHaveLength(1);
  await operator.verify();
});

test("neither a repair nor the alarm depends on the issuer that has signed the CA of etcd:tls.issuer", async () => {
  const { operator, stop } = await running({ tls: { issuer: { issuerRef: { name: "ca-b", kind: "Issuer" } } } });
  stop("does not exist", "ca-b");
  needMemory(operator.world, ALL, "2Gi");
  const warning = expect.stringContaining("Issuer data/ca-b does not exist. The CA is not renewed");
  expect((await operator.succeeds(memory("4Gi"))).warnings).toContainEqual(warning);
  await operator.succeeds();
  expect(outagesOf(operator)).toEqual([warning]);
});
