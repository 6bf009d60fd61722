import type { X509Certificate } from "node:crypto";
import type { IssuerRef, RuleAndFix } from "../../config";
import { CERT_MANAGER, type KubeObject } from "../../manifests";
import { ISSUED_FOR } from "../certificates";
import { expected, Failure, type KubePorts, tolerate } from "../ports";
import { caSecretOf, peekCa } from "../sources";
import { certificatesOf } from "../x509";
import { type CaTerm, moment, type Rekeying } from "./trust-expiry";

/** What cert-manager will do to the CA of an issuer. */
interface CaFuture extends Pick<CaTerm, "renewal" | "rekeying"> {
  /** The CA certificate that members must trust for this issuer (PEM). */
  anchor: string;
}

interface CaSpec {
  privateKey?: { rotationPolicy?: string };
  issuerRef?: { name: string; kind?: string; group?: string };
}

/**
 * A CA that keeps its key for longer than this is as good as any other until then. A year of failed updates is time
 * enough to have it changed, even if another team owns it.
 */
const NOTICE_MS = 365 * 86_400_000;

/** Issuers can sign each other's CAs in a circle. */
const MAX_PARENTS = 5;

/**
 * Undefined if no renewal is known. A new key for an intermediate CA is harmless, because members trust the
 * top of the chain. So this follows the Certificates up to that one.
 */
export async function readCaFuture(
  ports: KubePorts,
  namespace: string,
  ref: IssuerRef,
  parents = MAX_PARENTS,
): Promise<CaFuture | undefined> {
  const home = await caSecretOf(ports, namespace, ref).catch(tolerate("forbidden"));
  const secret = home && (await ports.kube.get("v1", "Secret", home.namespace, home.name).catch(tolerate("forbidden")));
  const name = secret?.metadata.annotations?.[ISSUED_FOR];
  if (!home || !secret || !name) return undefined;
  const [anchor, answer] = await Promise.all([
    peekCa(ports, namespace, ref),
    ports.kube.get(CERT_MANAGER, "Certificate", home.namespace, name).catch((error) => expected(error, "forbidden")),
  ]);
  if (anchor === undefined) return undefined;
  const [ca] = certificatesOf(decoded((secret.data as Record<string, string> | undefined)?.["tls.crt"]));
  const isAnchor = certificatesOf(anchor).some(({ fingerprint256 }) => fingerprint256 === ca?.fingerprint256);
  const isAssumed = answer instanceof Failure;
  const certificate = isAssumed ? undefined : answer;
  // Without permission to read the Certificate, assume cert-manager's defaults.
  const at = isAssumed ? ca && twoThirds(ca) : renewalTime(certificate);
  if (at === undefined) return undefined;
  const { privateKey, issuerRef: parent } = (certificate?.spec ?? {}) as CaSpec;
  // Since cert-manager 1.18, the default is Always. It is not written into the object.
  const renewal = { at, rekeys: isAnchor && privateKey?.rotationPolicy !== "Never" };
  if (renewal.rekeys && at - ports.clock.now() < NOTICE_MS) {
    const rekeying = { at, namespace: home.namespace, name, isAssumed, isOfPulumi: isOfPulumi(certificate) };
    return { anchor, renewal, rekeying };
  }
  if (isAnchor || !parent || parents === 0) return { anchor, renewal };
  const parentRef = { apiGroup: parent.group || "cert-manager.io", kind: parent.kind || "Issuer", name: parent.name };
  const { rekeying } = (await readCaFuture(ports, home.namespace, parentRef, parents - 1)) ?? {};
  return { anchor, renewal, ...(rekeying && { rekeying }) };
}

/** `issuer`: such as `Issuer data/internal-ca`. */
export function rekeyingProblem(issuer: string, { at, namespace, name, isAssumed }: Rekeying): RuleAndFix {
  const patch = JSON.stringify({ spec: { privateKey: { rotationPolicy: "Never" } } });
  const command = `\`kubectl -n ${namespace} patch certificate ${name} --type=merge -p '${patch}'\``;
  return {
    rule: `cert-manager gives the CA behind ${issuer} a new key on ${moment(at)}. Members and clients do not trust that key, so they lose access when their certificates are renewed with it`,
    fix: [
      `Set privateKey.rotationPolicy: Never in Certificate ${namespace}/${name}, for example with ${command}`,
      ...(isAssumed ? ["This account must be allowed to get that Certificate, or the default is assumed"] : []),
    ].join(". "),
  };
}

export function renewalTime(certificate: KubeObject | undefined): number | undefined {
  const { renewalTime: text } = (certificate?.status ?? {}) as { renewalTime?: string };
  return text === undefined ? undefined : Date.parse(text);
}

function isOfPulumi(certificate: KubeObject | undefined): boolean {
  const { managedFields = [] } = (certificate?.metadata ?? {}) as { managedFields?: { manager?: string }[] };
  return managedFields.some(({ manager }) => manager?.startsWith("pulumi"));
}

function twoThirds({ validFromDate, validToDate }: X509Certificate): number {
  const [from, to] = [validFromDate.getTime(), validToDate.getTime()];
  return from + ((to - from) * 2) / 3;
}

function decoded(base64: string | undefined): string {
  return Buffer.from(base64 ?? "", "base64").toString();
}
