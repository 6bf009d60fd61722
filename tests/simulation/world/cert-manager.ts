import { Failure, type LiveIssuer } from "../../../engine/ports";
import { subjectAltNames } from "../../../engine/x509/certificate";
import type { KubeObject, ObjectMeta } from "../../../manifests";
import { frozen } from "./frozen";
import { givenCa, type Habits } from "./habits";
import { authority, casOfLeaf, issue, type LeafWish, noteCa } from "./leaves";
import type { Authority, Leaf } from "./pki";
import { renewedWithSameKey } from "./same-key";
import { BEGINNING, timestamp } from "./timeline";
import { lastRenewalTime, nextTurn, renewalTime } from "./validity";

export interface Issuer extends LiveIssuer {
  authority: Authority;
  /** When its CA was renewed with another key. */
  rekeyedAt?: number;
  habits?: Habits;
  /** See ca-certificate.ts. `manager` has written it, and the Issuer `parent` signs it. */
  caCertificate?: { manager?: string; parent?: string };
}

/** What a Secret of type `kubernetes.io/tls` holds, whoever wrote it. */
export interface LeafSecret extends Leaf {
  ca: string;
  object: KubeObject;
}

interface CertificateSpec extends LeafWish {
  secretName: string;
  revisionHistoryLimit?: number;
  secretTemplate?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  issuerRef: { kind: string; name: string };
}

interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  observedGeneration?: number;
}

export type CertificateObject = KubeObject & {
  spec: CertificateSpec;
  metadata: ObjectMeta & { generation: number; resourceVersion: string };
  status: { conditions: Condition[]; revision: number; lastFailureTime?: string };
};

/** How often it looks whether an issuer has become ready. */
const ISSUER_LOOK_MS = 2000;

/** cert-manager's part: makes a Secret for each Certificate, some time after it was written. Keeps others' as well. */
export class CertManager {
  readonly certificates = new Map<string, CertificateObject>();
  readonly secrets = new Map<string, LeafSecret>();
  readonly issuers = new Map<string, Issuer>();
  /** The newest CertificateRequest of each Certificate. */
  readonly requests = new Map<string, KubeObject>();
  /** The earlier ones that `revisionHistoryLimit` keeps. */
  readonly history = new Map<string, KubeObject[]>();
  /** Whether it runs with `--enable-certificate-owner-ref`. */
  ownsSecrets = false;
  /** How many of the next issues fail. */
  failures = 0;
  /** How often it has failed to issue. */
  failed = 0;
  /** What issuers take for the time: it stands still for months, so that leaves can be shared between worlds. */
  issuersTime = BEGINNING;
  /** It does nothing until then. */
  awayUntil = 0;
  /** Called if a Secret's leaf cannot be issued now. */
  onFailure: (secretName: string) => void = () => {};
  /** How many leaves have come into Secrets, and how many of them the engine or Pulumi has written. */
  written = 0;
  applied = 0;
  /** Leaves that it has renewed by itself: nobody has asked whether the members trust their CA. */
  readonly unattended = new Set<string>();
  /** How often somebody else has written a Secret. */
  given = 0;
  /** When the update that runs now began: it asks issuers once, and a CA that is renewed after that is nobody's fault. */
  updatedAt = 0;
  /** How often the CA behind an issuer was renewed, and how often with another key. */
  renewals = 0;
  keys = 0;
  /** A Certificate that is created again has another uid. */
  private readonly incarnations = new Map<string, number>();
  private made = 0;
  private serial = 1;
  private versions = 1;

  constructor(
    private readonly schedule: (run: () => void, atLeastMs?: number) => void,
    private readonly now: () => number,
  ) {}

  /** Some time later, and not while cert-manager is away. */
  private later(run: () => void, atLeastMs?: number): void {
    this.schedule(() => {
      if (this.now() < this.awayUntil) this.later(run, this.awayUntil - this.now());
      else run();
    }, atLeastMs);
  }

  addIssuer(kind: "Issuer" | "ClusterIssuer", name: string, state: Partial<Issuer> = {}): Issuer {
    const issuer: Issuer = { ready: true, type: "ca", authority: authority(name, 0, BEGINNING), ...state };
    this.issuers.set(`${kind}/${name}`, issuer);
    return issuer;
  }

  /** An issuer of the program: it has a new key, which it keeps, and is ready a moment later. */
  applyIssuer(name, commonName) {
    if (this.issuers.has(`Issuer/${name}`)) return;
    const ca = authority(commonName, ++this.made, this.issuersTime);
    const issuer = this.addIssuer("Issuer", name, { authority: ca, ready: false, habits: { keepsKey: true } });
    this.later(() => Object.assign(issuer, { ready: true }));
  }

  /** Server-side apply: fields that the object does not name stay as they are. */
  apply(object: KubeObject): void {
    const { name } = object.metadata;
    const live = this.certificates.get(name);
    const asked = (object.spec as CertificateSpec | undefined) ?? live?.spec;
    if (!asked) throw new Error(`Certificate ${name}: spec is required`);
    const changed = JSON.stringify(live?.spec) !== JSON.stringify(asked);
    const spec = changed ? asked : live!.spec;
    const annotations = { ...live?.metadata.annotations, ...object.metadata.annotations };
    const generation = (live?.metadata.generation ?? 0) + (changed ? 1 : 0);
    const metadata = {
      uid: `certificate-${name}${this.incarnations.get(name) ?? ""}`,
      ...live?.metadata,
      ...object.metadata,
      annotations,
      generation,
    } as CertificateObject["metadata"];
    const status = live?.status ?? { conditions: [], revision: 0 };
    this.store({ ...object, spec, metadata, status });
    // cert-manager does not act on a changed encoding or renewal time by itself.
    const acts = changed && actedOn(live?.spec) !== actedOn(spec) && !(live === undefined && this.takesOver(spec));
    if (acts) this.later(() => this.issue(name));
    else if (changed) this.later(() => this.ready(name));
  }

  /** A Secret that names no issuer, and whose leaf has every name that is asked for, satisfies a new Certificate. */
  private takesOver({ secretName, dnsNames = [] }: CertificateSpec): boolean {
    const secret = this.secrets.get(secretName);
    if (!secret || secret.object.metadata.annotations?.["cert-manager.io/issuer-name"] !== undefined) return false;
    const names = subjectAltNames(secret.certificate);
    return dnsNames.every((name) => names.includes(`DNS:${name}`));
  }

  /** Fails if somebody wrote the object since it was read. */
  replaceStatus(object: CertificateObject): void {
    const live = this.certificates.get(object.metadata.name);
    if (live?.metadata.resourceVersion !== object.metadata.resourceVersion)
      throw new Failure("conflict", "Conflict (409)");
    this.store({ ...live, status: object.status });
    const { name } = object.metadata;
    if (this.isIssuing(object)) this.later(() => this.repeatDenial(name) || this.issue(name));
  }

  /** The real one fails on a denied request once more, while it deletes that request. */
  private repeatDenial(name: string): boolean {
    const certificate = this.certificates.get(name);
    const [last] = (this.requests.get(name) as CertificateObject | undefined)?.status.conditions ?? [];
    if (!certificate || last?.type !== "Denied") return false;
    this.fail(certificate, "Denied", last.message ?? "");
    this.requests.delete(name);
    return true;
  }

  delete(name: string): void {
    this.certificates.delete(name);
    this.requests.delete(name);
    this.history.delete(name);
    this.incarnations.set(name, this.versions);
  }

  private store(object: CertificateObject): void {
    const metadata = { ...object.metadata, resourceVersion: String(this.versions++) };
    this.certificates.set(object.metadata.name, frozen({ ...object, metadata }));
  }

  private isIssuing({ status }: CertificateObject): boolean {
    return status.conditions.some(({ type, status: value }) => type === "Issuing" && value === "True");
  }

  /** The Secret appears a moment before the Certificate says Ready, as with the real one. */
  private issue(name: string, askedAt = this.updatedAt): void {
    const certificate = this.certificates.get(name);
    if (!certificate) return;
    const { spec } = certificate;
    const issuer = this.issuers.get(`${spec.issuerRef.kind}/${spec.issuerRef.name}`);
    if (!issuer) return;
    if (!issuer.ready || this.failures > 0) this.onFailure(spec.secretName);
    // A CertificateRequest is pending until its issuer is ready.
    const denied = issuer.habits?.denies?.(spec);
    if (!issuer.ready) this.later(() => this.issue(name, askedAt), ISSUER_LOOK_MS);
    else if (this.failures > 0) this.fail(certificate, "Failed", "the issuer refused");
    else if (denied) this.fail(certificate, "Denied", denied);
    else if (issuer.habits?.slowMs) this.later(() => this.writeSecret(name, issuer, askedAt), issuer.habits.slowMs);
    else this.writeSecret(name, issuer, askedAt);
  }

  /** `askedAt`: when the update began that asked for the leaf. It may be written while the next update runs. */
  private writeSecret(name: string, issuer: Issuer, askedAt = this.updatedAt): void {
    const certificate = this.certificates.get(name);
    if (!certificate) return;
    const { spec } = certificate;
    const { authority: from, habits } = issuer;
    const leaf = issue(from, spec, this.serial++, this.issuersTime, habits);
    this.request(certificate, { type: "Ready", status: "True", reason: "Issued" }, btoa(leaf.certificate));
    const annotations = {
      ...spec.secretTemplate?.annotations,
      "cert-manager.io/certificate-name": name,
      "cert-manager.io/issuer-name": spec.issuerRef.name,
      "cert-manager.io/issuer-kind": spec.issuerRef.kind,
    };
    const { namespace = "" } = certificate.metadata;
    const metadata = {
      name: spec.secretName,
      namespace,
      ...spec.secretTemplate,
      annotations,
      ...this.ownersOf(certificate),
    };
    if ((issuer.rekeyedAt ?? -1) >= askedAt) this.unattended.add(leaf.certificate);
    this.write({ apiVersion: "v1", kind: "Secret", metadata }, { ...leaf, ca: givenCa(from.certificate, habits) });
    this.later(() => this.ready(name));
  }

  /** References of other field managers stay. */
  private ownersOf({ apiVersion, kind, metadata: { name, uid }, spec }: CertificateObject) {
    const live = this.secrets.get(spec.secretName)?.object.metadata.ownerReferences ?? [];
    const own = { apiVersion, kind, name, uid, controller: true };
    return this.ownsSecrets && { ownerReferences: [own, ...live.filter((each) => each.kind !== kind)] };
  }

  /** Server-side apply by somebody else. cert-manager takes back what one of its Certificates names. */
  applySecret(object: KubeObject): void {
    const data = object.data as Record<string, string>;
    const text = (key: string) => Buffer.from(data[key] ?? "", "base64").toString();
    this.applied += 1;
    const leaf = { certificate: text("tls.crt"), key: text("tls.key"), ca: text("ca.crt") };
    noteCa(leaf.certificate, leaf.ca);
    this.write(object, leaf);
    this.reclaim(object.metadata.name);
  }

  /** Another field manager writes `ca.crt` alone. cert-manager minds that only when it issues the next time. */
  applyCaFile({ metadata: { name, annotations }, data }: KubeObject): void {
    const { object, ...material } = this.secrets.get(name)!;
    const ca = Buffer.from((data as Record<string, string>)["ca.crt"]!, "base64").toString();
    this.write({ ...object, metadata: { ...object.metadata, annotations } }, { ...material, ca });
  }

  /** A Secret that neither cert-manager nor the program makes. */
  giveSecret(name: string, material: Omit<LeafSecret, "object">): void {
    this.given += 1;
    this.write({ apiVersion: "v1", kind: "Secret", metadata: { name } }, material);
  }

  deleteSecret(name: string): void {
    this.secrets.delete(name);
    this.reclaim(name);
  }

  /** Somebody else deletes it: what is issued then, no update has asked for. Returns whether anything is. */
  loseSecret(name: string): boolean {
    this.secrets.delete(name);
    this.reclaim(name, 0);
    return [...this.certificates.values()].some(({ spec }) => spec.secretName === name);
  }

  private write(object: KubeObject, material: Omit<LeafSecret, "object">): void {
    const { name } = object.metadata;
    const live = this.secrets.get(name)?.object.metadata;
    const annotations = { ...live?.annotations, ...object.metadata.annotations };
    const labels = { ...live?.labels, ...object.metadata.labels };
    const { data: _, ...rest } = object;
    this.written += 1;
    const time = timestamp(this.now());
    const isSame = this.secrets.get(name)?.certificate === material.certificate;
    const managedFields = isSame ? live.managedFields : [{ time, fieldsV1: { "f:data": { "f:tls.crt": {} } } }];
    const times = { creationTimestamp: live?.creationTimestamp ?? time, managedFields };
    this.secrets.set(name, {
      ...material,
      object: frozen({ ...rest, metadata: { ...object.metadata, annotations, labels, ...times } }),
    });
  }

  private reclaim(secretName: string, askedAt?: number): void {
    for (const { metadata, spec } of this.certificates.values()) {
      if (spec.secretName === secretName) this.later(() => this.issue(metadata.name, askedAt));
    }
  }

  /** The CA behind an issuer is renewed: with another key, as cert-manager does by default, or with the same one. */
  renewCa(issuer: Issuer): void {
    this.renewals += 1;
    if (issuer.habits?.keepsKey) issuer.authority = renewedWithSameKey(issuer.authority, this.issuersTime);
    else this.rekey(issuer);
  }

  rekey(issuer: Issuer): void {
    issuer.authority = authority(issuer.authority.name, ++this.keys, this.issuersTime);
    issuer.rekeyedAt = this.now();
  }

  /** It renews a certificate by itself, because the time has come. */
  renew(name: string): void {
    const certificate = this.certificates.get(name);
    const issuer =
      certificate && this.issuers.get(`${certificate.spec.issuerRef.kind}/${certificate.spec.issuerRef.name}`);
    if (!certificate || !issuer?.ready || this.isIssuing(certificate)) return;
    this.writeSecret(name, issuer);
    const leaf = this.secrets.get(certificate.spec.secretName)?.certificate;
    if (leaf) this.unattended.add(leaf);
  }

  /**
   * When it next renews something by itself so that anybody can tell, or else `end`. While the CAs stay as they are, leaves
   * follow one another unseen: of all these the last one is made.
   */
  nextRenewal(end: number): number {
    const leaves = [...this.certificates.values()].flatMap(
      ({ spec }) => this.secrets.get(spec.secretName)?.certificate ?? [],
    );
    const renewals = [...this.issuers.values()].map(({ authority: ca }) => renewalTime(ca.certificate));
    const expiries = leaves.flatMap(casOfLeaf).map((ca) => nextTurn(ca, this.now()));
    const turn = Math.min(end, ...renewals, ...expiries);
    return Math.min(turn, ...leaves.map((leaf) => lastRenewalTime(leaf, turn)));
  }

  /** Renews what is due, CAs before leaves. */
  renewDue(): void {
    const isDue = (pem: string | undefined) => pem !== undefined && renewalTime(pem) <= this.now();
    for (const issuer of this.issuers.values()) if (isDue(issuer.authority.certificate)) this.renewCa(issuer);
    for (const [name, { spec }] of this.certificates)
      if (isDue(this.secrets.get(spec.secretName)?.certificate)) this.renew(name);
  }

  /** What cert-manager has asked of the issuer for the next revision, and what came of it. */
  private request({ metadata, spec, status }: CertificateObject, condition: Condition, certificate?: string): void {
    const earlier = [this.requests.get(metadata.name) ?? [], this.history.get(metadata.name) ?? []].flat();
    this.history.set(
      metadata.name,
      earlier.filter((each) => each.status.certificate).slice(0, (spec.revisionHistoryLimit ?? 1) - 1),
    );
    const annotations = {
      "cert-manager.io/certificate-name": metadata.name,
      "cert-manager.io/certificate-revision": String(status.revision + 1),
    };
    const { duration, issuerRef } = spec;
    const request = {
      metadata: { name: metadata.name, uid: `request-${this.versions}`, annotations },
      spec: { duration, issuerRef },
    };
    this.requests.set(
      metadata.name,
      frozen({
        apiVersion: "cert-manager.io/v1",
        kind: "CertificateRequest",
        ...request,
        status: { conditions: [condition], certificate },
      }),
    );
  }

  /** Whatever was issued before stays as it is. */
  private fail(certificate: CertificateObject, reason: string, message: string): void {
    this.failed += 1;
    if (this.failures > 0) this.failures -= 1;
    const end = reason === "Denied" ? { type: "Denied", status: "True" } : { type: "Ready", status: "False" };
    this.request(certificate, { ...end, reason, message });
    const { conditions, ...status } = certificate.status;
    const others = conditions.filter(({ type }) => type !== "Issuing");
    const failed = { type: "Issuing", status: "False", reason, message };
    const lastFailureTime = new Date(this.now()).toISOString();
    this.store({ ...certificate, status: { ...status, conditions: [...others, failed], lastFailureTime } });
  }

  private ready(name: string): void {
    const certificate = this.certificates.get(name);
    if (!certificate) return;
    const { status, metadata } = certificate;
    const ready = { type: "Ready", status: "True", observedGeneration: metadata.generation };
    this.store({ ...certificate, status: { conditions: [ready], revision: status.revision + 1 } });
  }
}

/** The fields whose change makes cert-manager issue anew. */
function actedOn(spec: CertificateSpec | undefined): string {
  const { privateKey: _, revisionHistoryLimit: __, ...rest } = spec ?? {};
  return JSON.stringify(rest);
}
