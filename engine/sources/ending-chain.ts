import type { X509Certificate } from "node:crypto";
import { type IssuerRef, keyName, type LeafSpec, ownCertificates } from "../../config";
import { failedStep, type Journal, type KubeCluster } from "../cluster";
import type { PlanStep } from "../plan";
import {
  certificatesOf,
  endOf,
  exchangedFrom,
  firstEnding,
  firstEndingCa,
  inOneLine,
  isAccepted,
  isAmong,
} from "../x509";
import { peekIssuer } from "./issuer-ca";
import { issueOnce } from "./probes";

/*
 * cert-manager renews a certificate by its own dates, so a CA in its chain may expire first. Reissuing restarts
 * applications, and helps only once the issuer has a longer-lived chain.
 */

/** An issuer whose CA cannot be read is asked for a test certificate only once a CA is this close to expiring. */
const ASK_MS = 30 * 86_400_000;

interface Ending {
  ca: X509Certificate;
  /** Whether the CA is in the served chain, so that reissuing the certificate can replace it. */
  isServed: boolean;
  ref: IssuerRef;
  /** The chain that the issuer currently signs with (PEM); absent if only a test certificate can show it. */
  offered?: string;
}

async function findEnding(
  cluster: KubeCluster,
  { secretName, issuerRef: ref }: LeafSpec,
  bundle: string,
): Promise<Ending | undefined> {
  if (!ref) return undefined;
  const { ports, spec } = cluster;
  const now = ports.clock.now();
  const chain = (await cluster.secret(secretName))?.certificate ?? "";
  const ca = firstEndingCa(chain, bundle, now);
  if (!ca || (endOf(ca) > endOf(certificatesOf(chain)[0]!) && now < exchangedFrom(ca))) return undefined;
  const ending = { ca, ref, isServed: isAmong(ca, chain) };
  const seen = await peekIssuer(ports, spec.namespace, ref);
  // cert-manager takes only the first certificate of ca.crt into the chain.
  if (seen) return { ...ending, offered: `${seen.certificate}\n${certificatesOf(seen.ca ?? "")[0] ?? ""}` };
  return endOf(ca) - now < ASK_MS ? ending : undefined;
}

/** Whether a CA in the trust bundle expires soon, and only its issuer can tell whether it was renewed. */
export async function hasEndingAnchor(cluster: KubeCluster, bundle: string): Promise<boolean> {
  const all = await Promise.all(ownCertificates(cluster.spec.tls).map((leaf) => findEnding(cluster, leaf, bundle)));
  return all.some((ending) => ending && ending.offered === undefined && isAmong(ending.ca, bundle));
}

/** Finds the certificates whose issuer has renewed an intermediate CA. `bundle` is the final trust bundle (PEM). */
export class RenewedChains {
  private readonly asked = new Map<string, Promise<boolean>>();
  /** Probes run one at a time, because those for the same issuer can have the same name. */
  private lastProbe: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly cluster: KubeCluster,
    private readonly bundle: string,
  ) {}

  /** Whether the certificate will be reissued, or the step that finds out. */
  async predict(leaf: LeafSpec): Promise<boolean | PlanStep> {
    const ending = await findEnding(this.cluster, leaf, this.bundle);
    if (!ending?.isServed) return false;
    return ending.offered === undefined ? askStep(ending) : this.outlasts(ending.offered, ending);
  }

  /** Why the certificate must be reissued; undefined if it need not be. */
  async cause(leaf: LeafSpec, journal: Journal): Promise<string | undefined> {
    const ending = await findEnding(this.cluster, leaf, this.bundle);
    if (!ending?.isServed) return undefined;
    const { offered } = ending;
    const isRenewed =
      offered === undefined ? await this.askOnce(leaf, ending, journal) : this.outlasts(offered, ending);
    return isRenewed ? expiry(ending) : undefined;
  }

  private outlasts(cas: string, { ca }: Ending): boolean {
    const now = this.cluster.ports.clock.now();
    return isAccepted(cas, [this.bundle], now) && endOf(firstEnding(cas, this.bundle, now)) > endOf(ca);
  }

  private askOnce(leaf: LeafSpec, ending: Ending, journal: Journal): Promise<boolean> {
    const key = JSON.stringify([ending.ref, ending.ca.fingerprint256]);
    const known = this.asked.get(key);
    if (known) return known;
    const answer = this.lastProbe.then(() => this.ask(leaf, ending, journal));
    this.asked.set(key, answer);
    this.lastProbe = answer;
    return answer;
  }

  private async ask(leaf: LeafSpec, ending: Ending, journal: Journal): Promise<boolean> {
    // Vault refuses a certificate that would outlive its CA. That must not block the rest of the update.
    const probe = await issueOnce(this.cluster, { ...leaf, issuerRef: ending.ref }).catch(failedStep);
    journal.note(askStep(ending), "CertificateSynced");
    const problem =
      probe instanceof Error ? `issues no certificate: ${probe.message}` : this.whyNoBetter(probe.certificate, ending);
    if (problem)
      this.cluster.ports.report.warn?.(`${expiry(ending)}, and ${ending.ref.kind} ${ending.ref.name} ${problem}`);
    return problem === undefined;
  }

  private whyNoBetter(chain: string, { ca }: Ending): string | undefined {
    const now = this.cluster.ports.clock.now();
    const next = firstEndingCa(chain, this.bundle, now);
    if (!next)
      return `signs with a CA that members do not trust yet. Set ${keyName("tls.rotate")} to a new value to rotate to that CA`;
    if (endOf(next) > endOf(ca) && isAccepted(chain, [this.bundle], now)) return undefined;
    return "has no chain that lasts longer. Renew that CA, and run an update before it expires";
  }
}

function expiry({ ca }: Ending): string {
  return `the intermediate CA ${inOneLine(ca.subject)} expires on ${ca.validTo}`;
}

function askStep({ ref, ca }: Ending): PlanStep {
  return { kind: "ask-chain", issuer: ref, subject: inOneLine(ca.subject) };
}
