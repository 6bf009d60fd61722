import {
  type Alias,
  certificateName,
  certificateOf,
  type EtcdSpec,
  heldSecretName,
  type IssuerRef,
  keyName,
  type LeafAlias,
  type LeafSpec,
  ownCertificates,
} from "../../config";
import { CERT_MANAGER } from "../../manifests";
import { createdAt, readLoaded, readUndeclared } from "../applications";
import { early, type KubeCluster, readBundle } from "../cluster";
import { expected, type KubePorts, tolerate } from "../ports";
import { peekCa } from "../sources";
import {
  certificatesOf,
  endOf,
  exchangedFrom,
  firstEndingCa,
  inOneLine,
  isAmong,
  refusedCas,
  subjectsBeyond,
  withTrusted,
} from "../x509";
import { readCaFuture, renewalTime } from "./ca-renewal";
import { type CaTerm, holdsUntil, type LeafTerm, trustLines } from "./trust-expiry";

/** How long the trust between members and clients holds without an update, for the stack's outputs. */
export interface TrustOutputs {
  /** RFC 3339, in UTC; empty without TLS. */
  trustHoldsUntil: string;
  /** One line for each certificate and each CA: when it expires, and who renews it when. Empty without TLS. */
  trust: string[];
}

/** Reads the outputs. If something is forbidden or damaged, the update does not fail: the outputs contain the error. */
export async function trustOutputs(cluster: KubeCluster): Promise<TrustOutputs> {
  try {
    const leaves = await readCertificateLifetimes(cluster);
    const horizon = holdsUntil(leaves);
    return { trustHoldsUntil: horizon ? new Date(horizon.at).toISOString() : "", trust: trustLines(leaves) };
  } catch (error) {
    return { trustHoldsUntil: "", trust: [`not known: ${expected(error, "forbidden", "invalid").message}`] };
  }
}

/** Empty if something is forbidden or damaged. */
export async function readableLifetimes(cluster: KubeCluster): Promise<LeafTerm[]> {
  return (await readCertificateLifetimes(cluster).catch(tolerate("forbidden", "invalid"))) ?? [];
}

/** Reads the lifetime of every certificate, its current CA, and the CA that will sign its replacement. */
export async function readCertificateLifetimes(cluster: KubeCluster): Promise<LeafTerm[]> {
  const { spec } = cluster;
  const bundle = (await readBundle(cluster)) ?? "";
  const cas = new Map<string, Promise<CaTerm>>();
  const caOf = (ref: IssuerRef) => {
    const key = JSON.stringify(ref);
    const known = cas.get(key) ?? readCa(cluster.ports, spec.namespace, ref, bundle);
    cas.set(key, known);
    return known;
  };
  const own = [...ownCertificates(spec.tls), ...heldLeaves(spec)];
  const found = await Promise.all(own.map((certificate) => readLeaf(cluster, certificate, bundle, caOf)));
  const terms = found.filter((term) => term !== undefined);
  const renewal = (alias: LeafAlias): LeafTerm["renewal"] => terms.find((term) => term.alias === alias)?.renewal;
  const periodOf = (alias: LeafAlias): number | undefined => renewal(alias)?.everyMs;
  const [declared, others] = await Promise.all([
    readLoaded(cluster, bundle, periodOf),
    readUndeclared(cluster, bundle, periodOf),
  ]);
  const undeclared = others.map(
    ({ alias, ends, ...known }): LeafTerm => ({
      alias,
      ends,
      loaded: { ...known, from: known.isOutdated ? undefined : renewal(alias)?.at, isUndeclared: true },
    }),
  );
  const loaded = declared.map(
    ({ ref, alias, ends, isOutdated, stuck }): LeafTerm => ({
      alias,
      ends,
      loaded: { by: ref, from: isOutdated ? undefined : renewal(alias)?.at, ...(stuck && { stuck }) },
    }),
  );
  return [...terms, ...loaded, ...undeclared];
}

/** cert-manager does not renew the server certificate that members keep during a paused CA rotation. */
function heldLeaves(spec: EtcdSpec): LeafSpec[] {
  if (!spec.tls?.pauseCAChange) return [];
  return [{ ...certificateOf(spec.tls, "server")!, secretName: heldSecretName(spec), issuerRef: undefined }];
}

async function readLeaf(
  cluster: KubeCluster,
  { alias, secretName, issuerRef }: LeafSpec,
  bundle: string,
  caOf: (ref: IssuerRef) => Promise<CaTerm>,
): Promise<LeafTerm | undefined> {
  const { spec } = cluster;
  const signer = issuerRef && early(caOf(issuerRef));
  const material = await cluster.secret(secretName);
  const fix = renewalAdvice(spec, secretName);
  const term = material?.certificate
    ? termOf(alias, material.certificate, bundle, cluster.ports.clock.now(), fix)
    : undefined;
  if (!term) return undefined;
  const renewal = issuerRef && (await renewalOf(cluster, certificateName(spec, alias), term.begins));
  const given = spec.tls?.secrets?.[alias as Alias];
  const [path, what] = [keyName(`tls.secrets.${alias}`), `the certificate in Secret ${given}`];
  return {
    ...term,
    ...(given && {
      supplied: { path, what, fix: "Put a renewed one there" },
      isFirst: await isFirstContent(cluster, secretName, term.begins),
    }),
    ...(spec.tls?.ca && { hasOwnCa: true }),
    ...(secretName === heldSecretName(spec) && { isHeld: true }),
    ...(signer && renewal && { renewal: { ...renewal, by: await signer } }),
  };
}

/** The dates of a certificate with its chain (PEM); undefined if there is none. `fix`: how to replace an intermediate. */
export function termOf(
  alias: LeafAlias,
  chain: string,
  bundle: string,
  now: number,
  fix: string,
): (LeafTerm & { begins: number }) | undefined {
  const [leaf] = certificatesOf(chain);
  if (!leaf) return undefined;
  const ca = firstEndingCa(chain, bundle, now);
  return {
    alias,
    begins: leaf.validFromDate.getTime(),
    ends: leaf.validToDate.getTime(),
    ...(ca && { caEnds: endOf(ca) }),
    ...(ca && !isAmong(ca, bundle) && { intermediate: { subject: inOneLine(ca.subject), fix } }),
  };
}

async function isFirstContent(cluster: KubeCluster, secretName: string, issuedAt: number): Promise<boolean> {
  const secret = await cluster.get("v1", "Secret", secretName);
  return secret !== undefined && issuedAt <= createdAt(secret);
}

function renewalAdvice(spec: EtcdSpec, secretName: string): string {
  if (secretName === heldSecretName(spec)) return `Renew that CA or remove ${keyName("tls.pauseCAChange")}`;
  // The Secret of the cluster's CA keeps the chain that it was issued with.
  if (spec.tls?.issuer) return `Renew that CA, raise ${keyName("tls.issuer.generation")}`;
  return spec.tls?.secrets
    ? `Put a renewed chain into the Secrets of ${keyName("tls.secrets")}`
    : "Renew that CA unless the issuer has done so";
}

async function renewalOf(
  cluster: KubeCluster,
  name: string,
  issuedAt: number,
): Promise<{ at: number; everyMs: number } | undefined> {
  const at = renewalTime(await cluster.get(CERT_MANAGER, "Certificate", name));
  return at === undefined ? undefined : { at, everyMs: Math.max(at - issuedAt, 1) };
}

/** Such as `Issuer data/internal-ca`. */
export function issuerLabel(namespace: string, { kind, name }: IssuerRef): string {
  return kind === "ClusterIssuer" ? `ClusterIssuer ${name}` : `${kind} ${namespace}/${name}`;
}

async function readCa(ports: KubePorts, namespace: string, ref: IssuerRef, bundle: string): Promise<CaTerm> {
  const label = issuerLabel(namespace, ref);
  const [anchor, future] = await Promise.all([peekCa(ports, namespace, ref), readCaFuture(ports, namespace, ref)]);
  if (anchor === undefined) return { label };
  const { renewal, rekeying } = future ?? {};
  const now = ports.clock.now();
  const trusted = refusedCas(anchor, bundle, now).length === 0;
  const exchange = trusted ? exchangeOf(anchor, bundle, now) : undefined;
  const coming = { ...(renewal && { renewal }), ...(rekeying && { rekeying }) };
  return { label, trusted, ...(exchange !== undefined && { exchangedFrom: exchange }), ...coming };
}

/**
 * When an update replaces the old certificate of a CA that was renewed with the same key; `undefined` if members trust
 * the new certificate already.
 */
function exchangeOf(anchor: string, bundle: string, now: number): number | undefined {
  const kept = certificatesOf(withTrusted(anchor, bundle, now));
  const isNew = subjectsBeyond(anchor, bundle).length > 0;
  return isNew ? Math.min(...kept.map(exchangedFrom)) : undefined;
}
