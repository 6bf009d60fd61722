import { parseSpec } from "../../../../config";

test("with qualified names, the exporter has only a common name: etcd would compare any other with its address", () => {
  const tls = { issuerRef: { name: "vault" }, qualifiedNamesOnly: true, certificates: [{ alias: "metrics-exporter" }] };
  const { spec } = parseSpec({ namespace: "shop", tls, monitoring: { tls: true } });
  expect(spec.tls!.certificates.find(({ alias }) => alias === "metrics-exporter")).toMatchObject({
    commonName: "metrics-exporter.shop.svc.cluster.local",
    dnsNames: [],
    ipAddresses: [],
  });
});
