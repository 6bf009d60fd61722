import { KubeAdapter, Memory } from "../../../../engine/adapters";
import type { RbacPermission } from "../../../../engine/ports";
import { FakeApiServer, failure, type SeenRequest } from "./fake-api-server";

const RULES = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
const ACCESS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

const right = (verb: string, resource: string, group = "", namespace: string | undefined = "db"): RbacPermission => ({
  verb,
  resource,
  group,
  namespace,
});

let api: FakeApiServer;
let kube: KubeAdapter;

beforeEach(async () => {
  api = new FakeApiServer();
  await api.start();
  kube = new KubeAdapter({ kubeconfig: api.kubeconfig });
});

afterEach(() => api.stop());

function allow(rules: object[], decide: (attributes: Record<string, string>) => boolean = () => false): void {
  api.on("POST", RULES, { body: { status: { resourceRules: rules, incomplete: false } } });
  api.on("POST", ACCESS, ({ body }: SeenRequest) => {
    const { spec } = body as { spec: { resourceAttributes: Record<string, string> } };
    return { body: { status: { allowed: decide(spec.resourceAttributes) } } };
  });
}

test("one request covers all rights that the namespace's rules list", async () => {
  allow([
    { verbs: ["get", "list"], apiGroups: [""], resources: ["pods", "secrets"] },
    { verbs: ["create"], apiGroups: ["*"], resources: ["pods/eviction"] },
  ]);
  const rights = [right("get", "pods"), right("list", "secrets"), right("create", "pods/eviction")];
  expect(await kube.missingPermissions(rights)).toEqual([]);
  expect(api.asked("POST", RULES)).toHaveLength(1);
  expect(api.asked("POST", ACCESS)).toEqual([]);
});

test("a right that was granted is not asked for again, also by another view; a missing one is", async () => {
  allow([{ verbs: ["get"], apiGroups: [""], resources: ["pods"] }]);
  const [granted, missing] = [right("get", "pods"), right("get", "secrets")];
  expect(await kube.missingPermissions([granted, missing])).toEqual([missing]);
  expect(await kube.remembering(new Memory()).missingPermissions([granted])).toEqual([]);
  expect(api.asked("POST", RULES)).toHaveLength(1);
  allow([{ verbs: ["get"], apiGroups: [""], resources: ["secrets"] }]);
  expect(await kube.missingPermissions([missing])).toEqual([]);
});

test.each([
  ["another verb", { verbs: ["get"], apiGroups: [""], resources: ["pods"] }],
  ["another group", { verbs: ["*"], apiGroups: ["apps"], resources: ["pods"] }],
  ["a subresource", { verbs: ["*"], apiGroups: [""], resources: ["pods/log"] }],
  ["single names", { verbs: ["*"], apiGroups: [""], resources: ["pods"], resourceNames: ["etcd-0"] }],
])("a rule for %s does not cover a right", async (_, rule) => {
  allow([rule]);
  expect(await kube.missingPermissions([right("delete", "pods")])).toEqual([right("delete", "pods")]);
});

test("a right that no rule lists may be allowed by another authorizer", async () => {
  allow([], ({ resource, subresource }) => resource === "pods" && subresource === "eviction");
  const rights = [right("create", "pods/eviction"), right("get", "pods")];
  expect(await kube.missingPermissions(rights)).toEqual([right("get", "pods")]);
});

test("a namespace's rules do not cover a right in the whole cluster", async () => {
  allow([{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }]);
  const wanted: RbacPermission = { verb: "get", group: "cert-manager.io", resource: "clusterissuers" };
  expect(await kube.missingPermissions([wanted, right("get", "pods")])).toEqual([wanted]);
  const attributes = { group: "cert-manager.io", resource: "clusterissuers", verb: "get" };
  expect(api.asked("POST", ACCESS)[0]?.body).toMatchObject({ spec: { resourceAttributes: attributes } });
});

test("a refused review is an error", async () => {
  api.on("POST", RULES, failure(401, "Unauthorized"));
  await expect(kube.missingPermissions([right("get", "pods")])).rejects.toThrow(/log in again/);
});
