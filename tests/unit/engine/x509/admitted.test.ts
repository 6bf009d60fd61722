import { certificateOf } from "../../../../config";
import { unadmitted } from "../../../../engine/x509/admitted";
import { tlsSpec } from "../../../simulation/world";
import { authority, issue } from "../../../simulation/world/leaves";

const spec = tlsSpec(3, {
  tls: { issuerRef: { name: "ca-a" }, client: { allowedNames: ["app.example.com", "10.0.0.7"] } },
});

test.each([
  ["client", { dnsNames: ["app.example.com"] }, true],
  ["client", { dnsNames: ["*.example.com"] }, true],
  ["client", { dnsNames: [], ipAddresses: ["10.0.0.7"] }, true],
  ["client", { dnsNames: ["a*.example.com"] }, false],
  ["client", { commonName: "app.example.com", dnsNames: ["other.example.org"] }, false],
  ["server", { dnsNames: ["other.example.org"] }, true],
  ["peer", { dnsNames: ["other.example.org"] }, true],
])("the %s certificate with %j is admitted: %s", (alias, names, isAdmitted) => {
  const { certificate } = issue(authority("ca-a"), names, 1, Date.now());
  expect(unadmitted(spec, certificateOf(spec.tls, alias), certificate) === undefined).toBe(isAdmitted);
});
