import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import type { Machine } from "../../systemd/machine";
import type { Pki } from "../pki";
import type { Host, Installation, Tls } from "./installation";
import { addressesOf, LOOPBACK } from "./network";

export const CERTIFICATES = "/etc/etcd/pki";

/**
 * Issues the certificates of CAs, members and clients, and returns the names of the clients' ones. The CA called `ca` signs for
 * `app` and for the members' client port.
 */
export function issueAll(pki: Pki, { tls, hosts }: Installation, machines: Machine[]): string[] {
  const hasRoot = tls?.cas === "an intermediate CA";
  const hasPeerCa = tls?.cas === "separate CAs for peers and clients";
  const others = [
    "stranger",
    ...(hasRoot ? ["root", "sibling"] : []),
    ...(hasPeerCa ? ["peer"] : []),
    ...(hosts.some((host) => host.trustsPartner) ? ["partner"] : []),
  ];
  for (const name of ["ca", ...others.map((other) => `${other}-ca`)]) pki.issue(name);
  if (hasRoot) for (const name of ["ca", "sibling-ca"]) signWithRoot(pki, name);
  pki.issue("app", { by: "ca", usages: "clientAuth" });
  for (const other of others) pki.issue(`${other}-client`, { by: `${other}-ca`, usages: "clientAuth" });
  // With its chain, this client gets in wherever the root is trusted.
  if (hasRoot) appendFileSync(pki.path("sibling-client"), pki.read("sibling-ca"));
  for (const machine of tls ? machines : []) {
    const names = [...Object.values(addressesOf(machine)), LOOPBACK, "localhost"];
    pki.issue(machine.name, { by: "ca", names });
    if (hasPeerCa) pki.issue(`${machine.name}-peer`, { by: "peer-ca", names });
  }
  return ["app", ...others.map((other) => `${other}-client`)];
}

/** Makes an intermediate of a CA that has signed itself. */
function signWithRoot(pki: Pki, name: string): void {
  const root = ["-CA", pki.path("root-ca"), "-CAkey", pki.path("root-ca-key")];
  const args = ["x509", ...root, "-days", "900", "-out", pki.path(name)];
  execFileSync("openssl", args, { input: pki.read(name), stdio: "pipe", timeout: 30_000 });
}

/** A host's files by their names in `CERTIFICATES`, and the flags that name them. */
export function certificatesOf(pki: Pki, tls: Tls, host: Host, { name }: Machine) {
  const files: Record<string, string> = {};
  const file = (base: string, ...contents: string[]) => {
    files[base] = contents.map((each) => pki.read(each)).join("");
    return `${CERTIFICATES}/${base}`;
  };
  const pair = (base: string, issued: string) => ({
    "cert-file": file(`${base}.crt`, issued),
    "key-file": file(`${base}.key`, `${issued}-key`),
  });
  const ca = file("ca.crt", "ca");
  const client = {
    ...pair("server", name),
    ...(tls.clientCertificates !== "not asked for" && {
      "trusted-ca-file": host.trustsPartner ? file("clients.crt", "ca", "partner-ca") : ca,
    }),
    ...(tls.clientCertificates === "required" && { "client-cert-auth": true }),
  };
  const peer =
    tls.cas === "separate CAs for peers and clients"
      ? { ...pair("peer", `${name}-peer`), "trusted-ca-file": file("peer-ca.crt", "peer-ca") }
      : { ...pair("server", name), "trusted-ca-file": ca };
  return { files, client, peer: tls.coversPeers ? { ...peer, "client-cert-auth": true } : undefined };
}

/** What an operator who has the key passes as `ca`. */
export function operatorsBundle(pki: Pki, { tls, hosts }: Installation): string {
  const root = tls?.operatorHas === "the key, and passes the root too" ? ["root-ca"] : [];
  const partner = hosts.every((host) => host.trustsPartner) ? ["partner-ca"] : [];
  return ["ca", ...root, ...partner].map((name) => pki.read(name)).join("");
}
