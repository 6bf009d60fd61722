import { UNKNOWN } from "../../../components/providers/base";
import { leafSecret } from "../../../components/providers/leaf-secret";
import { awaitValidity } from "../../../engine/driver/validity";
import { Authority } from "../../simulation/world/pki";

const NOW = Date.parse("2030-01-01T00:00:00Z");
const issuedAt = (seconds: number): string =>
  Authority.root("own", { notBefore: new Date(NOW + seconds * 1000), notAfter: new Date("2040-01-01") }).certificate;

function portsWith(aheadSeconds: number) {
  const clock = { now: () => NOW, machine: () => NOW + aheadSeconds * 1000, monotonic: () => 0, sleep: jest.fn() };
  return { clock, report: { progress: jest.fn() } };
}

const UPDATE = { olds: [], key: "tls.rotate" as const, dryRun: false };

test("a new leaf is not written until the cluster's clock has reached its start", async () => {
  const ports = portsWith(20);
  const news = { certificate: issuedAt(20), dryRun: false };
  await leafSecret.check(ports as never, {}, news as never, undefined as never);
  expect(ports.clock.sleep.mock.calls).toEqual([[21_000]]);
  expect(ports.report.progress).toHaveBeenCalledWith(expect.stringMatching(/^waiting 20 s .*clock of this machine/));
});

test.each([
  ["a valid certificate", 0, { news: [issuedAt(-1)] }],
  ["a preview", 20, { news: [issuedAt(20), UNKNOWN], dryRun: true }],
  ["an update that issues nothing", 3600, { news: [issuedAt(3600)], isKept: true }],
  ["a certificate from elsewhere", 3600, { news: [issuedAt(3600), UNKNOWN], key: undefined }],
])("%s neither waits nor is refused", async (_, ahead, given) => {
  const ports = portsWith(ahead);
  await awaitValidity(ports, { ...UPDATE, ...given, olds: "isKept" in given ? given.news : [] });
  expect(ports.clock.sleep).not.toHaveBeenCalled();
});

test.each([
  ["the preview, before anything is issued", 3600, UNKNOWN, /clock of this machine is 60 minutes ahead/],
  ["a later update, with a way out", 0, issuedAt(3600), /not valid before 2030-01-01T01:00.* etcd:tls.rotate a new/],
])("a clock that is far ahead is refused by %s", async (_, ahead, pem, message) => {
  const checked = awaitValidity(portsWith(ahead), { ...UPDATE, news: [pem], dryRun: true });
  await expect(checked).rejects.toThrow(message);
  await expect(checked).rejects.toMatchObject({ problems: [{ code: "ETCD_CLOCK_SKEW" }] });
});
