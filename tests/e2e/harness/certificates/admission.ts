import { join } from "node:path";
import { eventually } from "../eventually";
import { fetchCredentials } from "../load/credentials";
import { runCommand } from "../program/command";
import { CLUSTER } from "../scenario";

/** The ports of the first member that answer a client with the certificate in this Secret. */
export async function portsOpenTo({ kube, namespace, folder, environment, members }, secretName, ports = [2379, 2380]) {
  const files = await fetchCredentials({ kube, namespace, clientSecrets: [secretName] }, join(folder, secretName));
  const host = members[0].address.replace(/:\d+$/, "");
  const script = `
    const { readFileSync: read } = require("node:fs");
    const { host, port, files } = JSON.parse(process.argv[1]);
    const tls = { ca: read(files.ca), cert: read(files.certificate), key: read(files.key) };
    require("node:https").get({ host, port, path: "/version", timeout: 9000, ...tls }, (answer) => console.log(answer.resume().statusCode))
      .on("error", (error) => console.log(error.code));`;
  const answers = ports.map(async (port) => {
    const command = [...environment.inNetwork, process.execPath, "-e", script, JSON.stringify({ host, port, files })];
    const { stdout, stderr } = await runCommand(command, { env: environment.variables, timeoutMs: 30_000 });
    if (!/^(200|ECONNRESET|EPIPE|ERR_SSL_[\w/]+)$/.test(stdout.trim())) throw new Error(`${port}: ${stdout}${stderr}`);
    return stdout.trim() === "200" ? [port] : [];
  });
  return (await Promise.all(answers)).flat();
}

/** Lets an Issuer sign a certificate for another program of the namespace, with both usages. */
export async function issueStranger({ kube, namespace }, issuer, name, dnsNames = []) {
  const spec = { secretName: name, commonName: name, dnsNames, usages: ["client auth", "server auth"] };
  const metadata = { name, namespace };
  await kube.apply({
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata,
    spec: { ...spec, issuerRef: { name: issuer } },
  });
  await eventually(`Secret ${name}`, 60_000, () => kube.get("v1", "Secret", name, namespace));
}

/** The objects of `tls.issuer` and of the entries of `tls.clients`. */
export function ownIssuerObjects(generation, ...clients) {
  const names = [`${CLUSTER}-issuer-ca-${generation}`, ...clients.map((name) => `${CLUSTER}-client-${name}-cert`)];
  return names.flatMap((name) => [`Certificate ${name}`, `Secret ${name}`]);
}
