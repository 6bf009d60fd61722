import "./world/quick";
import { renderLocked } from "../../construct/locked-cluster";
import { GitOpsStory } from "./world/gitops";
import { Authority } from "./world/pki";

const [A, B] = ["ca-a", "ca-b"].map((name) => ({ tls: { issuerRef: { name, kind: "Issuer" } } }));

async function running(config) {
  const story = await GitOpsStory.running();
  await story.update(config);
  return story;
}

test("the first update says who can connect, as the preview of a new Pulumi stack does", async () => {
  const config = { ...A, auth: { enabled: true, secretName: "admin" } };
  const story = new GitOpsStory(config);
  const data = { username: btoa("root"), password: btoa("hush") };
  story.world.secrets.set("admin", { kind: "Secret", type: "kubernetes.io/basic-auth", metadata: {}, data });
  story.sync(renderLocked(story.source(config), true).objects);
  story.world.timeline.advance(60_000);
  await story.update(config);
  expect(story.lines.join()).toContain("refuses client certificates that have a common name");
});

test("a Certificate that somebody has edited is restored by the pipeline", async () => {
  const story = await running(A);
  const { certManager, timeline } = story.world;
  const { spec, ...original } = certManager.certificates.get("db-server-cert");
  certManager.apply({ ...original, spec: { ...spec, dnsNames: ["other"] } });
  timeline.advance(60_000);
  await story.finish(A);
  expect(story.applies).toEqual(["restore the Certificate db-server-cert"]);
  expect(story.lines.join()).toContain("Somebody has changed its Certificate");
  expect(certManager.certificates.get("db-server-cert").spec).toEqual(spec);
});

test("the plan warns of a new CA that is about to expire", async () => {
  const story = await running(A);
  const { certManager } = story.world;
  const warnings = async () => {
    await story.update(B, { isPreview: true });
    return story.warnings.filter((line) => line.startsWith("the new CA"));
  };
  expect(await warnings()).toEqual([]);
  const notAfter = new Date(story.world.now() + 2 * 86_400_000);
  certManager.addIssuer("Issuer", "ca-b", { authority: Authority.root("ca-b", { notAfter }) });
  expect(await warnings()).toEqual([expect.stringContaining("Renew it before this update")]);
});
