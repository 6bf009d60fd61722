import "./world/hosts/commands";
import "./world/quick";
import { randomBytes } from "node:crypto";
import { LIMITS } from "../../config";
import { failureText } from "../../engine/driver";
import { Scenario, tlsSpec } from "./world";
import { GitOpsStory } from "./world/gitops";
import { HostsScenario } from "./world/hosts/scenario";
import { Authority } from "./world/pki";

jest.setTimeout(120_000);
// Every apply of the pipeline parses the config again.
jest.mock("../../config/pem/cas", () =>
  require("./world/memoized").memoized(jest.requireActual("../../config/pem/cas"), ["readCas", "contains"]),
);

const random = (length) => randomBytes(length).toString("base64url").slice(0, length);
const times = (length, make) => Array.from({ length }, (_, index) => make(index));
const outcome = (run) => run.then(() => "it has succeeded", failureText);

/** Each is about `size` bytes of PEM, which cannot be compressed, as with a long RSA key. */
const cas = (count, size) =>
  times(count, (n) => Authority.root(`partner ${n}`, { subjectKeyId: random((size - 510) * 0.738) }).certificate);
const RSA_4096 = cas(60, 1990);
/** Together with the issuer's CA, these are at both limits. */
const MOST = cas(LIMITS.cas - 1, (LIMITS.caSize - 1024) / LIMITS.cas - 12);

const tls = (issuer, trusted = [], more = {}) => ({
  tls: {
    issuerRef: { name: `ca-${issuer}`, kind: "Issuer" },
    trustedCAs: trusted.length > 0 ? [{ pem: trusted.join("") }] : [],
    ...more,
  },
});
const clients = (count) => ({ clients: times(count, (n) => ({ name: `app-${n}`, reloads: true })) });

async function running(config, settings) {
  const story = await GitOpsStory.running({ replicas: 1 }, settings);
  await story.update({ replicas: 1, ...config });
  return story;
}

/** The refusal of a run of the command, which must have changed nothing. */
async function refusal(story, config) {
  const state = () => [[...story.world.configMaps.values()], story.invariants.evictions.length];
  const before = state();
  const text = await outcome(story.update({ replicas: 1, ...config }));
  expect([story.applies, ...state()]).toEqual([[], ...before]);
  return text;
}

/** Blocks all evictions after so many. The result checks that they have happened, and lifts the block. */
function stopAfter({ invariants, world }, count) {
  const { evicting, evictions } = invariants;
  const last = evictions.length + count;
  invariants.evicting = (pod) => {
    evicting.call(invariants, pod);
    if (evictions.length === last) world.evictionsBlockedUntil = Number.POSITIVE_INFINITY;
  };
  return () => {
    expect(evictions).toHaveLength(last);
    world.evictionsBlockedUntil = 0;
  };
}

describe("with a plain kubectl apply", () => {
  const isClientSide = true;

  test.each([
    ["learn the new CA", 1],
    ["drop the old CA", 4],
  ])("a CA rotation beside 40 large CAs stops while members %s, and is reverted", async (_, restarts) => {
    const config = (issuer) => tls(issuer, RSA_4096.slice(0, 40));
    const story = await GitOpsStory.running({}, { isClientSide });
    await story.update(config("a"));
    const resume = stopAfter(story, restarts);
    await expect(story.update(config("b"))).rejects.toThrow();
    resume();
    await story.finish(config("a"));
  });

  test("a rotation that does not fit is refused, certificates are still renewed, and the advice works", async () => {
    const story = await running(tls("a", RSA_4096), { isClientSide });
    expect(await refusal(story, tls("b", RSA_4096))).toMatch(
      /^ETCD_TOO_LARGE: etcd:tls.trustedCAs: ConfigMap db-trust-bundle would have 3\d\d KiB of annotations.*limit is 256 KiB.*--server-side.*annotate statefulset db /s,
    );
    await story.finish({ replicas: 1, ...tls("a", RSA_4096, { rotate: "1" }) });
    story.isClientSide = false;
    story.sync(story.rendered().objects);
    await story.finish({ replicas: 1, ...tls("b", RSA_4096, { rotate: "1" }) });
  });

  test("a workload that does not fit is refused, and the advice works", async () => {
    const story = await running({}, { isClientSide });
    const annotated = (length) => ({ replicas: 1, pod: { annotations: { note: "<".repeat(length) } } });
    expect(await refusal(story, annotated(45_000))).toMatch(
      /etcd:pod: StatefulSet db would have 2\d\d KiB.*Shorten it/s,
    );
    await story.finish(annotated(35_000));
  });
});

describe("at the limits", () => {
  test("the command rotates the CA, with a compressed record", async () => {
    expect(MOST.join("").length).toBeGreaterThan(0.97 * LIMITS.caSize);
    const config = (issuer) => ({ replicas: 1, ...tls(issuer, MOST, clients(LIMITS.clients)) });
    // This pipeline needs minutes for so many Certificates.
    const story = await GitOpsStory.running({ replicas: 1 }, { reviewMs: 600_000 });
    await story.update(config("a"));
    await story.update(config("b"));
    story.verify();
    expect(Object.keys(story.world.configMaps.get("db-lock").binaryData)).toEqual(["record.json.br"]);
  });

  test("Pulumi moves to a third CA after an interrupted rotation", async () => {
    const story = await Scenario.settled(tlsSpec(3, tls("a", MOST)));
    story.world.certManager.addIssuer("Issuer", "ca-c");
    const resume = stopAfter(story, 1);
    await expect(story.once(tlsSpec(3, tls("b", MOST)))).rejects.toThrow();
    resume();
    const sizes = [];
    const { configMaps } = story.world;
    jest.spyOn(configMaps, "set").mockImplementation((name, object) => {
      if (name === "db-trust-bundle") sizes.push(Object.keys(object.data).length);
      return Map.prototype.set.call(configMaps, name, object);
    });
    await story.until(tlsSpec(3, tls("c", MOST)));
    expect([Math.max(...sizes), story.failures]).toEqual([4, []]);
  });
});

describe("beyond the limits", () => {
  test.each([
    ["CAs", tls("a", [...MOST, RSA_4096[0]]), /tls.trustedCAs: the trust bundle would have 201 CAs in 2\d\d KiB/],
    ["clients", tls("a", [], clients(LIMITS.clients + 1)), /tls.clients: has 201 clients, but the limit is 200/],
    ["a token", { ...tls("a"), maintenance: { defragment: "x".repeat(400_000) } }, /ConfigMap db-ledger would have/],
    [
      "random text",
      { ...tls("a"), auth: { secretName: "root", users: times(900, () => ({ name: random(600) })) } },
      /the config would take \d+ KiB of ConfigMap db-lock, compressed/,
    ],
  ])("%s: the command refuses", async (_, config, message) => {
    expect(await refusal(await running(tls("a")), config)).toMatch(message);
  });

  test("CAs in a ConfigMap count, too", async () => {
    const story = await Scenario.settled(tlsSpec(1));
    story.world.configMaps.set("cas", { metadata: { name: "cas" }, data: { "ca.crt": cas(200, 600).join("") } });
    const spec = tlsSpec(1, tls("a", [], { trustedCAs: [{ configMap: { name: "cas" } }] }));
    expect(await outcome(story.once(spec))).toMatch(/would have 201 CAs/);
    story.verify();
  });

  test.each([
    ["new", 0],
    ["running", 1],
  ])("a %s cluster on hosts refuses too many CAs", async (_, updates) => {
    const story = new HostsScenario(1, []);
    await story.attempts({ ca: "a" }, updates);
    const request = story.request({ ca: "a" });
    jest.spyOn(story, "request").mockReturnValue({ ...request, ca: request.ca + cas(200, 600).join("") });
    await expect(story.preview({ ca: "a" })).rejects.toThrow("would have 201 CAs");
  });

  test("a cluster that is already there rotates its certificates and its CA, but cannot grow", async () => {
    const spec = (issuer, count, rotate) =>
      tlsSpec(1, tls(issuer, RSA_4096.slice(0, 3), { ...clients(count), rotate }));
    const story = await Scenario.settled(spec("a", 3));
    jest.replaceProperty(LIMITS, "cas", 2);
    jest.replaceProperty(LIMITS, "clients", 2);
    await story.until(spec("a", 3, "1"));
    await story.until(spec("b", 3, "1"));
    expect(story.failures).toEqual([]);
    expect(await outcome(story.once(spec("b", 4, "1")))).toMatch(/has 4 clients, but the limit is 2/);
  });

  afterEach(() => jest.restoreAllMocks());
});

describe("the record of client certificates", () => {
  const known = (count) =>
    times(count, (n) => ({ serial: `${1e15 + n}`, key: random(32), expires: "2098-01-01T00:00:00.000Z" }));
  const recordOf = ({ world }) => JSON.parse(world.configMaps.get("db-issued").data["issued.json"]);

  /** Adds the certificates of many earlier renewals. */
  function fill(story, certificates) {
    const record = recordOf(story);
    record.clients["client-app-0"].certificates.unshift(...certificates);
    const { configMaps } = story.world;
    configMaps.set("db-issued", { ...configMaps.get("db-issued"), data: { "issued.json": JSON.stringify(record) } });
  }

  test("does not stop a renewal when it is full", async () => {
    const story = await Scenario.settled(tlsSpec(1, tls("a", [], clients(1))));
    const free = 1_048_576 - JSON.stringify(recordOf(story)).length;
    fill(story, known(Math.floor(free / (JSON.stringify(known(1)).length - 1))));
    await story.once(tlsSpec(1, tls("a", [], { ...clients(1), rotate: "1" })));
    const { certificates, unseenUntil } = recordOf(story).clients["client-app-0"];
    expect([certificates.length > 4000, unseenUntil]).toEqual([true, "2098-01-01T00:00:00.000Z"]);
  });

  test("a revocation that does not fit is refused, and the advice works", async () => {
    const story = await running(tls("a", [], clients(2)), { isClientSide: true });
    fill(story, known(2000));
    expect(await refusal(story, tls("a", [], { clients: [{ name: "app-1" }] }))).toMatch(
      /tls.clients: ConfigMap db-revocations would have .*rotate the CA/s,
    );
    await story.finish({ replicas: 1, ...tls("b", [], clients(2)) });
  });
});
