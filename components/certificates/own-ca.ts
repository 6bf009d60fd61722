import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import {
  type CaSpec,
  hoursOf,
  type KeySpec,
  type LeafAlias,
  type LeafSpec,
  ownCertificates,
  type PemLeaf,
  type SubjectSpec,
  type TlsSpec,
  wrap,
} from "../../config";
import { isDeferred, mapInput } from "../arguments/inputs";
import { ownChild } from "../resources/own-child";
import { caTrigger, replacedWith, type Trigger } from "./key-trigger";
import { withLastSettings } from "./last-settings";

/** A certificate issued by the cluster's own CA. The key is a Pulumi secret. */
export interface OwnLeaf {
  alias: LeafAlias;
  certificate: pulumi.Output<string>;
  key: pulumi.Output<string>;
}

/**
 * The cluster's own CA and the certificates that it issues. All keys are stored in Pulumi's state, encrypted. The
 * certificates' keys are also in their Secrets.
 *
 * The names of the CA's resources contain its generation. So Pulumi creates a new CA next to the old one, and deletes
 * the old one only at the end of a successful update. Until then, the config can be reverted.
 */
export class OwnCa {
  readonly certificate: pulumi.Output<string>;
  /** Identifies the CA's key. A preview does not know it if the update creates a new key. */
  readonly keyId: pulumi.Output<string>;
  readonly leaves: OwnLeaf[];
  readonly #opts: pulumi.CustomResourceOptions;
  readonly #key: tls.PrivateKey;
  readonly #signed: tls.SelfSignedCert;

  /**
   * @param made Together with `ca`, decides which resources exist.
   * @param leaf Returns the spec of an alias's certificate.
   */
  constructor(
    name: string,
    made: Pick<TlsSpec, "certificates" | "clients" | "rotate">,
    ca: CaSpec,
    opts: pulumi.CustomResourceOptions,
    leaf: (alias: LeafAlias) => pulumi.Input<LeafSpec>,
  ) {
    this.#opts = ownChild(opts);
    const title = `${name}-ca-${ca.generation}`;
    this.#key = new tls.PrivateKey(title, keyArgs(ca.privateKey), this.#opts);
    const signed = new tls.SelfSignedCert(
      title,
      {
        privateKeyPem: this.#key.privateKeyPem,
        subject: subjectArgs(ca.commonName, ca.subject),
        isCaCertificate: true,
        allowedUses: ["cert_signing", "crl_signing", "digital_signature"],
        setSubjectKeyId: true,
        ...lifetime(ca),
      },
      this.#opts,
    );
    this.#signed = signed;
    this.certificate = signed.certPem;
    this.keyId = this.#key.id;
    announceRenewal(signed, `the CA ${ca.commonName}`, ca);
    this.leaves = signLeaves(name, made, this.#signer, this.#opts, leaf);
  }

  get #signer(): Signer {
    return { certificate: this.certificate, key: this.#key.privateKeyPem };
  }

  /** Declares a CA that issues no certificates. Returns its last resource. */
  static alone(name: string, ca: CaSpec, opts: pulumi.CustomResourceOptions): pulumi.Resource {
    return new OwnCa(name, { certificates: [] }, ca, opts, () => undefined as never).#signed;
  }

  /** Declares the old CA of a paused rotation. Returns a server certificate issued by it, as a secret. */
  static former(
    name: string,
    ca: CaSpec,
    opts: pulumi.CustomResourceOptions,
    server: pulumi.Input<LeafSpec>,
    rotate: string | undefined,
  ): pulumi.Output<PemLeaf> {
    const own = new OwnCa(name, { certificates: [] }, ca, opts, () => server);
    const { certificate, key } = signLeaf(
      name,
      `-server-held-${ca.generation}`,
      "server",
      server,
      [rotate],
      own.#signer,
      own.#opts,
    );
    return pulumi.secret({ certificate, key });
  }
}

/** The CA that signs the certificates, in PEM. */
export interface Signer {
  certificate: pulumi.Input<string>;
  key: pulumi.Input<string>;
}

/** Declares the certificates of a cluster. `leaf` returns the spec of an alias's certificate. */
export function signLeaves(
  name: string,
  made: Pick<TlsSpec, "certificates" | "clients" | "rotate">,
  signer: Signer,
  opts: pulumi.CustomResourceOptions,
  leaf: (alias: LeafAlias) => pulumi.Input<LeafSpec>,
): OwnLeaf[] {
  const leaves = ownCertificates(made);
  const aliases = leaves.map(({ alias }) => alias);
  const ca = caTrigger(name, aliases, signer.certificate, opts);
  return leaves.map(({ alias, generation }) => {
    const triggers = [made.rotate, ca, generation === undefined ? undefined : `generation-${generation}`];
    return signLeaf(name, `-${alias}`, alias, leaf(alias), triggers, signer, opts);
  });
}

/** `triggers`: a change of any of them gives the certificate a new key. */
function signLeaf(
  name: string,
  suffix: string,
  alias: LeafAlias,
  spec: pulumi.Input<LeafSpec>,
  triggers: Trigger[],
  signer: Signer,
  opts: pulumi.CustomResourceOptions,
): OwnLeaf {
  const title = name + suffix;
  const settings = <T extends object>(type: string, all: T): T => withLastSettings(all, opts.parent, type, suffix);
  const of = <T>(map: (leaf: LeafSpec) => T) => mapInput(spec, map);
  const kind = settings("privateKey:PrivateKey", fieldsOf(of((leaf) => keyArgs(leaf.privateKey))));
  // A new key leads to a new request and a new certificate, so only the key needs the trigger.
  const key = new tls.PrivateKey(title, kind, replacedWith(triggers, opts));
  const request = new tls.CertRequest(
    title,
    {
      privateKeyPem: key.privateKeyPem,
      ...settings("certRequest:CertRequest", {
        subject: of(({ commonName, subject }) => subjectArgs(commonName, subject)),
        dnsNames: of(({ dnsNames }) => dnsNames),
        ipAddresses: of(({ ipAddresses }) => ipAddresses),
        uris: of(({ uris }) => uris),
      }),
    },
    opts,
  );
  const ends = of(({ duration, renewBefore }) => ({ duration: duration!, renewBefore: renewBefore! }));
  const signed = new tls.LocallySignedCert(
    title,
    {
      certRequestPem: request.certRequestPem,
      caPrivateKeyPem: signer.key,
      caCertPem: signer.certificate,
      setSubjectKeyId: true,
      ...settings("locallySignedCert:LocallySignedCert", {
        allowedUses: of(({ usages }) => usages.map(allowedUse)),
        validityPeriodHours: mapInput(ends, (each) => lifetime(each).validityPeriodHours),
        earlyRenewalHours: mapInput(ends, (each) => lifetime(each).earlyRenewalHours),
      }),
    },
    opts,
  );
  announceRenewal(signed, `the ${alias} certificate`, ends);
  const pem = pulumi
    .all([of(({ privateKey }) => privateKey.encoding), key.privateKeyPem, key.privateKeyPemPkcs8])
    .apply(([encoding, pkcs1, pkcs8]) => (encoding === "PKCS8" ? pkcs8 : pkcs1));
  return { alias, certificate: signed.certPem, key: pulumi.secret(pem) };
}

/** Turns an Output of key arguments into an object of Outputs, because the resource needs a plain object. */
function fieldsOf(args: pulumi.Input<tls.PrivateKeyArgs>): tls.PrivateKeyArgs {
  if (!isDeferred(args)) return args as tls.PrivateKeyArgs;
  const field = <K extends keyof tls.PrivateKeyArgs>(key: K) => pulumi.output(args).apply((each) => each[key]);
  return {
    algorithm: field("algorithm") as pulumi.Input<string>,
    rsaBits: field("rsaBits") as pulumi.Input<number>,
    ecdsaCurve: field("ecdsaCurve") as pulumi.Input<string>,
  };
}

function lifetime({ duration, renewBefore }: Pick<CaSpec, "duration" | "renewBefore">) {
  return { validityPeriodHours: hoursOf(duration), earlyRenewalHours: hoursOf(renewBefore) };
}

function keyArgs({ algorithm, size }: KeySpec): tls.PrivateKeyArgs {
  switch (algorithm) {
    case "RSA":
      return { algorithm, rsaBits: size };
    case "ECDSA":
      return { algorithm, ecdsaCurve: `P${size}` };
    case "Ed25519":
      return { algorithm: "ED25519" };
  }
}

export function subjectArgs(commonName: string, subject: SubjectSpec) {
  return {
    commonName: commonName || undefined,
    country: subject.countries?.[0],
    organization: subject.organizations?.[0],
    organizationalUnit: subject.organizationalUnits?.[0],
    locality: subject.localities?.[0],
    province: subject.provinces?.[0],
    postalCode: subject.postalCodes?.[0],
    streetAddresses: subject.streetAddresses,
    serialNumber: subject.serialNumber,
  };
}

/** Maps cert-manager's key usages to @pulumi/tls's, where replacing spaces with underscores is not enough. */
const ALLOWED_USES: Record<string, string> = {
  signing: "digital_signature",
  "cert sign": "cert_signing",
  "crl sign": "crl_signing",
  any: "any_extended",
  "s/mime": "email_protection",
  "microsoft sgc": "microsoft_server_gated_crypto",
  "netscape sgc": "netscape_server_gated_crypto",
};

function allowedUse(usage: string): string {
  return ALLOWED_USES[usage] ?? usage.replaceAll(" ", "_");
}

const HOUR_MS = 3_600_000;

/** A renewal is announced at most this long before it is possible, in hours. */
const AHEAD_HOURS = 30 * 24;

type Lifetime = Pick<CaSpec, "duration" | "renewBefore">;

/**
 * A note about a certificate that only an update renews; undefined if the renewal is far away. If the renewal is
 * possible now, the same preview shows it as a replacement.
 */
export function renewalNotice(what: string, endsAt: string, lifetime: Lifetime, now: number): string | undefined {
  const end = Date.parse(endsAt);
  const renewHours = hoursOf(lifetime.renewBefore);
  const from = end - renewHours * HOUR_MS;
  // A certificate that is valid for only hours or days needs no note right after it is issued.
  const ahead = Math.min(AHEAD_HOURS, (hoursOf(lifetime.duration) - renewHours) / 2);
  if (from - now > ahead * HOUR_MS || now >= end) return undefined;
  const day = (time: number) => new Date(time).toISOString().slice(0, 10);
  return `${what} expires on ${day(end)}. Only an update renews it: run one between ${day(from)} and ${day(end)}`;
}

/** Logs the note in previews and updates, for the certificate's resource. */
function announceRenewal(
  resource: pulumi.Resource & { validityEndTime: pulumi.Output<string> },
  what: string,
  lifetime: pulumi.Input<Lifetime>,
): void {
  pulumi.all([resource.validityEndTime, lifetime]).apply(([endsAt, known]) => {
    const notice = endsAt && renewalNotice(what, endsAt, known, Date.now());
    if (notice) void pulumi.log.info(wrap(notice), resource);
  });
}
