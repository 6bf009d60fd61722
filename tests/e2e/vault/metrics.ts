import { join } from "node:path";
import type { Scenario } from "../harness";
import { fetchCredentials } from "../harness/load/credentials";
import { runCommand, tail } from "../harness/program/command";

const SCRIPT = `
const [url, ...files] = process.argv.slice(1);
const [ca, cert, key] = files.map((file) => require("node:fs").readFileSync(file));
require("node:https").get(url, { ca, cert, key }, (answer) => answer.pipe(process.stdout));
`;

/** A member's metrics over TLS, read with the certificate in a Secret. */
export async function readMetrics(scenario: Scenario, address: string, secret: string): Promise<string> {
  const { kube, namespace, folder, environment } = scenario;
  const files = await fetchCredentials({ kube, namespace, clientSecrets: [secret] }, join(folder, "metrics"));
  const url = `https://${address.replace(/:\d+$/, ":2382")}/metrics`;
  const command = [
    ...environment.inNetwork,
    process.execPath,
    "-e",
    SCRIPT,
    url,
    files.ca,
    files.certificate,
    files.key,
  ];
  const { code, stdout, stderr } = await runCommand(command, { env: environment.variables, timeoutMs: 30_000 });
  if (code !== 0) throw new Error(`${url} could not be read: ${tail(stderr)}`);
  return stdout;
}
