import type * as pulumi from "@pulumi/pulumi";
import {
  certificateName,
  certificateOf,
  commonMetadataUnder,
  type EtcdSpec,
  issuesNothingNew,
  type LeafAlias,
  ownCertificates,
  secretMetadata,
  withCode,
} from "../../config";
import type { KubeObject } from "../../manifests";
import { fingerprint, renderCertificateNamed } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import { runError } from "../arguments/run-error";
import { OwnCa } from "../certificates/own-ca";
import { declareOwnIssuer } from "../issuer/issuer";
import { type ChildContext, type DynamicOptions, TrustBundle } from "../resources/dynamic";
import { type Dependency, declareObject } from "../resources/kubernetes-resource";
import { declarePrerequisites } from "../resources/prerequisites";
import { ResourceGroup } from "../resources/resource-group";
import { CertificateSecret, CopiedSecret, LeafSecret } from "../resources/secrets";
import { keepProtectedCas } from "../upgrade/protect";
import { withForceOnConflict } from "./force-on-conflict";
import { lastPasswordsOf, lastRevocationsOf } from "./last-spec";
import { mayWait } from "./left-out";
import { onlyIf } from "./only-if";
import { declarePreviousSource, type PreviousSource } from "./pause";

/** The TLS resources that must exist before Rollout, and the inputs that Rollout takes from them. */
export interface DeclaredTls {
  bundle?: TrustBundle;
  certificates: Dependency[];
  /** The cluster's own CA, PEM. */
  ca?: pulumi.Input<string> | undefined;
  caKey?: pulumi.Input<string> | undefined;
  /** Fingerprints of the certificates that cert-manager does not issue, by alias. */
  leaves?: Record<string, pulumi.Output<string>>;
  /** The previous CA, kept while the rotation is paused. Only set with `tls.pauseCAChange`. */
  former?: Promise<PreviousSource> | undefined;
}

/** Declares the trust bundle, then the certificates: members must trust a new CA before its certificates are issued. */
export function declareTls(
  place: ChildContext,
  cluster: ClusterArgs,
  owner: pulumi.Output<string>,
  prerequisites: Dependency[],
): DeclaredTls {
  const { tls } = cluster.withPlaceholders;
  if (!tls) return { certificates: [] };
  const { name, parent, connection } = place;
  const issuer = declareOwnIssuer(place, cluster, prerequisites);
  const { within } = new ResourceGroup("EtcdCertificates", place);
  // Wait for Identity: if it refuses a rename, a CA created under the new name would replace the current one.
  const caOpts = { ...within, dependsOn: place.first };
  const former = tls.pauseCAChange ? declarePreviousSource(place, cluster, owner, issuer.keep, caOpts) : undefined;
  // Likewise, do not create a CA that `tls.pauseCAChange` rejects.
  const first = former?.then(() => (place.first ? [place.first] : [])) ?? place.first;
  const own =
    tls.ca &&
    new OwnCa(name, tls, tls.ca, { ...within, dependsOn: first }, (alias) =>
      cluster.from((spec) => certificateOf(spec.tls, alias)!),
    );
  keepProtectedCas(name, parent, tls, caOpts);
  const { certificate: ca, keyId: caKey } = own ?? {};
  const { spec, awaits } = cluster;
  const before = [...prerequisites, ...issuer.objects];
  const needed = [...before, ...declarePrerequisites(name, cluster, { parent, connection, dependsOn: before })];
  const bundle = new TrustBundle(
    name,
    {
      spec,
      owner,
      awaits,
      ca,
      caKey,
      lastRevocations: lastRevocationsOf(parent),
      lastPasswords: lastPasswordsOf(parent),
    },
    {
      parent,
      connection,
      dependsOn: former?.then<Dependency[], never>(({ resources }) => [...needed, ...resources]) ?? needed,
    },
  );
  const declared = { name, cluster, opts: { ...within, connection, dependsOn: [bundle] } };
  if (own) return { bundle, former, ca, caKey, ...ownLeaves(declared, own) };
  if (tls.secrets) return { bundle, former, ...copies(declared) };
  return { bundle, former, certificates: issued(declared, bundle, place) };
}

interface Declared {
  /** The component's name. */
  name: string;
  cluster: ClusterArgs;
  opts: DynamicOptions;
}

/** Declares cert-manager's Certificates. Each one depends on the CertificateSecret for its Secret. */
function issued({ name, cluster, opts }: Declared, bundle: TrustBundle, place: ChildContext): Dependency[] {
  const aliases = ownCertificates(cluster.withPlaceholders.tls).map(({ alias }) => alias);
  const secrets = aliases.map((alias) => new CertificateSecret(`${name}-${alias}`, secretArgs(cluster, alias), opts));
  return aliases.map((alias) =>
    declareObject(
      `${name}-${alias}`,
      cluster,
      (spec) => renderCertificateNamed(spec, certificateName(spec, alias))!,
      { parent: opts.parent!, existing: place.first!.existing, aliases: opts.aliases, dependsOn: [bundle, ...secrets] },
      (certificate, spec, urn) =>
        onlyTrusted(withForceOnConflict(certificate, place), bundle.spec, spec, (last) =>
          mayWait(place.parent, urn, last, spec),
        ),
    ),
  );
}

function ownLeaves({ name, cluster, opts }: Declared, own: OwnCa) {
  const certificates = own.leaves.map(({ alias, certificate, key }) => {
    const commonMetadata = cluster.from((spec) => commonMetadataUnder(spec, secretMetadata(spec.tls, alias)));
    const args = { ...secretArgs(cluster, alias), cluster: cluster.from((spec) => spec.name), commonMetadata };
    return new LeafSecret(`${name}-${alias}`, { ...args, certificate, key, ca: own.certificate }, opts);
  });
  // There is no certificate under Pulumi's mocks, or if `--target` skipped its creation.
  const leaves = own.leaves.map(
    ({ alias, certificate }) => [alias, certificate.apply((pem) => pem && fingerprint(pem))] as const,
  );
  return { certificates, leaves: Object.fromEntries(leaves) };
}

function copies({ name, cluster, opts }: Declared) {
  const { spec, awaits, withPlaceholders } = cluster;
  const aliases = (withPlaceholders.tls?.certificates ?? []).map(({ alias }) => alias);
  const certificates = aliases.map(
    (alias) => new CopiedSecret(`${name}-${alias}`, { ...secretArgs(cluster, alias), spec, awaits, alias }, opts),
  );
  const leaves = aliases.map((alias, index) => [alias, certificates[index]!.fingerprint] as const);
  return { certificates, leaves: Object.fromEntries(leaves) };
}

function secretArgs(cluster: ClusterArgs, alias: LeafAlias) {
  return {
    namespace: cluster.from(({ namespace }) => namespace),
    secretName: cluster.from((spec) => certificateOf(spec.tls, alias)!.secretName),
    certificateName: cluster.from((spec) => certificateName(spec, alias)),
  };
}

/**
 * Fails the program if TrustBundle did not run for this spec, as with `pulumi up --target` or `--exclude`. Otherwise
 * the issuer might sign with a CA that no member trusts.
 */
function onlyTrusted(
  certificate: KubeObject,
  trusted: pulumi.Output<EtcdSpec>,
  spec: EtcdSpec,
  waits: (last: EtcdSpec) => Promise<boolean>,
): KubeObject {
  return onlyIf(
    certificate,
    "secretName",
    trusted,
    (found) => assertTrusted(found, spec, certificate.metadata.name),
    waits,
  );
}

export function assertTrusted(trusted: EtcdSpec, spec: EtcdSpec, name: string): void {
  if (issuesNothingNew(trusted, spec)) return;
  throw runError(
    withCode(
      "ETCD_PARTIAL_UPDATE",
      `Certificate ${spec.namespace}/${name}: the members may not trust the CA of this certificate yet. Run the update for the whole stack, without --target or --exclude, or exclude the whole component`,
    ),
  );
}
