import { describeChange, describeCreation, describeOnCluster, eventually, OVER_TLS, onScenario } from "./harness";
import { readSerials } from "./harness/certificates/certificates";
import { condition, makeAcmeIssuer, makeSelfSignedIssuer, renew } from "./harness/certificates/issuers";
import type { Kube } from "./harness/cluster/kube";
import { inspect } from "./harness/evidence/aftermath";

const API = "cert-manager.io/v1";
const SERVER = "etcd-server-cert";

describeOnCluster("changes of certificates outside of updates", () => {
  const { step, current } = onScenario({ name: "drift", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace } = scenario;
    await makeSelfSignedIssuer(kube, namespace, "self-signed");
    await makeAcmeIssuer(kube, namespace, "acme");
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("a Certificate that somebody edited", step, current, {
    ...OVER_TLS,
    name: "Certificate edited by hand",
    edit: ({ kube, namespace }) => editByHand(kube, namespace),
    passes: 0,
    renewed: ["server"],
    plans: [{ kind: "restore-certificate", certificate: SERVER }],
  });

  describeChange("a Certificate that somebody deleted", step, current, {
    ...OVER_TLS,
    name: "Certificate deleted by hand",
    edit: ({ kube, namespace }) => kube.delete(API, "Certificate", SERVER, namespace),
    passes: 0,
    plans: [{ kind: "restore-certificate", certificate: SERVER }],
  });

  describe("a renewal by cert-manager itself", () => {
    step(
      "needs no update: the next preview is empty",
      async () => {
        const before = await readSerials(current());
        const pods = await identities();
        for (const alias of ["server", "peer", "client"]) {
          await renew(current().kube, current().namespace, `etcd-${alias}-cert`);
        }
        const after = await readSerials(current());
        expect(Object.keys(after).filter((alias) => after[alias as "server"] === before[alias as "server"])).toEqual(
          [],
        );
        await current().stack.preview({ expectNoChanges: true });
        expect(await identities()).toEqual(pods);
      },
      180_000,
    );

    step(
      "lets a deleted pod rejoin members that still use the old certificates",
      async () => {
        const { kube, namespace } = current();
        await kube.delete("v1", "Pod", "etcd-1", namespace);
        await current().membersUp();
        await current().stack.preview({ expectNoChanges: true });
      },
      300_000,
    );

    step(
      "reaches every member as soon as the kubelet has synced the Secrets",
      async () => {
        await eventually("the renewed certificates on every port", 180_000, async () => {
          const { server, peer } = await readSerials(current());
          const { served } = await inspect(current(), current().folder, "");
          return served.every(({ port, serial }) => serial === (port === "2379" ? server : peer));
        });
        await current().stack.preview({ expectNoChanges: true });
        await current().stack.up({ skipPreview: true, expectNoChanges: true });
      },
      300_000,
    );
  });

  describe("an update with TLS is refused for", () => {
    let config: string;
    beforeEach(() => {
      config = current().stack.saveConfig();
    });
    afterEach(() => current().stack.restoreConfig(config));

    const once = "only one TLS reconfiguration operation is allowed at a time";
    test.each([
      ["a rotation together with another issuer", { "etcd:tls.rotate": "x", "etcd:tls.issuerRef.name": "other" }, once],
      [
        "a rotation together with another TLS version",
        { "etcd:tls.rotate": "x", "etcd:tls.minVersion": "TLS1.3" },
        once,
      ],
      [
        "another certificate spec together with another client authentication",
        {
          "etcd:tls.certificates[0].alias": "peer",
          "etcd:tls.certificates[0].duration": "48h",
          "etcd:tls.client.auth": "none",
        },
        once,
      ],
      [
        "a self-signed issuer",
        { "etcd:tls.issuerRef.name": "self-signed" },
        "self-signed is self-signed: each certificate",
      ],
      ["an ACME issuer", { "etcd:tls.issuerRef.name": "acme" }, "acme is an ACME issuer: it returns no CA"],
    ])("%s", async (_, set, says) => expectRefused(() => current().stack.set(set), says), 120_000);

    test("certificates without an issuer", async () => {
      const says = "tls.issuerRef is required for Etcd ReconfigureTLS";
      await expectRefused(async () => {
        await current().stack.set({ "etcd:tls.certificates[0].alias": "server" });
        await current().stack.unset("etcd:tls.issuerRef");
      }, says);
    }, 120_000);
  });

  async function expectRefused(edit: () => Promise<void>, says: string): Promise<void> {
    const before = { pods: await identities(), serials: await readSerials(current()) };
    await edit();
    expect(await current().stack.previewRefused()).toContain(says);
    expect({ pods: await identities(), serials: await readSerials(current()) }).toEqual(before);
  }

  function identities(): Promise<string[]> {
    return current().kube.identities(current().namespace);
  }
});

/** Adds a DNS name to a Certificate, and waits until cert-manager has reissued it. */
async function editByHand(kube: Kube, namespace: string): Promise<void> {
  const metadata = { name: SERVER, namespace };
  const read = async () => {
    const found = await kube.get(API, "Certificate", SERVER, namespace);
    if (!found) throw new Error(`there is no Certificate ${SERVER}`);
    return found as typeof found & { metadata: { generation?: number }; spec: { dnsNames: string[] } };
  };
  const dnsNames = [...(await read()).spec.dnsNames, "edited.example.org"];
  await kube.apply({ apiVersion: API, kind: "Certificate", metadata, spec: { dnsNames } });
  await eventually("the edited Certificate to be issued", 60_000, async () => {
    const found = await read();
    const seen = condition(found, "Ready")?.observedGeneration === found.metadata.generation;
    return seen && !condition(found, "Issuing");
  });
}
