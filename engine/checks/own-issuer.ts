import {
  type CodedProblem,
  codedProblem,
  type IssuerSpec,
  issuerName,
  joinPath,
  keyName,
  missingProblem,
  ownIssuerOf,
  pathName,
  terms,
} from "../../config";
import { CERT_MANAGER, OWNER } from "../../manifests";
import { issueDeadlineMs, notReady } from "../certificates";
import { FatalError, type KubeCluster } from "../cluster";
import type { KubePorts } from "../ports";
import { noCertManager, outageText, ownIssuerPermissions, toleratedOutages } from "../sources";
import { permissionProblems } from "./permissions";

/**
 * Problems that prevent creating an issuer. `path`: its location in the config. `isIssued`: its CA does not need signing
 * now.
 */
export async function ownIssuerProblems(
  { kube }: KubePorts,
  issuer: IssuerSpec,
  path: string,
  isIssued = false,
): Promise<CodedProblem[]> {
  const [isServed, lacking] = await Promise.all([
    kube.serves(CERT_MANAGER, "Certificate"),
    permissionProblems(kube, issuer.namespace, ownIssuerPermissions(issuer)),
  ]);
  if (!isServed) return [noCertManager(path || "kind")];
  if (lacking.length > 0) return lacking;
  return isIssued ? [] : missingParent(kube, issuer, path);
}

async function missingParent(kube: KubePorts["kube"], issuer: IssuerSpec, path: string): Promise<CodedProblem[]> {
  const { namespace, issuerRef: parent } = issuer;
  if (parent?.apiGroup !== "cert-manager.io") return [];
  if (await kube.issuer(parent.kind, namespace, parent.name, parent.apiGroup)) return [];
  const rule = `${parent.kind} ${parent.kind === "Issuer" ? `${namespace}/` : ""}${parent.name} does not exist`;
  const fix = "Create it first, correct its name or kind, or leave issuerRef out for a self-signed CA";
  return [missingProblem(joinPath(joinPath(path, "issuerRef"), "name"), parent.name, rule, fix)];
}

/** Two stacks with the same issuer would delete each other's CA. `stack`: the stack that is about to create the issuer. */
export async function foreignIssuerProblems(
  { kube }: KubePorts,
  issuer: IssuerSpec,
  stack: string,
): Promise<CodedProblem[]> {
  const { kind, namespace } = issuer;
  const name = issuerName(issuer);
  const live = await kube.get(CERT_MANAGER, kind, kind === "Issuer" ? namespace : undefined, name);
  const owner = live?.metadata.annotations?.[OWNER];
  if (!live || owner === stack) return [];
  const rule = `${kind} ${name} already exists and belongs to ${owner ?? "somebody else"}`;
  return [
    codedProblem(
      "ETCD_NAME_IN_USE",
      "name",
      issuer.name,
      rule,
      "Choose another name, or use that issuer as tls.issuerRef of the cluster",
    ),
  ];
}

/** Pulumi does not notice that somebody has deleted one of its objects. */
export function deletedIssuerText({ namespace }: { namespace: string }, name: string): string {
  return `Issuer ${namespace}/${name} of ${keyName("tls.issuer")} does not exist, so no certificate is renewed. Run ${terms().reapply}, which creates it again`;
}

/** One line for each issuer of a cluster that is down or gone, but whose certificates still serve. */
export async function issuerWarnings(cluster: KubeCluster): Promise<string[]> {
  const own = ownIssuerOf(cluster.spec);
  const outages = await toleratedOutages(cluster);
  if (!own) return outages.map(outageText);
  const parents = await missingParent(cluster.ports.kube, own, "tls.issuer");
  return [
    ...outages.map((outage) =>
      outage.problem.code === "ETCD_PREREQUISITE_MISSING"
        ? deletedIssuerText(own, issuerName(own))
        : outageText({ ...outage, problem: { ...outage.problem, path: "etcd:tls.issuer" } }),
    ),
    ...parents.map(({ path, rule }) => `${pathName(path)}: ${rule}. The CA is not renewed until you create it again`),
  ];
}

/** Waits for the issuer of `tls.issuer`, whose objects Pulumi has already applied. */
export async function awaitOwnIssuer(cluster: KubeCluster): Promise<void> {
  const issuer = ownIssuerOf(cluster.spec);
  if (!issuer || (await toleratedOutages(cluster)).length > 0) return;
  const { kind, namespace } = issuer;
  const name = issuerName(issuer);
  const look = async (): Promise<string | { done: undefined }> => {
    const live = await cluster.ports.kube.issuer(kind, namespace, name, "cert-manager.io");
    if (!live) throw new FatalError("ETCD_CHANGED_EXTERNALLY", deletedIssuerText(issuer, name));
    if (live.ready) return { done: undefined };
    return `${notReady(`Issuer ${namespace}/${name}`, live)}. See \`kubectl -n ${namespace} describe certificate ${name}\``;
  };
  await cluster.wait("ETCD_CERTIFICATE_NOT_ISSUED", `the CA of ${keyName("tls.issuer")}`, look, {
    deadlineMs: issueDeadlineMs(cluster.spec),
  });
}
