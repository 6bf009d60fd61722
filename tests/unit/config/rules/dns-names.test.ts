import { certificateOf, describeProblem, parseHosts, parseSpec } from "../../../../config";

const dnsNames = ["10.0.0.7", "10.0.0.7.example.org"];
const certificates = [{ alias: "server", dnsNames }];
const hosts = [{ name: "one", address: "10.0.0.1" }];
const about = ({ warnings }) => warnings.map(describeProblem).filter((line) => line.includes("dnsNames"));

test.each([
  ["tls.certificates[server]", () => parseSpec({ tls: { issuer: {}, certificates } })],
  ["tls.certificates[peer]", () => parseSpec({ tls: { ca: {}, certificates: [{ alias: "peer", dnsNames }] } })],
  ["tls.certificates[server]", () => parseHosts({ hosts, tls: { ca: {}, certificates } })],
])("an IP address in %s.dnsNames gets a warning", (path, parse) => {
  expect(about(parse())).toEqual([expect.stringContaining(`${path}.dnsNames = "10.0.0.7": is an IP address`)]);
  expect(about(parse())[0]).toContain("Move it to ipAddresses");
});

test("the certificate stays as it is", () => {
  const server = certificateOf(parseSpec({ tls: { issuer: {}, certificates } }).spec.tls, "server");
  expect(server.dnsNames).toContain("10.0.0.7");
  expect(server.ipAddresses).not.toContain("10.0.0.7");
});

test("an address that is also in ipAddresses only has to be removed", () => {
  const both = [{ ...certificates[0], ipAddresses: ["10.0.0.7"] }];
  expect(about(parseSpec({ tls: { issuer: {}, certificates: both } }))).toEqual([expect.stringContaining("Remove it")]);
});
