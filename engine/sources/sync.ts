import { isDeepStrictEqual } from "node:util";
import {
  certificateName,
  certificateOf,
  certificateSource,
  type EtcdSpec,
  type LeafSpec,
  ownCertificates,
} from "../../config";
import { CERT_MANAGER, type KubeObject, renderCertificates } from "../../manifests";
import { awaitCertificates, checkMaterial, checkNames, lifetimeFault, purposesIn } from "../certificates";
import { contains, type Journal, type KubeCluster, readBundle } from "../cluster";
import type { PlanStep } from "../plan";
import { commonCertificateFields } from "../upgrade";
import { certificatesOf, haveSameSigner, keyIdOf, oldCaWarnings } from "../x509";
import { RenewedChains } from "./ending-chain";
import { peekIssuer } from "./issuer-ca";
import { keptCertificates } from "./issuer-outage";
import { LeafGuard } from "./leaf-guard";
import { failedBefore, type ReissueCause, reissue, rememberRotation, staleness, toRotate } from "./reissue";
import type { LeafRequest } from "./source";

/** The certificate steps that are needed beyond Pulumi's own resources. Changes nothing. */
export async function previewCertificates(
  cluster: KubeCluster,
  { previous, finalCas, spentKeys }: LeafRequest,
): Promise<PlanStep[]> {
  const { spec } = cluster;
  if (!previous?.tls) return [];
  const [kept, rotated, failures] = await Promise.all([
    keptCertificates(cluster),
    wereIssued(previous) ? toRotate(cluster, spec.tls?.rotate) : ([] as LeafSpec[]),
    Promise.all(ownCertificates(spec.tls).map(async (leaf) => ((await failedBefore(cluster, leaf)) ? [leaf] : []))),
  ]);
  const steps: PlanStep[] = [];
  const chains = new RenewedChains(cluster, finalCas ?? (await readBundle(cluster)) ?? "");
  for (const { certificate, rendered } of pairs(spec, kept)) {
    const untouched = same(rendered, renderedOf(previous, certificate));
    if (untouched && (await isEdited(cluster, rendered))) steps.push(restoreStep(rendered));
    const outdated =
      finalCas !== undefined && isLeftAlone(previous, certificate) && (await stale(cluster, certificate, finalCas));
    const failed = failures.flat().includes(certificate);
    const isSpent = !isChanged(previous, certificate) && (await hasSpentKey(cluster, certificate, spentKeys));
    const isDue = rotated.includes(certificate) || Boolean(outdated) || failed || isSpent;
    const next = isDue || (isLeftAlone(previous, certificate) && (await chains.predict(certificate)));
    if (next === true) steps.push(reissueStep(rendered));
    else if (next && !steps.some((step) => isDeepStrictEqual(step, next))) steps.push(next);
  }
  return steps;
}

/**
 * Like `previewCertificates`, but from the specs alone, without cluster access. Assumes that the certificates are fine.
 */
export function reissueSteps(previous: EtcdSpec, spec: EtcdSpec): PlanStep[] {
  if (!wereIssued(previous)) return [];
  const isRotated = spec.tls?.rotate !== undefined && spec.tls.rotate !== previous.tls?.rotate;
  const due = pairs(spec).filter(({ certificate }) => {
    const before = certificateOf(previous.tls, certificate.alias);
    const differs =
      before?.generation !== certificate.generation ||
      before?.duration !== certificate.duration ||
      before?.privateKey.encoding !== certificate.privateKey.encoding;
    return isRotated || (differs && isLeftAlone(previous, certificate));
  });
  return due.map(({ rendered }) => reissueStep(rendered));
}

/**
 * Makes every certificate match the spec, and waits until it is issued. A Certificate that somebody edited or deleted
 * is restored. A certificate is reissued if it is to be rotated, or if it must be replaced and cert-manager will not do
 * that by itself. Returns whether any certificate is new.
 */
export async function syncCertificates(
  cluster: KubeCluster,
  { previous, finalCas, spentKeys }: LeafRequest,
  journal: Journal,
): Promise<boolean> {
  const { spec } = cluster;
  const before = journal.record().steps.length;
  const guard = new LeafGuard(cluster);
  const [kept, edited] = await Promise.all([
    keptCertificates(cluster),
    Promise.all(pairs(spec).map(({ rendered }) => isEdited(cluster, rendered))),
  ]);
  const all = pairs(spec, kept);
  for (const { certificate, rendered } of pairs(spec).filter((_, index) => edited[index])) {
    await guard.demand(certificate);
    await cluster.ports.kube.apply(rendered);
    journal.note(restoreStep(rendered), "CertificateSynced");
  }
  /** Reissues in parallel, once the guard has allowed them all. `why` returns undefined to keep a certificate. */
  const reissueAll = async (why: (certificate: LeafSpec) => Promise<ReissueCause | undefined>): Promise<void> => {
    const causes = await Promise.all(all.map(({ certificate }) => why(certificate)));
    const due = all.flatMap((pair, index) => (causes[index] ? [{ ...pair, cause: causes[index] }] : []));
    await Promise.all(due.map(({ certificate }) => guard.demand(certificate)));
    const ends = await Promise.allSettled(due.map(({ certificate, cause }) => reissue(cluster, certificate, cause)));
    for (const { rendered, cause } of due.filter((_, index) => ends[index]!.status === "fulfilled"))
      journal.note(reissueStep(rendered), "CertificateSynced", cause.because);
    const failed = ends.find((end) => end.status === "rejected");
    if (failed) throw failed.reason;
  };
  await reissueAll(async (certificate) => ((await failedBefore(cluster, certificate)) ? {} : undefined));
  // Waits only for certificates that cert-manager is issuing now. The others are reissued below.
  await awaitCertificates(
    cluster,
    (material, asked) => (previous && isLeftAlone(previous, asked) ? undefined : checkNames(material, asked)),
    kept,
  );
  const rotated = wereIssued(previous) ? await toRotate(cluster, spec.tls?.rotate) : [];
  const chains = new RenewedChains(cluster, finalCas ?? "");
  const replaced = new Map<LeafSpec, string>();
  await reissueAll(async (certificate) => {
    const token = rotated.includes(certificate) ? spec.tls?.rotate : undefined;
    const [fault, unseen] = await Promise.all([
      finalCas === undefined ? undefined : stale(cluster, certificate, finalCas),
      token === undefined ? undefined : ofUnseenCa(cluster, certificate),
    ]);
    if (unseen) replaced.set(certificate, unseen);
    const isKept = token === undefined && previous !== undefined && isLeftAlone(previous, certificate);
    const spent = (await hasSpentKey(cluster, certificate, spentKeys)) ? "its key is revoked" : undefined;
    const because = spent ?? fault ?? (isKept ? await chains.cause(certificate, journal) : undefined);
    return token === undefined && because === undefined ? undefined : { token, because };
  });
  if (!wereIssued(previous)) await rememberRotation(cluster);
  await awaitCertificates(cluster, checkMaterial, kept);
  await mentionOldCa(cluster, replaced, finalCas ?? "");
  journal.condition("CertificateSynced", "every certificate is issued");
  return journal.record().steps.length > before;
}

/**
 * Whether cert-manager issued the certificates of the last update. If TLS or the source is new, all certificates are
 * new and need no rotation.
 */
function wereIssued(previous: EtcdSpec | undefined): boolean {
  return previous?.tls !== undefined && certificateSource(previous.tls) === "issuer";
}

/** The current certificate (PEM), if only reissuing it can show whether its issuer has a new intermediate. */
async function ofUnseenCa(cluster: KubeCluster, { secretName, issuerRef }: LeafSpec): Promise<string | undefined> {
  const chain = (await cluster.secret(secretName))?.certificate ?? "";
  if (!issuerRef || certificatesOf(chain).length < 2) return undefined;
  return (await peekIssuer(cluster.ports, cluster.spec.namespace, issuerRef)) ? undefined : chain;
}

async function mentionOldCa(cluster: KubeCluster, replaced: Map<LeafSpec, string>, finalCas: string): Promise<void> {
  const old = [...replaced].map(async ([{ secretName }, before]) =>
    haveSameSigner(before, (await cluster.secret(secretName))?.certificate ?? "", finalCas) ? [] : [before],
  );
  const { clock, report } = cluster.ports;
  for (const note of oldCaWarnings((await Promise.all(old)).flat(), finalCas, clock.now())) report.inform?.(note);
}

function restoreStep({ metadata }: KubeObject): PlanStep {
  return { kind: "restore-certificate", certificate: metadata.name };
}

function reissueStep({ metadata }: KubeObject): PlanStep {
  return { kind: "reissue", certificate: metadata.name };
}

function pairs(spec: EtcdSpec, except: LeafSpec[] = []): { certificate: LeafSpec; rendered: KubeObject }[] {
  const objects = new Map(renderCertificates(spec).map((object) => [object.metadata.name, object]));
  return ownCertificates(spec.tls).flatMap((certificate) => {
    const rendered = objects.get(certificateName(spec, certificate.alias));
    return rendered && !except.includes(certificate) ? [{ certificate, rendered }] : [];
  });
}

function renderedOf(spec: EtcdSpec, { alias }: LeafSpec): KubeObject | undefined {
  return pairs(spec).find(({ certificate }) => certificate.alias === alias)?.rendered;
}

/** Whether a Certificate is missing, or differs in a field of the spec. Fields that others add are ignored. */
export async function isEdited(cluster: KubeCluster, rendered: KubeObject): Promise<boolean> {
  const live = await cluster.get(CERT_MANAGER, "Certificate", rendered.metadata.name);
  return !live || !contains(live.spec, commonCertificateFields(rendered));
}

function same(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

/** Why a certificate must be replaced although cert-manager sees no reason to; `undefined` if it is fine. */
async function stale(cluster: KubeCluster, certificate: LeafSpec, finalCas: string): Promise<string | undefined> {
  const material = await cluster.secret(certificate.secretName);
  if (!material) return undefined;
  return (
    staleness(material, certificate, finalCas, cluster.ports.clock.now(), purposesIn(cluster.spec, certificate)) ??
    lifetimeFault(cluster, certificate, material)
  );
}

async function hasSpentKey(
  cluster: KubeCluster,
  { secretName }: LeafSpec,
  keys: LeafRequest["spentKeys"],
): Promise<boolean> {
  const spent = (await keys) ?? [];
  const [leaf] = spent.length > 0 ? certificatesOf((await cluster.secret(secretName))?.certificate ?? "") : [];
  return leaf !== undefined && spent.includes(keyIdOf(leaf));
}

/** Whether cert-manager replaces a certificate of the last update by itself. */
function isChanged(previous: EtcdSpec, certificate: LeafSpec): boolean {
  return certificateOf(previous.tls, certificate.alias) !== undefined && !isLeftAlone(previous, certificate);
}

/** Whether cert-manager keeps the certificate, because it ignores all fields that changed since the last update. */
function isLeftAlone(previous: EtcdSpec, certificate: LeafSpec): boolean {
  const before = certificateOf(previous.tls, certificate.alias);
  if (!before) return false;
  const durations = [before.duration, certificate.duration];
  const durationActedOn = !durations.includes(undefined) && durations[0] !== durations[1];
  return !durationActedOn && same(actedOn(before), actedOn(certificate));
}

/** The fields, apart from the duration, whose change makes cert-manager reissue a certificate. */
function actedOn(certificate: LeafSpec) {
  const { privateKey, renewBefore: _renewBefore, duration: _duration, generation: _generation, ...rest } = certificate;
  return { ...rest, algorithm: privateKey.algorithm, size: privateKey.size };
}
