import type { IssuerRef, TrustedCa } from "../../../../config";
import { Cluster } from "../../../../engine/cluster/cluster";
import { readTrustedCas } from "../../../../engine/cluster/trusted-cas";
import { Failure, type Ports } from "../../../../engine/ports";
import { learnCa, peekCa } from "../../../../engine/sources/issuer-ca";
import { deleteProbes } from "../../../../engine/sources/probes";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { Authority } from "../../../simulation/world/pki";

const spec = tlsSpec(3, { rollout: { stepTimeout: "10s" } });
const ref: IssuerRef = { apiGroup: "cert-manager.io", kind: "Issuer", name: "ca-a" };

/** The simulated world's ports with other methods for Kubernetes. */
const withKube = (ports: Ports, kube: Partial<Ports["kube"]>): Ports => ({
  ...ports,
  kube: { ...ports.kube, ...kube },
});

describe("a CA of `trustedCAs`", () => {
  const pem = Authority.root("own").certificate;
  const base64 = Buffer.from(pem).toString("base64");

  async function read(ca: TrustedCa, data?: Record<string, string>): Promise<string> {
    const { world, faults } = new Scenario(spec);
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cas" }, data: data ?? {} };
    if (data && "configMap" in ca) world.configMaps.set("cas", object);
    if (data && "secret" in ca) world.certManager.secrets.set("cas", { certificate: "", key: "", ca: "", object });
    const named = { ...spec, tls: { ...spec.tls!, trustedCAs: [ca] } };
    return faults
      .run((ports) => readTrustedCas(new Cluster(ports, named)))
      .then(
        ([found]) => found ?? "",
        (error: Error) => error.message,
      );
  }

  test.each<[string, TrustedCa, Record<string, string> | undefined]>([
    ["as text", { pem }, undefined],
    ["in a ConfigMap", { configMap: { name: "cas", key: "ca" } }, { ca: pem }],
    ["in a Secret", { secret: { name: "cas", key: "ca" } }, { ca: base64 }],
  ])("is read %s", async (_, ca, data) => {
    expect(await read(ca, data)).toBe(pem);
  });

  test.each<[string, TrustedCa, Record<string, string> | undefined, string]>([
    ["in a missing ConfigMap", { configMap: { name: "cas", key: "ca" } }, undefined, "does not exist"],
    ["under another key", { secret: { name: "cas", key: "ca" } }, { other: base64 }, "no certificate under the key ca"],
    [
      "that is no certificate",
      { secret: { name: "cas", key: "ca" } },
      { ca: "eA==" },
      "no certificate under the key ca",
    ],
  ])("%s is refused", async (_, ca, data, reason) => {
    expect(await read(ca, data)).toMatch(new RegExp(`etcd:tls.trustedCAs\\[0\\]: .* data/cas .*${reason}`));
  });
});

describe("an issuer that signs a throwaway certificate", () => {
  const further = Authority.root("further");

  /** The CA that is learned, or the error, if the throwaway certificate's Secret has this content. */
  async function learn(material: { certificate: string; ca?: string }, trusted = ""): Promise<string> {
    const { faults, world } = new Scenario(spec);
    const result = await faults
      .run((ports) =>
        learnCa(
          new Cluster(withKube(ports, { secretMaterial: async () => ({ key: "", ...material }) }), spec),
          ref,
          trusted,
        ),
      )
      .catch((error: Error) => error.message);
    expect([...world.certManager.certificates.keys(), ...world.certManager.secrets.keys()]).toEqual([]);
    return result;
  }

  test("shows its CA, and nothing is left behind", async () => {
    const { faults, world } = new Scenario(spec);
    const learnt = await faults.run((ports) => learnCa(new Cluster(ports, spec), ref, ""));
    expect(learnt).toBe(world.certManager.issuers.get("Issuer/ca-a")!.authority.certificate);
    expect(world.certManager.secrets.size).toBe(0);
  });

  test("has its CA written anew, or is refused with the cause", async () => {
    const { certificate } = further.issue("leaf");
    expect(await learn({ certificate, ca: further.certificate.replaceAll("\n", "\r\n") })).toBe(further.certificate);
    expect(await learn({ certificate, ca: JSON.stringify(further.certificate) })).toMatch(/returns a ca\.crt .*JSON/);
    const ca = further.certificate.slice(0, 99);
    expect(await learn({ certificate, ca })).toMatch(/^Issuer ca-a returns a ca\.crt .*truncated/);
  });

  test("is refused if it is self-signed", async () => {
    const { certificate } = further;
    expect(await learn({ certificate, ca: certificate })).toContain("Issuer ca-a is self-signed");
  });

  test("is refused if it returns no CA, unless the spec has its CA", async () => {
    const { certificate } = further.issue("leaf");
    expect(await learn({ certificate })).toContain("Issuer ca-a returns no CA certificate (ca.crt is empty)");
    expect(await learn({ certificate }, further.certificate)).toBe("");
  });

  test("is refused if it returns another CA than that which signs", async () => {
    const ca = Authority.root("another").certificate;
    expect(await learn({ certificate: further.issue("leaf").certificate, ca })).toContain("chain neither to the CA");
  });

  test("is refused with the reason if etcd would refuse its CA", async () => {
    const old = Authority.root("old", { notAfter: new Date("2021-01-01") });
    expect(await learn({ certificate: old.issue("leaf").certificate, ca: old.certificate })).toMatch(
      /^etcd would refuse certificates of Issuer ca-a: CN=old .* expired on Jan {2}1 .*\. Renew or replace that certificate, or correct the issuer's role or policy$/,
    );
  });

  test("is an error if no certificate of the spec has this issuer", async () => {
    const asked = new Scenario(spec).faults.run((ports) =>
      learnCa(new Cluster(ports, spec), { ...ref, name: "other" }, ""),
    );
    await expect(asked).rejects.toThrow("db: no certificate has the issuer Issuer other");
  });

  test("may sign with an intermediate: the root is added from its own Secret", async () => {
    const root = Authority.root("root");
    const intermediate = root.intermediate("intermediate");
    const { certificate } = intermediate.issue("leaf");
    const { faults } = new Scenario(spec);
    const learnt = await faults.run((ports) => {
      const chain = { certificate: intermediate.certificate, key: "", ca: root.certificate };
      const probe = { certificate, key: "", ca: intermediate.certificate };
      const secretMaterial = async (_: string, name: string) => (name.includes("-probe-") ? probe : chain);
      return learnCa(new Cluster(withKube(ports, { secretMaterial }), spec), ref, "");
    });
    expect(learnt.split("\n").map((line) => line.trim())).toEqual(
      expect.arrayContaining([...root.certificate.trim().split("\n"), ...intermediate.certificate.trim().split("\n")]),
    );
  });

  test("may sign with an intermediate without a known root: then the intermediate is trusted", async () => {
    const intermediate = Authority.root("root").intermediate("intermediate");
    const { certificate } = intermediate.issue("leaf");
    const { faults } = new Scenario(spec);
    const probe = { certificate, key: "", ca: intermediate.certificate };
    const chain = { certificate: intermediate.certificate, key: "" };
    const secretMaterial = async (_: string, name: string) => (name.includes("-probe-") ? probe : chain);
    const ask = (ports: Ports) => learnCa(new Cluster(withKube(ports, { secretMaterial }), spec), ref, "");
    expect(await faults.run(ask)).toBe(intermediate.certificate);
    const unseen = (ports: Ports) =>
      learnCa(
        new Cluster(
          withKube(ports, { secretMaterial: async (_, name) => (name.includes("-probe-") ? probe : undefined) }),
          spec,
        ),
        ref,
        "",
      );
    expect(await faults.run(unseen)).toBe(intermediate.certificate);
    expect((await faults.run((ports) => peekCa(withKube(ports, { secretMaterial }), "data", ref)))?.trim()).toBe(
      intermediate.certificate.trim(),
    );
  });
});

describe("without a throwaway certificate, the CA", () => {
  const peek = (asked: IssuerRef, change: (scenario: Scenario) => void = () => {}) => {
    const scenario = new Scenario(spec);
    change(scenario);
    return scenario.faults.run((ports) => peekCa(ports, "data", asked));
  };

  test("of an issuer of another API group or type is not known", async () => {
    expect(await peek({ ...ref, apiGroup: "awspca.cert-manager.io" })).toBeUndefined();
    expect(
      await peek(ref, ({ world }) => void world.certManager.addIssuer("Issuer", "ca-a", { type: "vault" })),
    ).toBeUndefined();
  });

  test("of a ClusterIssuer is read from cert-manager's namespace", async () => {
    const scenario = new Scenario(spec);
    const { authority } = scenario.world.certManager.addIssuer("ClusterIssuer", "ca-a");
    const asked: string[] = [];
    const found = await scenario.faults.run((ports) => {
      const secretMaterial = async (namespace: string) => {
        asked.push(namespace);
        return { certificate: authority.certificate, key: "" };
      };
      return peekCa(withKube(ports, { secretMaterial }), "data", { ...ref, kind: "ClusterIssuer" });
    });
    expect(found?.trim()).toBe(authority.certificate.trim());
    expect(asked).toEqual(["cert-manager"]);
  });

  test("is not known without the right to read the issuer", async () => {
    const { faults } = new Scenario(spec);
    const get = async () => {
      throw new Failure("forbidden", "Forbidden (403)");
    };
    expect(await faults.run((ports) => peekCa(withKube(ports, { get }), "data", ref))).toBeUndefined();
  });
});

test("without cert-manager, there are no probes to delete", async () => {
  const { faults, world } = new Scenario(spec);
  world.served.delete("cert-manager.io/v1 Certificate");
  await faults.run((ports) => deleteProbes({ ports, spec }));
  // It only asks whether the kind exists, and whether it may list.
  expect(faults.calls).toBe(2);
});

test("without the right to list Secrets, no probes are deleted", async () => {
  const { faults, world } = new Scenario(spec);
  world.forbidden.add("list secrets");
  await faults.run((ports) => deleteProbes({ ports, spec }));
  expect(faults.calls).toBe(2);
});
