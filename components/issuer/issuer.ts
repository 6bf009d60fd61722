import type * as pulumi from "@pulumi/pulumi";
import { type IssuerSpec, issuerName, METADATA_FIELDS, ownIssuerOf } from "../../config";
import { type KubeObject, renderOwnedIssuer } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import type { ChildContext } from "../resources/dynamic";
import { IssuerUse } from "../resources/guards";
import { type Dependency, kubernetesResource } from "../resources/kubernetes-resource";
import { ResourceGroup } from "../resources/resource-group";
import { IssuedCa, IssuerSecret, type IssuerSecretArgs } from "../resources/secrets";
import { keepProtectedGenerations } from "../upgrade/protect";
import { findPredecessor } from "./predecessor";
import type { KeepIssuer } from "./shared";

/** The validated settings of an issuer. */
interface Settings
  extends Pick<
    IssuerSecretArgs,
    "path" | "stack" | "awaits" | "via" | "namespace" | "replacesNamespace" | "unprovenNamespaces"
  > {
  /** Has placeholders for Outputs, but the real names of all objects. */
  withPlaceholders: IssuerSpec;
  from<T>(map: (issuer: IssuerSpec) => T): pulumi.Input<T>;
}

/**
 * Declares and returns an issuer's objects. Their names contain the generation, so Pulumi creates the next CA alongside
 * the current one, and deletes the current one only at the end of a successful update. `hasRoot`: whether another
 * generation has already declared the self-signed Issuer that all generations share.
 */
export function declareIssuer(
  { name, parent, connection }: ChildContext,
  { withPlaceholders, from, namespace, ...facts }: Settings,
  dependsOn: Dependency[] = [],
  hasRoot = false,
): Dependency[] {
  const title = `${name}-${withPlaceholders.generation}`;
  const secret = { namespace, secretName: issuerName(withPlaceholders), certificateName: issuerName(withPlaceholders) };
  const issuer = from((each) => each);
  const known =
    facts.stack === undefined ? {} : findPredecessor({ name, parent, connection }, withPlaceholders, namespace);
  const key = new IssuerSecret(title, { ...secret, issuer, ...known, ...facts }, { parent, connection, dependsOn });
  const declared: Dependency[] = [key];
  for (const [index, { metadata, ...outline }] of renderOwnedIssuer(withPlaceholders, facts.stack).entries()) {
    const [labels, annotations] = METADATA_FIELDS.map((field) =>
      from((each) => renderOwnedIssuer(each, facts.stack)[index]!.metadata[field]),
    );
    const object = {
      ...outline,
      metadata: { ...metadata, labels, annotations, ...(metadata.namespace !== undefined && { namespace }) },
      spec: from((each) => renderOwnedIssuer(each, facts.stack)[index]!.spec),
    } as KubeObject;
    const isRoot = metadata.name !== secret.secretName;
    if (isRoot && hasRoot) continue;
    const opts = { parent, existing: key.existing, dependsOn: [...declared] };
    declared.push(kubernetesResource(isRoot ? `${name}-root` : title, object, opts));
    if (object.kind !== "Certificate") continue;
    const ca = { namespace, secretName: secret.secretName };
    declared.push(new IssuedCa(title, ca, { parent, connection, dependsOn: [...declared] }));
  }
  if (facts.stack === undefined) return declared;
  const use = { kind: withPlaceholders.kind, namespace, secretName: secret.secretName };
  return [...declared, new IssuerUse(title, use, { parent, connection, dependsOn: declared })];
}

export function previousGenerationKeeper(
  place: () => ChildContext,
  current: IssuerSpec | undefined,
  facts: Omit<Settings, "withPlaceholders" | "from" | "namespace">,
  dependsOn: Dependency[],
): KeepIssuer {
  const declared = current ? [current] : [];
  return (withPlaceholders) => {
    if (declared.some(({ generation }) => generation === withPlaceholders.generation)) return [];
    const hasRoot = declared.some(({ issuerRef }) => !issuerRef);
    declared.push(withPlaceholders);
    return declareIssuer(
      place(),
      { ...facts, withPlaceholders, namespace: withPlaceholders.namespace, from: (map) => map(withPlaceholders) },
      dependsOn,
      hasRoot,
    );
  };
}

/** The issuer of `tls.issuer`. It has no objects if the cluster has another source of certificates. */
export function declareOwnIssuer(
  place: ChildContext,
  cluster: ClusterArgs,
  dependsOn: Dependency[],
): { objects: Dependency[]; keep: KeepIssuer } {
  const withPlaceholders = ownIssuerOf(cluster.withPlaceholders);
  const from: Settings["from"] = (map) => cluster.from((spec) => map(ownIssuerOf(spec)!));
  const part = withPlaceholders && new ResourceGroup("EtcdIssuer", place);
  const within = (): ChildContext => ({ ...place, parent: part ?? new ResourceGroup("EtcdIssuer", place) });
  const facts = { path: "tls.issuer", awaits: cluster.awaits };
  const objects = withPlaceholders
    ? declareIssuer(within(), { ...facts, withPlaceholders, from, namespace: cluster.namespace }, dependsOn)
    : [];
  const keep = previousGenerationKeeper(within, withPlaceholders, facts, [...dependsOn, ...objects]);
  if (part && !cluster.withPlaceholders.tls?.pauseCAChange) keepProtectedGenerations(place.parent, part, keep);
  return { objects, keep };
}
