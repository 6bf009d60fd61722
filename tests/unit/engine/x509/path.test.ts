import { chainsTo, firstEnding, refusedCas, withTrusted } from "../../../../engine/x509";
import { Authority } from "../../../simulation/world/pki";

const NOW = Date.parse("2030-01-01");
const until = (year: number) => ({ notAfter: new Date(`${year}-01-01`) });
const pem = (...all: { certificate: string }[]) => all.map(({ certificate }) => certificate).join("");
const [root, other] = [Authority.root("root", until(2040)), Authority.root("other", until(2035))];
const expired = Authority.root("expired", until(2029));
const mid = root.intermediate("mid", until(2032));
const cross = mid.renewed(until(2038), other);
const leaf = mid.issue("leaf");

test.each([
  ["the intermediate", pem(leaf, mid), pem(root), mid],
  ["the longer of two paths", pem(leaf, mid, cross), pem(root, other), other],
  ["the only trusted path", pem(leaf, cross, mid), pem(root), mid],
  ["the path that Go accepts", pem(leaf, mid.renewed({ digest: "sha1" }, root), mid), pem(root), mid],
  ["no certificate beside the path", pem(leaf, expired, mid, root), pem(expired, root), mid],
])("a chain ends with %s", (_, chain, bundle, first) => {
  expect(chainsTo(chain, bundle)).toBe(true);
  expect(String(firstEnding(chain, bundle, NOW))).toBe(first.certificate);
});

test("a CA with another key identifier is another CA", () => {
  const [old, same, next] = ["a", "a", "b"].map((subjectKeyId) => root.renewed({ subjectKeyId }).certificate);
  expect([withTrusted(same!, old, NOW), withTrusted(next!, old, NOW)]).toEqual([old, next]);
  expect(refusedCas(next!, old, NOW)).toEqual(["CN=root"]);
});

test("an expired certificate beside the CA does not count as refused", () => {
  expect(refusedCas(pem(root, expired), pem(root, expired), NOW)).toEqual([]);
  expect(refusedCas(pem(expired), pem(expired), NOW)).toEqual(["CN=expired"]);
});

test.each([
  [96, 49, "old"],
  [96, 47, "renewed"],
  [20, 6, "old"],
  [20, 4, "renewed"],
])("of a CA that lasts %i hours and has %i left, members get the %s certificate", (lasts, left, which) => {
  const at = (hours) => new Date(NOW + hours * 3_600_000);
  const old = root.renewed({ notBefore: at(left - lasts), notAfter: at(left) }).certificate;
  expect(withTrusted(root.certificate, old, NOW)).toBe(which === "old" ? old : root.certificate);
});
