import { certificateOf, diffSpecs, endpointsOf, parseSpec } from "../../config";
import { refusals } from "../../config/change/refusals";
import { renderMemberServices } from "../../manifests";

const service = { stableEndpoints: true };
const tls = { issuer: {} };
const specOf = (config) => parseSpec({ namespace: "shop", tls, ...config }).spec;
const hostsOf = (spec) => endpointsOf(spec).map((url) => new URL(url).hostname);

test("the endpoints name Services, which stay inside although the cluster has a load balancer", () => {
  const spec = specOf({ service: { ...service, type: "LoadBalancer", annotations: { hostname: "db.example.org" } } });
  expect(hostsOf(spec)).toEqual(["etcd", "etcd-0", "etcd-1", "etcd-2"].map((name) => `${name}.shop.svc.cluster.local`));
  const found = renderMemberServices(spec).map(({ metadata, spec }) => [
    metadata.name,
    spec.type,
    metadata.annotations.hostname,
  ]);
  expect(found).toEqual(["etcd-0", "etcd-1", "etcd-2"].map((name) => [name, "ClusterIP", undefined]));
});

test.each([false, true])(
  "only the server certificate has their names, also of members that leave (qualified: %s)",
  (qualifiedNamesOnly) => {
    const [before, after] = [{}, service].map((service) =>
      specOf({ service, tls: { issuerRef: { kind: "Issuer", name: "ca" }, qualifiedNamesOnly } }),
    );
    expect(certificateOf(after.tls, "server").dnsNames).toEqual(
      expect.arrayContaining(hostsOf(specOf({ service, replicas: 7 }))),
    );
    expect(certificateOf(after.tls, "peer")).toEqual(certificateOf(before.tls, "peer"));
  },
);

test.each([
  [{}, []],
  [{ replicas: 5 }, ["etcd:service.stableEndpoints"]],
  [{ tls: { ...tls, rotate: "1" } }, ["etcd:service.stableEndpoints"]],
  [{ tls: { ...tls, minVersion: "TLS1.3" } }, ["etcd:service.stableEndpoints"]],
  [{ tls: { ...tls, pauseCAChange: true } }, ["etcd:service.stableEndpoints"]],
])("turning it on together with %j is refused for %j", (config, paths) => {
  const [old, next] = [specOf({}), specOf({ service, ...config })];
  expect([...refusals(old, next, diffSpecs(old, next))].map(({ path }) => path)).toEqual(paths);
});
