import { certificatesOf, isValidFor } from "../../../../engine/x509";
import { authority, issue } from "../../../simulation/world/leaves";

test.each([
  [{ dnsNames: ["etcd-0.pods.example"] }, "etcd-0.pods.example", true],
  [{ dnsNames: ["ETCD-0.pods.example"] }, "etcd-0.Pods.example.", true],
  [{ dnsNames: ["*.pods.example"] }, "etcd-0.pods.example", true],
  [{ dnsNames: ["*.local"] }, "etcd.local", true],
  [{ ipAddresses: ["10.0.0.7"] }, "10.0.0.7", true],
  [{ dnsNames: ["etcd-*.pods.example"] }, "etcd-0.pods.example", false],
  [{ dnsNames: ["*-0.pods.example"] }, "etcd-0.pods.example", false],
  [{ dnsNames: ["*.example"] }, "etcd-0.pods.example", false],
  [{ dnsNames: ["*.pods.example"] }, "pods.example", false],
  [{ dnsNames: ["etcd-0.*.example"] }, "etcd-0.pods.example", false],
  [{ dnsNames: ["10.0.0.7"] }, "10.0.0.7", false],
  [{ commonName: "etcd.example", ipAddresses: ["10.0.0.7"] }, "etcd.example", false],
])("as in Go, a certificate with %j is valid for %s: %s", (names, host, isValid) => {
  const { certificate } = issue(authority("ca-a"), { dnsNames: [], ...names }, 1, Date.now());
  expect(isValidFor(certificatesOf(certificate)[0], host)).toBe(isValid);
});
