import {
  canonicalIp,
  durationSeconds,
  isCertificateDnsName,
  isCidr,
  isEmail,
  isUri,
  quantityValue,
} from "../../../config/formats";

test.each([
  ["2160h", 7_776_000],
  ["1h30m", 5400],
  ["1.5h", 5400],
  ["300ms", 0.3],
  ["2160h0m0s", 7_776_000],
  ["1h2m3s", 3723],
  ["1500ms", 1.5],
  ["9999999h", 35_999_996_400],
  ["0", undefined],
  [".5s", undefined],
  ["5.s", undefined],
  ["90d", undefined],
  ["90", undefined],
  ["-1h", undefined],
  ["", undefined],
])("Go duration %j", (text, seconds) => {
  expect(durationSeconds(text)).toBe(seconds);
});

test.each([
  ["8Gi", 8 * 1024 ** 3],
  ["500m", 0.5],
  ["1k", 1000],
  ["1e3", 1000],
  ["2E", 2e18],
  [".5", 0.5],
  ["8GB", undefined],
  ["8 Gi", undefined],
  ["-1", undefined],
  ["", undefined],
])("quantity %j", (text, value) => {
  expect(quantityValue(text)).toBe(value);
});

test.each([
  ["10.32.0.1", "10.32.0.1"],
  ["0:0:0:0:0:0:0:1", "::1"],
  ["FD00::1", "fd00::1"],
  ["10.32.1", undefined],
  ["010.0.0.1", undefined],
  ["::1%eth0", undefined],
  ["localhost", undefined],
])("IP %j", (text, address) => {
  expect(canonicalIp(text)).toBe(address);
});

test.each([
  ["*.example.org", true],
  ["example", true],
  ["*", false],
  ["a..b", false],
  ["-a.org", false],
])("DNS name %j", (text, valid) => {
  expect(isCertificateDnsName(text)).toBe(valid);
});

test("URIs and e-mail addresses", () => {
  expect(["spiffe://cluster.local/ns/etcd", "urn:x:y", "/x", "http://a b"].map(isUri)).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(["a@b.org", "a@b", "a@", "a b@c", "<a@b>", ".a@b"].map(isEmail)).toEqual([
    true,
    true,
    false,
    false,
    false,
    false,
  ]);
});

test.each([
  ["10.0.0.0/8", true],
  ["fd00::/64", true],
  ["0.0.0.0/0", true],
  ["10.0.0.0/33", false],
  ["10.0.0.0", false],
  ["10.0.0.0/", false],
  ["10.0.0.0/8/8", false],
  ["example.org/8", false],
])("range of addresses %j", (text, valid) => {
  expect(isCidr(text)).toBe(valid);
});
