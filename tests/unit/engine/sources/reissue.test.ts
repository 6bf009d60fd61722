import { Cluster } from "../../../../engine/cluster/cluster";
import { reissue, staleness, toRotate } from "../../../../engine/sources/reissue";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const spec = tlsSpec(3, { rollout: { stepTimeout: "10s" } });
const peer = spec.tls!.certificates.find(({ alias }) => alias === "peer")!;
const { duration: _, renewBefore: __, ...withoutDuration } = peer;
const ca = Authority.root("ca");
const HOUR = 3_600_000;
const now = Date.parse("2030-01-01");
const hours = (from: number, to: number): IssueOptions => ({
  notBefore: new Date(now + from * HOUR),
  notAfter: new Date(now + to * HOUR),
  encoding: "PKCS1",
});

describe("a leaf that cert-manager keeps", () => {
  const stale = (asked: typeof withoutDuration, options: IssueOptions, from = ca, finalCas = ca.certificate) =>
    staleness({ ...from.issue("db", { names: asked, ...options }) }, asked, finalCas, now);

  test.each<[string, () => string | undefined, string | undefined]>([
    ["matches the spec", () => stale(withoutDuration, hours(-1, 2159)), undefined],
    ["is missing", () => staleness({ certificate: "", key: "" }, peer, ca.certificate, now), "has no certificate"],
    [
      "has a key in another encoding",
      () => stale(withoutDuration, { ...hours(-1, 2159), encoding: "PKCS8" }),
      "its key is encoded as PKCS8",
    ],
    [
      "has a shorter lifetime than `renewBefore`",
      () => stale({ ...withoutDuration, renewBefore: "720h0m0s" } as never, hours(-1, 23)),
      undefined,
    ],
    [
      "comes from another CA",
      () => stale(withoutDuration, hours(-1, 2159), Authority.root("x")),
      "its issuer signs with another CA now",
    ],
    [
      "was not renewed in time",
      () => stale(withoutDuration, hours(-2000, 160)),
      "it expires on Jan  7 16:00:00 2030 GMT and was not renewed in time",
    ],
  ])("%s", (_, found, expected) => {
    expect(found()).toBe(expected);
  });
});

test("without a token, no certificate is rotated", async () => {
  const { faults } = new Scenario(spec);
  expect(await faults.run((ports) => toRotate(new Cluster(ports, spec), undefined))).toEqual([]);
});

describe("a reissue that does not happen", () => {
  async function ends(change: (scenario: Scenario) => void): Promise<string> {
    const scenario = await Scenario.settled(spec);
    change(scenario);
    return scenario.faults
      .run((ports) => reissue(new Cluster(ports, spec), peer))
      .then(
        () => "issued",
        (error: Error) => error.message,
      );
  }

  test("because the Certificate is gone", async () => {
    const message = await ends(({ world }) => void world.certManager.certificates.delete("db-peer-cert"));
    expect(message).toBe("waited 10 s for Certificate db-peer-cert to be marked for reissue: it does not exist");
  });

  test("because cert-manager did not see the condition", async () => {
    const message = await ends(({ world }) => {
      world.certManager.replaceStatus = () => {};
    });
    expect(message).toContain("cert-manager has not started to issue it (is it running?)");
  });

  test("because somebody deletes the Certificate", async () => {
    const message = await ends(({ world }) => {
      world.certManager.replaceStatus = ({ metadata }) => world.certManager.delete(metadata.name);
    });
    expect(message).toMatch(/^waited 10 s for Certificate db-peer-cert to be reissued: cert-manager has not started/);
  });

  test("because cert-manager does not run", async () => {
    const message = await ends(({ world }) => {
      world.certManager.awayUntil = Number.POSITIVE_INFINITY;
    });
    expect(message).toContain("ManuallyTriggered: Certificate re-issuance manually triggered by pulumi-etcd");
  });

  test("because the issuer refuses", async () => {
    const message = await ends(({ world }) => {
      world.certManager.failures = 1;
    });
    expect(message).toContain("db-peer-cert could not be issued: the issuer refused;");
  });
});

test("a Certificate that cert-manager has not processed yet is marked, too, and its first leaf ends the wait", async () => {
  const scenario = await Scenario.settled(spec);
  const { certManager } = scenario.world;
  const { status: _, ...bare } = certManager.certificates.get("db-peer-cert")!;
  const before = certManager.secrets.get("db-peer-cert")?.certificate;
  const marks: unknown[] = [];
  await scenario.faults.run((ports) => {
    let seen = 0;
    const kube = override(ports.kube, {
      get: async (...args) => (seen++ === 0 ? (bare as never) : ports.kube.get(...args)),
      replaceStatus: async (object) => {
        marks.push(object.status);
        await ports.kube.replaceStatus({ ...object, status: { revision: 0, ...(object.status as object) } });
      },
    });
    return reissue(new Cluster({ ...ports, kube }, spec), peer);
  });
  expect(marks).toEqual([{ conditions: [expect.objectContaining({ type: "Issuing", reason: "ManuallyTriggered" })] }]);
  expect(certManager.secrets.get("db-peer-cert")?.certificate).not.toBe(before);
});
