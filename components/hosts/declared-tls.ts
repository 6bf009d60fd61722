import * as pulumi from "@pulumi/pulumi";
import {
  applicationOf,
  certificateOf,
  type LeafAlias,
  type LeafSpec,
  type ParsedHosts,
  type PemLeaf,
  parseHosts,
  type TrustedCa,
} from "../../config";
import type { HostMaterial } from "../../manifests";
import { mapInput } from "../arguments/inputs";
import type { ReadArgs } from "../arguments/read-args";
import { OwnCa, type OwnLeaf } from "../certificates/own-ca";
import { casToKeep } from "../certificates/previous-ca";
import { casOfHosts } from "../certificates/stored-cas";
import { readLastUpdate } from "../resources/own-state";
import { keepProtectedCas } from "../upgrade/protect";
import { signWithGivenCa } from "./given-ca";
import { handedCa, handedLeaves } from "./handed-pem";

export interface HostCertificate {
  /** PEM, with the intermediate certificates in any order. */
  certificate: pulumi.Input<string>;
  /** PEM. */
  key: pulumi.Input<string>;
}

/** The arguments with which a program supplies certificates or a CA. */
export interface GivenTls {
  /** `peer` and `client` default to the server's certificate. Pulumi keeps them as secrets. */
  certificates?:
    | { server: HostCertificate; peer?: HostCertificate | undefined; client?: HostCertificate | undefined }
    | undefined;
  /** The CA certificates that members accept, PEM. Members trust a new CA before they serve certificates from it. */
  ca?: pulumi.Input<string> | undefined;
  /**
   * The private key of a CA in `ca`, PEM. The program then issues and renews all certificates with that CA, as it does with
   * `tls.ca`. The key stays in the state, encrypted, and never reaches a host.
   */
  caKey?: pulumi.Input<string> | undefined;
}

export type HandedLeaves = HostMaterial["leaves"];

export interface DeclaredTls {
  /** PEM. */
  ca?: pulumi.Input<string> | undefined;
  /** The members' certificates. */
  leaves: pulumi.Output<HandedLeaves>;
  /** All certificates that the program issues. */
  issued: OwnLeaf[];
  /** Identifies the private key of `tls.ca`. */
  ownCaKey?: pulumi.Input<string> | undefined;
}

export interface Component {
  name: string;
  parent: pulumi.Resource;
}

/** Keeps declaring the old generations of `tls.ca` during a paused rotation. Returns a server certificate from each. */
export async function declarePreviousCas(
  { name, parent }: Component,
  { withPlaceholders: { own }, resolved }: ReadArgs<ParsedHosts>,
  owner: pulumi.Output<string>,
): Promise<pulumi.Output<PemLeaf>[]> {
  const last = await readLastUpdate("HostRollout", { name, parent }, owner);
  const server = mapInput(resolved, serverOfOwnCa);
  return casToKeep(last ? casOfHosts(last) : [], own?.ca).map((ca) =>
    OwnCa.former(name, ca, { parent }, server, own?.rotate),
  );
}

/** The members' CA and certificates, which come from the cluster's own CA, from an existing CA, or from the program. */
export function declareTls(
  { name, parent }: Component,
  { certificates, ca, caKey }: GivenTls,
  { withPlaceholders, resolved }: ReadArgs<ParsedHosts>,
  after: Promise<unknown>,
): DeclaredTls {
  const { spec, own } = withPlaceholders;
  if (!spec.tls) return { leaves: pulumi.secret<HandedLeaves>({}), issued: [] };
  if (!own) return { leaves: asSecret(handedLeaves(name, certificates)), ca: handedCa(name, ca), issued: [] };
  const leafOf = (alias: LeafAlias): pulumi.Input<LeafSpec> =>
    mapInput(resolved, (hosts) => certificateOf(hosts.own, alias)!);
  // Do not let the CA of an update that is refused replace the current one.
  const opts = { parent, dependsOn: after.then(() => []) };
  const made = own.ca && new OwnCa(name, own, own.ca, opts, leafOf);
  keepProtectedCas(name, parent, own, opts);
  const issued = made?.leaves ?? signWithGivenCa(name, own, { ca, caKey: caKey! }, opts, leafOf);
  const ofMembers = issued.filter(({ alias }) => applicationOf(alias) === undefined);
  const trusted = mapInput(resolved, (hosts) => hosts.own?.trustedCAs ?? []);
  return {
    ca: bundle(made?.certificate ?? handedCa(name, ca)!, trusted),
    leaves: asSecret(Object.fromEntries(ofMembers.map(({ alias, certificate, key }) => [alias, { certificate, key }]))),
    issued,
    ownCaKey: made?.keyId,
  };
}

function asSecret(leaves: Record<string, pulumi.Input<HostCertificate>>): pulumi.Output<HandedLeaves> {
  return pulumi.secret(pulumi.output(leaves)) as pulumi.Output<HandedLeaves>;
}

/** On hosts, trusted CAs are always given as PEM. */
function bundle(ca: pulumi.Input<string>, trusted: pulumi.Input<TrustedCa[]>): pulumi.Output<string> {
  const pems = (all: TrustedCa[]): string[] => all.flatMap((each) => ("pem" in each ? each.pem : []));
  return pulumi.all([ca, trusted]).apply(([own, others]) => [own, ...pems(others as TrustedCa[])].join("\n"));
}

/** The spec of the server certificate. Uses the defaults of `tls.ca` if the program supplies the certificates. */
export function serverOfOwnCa({ own, spec }: ParsedHosts): LeafSpec {
  const tls = own ?? parseHosts({ name: spec.name, hosts: spec.hosts!.members, tls: { ca: {} } }, []).own;
  return certificateOf(tls, "server")!;
}
