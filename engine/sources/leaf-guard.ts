import { type IssuerRef, type LeafSpec, terms } from "../../config";
import { FatalError, type KubeCluster, readTrustedCas, startedBundles } from "../cluster";
import { certificatesOf, isAccepted, refusedCas } from "../x509";
import { learnCa, peekCa } from "./issuer-ca";
import { issueOnce } from "./probes";

/**
 * Runs before every change that makes cert-manager issue a certificate. A certificate that members accept may be
 * replaced only by one that they also accept. The issuer's current CA is read from its Secret, or discovered with a
 * test certificate.
 */
export class LeafGuard {
  private readonly known = new Map<string, Promise<string>>();
  private readonly probes = new Map<string, Promise<string>>();
  private started: Promise<string[]> | undefined;

  constructor(private readonly cluster: KubeCluster) {}

  /** Throws `FatalError` if members that accept the current certificate would reject the next one. */
  async demand(leaf: LeafSpec): Promise<void> {
    const { secretName, issuerRef: ref } = leaf;
    this.started ??= this.readStarted();
    const started = await this.started;
    if (!ref || started.length === 0 || !(await this.isAccepted(secretName, started))) return;
    const ca = await this.caOf(ref);
    const now = this.cluster.ports.clock.now();
    const strange = started.flatMap((bundle) => refusedCas(ca, bundle, now));
    if (strange.length === 0) return;
    // An issuer may return additional CAs that it does not sign with.
    if (certificatesOf(ca).length > 1 && isAccepted(await this.nextLeaf(leaf, ref), started, now)) return;
    throw new FatalError(
      "ETCD_PARTIAL_UPDATE",
      `Certificate for Secret ${this.cluster.spec.namespace}/${secretName} was not changed: ${ref.kind} ${ref.name} signs with ${strange[0]}, which not every member trusts yet. Run ${terms().wholeUpdate}: it first adds that CA to the trust bundle`,
    );
  }

  private nextLeaf(leaf: LeafSpec, issuerRef: IssuerRef): Promise<string> {
    const key = JSON.stringify(issuerRef);
    const probe =
      this.probes.get(key) ?? issueOnce(this.cluster, { ...leaf, issuerRef }).then(({ certificate }) => certificate);
    this.probes.set(key, probe);
    return probe;
  }

  private async readStarted(): Promise<string[]> {
    const { cluster } = this;
    return startedBundles(cluster, { workload: await cluster.workload(), pods: await cluster.pods() });
  }

  private async isAccepted(secretName: string, started: string[]): Promise<boolean> {
    const material = await this.cluster.secret(secretName);
    // No member accepts a certificate whose CA has expired.
    return !!material && isAccepted(material.certificate, started, this.cluster.ports.clock.now());
  }

  /** The CA of an issuer. If an issuer returns no CA, it is one of `tls.trustedCAs`. */
  private caOf(ref: IssuerRef): Promise<string> {
    const key = JSON.stringify(ref);
    const known = this.known.get(key) ?? this.learn(ref);
    this.known.set(key, known);
    return known;
  }

  private async learn(ref: IssuerRef): Promise<string> {
    const seen = await peekCa(this.cluster.ports, this.cluster.spec.namespace, ref);
    if (seen !== undefined) return seen;
    const further = (await readTrustedCas(this.cluster)).join("\n");
    return (await learnCa(this.cluster, ref, further)) || further;
  }
}
