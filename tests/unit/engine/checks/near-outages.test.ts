import type { EtcdSpec } from "../../../../config";
import { nearOutages } from "../../../../engine/checks/near-outages";
import type { CaTerm, LeafTerm } from "../../../../engine/checks/trust-expiry";
import { givenSpec, ownCaSpec, tlsSpec } from "../../../simulation/world/specs";

const NOW = Date.parse("2030-01-01T00:00:00Z");
const at = (days: number): number => NOW + days * 86_400_000;
const leaf = (from: number, to: number, more: Partial<LeafTerm> = {}): LeafTerm => ({
  alias: "server",
  begins: at(from),
  ends: at(to),
  ...more,
});
const renewed = (days: number, by: Partial<CaTerm> = {}): Pick<LeafTerm, "renewal"> => ({
  renewal: { at: at(days), everyMs: 60 * 86_400_000, by: { label: "Issuer data/ca", trusted: true, ...by } },
});
const forgotten = (more: object): Pick<LeafTerm, "loaded"> => ({
  loaded: { by: "deployment/a", from: undefined, isUndeclared: true, ...more },
});
const intermediate = { subject: "CN=middle", fix: "Renew that CA" };
const supplied = { path: "tls.secrets.server", what: "the certificate in Secret own", fix: "Put a renewed one there" };
const [issuer, given, own] = [tlsSpec(), givenSpec(), ownCaSpec()];

test.each<[string, EtcdSpec, LeafTerm]>([
  ["tls.secrets.server: the certificate in Secret", given, leaf(-80, 10, { supplied })],
  ["expired on 2029-12-31", given, leaf(-90, -1, { supplied })],
  ["Put a renewed one there", given, leaf(0, 1, { supplied, isFirst: true })],
  ["the CA of the certificates expires on 2030-01-11", given, leaf(0, 90, { caEnds: at(10) })],
  ["the CA of Issuer data/ca expires", issuer, leaf(0, 90, { caEnds: at(10), ...renewed(60) })],
  ["the intermediate CA CN=middle", issuer, leaf(0, 90, { caEnds: at(10), intermediate, ...renewed(60) })],
  ["cert-manager has not renewed it", issuer, leaf(-80, 10, renewed(-20))],
  [
    "rotationPolicy: Never",
    issuer,
    leaf(0, 90, renewed(60, { rekeying: { at: at(300), namespace: "data", name: "ca" } })),
  ],
  ["rollout restart deployment/a", issuer, leaf(0, 13, forgotten({ isOutdated: true, isRestartable: true }))],
  ["Replace its pods", issuer, leaf(0, -1, forgotten({ by: "pod/a", isOutdated: true }))],
  ["confirm that: run `it`", issuer, leaf(0, 70, forgotten({ former: { ends: at(13), confirm: "`it`" } }))],
  ["db-server-held expires", own, leaf(-80, 10, { hasOwnCa: true, isHeld: true })],
  ["the old CA expires", own, leaf(0, 90, { hasOwnCa: true, isHeld: true, caEnds: at(10) })],
])("an outage is near: %s", (text, spec, term) => {
  expect(nearOutages(spec, [term], NOW)).toEqual([expect.stringContaining(text)]);
});

test.each<[string, EtcdSpec, LeafTerm]>([
  ["more than two weeks are left", given, leaf(-350, 15, { caEnds: at(15) })],
  ["a short-lived Secret is being renewed", given, leaf(-0.6, 0.4, { supplied })],
  ["a later update renews certificate and CA", own, leaf(-89, 1, { hasOwnCa: true, caEnds: at(2) })],
  ["cert-manager is just renewing", issuer, leaf(-2, 1, renewed(-0.01))],
  ["the issuer hides its CA", issuer, leaf(-59, 31, renewed(1, { trusted: undefined }))],
  ["the CA has been renewed", issuer, leaf(0, 90, { caEnds: at(5), ...renewed(60, { exchangedFrom: at(1) }) })],
  ["the CA will be", issuer, leaf(0, 9, { caEnds: at(5), ...renewed(6, { renewal: { at: at(2), rekeys: false } }) })],
  ["the chain is replaced before", issuer, leaf(0, 3, { caEnds: at(10), intermediate, ...renewed(2) })],
  ["an application has more than two weeks", issuer, leaf(0, 15, forgotten({ isOutdated: true }))],
  ["a restart would load the same certificate", issuer, leaf(0, 1, forgotten({ from: at(0.5) }))],
  ["a later update restarts the application", issuer, leaf(0, 1, { loaded: { by: "deployment/a", from: at(0.5) } })],
])("none is near if %s", (_, spec, term) => {
  expect(nearOutages(spec, [term], NOW)).toEqual([]);
});

test.each([
  { days: 90, renewBefore: 0.5, isUndeclared: undefined, fails: true },
  { days: 90, renewBefore: 1, isUndeclared: undefined, fails: false },
  { days: 90, renewBefore: 1, isUndeclared: true, fails: true },
  { days: 90, renewBefore: 2, isUndeclared: true, fails: false },
  { days: 11, renewBefore: 0.5, isUndeclared: true, fails: false },
])("a renewal must leave a daily job the time to restart an application: %j", (each) => {
  const { days, renewBefore, isUndeclared, fails } = each;
  const terms = [leaf(10 - days, 10, renewed(10 - renewBefore)), leaf(0, 10, forgotten({ isUndeclared }))];
  expect(nearOutages(issuer, terms, NOW)).toEqual(fails ? [expect.stringContaining("renewBefore")] : []);
});
