import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec, IssuerSpec } from "../../config";
import type { FormerRoute, ProviderRef } from "../providers";
import { type DynamicOptions, EtcdDynamicResource, FirstResource } from "./dynamic-base";
import { recordedObjects } from "./recorded-objects";

/* The dynamic resources that stand for a Secret. */

export interface CertificateSecretArgs {
  namespace: pulumi.Input<string>;
  secretName: pulumi.Input<string>;
  certificateName: pulumi.Input<string>;
}

/** The Secret of a cert-manager Certificate. It is deleted after the Certificate, once no pod mounts it. */
export class CertificateSecret extends EtcdDynamicResource {
  constructor(name: string, args: CertificateSecretArgs, opts: DynamicOptions) {
    super("certificateSecret", "CertificateSecret", name, { ...args }, opts);
  }
}

export type { FormerRoute };

export interface IssuerSecretArgs extends CertificateSecretArgs {
  issuer: pulumi.Input<IssuerSpec>;
  via?: Promise<ProviderRef | undefined>;
  knownAs?: pulumi.Input<string | undefined>;
  former?: pulumi.Input<FormerRoute | undefined>;
  /** See `replacesNamespace`. */
  replacesNamespace?: pulumi.Input<boolean | undefined>;
  /** See `unprovenNamespaces`. */
  unprovenNamespaces?: Promise<string[]>;
  path: string;
  stack?: string | undefined;
  awaits?: boolean | undefined;
}

/** The Secret with the key of an issuer's CA. It is deleted after the issuer. */
export class IssuerSecret extends FirstResource {
  constructor(name: string, args: IssuerSecretArgs, opts: DynamicOptions) {
    const found = { stop: undefined, existing: undefined, failedWrites: undefined, recorded: recordedObjects() };
    super("issuerSecret", "IssuerSecret", name, { ...args, ...found }, opts);
  }
}

/** Exists once cert-manager has written that Secret. */
export class IssuedCa extends EtcdDynamicResource {
  constructor(name: string, args: Omit<CertificateSecretArgs, "certificateName">, opts: DynamicOptions) {
    super("issuedCa", "IssuedCa", name, { ...args }, opts);
  }
}

export interface LeafSecretArgs extends CertificateSecretArgs {
  /** Name of the etcd cluster. */
  cluster: pulumi.Input<string>;
  commonMetadata: pulumi.Input<EtcdSpec["commonMetadata"]>;
  /** PEM. */
  certificate: pulumi.Input<string>;
  /** PEM. Must be a Pulumi secret. */
  key: pulumi.Input<string>;
  /** PEM. */
  ca: pulumi.Input<string>;
}

/** A Secret with a certificate from the cluster's own CA. It is updated in place. */
export class LeafSecret extends EtcdDynamicResource {
  constructor(name: string, args: LeafSecretArgs, opts: DynamicOptions) {
    super("leafSecret", "LeafSecret", name, { ...args }, opts);
  }
}

export interface CopiedSecretArgs extends CertificateSecretArgs {
  spec: pulumi.Input<EtcdSpec>;
  awaits?: boolean | undefined;
  alias: string;
}

/** A copy of a Secret that the user maintains. Members and clients mount the copy. */
export class CopiedSecret extends EtcdDynamicResource {
  constructor(name: string, args: CopiedSecretArgs, opts: DynamicOptions) {
    super("copiedSecret", "CopiedSecret", name, { ...args, fingerprint: undefined }, opts);
  }

  /** Fingerprint of the copied certificate. */
  get fingerprint(): pulumi.Output<string> {
    return this.output("fingerprint");
  }
}
