import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { type EtcdSpec, parseSpec } from "../../../../config";
import { checkPrerequisites } from "../../../../engine/checks";
import { MANIFEST, neededPermissions } from "../../../../engine/checks/permissions";
import { Refusal } from "../../../../engine/cluster";
import { Cluster } from "../../../../engine/cluster/cluster";
import type { RbacPermission } from "../../../../engine/ports";
import { repairPermissions } from "../../../../engine/repair/evidence";
import { previewTrust } from "../../../../engine/update";
import { givenSpec, OWNER, ownCaSpec, plainSpec, Scenario, tlsSpec, type World } from "../../../simulation/world";

interface Manifest {
  kind: string;
  rules?: { apiGroups: string[]; resources: string[]; verbs: string[] }[];
}

const path = join(__dirname, "../../../..", MANIFEST);
const objects = parseAllDocuments(readFileSync(path, "utf8")).map((document) => document.toJS() as Manifest);

/**
 * Rights in the manifest that no check asks for: they add details to errors or previews, write Events, or only programs with an
 * explicit provider need them.
 */
const OPTIONAL = [
  "ClusterRole get placementpolicies.apps.k8s.appscode.com",
  "ClusterRole get nodes",
  "ClusterRole list nodes",
  "Role list resourcequotas",
  "Role create pods",
  "Role watch pods",
  // Without it, the error has the command that deletes a denied request.
  "Role delete certificaterequests.cert-manager.io",
  "Role list events",
  "Role create events",
  "ClusterRole list issuers.cert-manager.io",
  "ClusterRole get namespaces",
  "ClusterRole list persistentvolumes",
  "ClusterRole get storageclasses.storage.k8s.io",
  "ClusterRole list storageclasses.storage.k8s.io",
];

const written = objects.flatMap(({ kind, rules = [] }) =>
  rules.flatMap(({ apiGroups, resources, verbs }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((resource) => verbs.map((verb) => `${kind} ${verb} ${nameOf(group, resource)}`)),
    ),
  ),
);

function nameOf(group: string, resource: string): string {
  return group ? `${resource}.${group}` : resource;
}

function asWritten({ group, resource, verb, namespace }: RbacPermission): string {
  return `${namespace === undefined ? "ClusterRole" : "Role"} ${verb} ${nameOf(group, resource)}`;
}

const issuer = (kind: string) => ({ tls: { issuerRef: { kind, name: "ca" } } });
const specs = [
  { workload: { kind: "StatefulSet" }, ...issuer("Issuer") },
  { workload: { kind: "PetSet" }, ...issuer("ClusterIssuer") },
  { tls: { issuer: {} } },
  { tls: { ca: {}, clients: [{ name: "a", restart: ["deployment/a", "statefulset/a", "daemonset/a"] }] } },
  { tls: { secrets: { server: "a", peer: "b", client: "c" } } },
  { networkPolicy: {}, monitoring: { podMonitor: {}, rules: {} }, backup: { schedule: "@daily", before: true } },
  { rollout: { replace: "etcd-1" } },
  {},
].map((config) => parseSpec({ createNamespace: false, ...config }).spec);

test("the manifest has exactly the rights that the preview checks", () => {
  const asked = new Set(
    specs.flatMap((spec) => [...neededPermissions(spec), ...repairPermissions(spec)]).map(asWritten),
  );
  expect([...written].sort()).toEqual([...asked, ...OPTIONAL].sort());
});

test("creating the namespace needs rights in the whole cluster", () => {
  const spec = parseSpec({}).spec;
  expect(neededPermissions(spec)).toContainEqual({ group: "", resource: "namespaces", verb: "create" });
});

test("without TLS, no rights on Secrets or cert-manager's objects are needed", () => {
  const asked = neededPermissions(parseSpec({}).spec);
  expect(asked.filter(({ group, resource }) => group === "cert-manager.io" || resource === "secrets")).toEqual([]);
});

function forbidding(...rights: string[]) {
  return (world: World) => {
    for (const right of rights) world.forbidden.add(right);
  };
}

test("one problem names all missing rights, with the verbs of one resource together", async () => {
  const scenario = new Scenario(tlsSpec());
  forbidding("create pods/eviction", "get secrets", "delete secrets")(scenario.world);
  const found = await scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, tlsSpec())));
  expect(found).toHaveLength(1);
  expect(found[0]).toMatchObject({
    path: "etcd:namespace",
    rule: expect.stringMatching(/may not create pods\/eviction; get, delete secrets$/),
    fix: expect.stringContaining("stacks/rbac.yaml"),
  });
});

test("the problem says if a right is needed in the whole cluster", async () => {
  const spec = tlsSpec(3, { createNamespace: true });
  const scenario = new Scenario(spec);
  forbidding("create namespaces")(scenario.world);
  const [problem] = await scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, spec)));
  expect(problem?.rule).toMatch(/may not create namespaces in the whole cluster$/);
});

test("rights that the spec does not need may be missing", async () => {
  const scenario = new Scenario(plainSpec());
  forbidding("get secrets", "create petsets", "update certificates/status")(scenario.world);
  expect(await scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, plainSpec())))).toEqual([]);
});

test("removing TLS needs the rights of TLS", async () => {
  const scenario = new Scenario(tlsSpec());
  forbidding("delete secrets", "update certificates/status")(scenario.world);
  const [problem] = await scenario.faults.run((ports) =>
    checkPrerequisites(new Cluster(ports, plainSpec()), tlsSpec()),
  );
  expect(problem?.rule).toMatch(/may not delete secrets; update certificates\.cert-manager\.io\/status$/);
});

describe("other sources of certificates than cert-manager", () => {
  const sources: [string, EtcdSpec][] = [
    ["the cluster's own CA", ownCaSpec()],
    ["existing Secrets", givenSpec()],
  ];

  test.each(sources)("%s: the rights to write Secrets are needed, and none on cert-manager's objects", (_, spec) => {
    const asked = neededPermissions(spec);
    const verbs = asked.filter(({ resource }) => resource === "secrets").map(({ verb }) => verb);
    expect(verbs).toEqual(["get", "list", "delete", "create", "patch"]);
    expect(asked.filter(({ group }) => group === "cert-manager.io")).toEqual([]);
  });

  test.each(sources)("%s: an update is refused without the right to write Secrets", async (_, spec) => {
    const scenario = new Scenario(spec);
    forbidding("patch secrets")(scenario.world);
    await expect(scenario.once(spec)).rejects.toThrow(/may not patch secrets/);
  });

  test("a change of the source needs the rights of both sources", async () => {
    const scenario = new Scenario(tlsSpec());
    forbidding("delete certificates", "create secrets")(scenario.world);
    const missing = async (next: EtcdSpec, former: EtcdSpec) => {
      const found = await scenario.faults.run((ports) => checkPrerequisites(new Cluster(ports, next), former));
      return found.map(({ rule }) => rule.split(" may not ")[1]);
    };
    expect(await missing(ownCaSpec(), tlsSpec())).toEqual(["create secrets; delete certificates.cert-manager.io"]);
    expect(await missing(tlsSpec(), ownCaSpec())).toEqual(["delete certificates.cert-manager.io; create secrets"]);
  });

  test("placeholders for Secrets of other names need the right to write Secrets, which is checked before any change", async () => {
    const scenario = await Scenario.settled(tlsSpec());
    forbidding("create secrets")(scenario.world);
    const certificates = [{ alias: "peer", secretName: "peers" }];
    const spec = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" }, certificates } });
    await expect(scenario.once(spec)).rejects.toThrow(/may not create secrets/);
    scenario.verify();
    // With the same CA, no placeholders are needed.
    const named = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, certificates } });
    await scenario.once(named);
    scenario.checkReached(named);
    scenario.verify();
  });
});

test("the preview of the trust bundle, which runs first, is refused as well", async () => {
  const scenario = new Scenario(tlsSpec());
  forbidding("patch configmaps")(scenario.world);
  const preview = scenario.faults.run((ports) => previewTrust(ports, { spec: tlsSpec(), owner: OWNER }));
  await expect(preview).rejects.toThrow(Refusal);
  await expect(preview).rejects.toThrow(/may not patch configmaps/);
});

test("the manifest for a second namespace changes no object of the first", () => {
  const [, command] = /^# +(sed .*) \| kubectl/m.exec(readFileSync(path, "utf8"));
  const objectsFor = (namespace: string) => {
    const text = execSync(command.replace("orders", namespace), { cwd: join(path, "../.."), encoding: "utf8" });
    return parseAllDocuments(text).map((document) => document.toJS());
  };
  const idOf = ({ kind, metadata }) => [kind, metadata.namespace, metadata.name].join();
  const [first, second] = [objectsFor("first"), objectsFor("second")];
  const shared = second.filter((object) => first.some((other) => idOf(other) === idOf(object)));
  expect(shared.map(({ kind }) => kind)).toEqual(["ClusterRole"]);
  expect(first).toContainEqual(shared[0]);
});
