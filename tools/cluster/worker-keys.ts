import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../command.ts";
import { testEnvironment } from "../test-environment.ts";
import { paths } from "./clone.ts";
import type { Node } from "./settings.ts";

const shared = (name: string): string => join(paths.cluster, "pki", name);

/** Writes the keys of a further node, with the names that those of the first one have. */
export async function writeWorkerKeys({ name, address }: Node, folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const file of ["ca.crt", "kube-proxy.kubeconfig"]) copyFileSync(shared(file), join(folder, file));
  await issue(join(folder, "kubelet-server"), `/CN=${name}`, [`subjectAltName=DNS:${name},IP:${address}`]);
  await issue(join(folder, "kubelet"), `/O=system:nodes/CN=system:node:${name}`);
  const base64 = (path: string): string => readFileSync(path).toString("base64");
  let kubeconfig = readFileSync(shared("kubelet.kubeconfig"), "utf8");
  for (const file of ["kubelet.crt", "kubelet.key"])
    kubeconfig = kubeconfig.replace(base64(shared(file)), base64(join(folder, file)));
  writeFileSync(join(folder, "kubelet.kubeconfig"), kubeconfig, { mode: 0o600 });
}

export async function issue(path: string, subject: string, extensions: string[] = []): Promise<void> {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", `${path}.key`];
  const signer = ["-CA", shared("ca.crt"), "-CAkey", shared("ca.key"), "-days", "365"];
  const added = ["basicConstraints=critical,CA:FALSE", ...extensions].flatMap((each) => ["-addext", each]);
  const args = ["req", "-x509", ...key, ...signer, "-subj", subject, ...added, "-out", `${path}.crt`];
  await output("openssl", args, { env: testEnvironment() });
}
