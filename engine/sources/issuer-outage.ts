import { isDeepStrictEqual } from "node:util";
import {
  type CodedProblem,
  certificateName,
  type EtcdSpec,
  type IssuerRef,
  type LeafSpec,
  pathName,
} from "../../config";
import { type KubeObject, renderCertificateNamed } from "../../manifests";
import { checkMaterial, isReady, lifetimeFault, readCertificate } from "../certificates";
import { type Cluster, contains, isOnKubernetes, type KubeCluster, readBundle, signerOf } from "../cluster";
import { certificatesOf, chainsTo, union, unionOfKnown } from "../x509";
import { checkIssuer, issuerProblems } from "./issuer-problems";
import { certificatesFrom, distinctIssuers } from "./issuers";
import { staleness, toRotate } from "./reissue";

/** An issuer that is not Ready, or does not exist. */
export interface IssuerOutage {
  ref: IssuerRef;
  problem: CodedProblem;
}

export async function issuerOutages(cluster: Cluster): Promise<IssuerOutage[]> {
  if (!isOnKubernetes(cluster)) return [];
  const found = distinctIssuers(cluster.spec).map(async (named) =>
    (await checkIssuer(cluster, named)).filter(({ missing }) => missing).map((problem) => ({ ...named, problem })),
  );
  return (await Promise.all(found)).flat();
}

/** The outages that do not block an update, because those issuers' certificates can stay as they are. */
export async function toleratedOutages(cluster: Cluster, previous?: EtcdSpec): Promise<IssuerOutage[]> {
  const outages = await issuerOutages(cluster);
  if (outages.length === 0 || !isOnKubernetes(cluster)) return [];
  const { spec } = cluster;
  const rotated = await toRotate(cluster, spec.tls?.rotate);
  const canStay = async (leaf: LeafSpec): Promise<boolean> =>
    !rotated.includes(leaf) && (await isAsRequested(cluster, leaf, previous)) && isUsable(cluster, leaf);
  const stay = await Promise.all(outages.map(({ ref }) => Promise.all(certificatesFrom(spec, ref).map(canStay))));
  // Without a certificate from the issuer, there is no way to know its CA.
  return outages.filter((_, index) => stay[index]!.length > 0 && stay[index]!.every(Boolean));
}

/** Problems with the issuers that the update cannot do without. */
export async function blockingIssuerProblems(cluster: KubeCluster, previous?: EtcdSpec): Promise<CodedProblem[]> {
  const problems = await issuerProblems(cluster);
  if (problems.length === 0) return [];
  const tolerated = await toleratedOutages(cluster, previous);
  return problems.filter((each) => !tolerated.some(({ problem }) => problem.path === each.path));
}

/** The certificates that an update neither reissues nor waits for. */
export async function keptCertificates(cluster: KubeCluster): Promise<LeafSpec[]> {
  return (await toleratedOutages(cluster)).flatMap(({ ref }) => certificatesFrom(cluster.spec, ref));
}

/** Stands in for the CA of an unavailable issuer: returns the CAs of the certificates that it has already issued (PEM). */
export async function currentCa(cluster: KubeCluster, ref: IssuerRef): Promise<string> {
  const trusted = certificatesOf((await readBundle(cluster)) ?? "").map(String);
  const cas = certificatesFrom(cluster.spec, ref).map(async ({ secretName }) => {
    const material = await cluster.secret(secretName);
    const anchors = trusted.filter((ca) => material && chainsTo(material.certificate, ca));
    return anchors.length > 0 ? anchors : (signerOf(material) ?? []);
  });
  return union(...(await Promise.all(cas)).flat());
}

export function isAmong(outages: IssuerOutage[], ref: IssuerRef): boolean {
  return outages.some((outage) => isDeepStrictEqual(outage.ref, ref));
}

export function outageText({ problem: { path, rule } }: IssuerOutage): string {
  return `${pathName(path)}: ${rule}. No certificate is renewed, and no CA leaves the trust bundle, until you repair it or name another issuer`;
}

/** Whether the live Certificate matches the spec and is issued. It stays Ready while a renewal is stuck. */
async function isAsRequested(cluster: KubeCluster, { alias }: LeafSpec, previous?: EtcdSpec): Promise<boolean> {
  const name = certificateName(cluster.spec, alias);
  const specIn = (spec: EtcdSpec): KubeObject["spec"] => renderCertificateNamed(spec, name)?.spec;
  const live = await readCertificate(cluster, { alias });
  const [wanted, old] = [specIn(cluster.spec), previous && specIn(previous)];
  if (!live || !isReady(live) || !contains(live.spec, wanted)) return false;
  // A field that was removed from the config is still in the live object.
  return !old || contains(wanted, old) || !contains(live.spec, old);
}

async function isUsable(cluster: KubeCluster, leaf: LeafSpec): Promise<boolean> {
  const material = await cluster.secret(leaf.secretName);
  if (!material) return false;
  const cas = unionOfKnown(await readBundle(cluster), signerOf(material)) ?? "";
  const now = cluster.ports.clock.now();
  // Ignore an overdue renewal: the outage explains it, and the certificate works until it expires.
  const fault =
    checkMaterial(material, leaf, cas, now) ?? staleness(material, { ...leaf, renewBefore: "1s" }, cas, now);
  return (fault ?? (await lifetimeFault(cluster, leaf, material))) === undefined;
}
