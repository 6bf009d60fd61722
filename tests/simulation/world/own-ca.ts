import { certificateOf, type EtcdSpec, hoursOf, type LeafAlias, ownCertificates } from "../../../config";
import type { SecretMaterial } from "../../../engine/ports";
import { authority, issue } from "./leaves";
import type { Authority } from "./pki";
import { renewedWithSameKey } from "./same-key";
import { BEGINNING } from "./timeline";
import { isInTime } from "./validity";

type TlsSpec = NonNullable<EtcdSpec["tls"]>;
type CaSpec = NonNullable<TlsSpec["ca"]>;

/** A resource of the provider `tls`: what it was made of, and what came of it. */
interface Made<T> {
  inputs: string;
  made: T;
}

/**
 * The cluster's own CA as Pulumi's state holds it: a CA for each generation, a leaf for each certificate. Whatever is
 * made of other inputs than before is made anew.
 */
export class OwnCa {
  private readonly cas = new Map<number, Made<Authority>>();
  private readonly leaves = new Map<LeafAlias, Made<SecretMaterial>>();
  private held: Made<SecretMaterial> | undefined;
  private due: Authority | undefined;
  /** No two CAs of one cluster have the same key, and no two leaves the same serial. */
  private count = 0;
  /** What the provider takes for the time; as with issuers, it stands still for months. */
  now = () => BEGINNING;

  /** The CA's PEM; absent while it would have to be made. */
  known(tls: TlsSpec | undefined): string | undefined {
    return tls?.ca && this.caOf(tls.ca)?.certificate;
  }

  /** Identifies the CA's key; absent while it would have to be made. */
  knownKey(tls: TlsSpec | undefined): string | undefined {
    return this.known(tls) !== undefined || this.due ? "key" : undefined;
  }

  /** The leaves by alias; absent while one would have to be made. */
  knownLeaves(tls: TlsSpec): Map<LeafAlias, SecretMaterial> | undefined {
    const leaves = ownCertificates(tls).map(({ alias }) => ({ alias, leaf: this.leaves.get(alias) }));
    if (leaves.some(({ alias }) => !this.isMade(tls, alias))) return undefined;
    return new Map(leaves.map(({ alias, leaf }) => [alias, leaf!.made]));
  }

  knownLeaf(tls: TlsSpec, alias: LeafAlias): SecretMaterial | undefined {
    return this.isMade(tls, alias) ? this.leaves.get(alias)!.made : undefined;
  }

  /** Its time for renewal has come: the next update makes another certificate over the same key. */
  renewCa(tls: TlsSpec | undefined): void {
    this.due = tls?.ca && this.caOf(tls.ca);
    if (tls?.ca) this.cas.delete(tls.ca.generation);
  }

  makeCa(tls: TlsSpec | undefined): string | undefined {
    const { ca } = tls ?? {};
    if (!ca) return undefined;
    const renewed = this.due && renewedWithSameKey(this.due, this.now());
    this.due = undefined;
    const made = this.caOf(ca) ?? renewed ?? authority(ca.commonName, ++this.count);
    this.cas.set(ca.generation, { inputs: caInputs(ca), made });
    return made.certificate;
  }

  makeLeaves(tls: TlsSpec): Map<LeafAlias, SecretMaterial> {
    const ca = this.caOf(tls.ca!)!;
    for (const { alias, commonName, duration, privateKey, ...names } of ownCertificates(tls)) {
      const inputs = this.leafInputs(tls, alias);
      if (this.isMade(tls, alias)) continue;
      const { dnsNames, ipAddresses, uris } = names;
      const { encoding } = privateKey;
      const wish = { commonName, duration, privateKey: { encoding }, dnsNames, ipAddresses, uris };
      const made = { ...issue(ca, wish, this.nextSerial(), this.now()), ca: ca.certificate };
      this.leaves.set(alias, { inputs, made });
    }
    return this.knownLeaves(tls)!;
  }

  /** A server certificate of the CA from before a pause; absent in a preview while it would have to be made. */
  formerLeaf(former: TlsSpec, tls: TlsSpec, dryRun: boolean): SecretMaterial | undefined {
    const { commonName, duration, renewBefore = "0h" } = certificateOf(former, "server")!;
    const { dnsNames, ipAddresses } = certificateOf(tls, "server")!;
    const wish = { commonName, duration, dnsNames, ipAddresses };
    const inputs = JSON.stringify([wish, tls.rotate]);
    const soon = this.now() + hoursOf(renewBefore) * 3_600_000;
    if (this.held?.inputs === inputs && isInTime(this.held.made.certificate, soon)) return this.held.made;
    if (dryRun) return undefined;
    this.held = { inputs, made: issue(this.caOf(former.ca!)!, wish, this.nextSerial(), this.now()) };
    return this.held.made;
  }

  /** At the end of an update: what the program no longer declares. */
  forget(tls: TlsSpec | undefined, former?: TlsSpec): void {
    const kept = [tls, former].map((each) => each?.ca?.generation);
    if (!former) this.held = undefined;
    for (const generation of this.cas.keys()) if (!kept.includes(generation)) this.cas.delete(generation);
    for (const alias of this.leaves.keys()) if (!tls?.ca || !certificateOf(tls, alias)) this.leaves.delete(alias);
  }

  /** Real serial numbers are random, so these stay clear of the issuers'. */
  private nextSerial(): number {
    return 100_000 + ++this.count;
  }

  private caOf(ca: CaSpec): Authority | undefined {
    const known = this.cas.get(ca.generation);
    return known?.inputs === caInputs(ca) ? known.made : undefined;
  }

  /** What is to be renewed soon counts as not made. */
  private isMade(tls: TlsSpec, alias: LeafAlias): boolean {
    const leaf = this.leaves.get(alias);
    const { renewBefore = "0h" } = certificateOf(tls, alias)!;
    const soon = this.now() + hoursOf(renewBefore) * 3_600_000;
    return leaf?.inputs === this.leafInputs(tls, alias) && isInTime(leaf.made.certificate, soon);
  }

  private leafInputs(tls: TlsSpec, alias: LeafAlias): string {
    const { secretName: _, renewBefore: __, ...wish } = certificateOf(tls, alias)!;
    return JSON.stringify([this.known(tls), wish, tls.rotate]);
  }
}

function caInputs({ renewBefore: _, generation: __, ...wish }: CaSpec): string {
  return JSON.stringify(wish);
}
