import { type Alias, certificateOf, type EtcdSpec, type LeafAlias } from "../../config";
import { fingerprint } from "../../manifests";
import { differs } from "../certificates";
import { Cluster } from "../cluster";
import type { KubePorts, SecretMaterial } from "../ports";
import { copyGiven, wantedCopy } from "../sources";

/* The Secrets with certificates. */

export { claimSecret as claim, differs, releaseSecret as release, writeOwnLeaf } from "../certificates";
export { markInstance } from "../cluster";
export { awaitValidity } from "./validity";

/** The certificate of `tls.secrets` that members get, and whether its copy is up to date. */
export async function checkCopy(
  ports: KubePorts,
  spec: EtcdSpec,
  alias: Alias,
): Promise<{ fingerprint: string; current: boolean }> {
  const cluster = new Cluster(ports, spec);
  const wanted = await wantedCopy(cluster, alias);
  const current = !(await differs(cluster, wanted));
  // Fingerprint an up-to-date copy as it is: its text may contain empty lines, and the state has that fingerprint.
  const kept = current ? await cluster.secret(wanted.secretName) : undefined;
  return { fingerprint: fingerprint((kept ?? wanted.material).certificate), current };
}

/** Returns the fingerprint. */
export async function copy(ports: KubePorts, spec: EtcdSpec, alias: Alias): Promise<string> {
  return fingerprint((await copyGiven(new Cluster(ports, spec), alias)).material.certificate);
}

export function read(ports: KubePorts, spec: EtcdSpec, alias: LeafAlias): Promise<SecretMaterial | undefined> {
  return new Cluster(ports, spec).secret(certificateOf(spec.tls, alias)!.secretName);
}

export function awaitIssued(ports: KubePorts, spec: EtcdSpec, alias: LeafAlias): Promise<SecretMaterial> {
  const what = `Secret ${certificateOf(spec.tls, alias)!.secretName}`;
  return new Cluster(ports, spec).wait("ETCD_PREREQUISITE_MISSING", what, async () => {
    const done = await read(ports, spec, alias);
    return done?.certificate && done.key ? { done } : "it has no certificate yet";
  });
}

export { assertCopiesKeepAccess } from "../update";
