import { lifetimeFault } from "../../../../engine/certificates/lifetime";
import { Cluster } from "../../../../engine/cluster/cluster";
import type { Ports } from "../../../../engine/ports";
import type { KubeObject } from "../../../../manifests";
import { tlsSpec } from "../../../simulation/world";
import { Authority } from "../../../simulation/world/pki";

const spec = tlsSpec();
const { duration: _, ...asked } = spec.tls!.certificates.find(({ alias }) => alias === "peer")!;
const ca = Authority.root("ca");

interface Request {
  duration?: string;
  ready?: boolean;
  name?: string;
}

/** Judges a leaf with a lifetime of `hours`. `requests`: its CertificateRequests, in the order of their revisions. */
async function judged(hours: number, wanted: string | undefined, ...requests: Request[]): Promise<string | undefined> {
  const objects = requests.map(({ duration, ready = true, name = "db-peer-cert" }, index) => ({
    metadata: {
      name,
      annotations: {
        "cert-manager.io/certificate-name": name,
        "cert-manager.io/certificate-revision": String(index + 1),
      },
    },
    spec: duration === undefined ? {} : { duration },
    status: { conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  }));
  const kube = { list: async () => objects as unknown as KubeObject[] };
  const notBefore = new Date("2026-01-01T00:00:00Z");
  const leaf = ca.issue("leaf", { notBefore, notAfter: new Date(notBefore.getTime() + hours * 3_600_000) });
  return lifetimeFault(
    new Cluster({ kube } as unknown as Ports, spec),
    { ...asked, ...(wanted !== undefined && { duration: wanted }) },
    leaf,
  );
}

describe("the lifetime of a leaf is", () => {
  test.each<[string, () => Promise<string | undefined>, string | undefined]>([
    ["as requested", () => judged(2160, undefined, { duration: "5h" }), undefined],
    ["shorter, because the issuer shortens it", () => judged(24, undefined, {}), undefined],
    [
      "shorter than the duration of spec and request",
      () => judged(24, "2160h0m0s", { duration: "2160h0m0s" }),
      undefined,
    ],
    ["longer, because the issuer extends it", () => judged(8760, "24h0m0s", { duration: "24h0m0s" }), undefined],
    [
      "shorter, for a duration that was removed from the spec",
      () => judged(24, undefined, { duration: "24h" }),
      "24 h",
    ],
    [
      "longer, for a duration that was removed from the spec",
      () => judged(9000, undefined, { duration: "9000h" }),
      "9000 h",
    ],
    ["the default, but the spec has a duration now", () => judged(2160, "48h0m0s", {}), "2160 h"],
    ["not judged if no request exists", () => judged(24, undefined), undefined],
    [
      "not judged by the request of another certificate",
      () => judged(24, undefined, { duration: "24h", name: "x" }),
      undefined,
    ],
    [
      "not judged by a request that was not granted",
      () => judged(24, undefined, {}, { duration: "24h", ready: false }),
      undefined,
    ],
    ["judged by the newest request", () => judged(24, undefined, { duration: "24h" }, {}), undefined],
  ])("%s", async (_, found, expected) => {
    expect(await found()).toBe(expected && `it was issued for ${expected}`);
  });
});
