import type { X509Certificate } from "node:crypto";
import {
  certificateOf,
  codedProblem,
  type IssuerRef,
  keyName,
  type LeafSpec,
  leafPath,
  type TlsSpec,
  terms,
  trustBundleName,
} from "../../config";
import type { Planning } from "../action";
import { type Application, type ApplicationProblem, readApplications, readsOurFiles } from "../applications";
import { readCertificate } from "../certificates";
import type { KubePorts } from "../ports";
import { peekCa } from "../sources";
import { anchorsOf, certificatesBeyond, certificatesOf, type Trust } from "../x509";
import { serverLeaf, servesOldServerCert } from "./held-server";

/** What a preview can tell about declared applications that do not mount the trust bundle. */
export interface CaReaders {
  problems: ApplicationProblem[];
  warnings?: string[];
  notes?: string[];
}

/** `change` is set if the server certificate gets a different CA, and holds the final set of CAs. */
export async function judgeCaReaders(
  planning: Planning<KubePorts>,
  change: { finalCas: Trust | undefined } | undefined,
): Promise<Required<CaReaders>> {
  const judged = (await caReaders(planning)).map(async (application): Promise<CaReaders> => {
    const problem =
      (await otherIssuer(planning, application, change !== undefined)) ??
      (change && (await staleCopy(planning, application, change.finalCas)));
    if (problem) return { problems: [problem] };
    return { problems: [], ...(change && application.getsCaFile && (await assumption(planning, application))) };
  });
  const all = await Promise.all(judged);
  return {
    problems: all.flatMap(({ problems }) => problems),
    warnings: all.flatMap(({ warnings = [] }) => warnings),
    notes: all.flatMap(({ notes = [] }) => notes),
  };
}

export async function caReaders({ cluster }: Planning<KubePorts>): Promise<Application[]> {
  return (await readApplications(cluster)).filter((each) => readsOurFiles(each) && !each.readsBundle);
}

function problemOf({ alias, ref }: Application, rule: string, fix: string): ApplicationProblem {
  const problem = codedProblem("ETCD_CLIENT_RESTART_FAILED", `${leafPath(alias)}.restart`, ref, rule, fix);
  return { problem, cutsOff: true };
}

function mountFirst({ cluster: { spec } }: Planning): string {
  return `Let it read its CAs from ConfigMap ${trustBundleName(spec)} first, in an update without this change`;
}

/** At each renewal, cert-manager writes only the CA of the client's issuer to `ca.crt`. */
async function otherIssuer(
  planning: Planning<KubePorts>,
  application: Application,
  changesCa: boolean,
): Promise<ApplicationProblem | undefined> {
  const { cluster, previous } = planning;
  const { ports, spec } = cluster;
  const leaf = application.leaves.find(({ alias }) => !sharesIssuer(spec.tls, alias));
  if (!leaf || !application.getsCaFile) return undefined;
  const isNew = certificateOf(previous?.tls, leaf.alias) !== undefined && sharesIssuer(previous!.tls, leaf.alias);
  if (!isNew && !changesCa) return undefined;
  const refs = [leaf.issuerRef!, certificateOf(spec.tls, "server")!.issuerRef!];
  const [own, server] = await Promise.all(refs.map((ref) => peekCa(ports, spec.namespace, ref)));
  const differs = own && server ? certificatesBeyond(server, own).length > 0 : undefined;
  if (differs === false) return undefined;
  const rule = `does not use the trust bundle, and Secret ${leaf.secretName} has a different issuer from the server certificate, so its ca.crt ${differs ? "lacks" : "may lack"} the members' CA after each renewal`;
  if (isNew && differs) return { ...problemOf(application, rule, mountFirst(planning)), isCertain: true };
  const fix = `${mountFirst(planning)}, or give it the new CA while ${keyName("tls.pauseCAChange")} is true`;
  return { ...problemOf(application, rule, fix), cutsOff: !previous?.tls?.pauseCAChange };
}

function sharesIssuer(tls: TlsSpec | undefined, alias: LeafSpec["alias"]): boolean {
  const nameOf = (ref: IssuerRef | undefined): string => `${ref?.kind}/${ref?.name}`;
  return nameOf(certificateOf(tls, alias)?.issuerRef) === nameOf(certificateOf(tls, "server")?.issuerRef);
}

/**
 * Finds another Secret or ConfigMap of the application that has the old CA but not the new one. It probably reads that.
 */
async function staleCopy(
  planning: Planning<KubePorts>,
  application: Application,
  finalCas: Trust | undefined,
): Promise<ApplicationProblem | undefined> {
  const { cluster } = planning;
  const { observation, bundle } = await planning.live();
  const served = observation.liveTls && (await serverLeaf(cluster, observation.liveTls));
  const old = anchorsOf(served?.certificate ?? "", bundle?.pem ?? "");
  const next = certificatesOf(finalCas?.server || finalCas?.pem || "").filter((ca) => !has(old.join(""), ca));
  const others = application.secrets.filter((name) => !application.leaves.some((leaf) => leaf.secretName === name));
  const places = [
    ...others.map((name) => ["Secret", name]),
    ...application.configMaps.map((name) => ["ConfigMap", name]),
  ];
  for (const [kind, name] of places as [string, string][]) {
    const data = ((await cluster.get("v1", kind, name))?.data ?? {}) as Record<string, string>;
    const isOfMembers = kind === "Secret" && cluster.spec.tls!.certificates.some((each) => each.secretName === name);
    // The same CA may have signed a certificate that the application uses for something else.
    if ("tls.key" in data && application.getsCaFile && !isOfMembers) continue;
    const text = Object.values(data)
      .map((value) => (kind === "Secret" ? Buffer.from(value, "base64").toString() : value))
      .join();
    if (!old.some((ca) => has(text, ca)) || next.some((ca) => has(text, ca))) continue;
    const rule = `does not use the trust bundle, but ${kind} ${name}, which ${isOfMembers ? "never has both CAs" : "has the members' old CA and lacks the new one"}`;
    if (isOfMembers)
      return { ...problemOf(application, rule, mountFirst(planning)), isCertain: !servesOldServerCert(observation) };
    const fix = `${mountFirst(planning)}. Or, while ${keyName("tls.pauseCAChange")} is true, put ${terms().caBundle} there and restart the application`;
    return problemOf(application, rule, fix);
  }
  return undefined;
}

/** The text may be any application file, such as YAML with an indented certificate. */
function has(text: string, { raw }: X509Certificate): boolean {
  return text.replace(/\s/g, "").includes(raw.toString("base64"));
}

/** Says that the update assumes `ca.crt`, because a pod's spec does not show which files the program reads. */
async function assumption(
  { cluster }: Planning<KubePorts>,
  { ref, leaves: [leaf] }: Application,
): Promise<Omit<CaReaders, "problems">> {
  const { spec } = cluster;
  const text = `${ref} does not use ConfigMap ${trustBundleName(spec)}, so the update keeps both CAs in ca.crt of Secret ${leaf!.secretName} during the CA rotation. If it reads another file, it needs the new CA there`;
  if (!spec.tls!.pauseCAChange || !leaf!.issuerRef) return { notes: [text] };
  const certificate = await readCertificate(cluster, leaf!);
  const { renewalTime } = (certificate?.status ?? {}) as { renewalTime?: string };
  const limit = `A renewal by cert-manager removes the old CA until the next update, so end the pause before ${renewalTime ?? "the next one"}`;
  return { warnings: [`${text}. ${limit}`] };
}
