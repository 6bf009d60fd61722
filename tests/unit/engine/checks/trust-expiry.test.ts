import * as fc from "fast-check";
import {
  type CaTerm,
  holdsUntil,
  type LeafTerm,
  trustExpiryNote,
  trustLines,
} from "../../../../engine/checks/trust-expiry";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const NOW = Date.parse("2026-01-01T00:00:00Z");
const at = (days: number) => NOW + days * DAY;

const ca = (more: Partial<CaTerm> = {}): CaTerm => ({ label: "Issuer data/ca", trusted: true, ...more });
const leaf = (by: CaTerm, more: Partial<LeafTerm> = {}): LeafTerm => ({
  alias: "peer",
  ends: at(90),
  renewal: { at: at(60), everyMs: 60 * DAY, by },
  ...more,
});

describe("trust of the running members holds", () => {
  test.each<[string, LeafTerm, number | undefined, string | undefined]>([
    ["forever if the CA neither expires nor is renewed", leaf(ca()), undefined, undefined],
    ["until the CA expires", leaf(ca(), { caEnds: at(3650) }), at(3650), "caEnds"],
    ["until the leaf expires if only an update renews it", { alias: "peer", ends: at(90) }, at(90), "ends"],
    ["until the next renewal if members do not trust the new CA", leaf(ca({ trusted: false })), at(60), "untrusted"],
    ["at least until the next renewal if the new CA is not known", leaf({ label: "Issuer x" }), at(60), "unseen"],
    [
      "beyond a renewal of the CA with the same key",
      leaf(ca({ renewal: { at: at(30), rekeys: false } })),
      undefined,
      undefined,
    ],
    [
      "until the first renewal after the CA was renewed with another key",
      leaf(ca({ renewal: { at: at(130), rekeys: true } })),
      at(180),
      "rekeyed",
    ],
    [
      "until a renewal at the same time as that of the CA, with another key",
      leaf(ca({ renewal: { at: at(60), rekeys: true } })),
      at(60),
      "rekeyed",
    ],
  ])("%s", (_, term, until, cause) => {
    expect(holdsUntil([term])?.at).toBe(until);
    expect(holdsUntil([term])?.cause).toBe(cause);
  });

  test("until the earliest event of all leaves", () => {
    const client: LeafTerm = { alias: "client", ends: at(20) };
    expect(holdsUntil([leaf(ca({ trusted: false })), client])).toMatchObject({ alias: "client", at: at(20) });
    expect(holdsUntil([])).toBeUndefined();
  });
});

/** Simulates a cluster without updates, hour by hour. Returns the first time at which members refuse a leaf. */
function livedThrough(term: LeafTerm, hours: number): number | undefined {
  let ends = term.ends;
  let [key, next] = [0, term.renewal?.at];
  const by = term.renewal?.by;
  for (let now = NOW; now <= NOW + hours * HOUR; now += HOUR) {
    if (by?.renewal?.rekeys && by.renewal.at <= now) key = 1;
    if (term.renewal && next !== undefined && next <= now) {
      if (!by?.trusted || key > 0) return now;
      ends = now + 3 * term.renewal.everyMs;
      next += term.renewal.everyMs;
    }
    if (now >= ends || now >= (term.caEnds ?? Number.POSITIVE_INFINITY)) return now;
  }
  return undefined;
}

test("the result equals a simulation of a cluster without updates, for random certificates", async () => {
  const hour = fc.integer({ min: 1, max: 500 });
  const renewal = fc.record({ at: hour.map((h) => NOW + h * HOUR), rekeys: fc.boolean() });
  const issuer = fc
    .record({ label: fc.constant("Issuer"), trusted: fc.boolean() })
    .chain((found) =>
      fc.option(renewal, { nil: undefined }).map((next) => ({ ...found, ...(next && { renewal: next }) })),
    );
  const terms = fc
    .record({
      every: fc.integer({ min: 1, max: 200 }),
      first: hour,
      by: issuer,
      caEnds: hour,
      bounded: fc.boolean(),
      attended: fc.boolean(),
    })
    .map(({ every, first, by, caEnds, bounded, attended }): LeafTerm => {
      const renewedAt = NOW + first * HOUR;
      return {
        alias: "server",
        ends: renewedAt + every * HOUR,
        ...(bounded && { caEnds: NOW + caEnds * HOUR }),
        ...(!attended && { renewal: { at: renewedAt, everyMs: every * HOUR, by } }),
      };
    });
  await fc.assert(
    fc.property(terms, (term) => {
      expect(holdsUntil([term])?.at).toBe(livedThrough(term, 2000));
    }),
    { numRuns: 2000 },
  );
});

describe("the note in a preview", () => {
  const rekeyed = (caDays: number) => [leaf(ca({ renewal: { at: at(caDays), rekeys: true } }))];

  test("says when to run an update", () => {
    expect(trustExpiryNote(rekeyed(130), NOW)?.text).toBe(
      "the members' certificates stay trusted until 2026-06-30T00:00Z without an update: Issuer data/ca renews its CA with another key on 2026-05-11T00:00Z, and cert-manager then renews the peer certificate with it. Run an update between 2026-05-11T00:00Z and 2026-06-30T00:00Z",
    );
  });

  test("says that the CA is not known until it signs", () => {
    expect(trustExpiryNote([leaf({ label: "ClusterIssuer vault" })], NOW)?.text).toMatch(
      /^the members' certificates stay trusted at least until 2026-03-02T00:00Z without an update: .* CA of ClusterIssuer vault is not known until it signs/,
    );
  });

  test("says that only an update renews a leaf without cert-manager", () => {
    const note = trustExpiryNote([{ alias: "server", ends: at(90) }], NOW);
    expect(note?.text).toContain("the server certificate expires then, and only an update renews it");
  });

  test("says that the CA expires if that is the earliest event", () => {
    expect(trustExpiryNote([leaf(ca(), { caEnds: at(40) })], NOW)?.text).toContain(
      "the CA certificate by which members trust the peer certificate expires then. Run an update before that",
    );
  });

  test("says from when an update replaces the CA's old certificate, if the CA was renewed with the same key", () => {
    const note = trustExpiryNote([leaf(ca({ exchangedFrom: at(30) }), { caEnds: at(40) })], NOW);
    expect(note?.text).toMatch(/Run an update between 2026-01-31T00:00Z and 2026-02-10T00:00Z$/);
    expect(trustExpiryNote([leaf(ca({ exchangedFrom: at(-1) }), { caEnds: at(10) })], NOW)?.text).toMatch(
      /Run an update before that$/,
    );
  });

  test("is one short line if nothing is to be done for half a year", () => {
    const text = "the members' certificates stay trusted until 2032-07-28T00:00Z without an update";
    expect(trustExpiryNote(rekeyed(2400), NOW)).toEqual({ text });
  });

  test("is absent if nothing expires", () => expect(trustExpiryNote([leaf(ca())], NOW)).toBeUndefined());
});

test("the outputs have a line for each leaf and each CA", () => {
  const by = ca({ renewal: { at: at(120), rekeys: true } });
  expect(trustLines([leaf(by), leaf(by, { alias: "server" }), { alias: "client", ends: at(365) }])).toEqual([
    "peer certificate: expires on 2026-04-01T00:00Z, cert-manager renews it on 2026-03-02T00:00Z",
    "server certificate: expires on 2026-04-01T00:00Z, cert-manager renews it on 2026-03-02T00:00Z",
    "client certificate: expires on 2027-01-01T00:00Z, only an update renews it",
    "CA of Issuer data/ca: trusted by the members, cert-manager renews it on 2026-05-01T00:00Z, with another key",
  ]);
  expect(trustLines([leaf(ca({ renewal: { at: at(120), rekeys: false } }))])[1]).toContain("with the same key");
  expect(trustLines([leaf({ label: "ClusterIssuer vault" })])[1]).toBe(
    "CA of ClusterIssuer vault: not known until it signs",
  );
});
