import { describeCreation, describeFault, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { readLeaf } from "../harness/certificates/certificates";
import { ExternalIssuer } from "../harness/certificates/external-issuer";
import type { Update } from "../harness/program/update";

const GROUP = "Issuers whose CA is not visible";
const DAY_MS = 86_400_000;

describeOnCluster("faults: an issuer whose CA is not visible", () => {
  let issuer: ExternalIssuer | undefined;
  const { step, current } = onScenario({ name: "external", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    issuer = await ExternalIssuer.start(scenario, 1);
    await scenario.takeCertificatesFrom("issuer", issuer.settings);
  });
  afterAll(() => issuer?.stop());

  describeCreation("created with an issuer that signs for one day, whatever the request says", step, current, "https");

  // The empty preview and the idle update above show that this is not drift.
  step("the certificate is valid for one day", async () => {
    const leaf = await readLeaf(current(), "server");
    expect(Date.parse(leaf?.validTo ?? "") - Date.parse(leaf?.validFrom ?? "")).toBe(DAY_MS);
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "rotating all certificates",
    fault:
      "the issuer, which signs for one day whatever the request says, has a new CA; an update of Rollout alone comes first",
    happens: async (run) => {
      const { stack } = run.scenario;
      const [config, before] = [stack.saveConfig(), await readLeaf(run.scenario, "server")];
      issuer?.renewCa();
      await stack.set({
        "etcd:tls.certificates[0].alias": "server",
        "etcd:tls.certificates[0].dnsNames[0]": "more.example.org",
      });
      expect(await stack.upRefused({ target: "**Rollout::etcd" })).toContain("without --target or --exclude");
      expect((await readLeaf(run.scenario, "server"))?.serialNumber).toBe(before?.serialNumber);
      stack.restoreConfig(config);
      await stack.set({ "etcd:tls.rotate": "once" });
      const { stdout } = await stack.preview();
      expect(stdout).toContain("ask StrictIssuer strict");
      expect(stdout).toContain("the update may need restarts that the preview cannot predict");
      // The preview assumes the same CA, so it cannot list the pod template, which has the trust bundle's revision.
      expect(await differencesFromPreview(run.start())).toEqual([
        expect.stringMatching(/:StatefulSet etcd: the preview listed .*, but the update made "update" \(.*\bspec\b/),
      ]);
    },
    restarts: 6,
  });
});

/** Waits until the update has succeeded, and returns the differences that the harness would fail it for. */
async function differencesFromPreview(update: Update): Promise<string[]> {
  const differences = await update.end().then(
    () => [],
    (error: Error) => {
      if (!error.message.startsWith("the update differs from its preview:")) throw error;
      return error.message.match(/(?<=^ {2}).+$/gm) ?? [error.message];
    },
  );
  await update.succeed();
  return differences;
}
