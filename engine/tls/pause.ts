import {
  certificateOf,
  classify,
  codedProblem,
  heldSecretName,
  type IssuerRef,
  keyName,
  type LeafSpec,
  memberHost,
  terms,
} from "../../config";
import { hasTlsMembers, type KubeAction, type Part, type Planning, type Update } from "../action";
import { checkMaterial, checkNames } from "../certificates";
import { failedStep, Refusal } from "../cluster";
import type { KubePorts, SecretMaterial } from "../ports";
import { givenFiles, issueOnce } from "../sources";
import {
  anchorsOf,
  certificatesBeyond,
  certificatesOf,
  describeOldCas,
  endOf,
  firstEnding,
  isValidFor,
  mergeTrust,
  type Trust,
} from "../x509";
import { replacesServerCa, serverLeaf, servesOldServerCert, writeHeld } from "./held-server";

/** The trust bundle after this update. While a CA rotation is paused, no CA is removed from it. */
export async function keptTrust(update: Update, finalCas: Trust | undefined): Promise<Trust | undefined> {
  if (!update.request.spec.tls?.pauseCAChange) return finalCas;
  const { observation, bundle } = await update.look();
  return finalCas && hasTlsMembers(observation) ? mergeTrust(bundle, finalCas) : finalCas;
}

export async function mentionPause(planning: Planning, finalCas: Trust | undefined): Promise<Part> {
  if (!planning.request.spec.tls?.pauseCAChange) return {};
  const { observation, bundle } = await planning.look();
  const old = certificatesBeyond(bundle?.pem ?? "", (finalCas ?? bundle)?.pem);
  const isSameCa = finalCas && old.length === 0 && !(await replacesServerCa(planning, finalCas));
  if (isSameCa && servesOldServerCert(observation))
    return {
      warnings: [
        `${keyName("tls.pauseCAChange")} keeps the clients' previous Secrets, and members keep their server certificate. When every client uses its new Secret, remove the key`,
      ],
    };
  if (old.length === 0 && !servesOldServerCert(observation))
    return {
      notes: [`${keyName("tls.pauseCAChange")} is set: a CA rotation pauses as soon as the members trust both CAs`],
    };
  const warning = `${keyName("tls.pauseCAChange")} pauses the CA rotation: members still trust ${describeOldCas(old, finalCas) || "the old CA"}, and keep their server certificate. When every client has loaded ${terms().caBundle} and its new certificate, remove the key`;
  return { warnings: [warning] };
}

/** Renews the server certificate that members keep while a CA rotation is paused. Returns whether it is new. */
export const renewOldServerCert: KubeAction<void, boolean | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: async () => ({ result: false }),

  async plan(planning) {
    const renewal = await findRenewal(planning);
    if (!renewal) return { result: false };
    const { formerTls, formerLeaf } = planning.request;
    const isComing = formerTls?.ca !== undefined && formerLeaf === "unknown";
    if (renewal.ready || renewal.issuer || isComing)
      return { steps: [{ kind: "renew-held" }], kind: "reissue", result: true };
    return { warnings: [notRenewed(planning, renewal)], result: false };
  },

  async run(running) {
    const { cluster, journal } = running;
    const renewal = await findRenewal(running);
    if (!renewal?.ready && !renewal?.issuer) return false;
    const server = { ...heldRequest(running), issuerRef: renewal.issuer! };
    // An issuer that is being retired must not block the rest of the update.
    const material = renewal.ready ?? (await issueOnce(cluster, server).catch(failedStep));
    if (material instanceof Error || !renewal.fits(material)) {
      const why = material instanceof Error ? material.message : "its issuer signs with another CA now";
      cluster.ports.report.warn?.(notRenewed(running, renewal, why));
      return false;
    }
    await writeHeld(cluster, material);
    journal.note({ kind: "renew-held" }, "CertificateSynced");
    return true;
  },
};

/** The server certificate to request from the old CA. If that CA was limited to fully qualified names, it still is. */
export function heldRequest({ cluster: { spec }, request: { formerTls } }: Update): LeafSpec {
  const server = certificateOf(spec.tls, "server")!;
  if (!formerTls?.issuerRef || !formerTls.qualifiedNamesOnly || spec.tls!.qualifiedNamesOnly) return server;
  const { commonName, dnsNames, ipAddresses } = certificateOf(formerTls, "server")!;
  return { ...server, commonName, dnsNames, ipAddresses };
}

interface Renewal {
  held: SecretMaterial;
  /** The earliest expiry in the held certificate's chain. */
  validTo: string;
  /** Whether a certificate can replace the held one. */
  fits(material: SecretMaterial): boolean;
  /** An existing certificate that fits. If there is none, `issuer` is asked for one. */
  ready: SecretMaterial | undefined;
  issuer: IssuerRef | undefined;
}

/** Renewal is due a third of the lifetime before the chain expires, when names are missing, and on a rotation. */
async function findRenewal(update: Update<KubePorts>): Promise<Renewal | undefined> {
  const { cluster, previous } = update;
  const { spec } = cluster;
  const { observation, bundle } = await update.live();
  const held = await serverLeaf(cluster, observation.liveTls!);
  const [leaf] = certificatesOf(held?.certificate ?? "");
  if (!held || !leaf) return undefined;
  const asked = heldRequest(update);
  const now = cluster.ports.clock.now();
  const first = firstEnding(held.certificate, bundle?.pem ?? "", now);
  const [from, to] = [leaf.validFromDate.getTime(), endOf(first)];
  const lacksNames = checkNames(held, asked) !== undefined || unnamedMember(update, held) !== undefined;
  if (to - now > (endOf(leaf) - from) / 3 && !lacksNames && classify(previous, spec).kind !== "rotate")
    return undefined;
  const cas = anchorsOf(held.certificate, bundle?.pem ?? "").join("");
  const fits = (material: SecretMaterial): boolean =>
    material.certificate !== held.certificate &&
    checkMaterial(material, asked, cas, cluster.ports.clock.now()) === undefined &&
    unnamedMember(update, material) === undefined &&
    (lacksNames || certificatesOf(material.certificate)[0]!.validFromDate.getTime() >= from);
  return {
    held,
    validTo: first.validTo,
    fits,
    ready: (await existingLeaves(update)).find(fits),
    issuer: await previousIssuer(update),
  };
}

/** Includes the spec's certificate, because after a revert it comes from the old CA again. */
async function existingLeaves(update: Update<KubePorts>): Promise<SecretMaterial[]> {
  const current = await serverLeaf(update.cluster, update.cluster.spec.tls!);
  return [...(current ? [current] : []), ...(await formerLeaves(update))];
}

export async function formerLeaves({
  cluster,
  request: { formerTls, formerLeaf },
}: Update<KubePorts>): Promise<SecretMaterial[]> {
  const name = formerTls?.secrets?.server;
  const given = name === undefined ? undefined : givenFiles(await cluster.get("v1", "Secret", name));
  const all = [formerLeaf, given && "material" in given && given.material];
  return all.filter((each) => typeof each === "object");
}

export async function previousIssuer({
  cluster: { ports, spec },
  request,
}: Update<KubePorts>): Promise<IssuerRef | undefined> {
  const [ref, current] = [request.formerTls, spec.tls].map((tls) => certificateOf(tls, "server")?.issuerRef);
  if (!ref || (ref.kind === current?.kind && ref.name === current.name)) return undefined;
  return (await ports.kube.issuer(ref.kind, spec.namespace, ref.name, ref.apiGroup))?.ready ? ref : undefined;
}

function unnamedMember({ request: { spec } }: Update, { certificate }: SecretMaterial): string | undefined {
  const hosts = Array.from({ length: spec.replicas }, (_, ordinal) => memberHost(spec, ordinal));
  const [leaf] = certificatesOf(certificate);
  return hosts.find((host) => !leaf || !isValidFor(leaf, host));
}

/** Returns the warning. Throws `Refusal` if the update cannot proceed without a new certificate. */
function notRenewed(update: Update, { held, validTo }: Renewal, why = "the old CA cannot issue a new one"): string {
  const unnamed = unnamedMember(update, held);
  if (unnamed) {
    const rule = `keeps a server certificate that does not name ${unnamed}, and ${why}`;
    throw new Refusal([
      codedProblem(
        "ETCD_CERTIFICATE_UNUSABLE",
        "tls.pauseCAChange",
        true,
        rule,
        "Complete the CA rotation before you add members",
      ),
    ]);
  }
  return `the server certificate in Secret ${heldSecretName(update.request.spec)} is not renewed: ${why}. Remove ${keyName("tls.pauseCAChange")} before it expires on ${validTo}`;
}
