import {
  describeChange,
  describeCreation,
  describeOnCluster,
  OVER_TLS,
  onScenario,
  type Scenario,
  type Step,
} from "./harness";
import { etcdctl } from "./harness/load/etcdctl";
import { toVersion, V3_5, V3_6, V3_7, withoutImages } from "./harness/operations/versions";

describeOnCluster("upgrades and downgrades of etcd", describeVersions, withoutImages);

function describeVersions() {
  const { step, current } = onScenario({ name: "versions", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
    // By default etcd 3.6 writes a snapshot after 10,000 entries, which would hide the entries of 3.5.
    await scenario.stack.set({ "etcd:extraArgs.snapshot-count": "100000" });
    // The upgrades also test how 3.5 and 3.6 stop with a dedicated HTTP port while streams are open.
    await scenario.stack.set({ "etcd:settings.httpPort": "2383", "etcd:pod.liveness": "leader" });
    await toVersion(scenario, V3_5);
  });

  describeCreation(`created with etcd ${V3_5}, TLS and a dedicated HTTP port`, step, current, "https");
  expectVersion(step, current, V3_5);

  // A member replays its log in batches of 1 MiB, and may write a snapshot after the first one.
  step("the members restart after 3 MB of writes, which puts entries of 3.5 late in the log", async () => {
    for (let write = 0; write < 30; write++) await etcdctl(current(), "https", "put", "padding", "x".repeat(100_000));
    await restart(current(), "on-3.5");
  });

  describeChange(`etcd ${V3_5} to ${V3_6}`, step, current, {
    ...OVER_TLS,
    name: "3.5 to 3.6",
    keepsStreams: true,
    edit: (scenario) => toVersion(scenario, V3_6),
    passes: 1,
    renewed: [],
    says: [`etcd ${V3_5} -> ${V3_6}`],
    plans: [{ kind: "version-settle", to: "3.6" }],
  });
  expectVersion(step, current, V3_6);

  // A member that replays an older cluster version takes it for a downgrade, and writes such an early snapshot.
  step("the members restart with 3.6", () => restart(current(), "on-3.6"));

  describeChange(`etcd ${V3_6} to ${V3_7}, which also closes the HTTP port`, step, current, {
    ...OVER_TLS,
    name: "3.6 to 3.7",
    keepsStreams: true,
    edit: async (scenario) => {
      await scenario.stack.unset("etcd:settings");
      await toVersion(scenario, V3_7);
    },
    passes: 1,
    renewed: [],
    says: [`etcd ${V3_6} -> ${V3_7}`],
    plans: [{ kind: "version-snapshot" }, { kind: "version-settle", to: "3.7" }],
  });
  expectVersion(step, current, V3_7);

  describeChange(`etcd ${V3_7} down to ${V3_6}`, step, current, {
    ...OVER_TLS,
    name: "3.7 down to 3.6",
    edit: (scenario) => toVersion(scenario, V3_6),
    passes: 1,
    renewed: [],
    says: [`etcd ${V3_7} -> ${V3_6}`],
    plans: [{ kind: "version-downgrade", to: "3.6" }],
  });
  expectVersion(step, current, V3_6);
}

async function restart({ stack }: Scenario, token: string): Promise<void> {
  await stack.set({ "etcd:rollout.restart": token });
  await stack.up({ skipPreview: true });
}

/** Checks the version of every member and of its data. */
function expectVersion(step: Step, current: () => Scenario, version: string): void {
  step(`every member runs etcd ${version}, and no downgrade is enabled`, async () => {
    const answer = await etcdctl(current(), "https", "endpoint", "status", "--write-out=json");
    const statuses = JSON.parse(answer) as {
      Status: { version: string; storageVersion?: string; downgradeInfo?: object };
    }[];
    expect(statuses.map(({ Status }) => Status.version)).toEqual([version, version, version]);
    for (const { Status } of statuses) expect(Status.downgradeInfo ?? {}).toEqual({});
    const data = version.startsWith("3.5") ? undefined : version.replace(/\d+$/, "0");
    expect(statuses.map(({ Status }) => Status.storageVersion)).toEqual([data, data, data]);
  });
}
