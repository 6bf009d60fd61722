import { X509Certificate } from "node:crypto";
import { describeOnCluster, onScenario } from "../harness";
import { decoded, fingerprints } from "../harness/certificates/certificates";
import { eventually } from "../harness/eventually";
import { runCommand } from "../harness/program/command";

const PAUSE = "etcd:tls.pauseCAChange";

const HANDSHAKE = `
  const options = { host: process.argv[1], port: 2379, rejectUnauthorized: false };
  const socket = require("node:tls").connect(options, () => {
    console.log(socket.getPeerX509Certificate().toString());
    socket.destroy();
  });`;

describeOnCluster("tls.pauseCAChange", () => {
  const { step, current } = onScenario({ name: "pause", replicas: 1, issuerKind: "Issuer" });
  let before = { config: "", ca: "" };

  const caBundle = async (): Promise<string> => (await current().stack.outputs<{ caBundle: string }>()).caBundle;

  async function up(settings: Record<string, string> = {}): Promise<void> {
    if (Object.keys(settings).length > 0) await current().stack.set(settings);
    await current().stack.up({ skipPreview: true });
  }

  async function served(): Promise<X509Certificate> {
    const { environment, members } = current();
    const command = [...environment.inNetwork, process.execPath, "-e", HANDSHAKE, members[0]!.address.split(":")[0]!];
    return new X509Certificate((await runCommand(command, { env: environment.variables, timeoutMs: 30_000 })).stdout);
  }

  async function stored(secret: string): Promise<X509Certificate | undefined> {
    const found = await current().kube.get("v1", "Secret", secret, current().namespace);
    return found && new X509Certificate(decoded(found.data as Record<string, string>)["tls.crt"]!);
  }

  const isOld = (leaf: X509Certificate | undefined): boolean => leaf!.verify(new X509Certificate(before.ca).publicKey);

  async function expectPaused(client = "etcd-client-cert"): Promise<void> {
    const cas = fingerprints(await caBundle());
    expect(cas).toHaveLength(2);
    expect(cas).toContain(fingerprints(before.ca)[0]);
    expect([isOld(await served()), isOld(await stored(client))]).toEqual([true, false]);
    const { stdout } = await current().stack.preview({ expectNoChanges: true, asOnTerminal: true });
    expect(stdout).toContain("pauses the CA rotation");
  }

  async function expectRotation(token: string): Promise<void> {
    const { serialNumber } = await served();
    await up({ "etcd:tls.rotate": token });
    expect((await served()).serialNumber).not.toBe(serialNumber);
    await expectPaused();
  }

  step("a cluster begins with one CA of its own", async () => {
    await up({ "etcd:tls.ca.generation": "1" });
    before = { config: current().stack.saveConfig(), ca: await caBundle() };
    expect(isOld(await served())).toBe(true);
  });

  step("pauses a change from tls.ca to tls.issuer, and keeps the old CA's keys secret", async () => {
    await current().stack.unset("etcd:tls");
    await up({ "etcd:tls.issuer.generation": "1", [PAUSE]: "true" });
    await expectPaused();
    expect((await current().stack.exportState()).includes("PRIVATE KEY")).toBe(false);
  });

  step("a rotation gets the server certificate from the previous tls.ca", () => expectRotation("first"));

  step("removing the key completes the change, and deletes the old CA", async () => {
    const { stack } = current();
    await stack.unset(PAUSE);
    await up();
    expect(isOld(await served())).toBe(false);
    expect(await stored("etcd-server-held")).toBeUndefined();
    expect((await stack.exportState()).includes("SelfSignedCert")).toBe(false);
    before = { config: stack.saveConfig(), ca: await caBundle() };
    expect(fingerprints(before.ca)).toHaveLength(1);
  });

  step("a new generation stays paused when cert-manager issues the server certificate again", async () => {
    await up({ "etcd:tls.issuer.generation": "2", [PAUSE]: "true" });
    await current().kube.delete("v1", "Secret", "etcd-server-cert", current().namespace);
    await eventually("a new server certificate", 60_000, () => stored("etcd-server-cert"));
    await expectPaused();
  });

  step("a revert returns to the same old CA", async () => {
    current().stack.restoreConfig(before.config);
    await up();
    expect(fingerprints(await caBundle())).toEqual(fingerprints(before.ca));
    expect([isOld(await served()), isOld(await stored("etcd-client-cert"))]).toEqual([true, true]);
    expect(await stored("etcd-issuer-ca-2")).toBeUndefined();
  });

  step("a destroy during a paused change to tls.ca leaves no Secret", async () => {
    const { stack, kube, namespace, issuerName } = current();
    await stack.unset("etcd:tls.issuer");
    await up({ "etcd:tls.ca.generation": "1", [PAUSE]: "true" });
    await expectPaused("etcd-client-own-cert");
    expect(isOld(await stored("etcd-issuer-ca-1"))).toBe(true);
    await stack.destroy();
    const left = await kube.list("v1", "Secret", namespace);
    expect(left.map(({ metadata }) => metadata.name)).toEqual([issuerName]);
  });
});
