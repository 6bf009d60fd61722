import { walkText } from "../../../../commands/synth/instructions";
import { planRestarts, type WalkStage } from "../../../../commands/synth/walk";
import type { EtcdSpec } from "../../../../config";
import { allObjects, settledObjects } from "../../../../construct/objects";
import { recordedText } from "../../../../engine/plan";
import { trustRevision } from "../../../../manifests";
import { givenSpec, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";

const ca = (name: string) => authority(name).certificate;
const other = (name: string) => tlsSpec(3, { tls: { issuerRef: { name, kind: "Issuer" } } });
const STABLE = { service: { stablePeers: true } };
const rotated = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, rotate: "1" } });

/** Steps that an update does by itself, without a line in its plan. */
const UNPLANNED = /^(wait until every Certificate is Ready|write the new certificates|copy Secret)/;

const stepsOf = (stages: WalkStage[]) =>
  stages
    .flatMap(({ before, after }) => [...before, ...after].map(recordedText))
    .filter((step) => !UNPLANNED.test(step));

/** The lines of a preview that are work for people: applying the objects does the others. */
const isWork = (line: string) => !/^trust bundle:|^ask |: set the member template/.test(line);

/** Which member leads depends on the election, so names do not count. */
const anonymous = (lines: string[]) => lines.map((line) => line.replace(/db-\d/g, "db-N"));

test.each<[string, EtcdSpec, EtcdSpec, { from?: string; to?: string }, string[]]>([
  ["TLS is added", plainSpec(), tlsSpec(), { to: "ca-a" }, ["1-certificates", "2-bridge", "3-tls"]],
  ["TLS is removed", tlsSpec(), plainSpec(), { from: "ca-a" }, ["1-bridge", "2-plain", "3-settled"]],
  [
    "an issuer with another CA",
    tlsSpec(),
    other("ca-b"),
    { from: "ca-a", to: "ca-b" },
    ["1-widen", "2-certificates", "3-settle", "4-settled"],
  ],
  [
    "other names in a certificate",
    tlsSpec(),
    tlsSpec(3, {
      tls: {
        issuerRef: { name: "ca-a", kind: "Issuer" },
        certificates: [{ alias: "server", dnsNames: ["a.example"] }],
      },
    }),
    { from: "ca-a", to: "ca-a" },
    ["1-certificates"],
  ],
  [
    "a flag",
    tlsSpec(),
    tlsSpec(3, { extraArgs: { "snapshot-count": 5000 } }),
    { from: "ca-a", to: "ca-a" },
    ["1-restart"],
  ],
  ["another minor release", plainSpec(3, { version: "3.6.17" }), plainSpec(3, { version: "3.7.3" }), {}, ["1-restart"]],
  ["stable peers", plainSpec(), plainSpec(3, STABLE), {}, ["1-peers"]],
  ["stable peers with TLS", tlsSpec(), tlsSpec(3, STABLE), { from: "ca-a", to: "ca-a" }, ["1-certificates", "2-peers"]],
  ["no stable peers", tlsSpec(3, STABLE), tlsSpec(), { from: "ca-a", to: "ca-a" }, ["1-certificates"]],
  ["a rotation", tlsSpec(), rotated, { from: "ca-a", to: "ca-a" }, ["1-certificates"]],
  [
    "Secrets that somebody else maintains",
    tlsSpec(),
    givenSpec(),
    { from: "ca-a", to: "given" },
    ["1-trust", "2-widen", "3-settle", "4-settled"],
  ],
  ["nothing", tlsSpec(), tlsSpec(), { from: "ca-a", to: "ca-a" }, []],
])("%s: the stages have the steps of the preview, in its order", async (_, from, to, names, folders) => {
  const cas = { from: names.from && ca(names.from), to: names.to && ca(names.to) };
  const { stages } = await planRestarts(from, to, cas);
  expect(stages.map(({ folder }) => folder)).toEqual(folders);
  const scenario = await Scenario.settled(from);
  const { planned } = await scenario.once(to);
  expect(anonymous(stepsOf(stages))).toEqual(anonymous(planned.filter(isWork)));
  if (stages.length > 0) expect(stages.at(-1)!.objects).toEqual(allObjects(to, settledObjects(to, cas.to)));
});

test("the leader is restarted last, after another member has taken over", async () => {
  const { stages } = await planRestarts(tlsSpec(), plainSpec(), { from: ca("ca-a"), to: undefined });
  const [bridge] = stages;
  expect(bridge!.before.map(recordedText)).toEqual(["pass 1/2: register the peer URLs of db-2: http and https"]);
  expect(bridge!.after.map(recordedText).filter((step) => /restart|leader/.test(step))).toEqual([
    "pass 1/2: restart db-2",
    "pass 1/2: restart db-1",
    "pass 1/2: move leadership from db-0 to db-2",
    "pass 1/2: restart db-0",
  ]);
});

test("has the notes of the preview, except on the leader", async () => {
  const unknown = { from: undefined, to: undefined };
  const [one, three] = [1, 3].map((replicas) => planRestarts(plainSpec(replicas), tlsSpec(replicas), unknown));
  expect((await one!).notes).toEqual([
    "one member: reads and writes pause briefly while it restarts",
    "leases cannot be renewed while writes pause, so clients can lose their locks",
  ]);
  expect((await three!).notes).toEqual([]);
});

test("while members are restarted, the trust bundle keeps what they have mounted", async () => {
  const cas = { from: ca("ca-a"), to: ca("ca-b") };
  const { stages } = await planRestarts(tlsSpec(), other("ca-b"), cas);
  const keys = stages.map(({ objects }) => {
    const bundle = objects.find(({ metadata }) => metadata.name === "db-trust-bundle");
    return Object.keys(bundle!.data as object).filter((key) => key !== "ca.crt");
  });
  const [old, both, next] = [cas.from, `${cas.from}\n${cas.to}`, cas.to].map(
    (pem) => `members-${trustRevision(pem)}.crt`,
  );
  expect(keys.map((each) => [...each].sort())).toEqual(
    [[old, both], [old, both], [old, both, next], [next]].map((each) => [...each].sort()),
  );
});

describe("with a declared application", () => {
  const declared = (name: string, more = {}): EtcdSpec =>
    tlsSpec(3, {
      tls: { issuerRef: { name, kind: "Issuer" }, clients: [{ name: "shop", restart: ["deployment/shop"] }], ...more },
    });
  const cas = { from: ca("ca-a"), to: ca("ca-b") };

  test("members keep their old server certificate until it has restarted with its new one", async () => {
    const walk = await planRestarts(declared("ca-a"), declared("ca-b"), cas);
    const others = (steps: WalkStage["after"]): string[] =>
      steps.map(({ kind }) => kind).filter((kind) => !["restart", "move-leader"].includes(kind));
    const applied = (objects: unknown): string =>
      JSON.stringify(objects).includes("db-server-held") ? "apply with the copy" : "apply";
    expect(
      walk.stages.map(({ folder, before, objects, after }) => [
        folder,
        ...others(before),
        applied(objects),
        ...others(after),
      ]),
    ).toEqual([
      ["1-trust", "apply", "hold-server"],
      ["2-widen", "apply with the copy"],
      [
        "3-certificates",
        "apply with the copy",
        "await-certificates",
        "restart-application",
        "release-server",
        "await-serving",
      ],
      ["4-settle", "apply", "drop-held"],
      ["5-settled", "apply"],
    ]);
    expect(walkText(walk)).toMatch(/of Secret db-server-cert.*rollout restart.*delete secret db-server-held/s);
  });

  test("a further trusted CA does not restart it", async () => {
    const to = declared("ca-a", { trustedCAs: [{ pem: cas.to }] });
    const { stages } = await planRestarts(declared("ca-a"), to, { ...cas, to: cas.from + cas.to });
    expect(stepsOf(stages).join()).not.toMatch(/held|application/);
  });

  test("the pause is refused on either side, and without a walk", async () => {
    const paused = declared("ca-b", { pauseCAChange: true });
    const refusal = /tls.pauseCAChange.*moved to pulumi-etcd-update/s;
    await expect(planRestarts(declared("ca-a"), paused, cas)).rejects.toThrow(refusal);
    await expect(planRestarts(paused, declared("ca-b"), cas)).rejects.toThrow(refusal);
    expect(() => settledObjects(paused, cas.to)).toThrow(refusal);
  });
});

test("the leadership goes to the member that restarted first, and registrations keep the Service", async () => {
  const walk = await planRestarts(plainSpec(3, STABLE), tlsSpec(3, STABLE), { from: undefined, to: ca("ca-a") });
  expect(stepsOf(walk.stages).filter((step) => step.includes("leadership"))).toEqual([
    "pass 1/2: move leadership from db-0 to db-2",
    "pass 2/2: move leadership from db-2 to db-1",
  ]);
  const [service, pod] = ["db-0-peer", "db-0.db-pods"].map((host) => `${host}.data.svc.cluster.local:2380`);
  expect(walkText(walk)).toContain(`--peer-urls=http://${service},https://${service},http://${pod},https://${pod}`);
});
