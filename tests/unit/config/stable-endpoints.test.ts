import { diffSpecs, endpointsOf, parseSpec } from "../../../config";

test("service.stableEndpoints takes the pods out of the endpoints, and changes no certificate", () => {
  const [before, after] = [false, true].map(
    (stableEndpoints) => parseSpec({ namespace: "shop", tls: { issuer: {} }, service: { stableEndpoints } }).spec,
  );
  expect(endpointsOf(before)).toHaveLength(4);
  expect(endpointsOf(after)).toEqual(["https://etcd.shop.svc.cluster.local:2379"]);
  expect(diffSpecs(before, after).map(({ path }) => path)).toEqual([expect.stringMatching(/^service/)]);
});
