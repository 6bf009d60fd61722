import { KubeError } from "../../../../engine/adapters/kubernetes/error";
import { explainFailure } from "../../../../engine/checks/explain";
import { Cluster, DeadlineError } from "../../../../engine/cluster";
import { renderBackup, renderWriteJob } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { preview } from "../../../simulation/world/program";

const backup = { schedule: "@daily" };
const restart = { rollout: { restart: "1" } };
const limits = { limits: { cpu: "1", memory: "1Gi" } };
const refusal = (text: string) =>
  new KubeError({ server: "simulated", reason: "Forbidden", detail: `pods "db-dry-run" is forbidden: ${text}` });
const containersOf = ({ spec }) => [...(spec.initContainers ?? []), ...spec.containers];

function quota(pod) {
  if (containersOf(pod).every(({ resources }) => resources.limits)) return pod;
  throw refusal("failed quota: team: must specify limits.cpu");
}

const always = (text: string) => () => {
  throw refusal(text);
};

const injecting =
  (name: string, list = "containers") =>
  (pod) => ({ ...pod, spec: { ...pod.spec, [list]: [...(pod.spec[list] ?? []), { name }] } });

/** The warnings of a preview in a namespace that treats pods so. */
async function warnings(from, to, admit, served?: string): Promise<string[]> {
  const { faults, state, world } = from ? await Scenario.settled(from) : new Scenario(to);
  if (served) world.served.add(served);
  return faults.run(async (ports) => {
    const apply = async (object, options) => {
      expect(options).toEqual({ dryRun: true });
      return object.kind === "Pod" ? admit(object) : ports.kube.apply(object, options);
    };
    const kube = override(ports.kube, { missingPermissions: async () => [], apply });
    return (await preview({ ...ports, kube }, to, state)).warnings;
  });
}

describe("a quota that demands limits", () => {
  const text = /^etcd:namespace = "data": .*members' pods: failed quota: team.*etcd:resources/;

  test.each([
    ["a new cluster", undefined, plainSpec()],
    ["a restart", plainSpec(), plainSpec(3, restart)],
    ["more members", plainSpec(), plainSpec(5)],
    ["the restarts for a new CA", tlsSpec(), tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } })],
  ])("refuses %s", (_, from, to) => expect(warnings(from, to, quota)).rejects.toThrow(text));

  test("lets an update pass that makes no pod, or that adds the limits", async () => {
    expect(await warnings(plainSpec(), plainSpec(), quota)).toEqual([]);
    expect(await warnings(plainSpec(), plainSpec(3, { resources: limits }), quota)).toEqual([]);
  });

  test("is named for snapshots in every preview, until its advice is followed", async () => {
    const spec = plainSpec(3, { backup, resources: limits });
    expect((await warnings(spec, spec, quota)).join()).toMatch(
      /snapshots: failed quota: team.*etcd:jobs.resources.limits/,
    );
    const mended = plainSpec(3, { backup, resources: limits, jobs: { resources: limits } });
    expect((await warnings(spec, mended, quota)).join()).not.toContain("quota");
  });
});

test("a full quota refuses more members, but no restart", async () => {
  const full = always("exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3");
  expect(await warnings(plainSpec(), plainSpec(3, restart), full)).toEqual([]);
  await expect(warnings(plainSpec(), plainSpec(5), full)).rejects.toThrow("exceeded quota");
});

test.each([
  'violates PodSecurity "restricted:latest": privileged',
  "maximum cpu usage per Container is 1, but limit is 2",
])("%s refuses a restart", (text) =>
  expect(warnings(plainSpec(), plainSpec(3, restart), always(text))).rejects.toThrow(text),
);

test("another policy refuses a restart, and only warns if no member is stopped", async () => {
  const frozen = always("the namespace is frozen");
  await expect(warnings(plainSpec(), plainSpec(3, restart), frozen)).rejects.toThrow("the namespace is frozen");
  expect(await warnings(plainSpec(), plainSpec(5), frozen)).toEqual([expect.stringMatching(/dry run: the namespace/)]);
});

test("neither a policy against pods without a controller, nor a ServiceAccount that is yet to come, stops a restart", async () => {
  const owned = (pod) => (pod.metadata.ownerReferences?.[0].controller ? pod : always("no naked pods")());
  expect(await warnings(plainSpec(), plainSpec(3, restart), owned)).toEqual([]);
  const withAccount = plainSpec(3, { pod: { serviceAccountName: "db" } });
  expect(await warnings(plainSpec(), withAccount, always("error looking up service account data/db"))).toEqual([]);
});

describe("a mesh", () => {
  test.each([
    ["istio-proxy", "containers", "traffic.sidecar.istio.io/excludeInboundPorts"],
    ["linkerd-proxy", "initContainers", "config.linkerd.io/skip-inbound-ports"],
  ])("with %s in %s needs %s for TLS", async (name, list, key) => {
    const found = async (to) =>
      (await warnings(plainSpec(), to, injecting(name, list))).filter((w) => w.includes(name));
    await expect(found(tlsSpec())).rejects.toThrow(key);
    const skipping = tlsSpec(3, { rollout: { skipChecks: ["admission"] } });
    expect(await found(skipping)).toEqual([expect.stringContaining(key)]);
    expect(await found(tlsSpec(3, { pod: { annotations: { [key]: "2381, 2380" } } }))).toEqual([]);
    expect(await found(plainSpec(3, restart))).toEqual([]);
  });

  test("keeps Jobs from ending, unless its sidecar is a native one", async () => {
    const found = async (list: string) =>
      (await warnings(plainSpec(), plainSpec(3, { backup }), injecting("istio-proxy", list))).join();
    expect(await found("containers")).toContain('etcd:jobs.labels["sidecar.istio.io/inject"]');
    expect(await found("initContainers")).not.toContain("istio");
  });
});

test("all Jobs get the keys of `jobs`, but a restore stays where members run", () => {
  const [own, theirs] = [{ key: "backups" }, { key: "etcd" }];
  const jobs = { resources: limits, labels: { a: "b" }, annotations: { c: "d" }, priorityClassName: "low" };
  const spec = plainSpec(3, {
    backup,
    pod: { nodeSelector: { pool: "etcd" }, tolerations: [theirs] },
    jobs: { ...jobs, nodeSelector: { pool: "batch" }, tolerations: [own] },
  });
  const snapshot = renderBackup(spec)[0].spec.jobTemplate.spec.template;
  const restore = renderWriteJob(spec, { id: "1", from: "a", into: "b", scheme: "http", bump: "1" }).spec.template;
  for (const pod of [snapshot, restore]) {
    expect(pod.metadata).toMatchObject({ labels: jobs.labels, annotations: jobs.annotations });
    expect(pod.spec).toMatchObject({ priorityClassName: "low", tolerations: [theirs, own] });
    expect(containersOf(pod).filter(({ resources }) => resources.limits?.memory !== "1Gi")).toEqual([]);
  }
  expect([snapshot, restore].map((pod) => pod.spec.nodeSelector.pool)).toEqual(["batch", "etcd"]);
});

test.each([
  [2, "waited\nKubernetes cannot create the pod: newer"],
  [3, "waited"],
])("with %i of 3 pods, a deadline says: %j", async (count, expected) => {
  const event = (message: string, lastTimestamp: string, uid = "ours") => ({
    reason: "FailedCreate",
    involvedObject: { uid },
    message,
    lastTimestamp,
  });
  const kube = {
    workload: async () => ({ uid: "ours", replicas: 3 }),
    ping: async () => undefined,
    pods: async () => Array(count).fill({}),
    list: async () => [event("newer", "2026-02"), event("older", "2026-01"), event("foreign", "2026-03", "theirs")],
  };
  const failing = explainFailure(
    new Cluster({ kube }, plainSpec()),
    new DeadlineError("ETCD_MEMBER_NOT_READY", "waited"),
  );
  await expect(failing.then(({ message }) => message)).resolves.toBe(expected);
});

test("a preview names a member that is down and that the rest of a pass would wait for", async () => {
  const { faults, state } = await Scenario.settled(plainSpec());
  const spec = plainSpec(3, restart);
  const finished = await Scenario.settled(plainSpec());
  await finished.once(spec);
  const restarted = finished.world.pods[1].template.metadata.annotations;
  const stuck = (pod) => ({
    ...pod,
    ready: false,
    trouble: "Unschedulable",
    annotations: restarted,
  });
  const { warnings } = await faults.run((ports) => {
    const pods = async (of) => (await ports.kube.pods(of)).map((pod) => (pod.ordinal === 1 ? stuck(pod) : pod));
    return preview({ ...ports, kube: override(ports.kube, { pods }) }, spec, state);
  });
  expect(warnings).toEqual([expect.stringMatching(/^db-1 is down \(Unschedulable\), and no other member restarts/)]);
});

test.each([
  ["exceeded quota: team, requested: limits.memory=1Gi", /quota raised, or lower what it names in etcd:jobs.resources/],
  ["exceeded quota: team, requested: pods=1", /Have the quota raised\.?$/],
])("a quota without room for a Job: %s", async (text, advice) => {
  const admit = (pod) => (pod.spec.restartPolicy === "Never" ? always(text)() : pod);
  const said = await warnings(plainSpec(), plainSpec(3, { backup }), admit).then((all) => all.join(), String);
  expect(said).toMatch(advice);
});

test("a sidecar of any name in the pods of snapshots is named", async () => {
  const found = await warnings(plainSpec(), plainSpec(3, { backup }), injecting("vault-agent"));
  expect(found.filter((each) => each.includes("sidecar"))).toEqual([
    expect.stringMatching(/vault-agent.*etcd:jobs.labels/),
  ]);
});

describe("OpenShift", () => {
  const SCC = "security.openshift.io/v1 SecurityContextConstraints";
  const advice = "runAsUser, runAsGroup and fsGroup to null";
  const assigned = plainSpec(3, { pod: { securityContext: { runAsUser: null, runAsGroup: null, fsGroup: null } } });
  const restricted = (pod) =>
    pod.spec.securityContext.runAsUser
      ? always("unable to validate against any security context constraint: []")()
      : pod;
  const admittedFor = (subject: string) => (pod) => ({
    ...pod,
    metadata: { annotations: { "security.openshift.io/validated-scc-subject-type": subject } },
  });

  test.each([
    ["a new cluster", undefined],
    ["members that ran without them", assigned],
  ])("the default IDs for %s are refused, and an administrator is warned", async (_, from) => {
    await expect(warnings(from, plainSpec(), restricted, SCC)).rejects.toThrow(advice);
    expect(await warnings(from, plainSpec(), admittedFor("user"), SCC)).toEqual([expect.stringContaining(advice)]);
  });

  test("nothing is said once either advice is followed, or elsewhere", async () => {
    expect(await warnings(undefined, assigned, restricted, SCC)).toEqual([]);
    expect(await warnings(undefined, plainSpec(), admittedFor("serviceaccount"), SCC)).toEqual([]);
    expect(await warnings(undefined, plainSpec(), (pod) => pod)).toEqual([]);
  });

  test("members that run with the default IDs can be restarted, and refused Jobs get the advice", async () => {
    expect(await warnings(plainSpec(), plainSpec(3, restart), admittedFor("user"), SCC)).toEqual([]);
    const found = await warnings(plainSpec(), plainSpec(3, { ...restart, backup }), restricted, SCC);
    expect(found.find((each) => each.includes("restore snapshots"))).toContain(advice);
  });
});

test.each([
  ["admission", always("violates PodSecurity")],
  ["features", (pod) => ({ ...pod, spec: { ...pod.spec, ofTheFuture: undefined } })],
])("`%s` turns the refusal of a new cluster or a restart into one warning", async (name, admit) => {
  const pod = { spec: { ofTheFuture: 1 } };
  for (const from of [undefined, plainSpec()]) {
    await expect(warnings(from, plainSpec(3, { pod }), admit)).rejects.toThrow(`add \`${name}\` to`);
    const skipping = plainSpec(3, { pod, rollout: { skipChecks: [name] } });
    expect(await warnings(from, skipping, admit)).toEqual([expect.stringContaining(`has \`${name}\``)]);
  }
});
