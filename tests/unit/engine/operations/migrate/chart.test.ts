import { Cluster } from "../../../../../engine/cluster";
import { plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { preview } from "../../../../simulation/world/program";
import { Deployment } from "../../../../simulation/world/pulumi";

const migrate = { statefulSet: "old" };
const auth = { secretName: "root" };
const env = (values: object) => Object.entries(values).map(([name, value]) => ({ name: `ETCD_${name}`, value }));

function running(old = 3, oldCa?: string): Scenario {
  const scenario = new Scenario(plainSpec(3, { migrate }), { old, ...(oldCa && { oldCa }) });
  scenario.world.timeline.advance(30_000);
  return scenario;
}

function giveSecret({ world }: Scenario, name: string, values: Record<string, string>, type = "Opaque"): void {
  const data = Object.fromEntries(Object.entries(values).map(([k, v]) => [k, Buffer.from(v).toString("base64")]));
  world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata: { name }, type, data });
}

const giveRoot = (scenario: Scenario) =>
  giveSecret(scenario, "root", { username: "root", password: "pw" }, "kubernetes.io/basic-auth");

const shown = ({ faults, state }: Scenario, config: object) =>
  faults.run((ports) => preview(ports, plainSpec(3, { migrate, ...config }), state));

/** The config after the printed command. */
function following(notes: string[], config: object): object {
  const changed = structuredClone(config);
  for (const [, path, value] of notes.join(" ").matchAll(/--plaintext ([\w.]+)=([^\s`]+)/g)) {
    const keys = path.split(".");
    const section = keys.slice(0, -1).reduce((at, key) => Object.assign(at, { [key]: at[key] ?? {} })[key], changed);
    section[keys.at(-1)] = value;
  }
  return changed;
}

test("the printed command keeps the old settings, and leaves nothing to say", async () => {
  const scenario = running();
  giveRoot(scenario);
  giveSecret(scenario, "old-jwt", { "token.pem": "shared" });
  scenario.world.old!.volumes = [
    { name: "t", secret: { secretName: "old-jwt", items: [{ key: "token.pem", path: "k" }] } },
  ];
  const values = {
    QUOTA_BACKEND_BYTES: "4294967296",
    AUTO_COMPACTION_MODE: "revision",
    AUTO_COMPACTION_RETENTION: "1000",
    HEARTBEAT_INTERVAL: "500",
    AUTH_TOKEN: "jwt,priv-key=/certs/token/k,sign-method=HS256,ttl=10m",
  };
  const args = ["--election-timeout", "2500", "--max-request-bytes=10485760"];
  scenario.world.old!.containers = [
    { env: env(values), args, volumeMounts: [{ name: "t", mountPath: "/certs/token/" }] },
  ];
  const first = await shown(scenario, { auth });
  expect(first.warnings.join()).toContain("issue JWT tokens that the new members do not accept");
  const config = following(first.notes, { auth });
  expect(config).toEqual({
    auth: { ...auth, jwt: { secretName: "old-jwt", key: "token.pem", signMethod: "HS256", ttl: "10m" } },
    settings: {
      quota: "4Gi",
      autoCompaction: { mode: "revision", retention: "1000" },
      heartbeatInterval: "500ms",
      electionTimeout: "2500ms",
      maxRequestSize: "10Mi",
    },
  });
  const second = await shown(scenario, config);
  expect([second.warnings, second.notes.filter((note) => /to keep/i.test(note))]).toEqual([[], []]);
});

test("a value with shell syntax does not get into the command", async () => {
  const scenario = running();
  scenario.world.old!.containers = [{ env: env({ AUTO_COMPACTION_RETENTION: "1h;reboot", SNAPSHOT_COUNT: "5`id`" }) }];
  expect((await shown(scenario, {})).notes.join()).not.toContain("pulumi config");
});

describe("a StatefulSet of Helm", () => {
  const labels = (version: string) => ({
    "app.kubernetes.io/managed-by": "Helm",
    "app.kubernetes.io/instance": "gateway",
    "app.kubernetes.io/name": "etcd",
    "helm.sh/chart": `etcd-${version}`,
  });

  test("every preview has the command that keeps it, until that is done", async () => {
    const scenario = running();
    scenario.world.old!.labels = labels("10.7.3");
    const command =
      /annotate .* -l \S+managed-by=Helm,\S+instance=gateway,\S+name=etcd helm.sh\/resource-policy=keep`$/;
    expect((await scenario.once(plainSpec(3, { migrate }))).preview.warnings).toEqual([expect.stringMatching(command)]);
    expect((await shown(scenario, {})).warnings).toEqual([expect.stringMatching(command)]);
    scenario.world.old!.annotations = { "helm.sh/resource-policy": "keep" };
    expect((await shown(scenario, {})).warnings).toEqual([]);
  });

  test("the hook of newer charts is named, unless the old members leave at once", async () => {
    const scenario = running();
    scenario.world.old!.labels = labels("11.0.0");
    expect((await shown(scenario, {})).warnings.join()).toContain("--set preUpgradeJob.enabled=false");
    expect((await shown(scenario, { migrate: { ...migrate, removeOld: true } })).warnings).toEqual([]);
  });
});

describe("the advice of a refusal leads somewhere:", () => {
  test("old members with authentication", async () => {
    const scenario = running();
    scenario.world.etcdUser = { name: "root", password: "pw" };
    await expect(shown(scenario, {})).rejects.toThrow(/^etcd:auth.secretName: is required/);
    giveRoot(scenario);
    expect((await scenario.once(plainSpec(3, { migrate, auth }))).recorded).toContain("grow: promote db-2 to a voter");
  });

  test("old members with TLS between them, but not for clients", async () => {
    const scenario = running();
    for (const member of scenario.world.raft.members)
      member.peerUrls = [member.peerUrls[0]!.replace("http:", "https:")];
    jest.spyOn(Cluster.prototype, "members").mockResolvedValue(scenario.world.raft.members);
    await expect(shown(scenario, {})).rejects.toThrow(/TLS between members, but not for clients.*cannot be migrated/);
    jest.restoreAllMocks();
  });

  test.each([
    [{ env: env({ PEER_AUTO_TLS: "true", LISTEN_PEER_URLS: "https://0.0.0.0:2380" }) }],
    [{ args: ["--auto-tls", "--listen-client-urls=https://0.0.0.0:2379"] }],
  ])("old members that sign their own certificates, with and without etcd:tls: %j", async (container) => {
    const scenario = running();
    scenario.world.old!.containers = [container];
    for (const spec of [plainSpec(3, { migrate }), tlsSpec(3, { migrate })])
      await expect(scenario.once(spec)).rejects.toThrow(/auto-tls.*cannot be migrated: restore a snapshot/);
  });
});

describe("without a quorum, a preview says that first", () => {
  async function warnings({ faults, state, world }: Scenario, spec: object): Promise<string[]> {
    world.timeline.advance(30_000);
    const warn = jest.spyOn(Deployment.prototype, "declare");
    await faults.run((ports) => preview(ports, spec, state)).catch(() => {});
    const found = warn.mock.contexts[0].warnings;
    warn.mockRestore();
    return found;
  }

  test("if the old members are gone, also when it is refused", async () => {
    const scenario = running();
    await scenario.once(plainSpec(3, { migrate }));
    scenario.world.onOldStopped = () => {};
    scenario.world.old!.scale(0);
    const [first] = await warnings(scenario, plainSpec(3, { migrate: { ...migrate, removeOld: true } }));
    expect(first).toMatch(/^the cluster has no quorum.*StatefulSet old still vote.*roll the Helm release back/);
  });

  test.each([plainSpec(), tlsSpec()])("once, if two of three members are down: %#", async (spec) => {
    const scenario = await Scenario.settled(spec);
    expect(await warnings(scenario, spec)).toEqual([]);
    for (const member of scenario.world.raft.members.slice(1)) member.process = undefined;
    scenario.world.raft.changed();
    const found = await warnings(scenario, spec);
    expect(found[0]).toMatch(/^the cluster has no quorum, and accepts no writes: \d of 3 members are ready/);
    expect(found.filter((line) => line.includes("no quorum"))).toHaveLength(1);
  });
});
