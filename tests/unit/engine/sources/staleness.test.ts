import { staleness } from "../../../../engine/sources/reissue";
import { tlsSpec } from "../../../simulation/world";
import { Authority } from "../../../simulation/world/pki";

const DAY = 86_400_000;
const NOW = Date.parse("2026-06-01T00:00:00Z");
const ca = Authority.root("ca");
const asked = tlsSpec().tls!.certificates[0]!;

function judged(fromDays: number, toDays: number): string | undefined {
  const validity = { notBefore: new Date(NOW + fromDays * DAY), notAfter: new Date(NOW + toDays * DAY) };
  const material = ca.issue("leaf", { ...validity, names: asked, encoding: asked.privateKey.encoding });
  return staleness(material, asked, ca.certificate, NOW);
}

test("a valid leaf is kept", () => {
  expect(judged(-10, 80)).toBeUndefined();
});

test("an expired leaf is reissued", () => {
  expect(judged(-91, -1)).toMatch(/^it expired on /);
});

test("a leaf whose renewal is overdue is reissued", () => {
  expect(judged(-80, 10)).toMatch(/was not renewed in time/);
});

test("a leaf that is not valid yet is reissued, because cert-manager keeps it", () => {
  expect(judged(1, 91)).toMatch(/is not valid before/);
});

test("clocks that differ by a minute are no reason to reissue a leaf", () => {
  expect(judged(1 / 1440, 90)).toBeUndefined();
});

test("a leaf that is valid longer than its CA is reissued once the CA has expired", () => {
  const ended = Authority.root("ended", { notBefore: new Date(NOW - 90 * DAY), notAfter: new Date(NOW - DAY) });
  const validity = { notBefore: new Date(NOW - 10 * DAY), notAfter: new Date(NOW + 80 * DAY) };
  const material = ended.issue("leaf", { ...validity, names: asked, encoding: asked.privateKey.encoding });
  expect(staleness(material, asked, ended.certificate, NOW)).toMatch(/expired/);
});
