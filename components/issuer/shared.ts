import type * as pulumi from "@pulumi/pulumi";
import { type IssuerSpec, issuerName, ownCertificates, type TlsSpec } from "../../config";
import { thisRun } from "../arguments/key-prefix";
import type { Dependency } from "../resources/kubernetes-resource";
import type { State } from "../resources/own-state";

/** Declares a previous generation of an issuer, unless it is already declared. Returns its objects. */
export type KeepIssuer = (previous: IssuerSpec) => Dependency[];

interface Shared {
  /** The component's name. */
  name: string;
  resource: pulumi.Resource;
  issuer: Pick<IssuerSpec, "name" | "kind">;
  keep: KeepIssuer;
}

/** The `EtcdIssuer` components by run, because the Automation API runs several programs in one process. */
const declared = new WeakMap<object, Shared[]>();

export function sharedIssuers(): Shared[] {
  const run = thisRun();
  if (!declared.has(run)) declared.set(run, []);
  return declared.get(run)!;
}

export function noteSharedIssuer(issuer: Shared): void {
  sharedIssuers().push(issuer);
}

/** Has the program's `EtcdIssuer` components keep declaring the generations that `tls` refers to. */
export function keepSharedIssuers(state: State, tls: TlsSpec, namespace: string): Dependency[] {
  const refs = [tls.issuer?.issuerRef, ...ownCertificates(tls).map(({ issuerRef }) => issuerRef)];
  const isUsed = (issuer: IssuerSpec): boolean =>
    (issuer.kind === "ClusterIssuer" || issuer.namespace === namespace) &&
    refs.some((ref) => ref?.kind === issuer.kind && ref.name === issuerName(issuer));
  return Object.entries(state).flatMap(([urn, { type, outputs }]) => {
    if (type !== "pulumi-nodejs:dynamic/etcd:IssuerSecret") return [];
    const { issuer, stack } = outputs as { issuer: IssuerSpec; stack?: string };
    if (stack === undefined || !isUsed(issuer)) return [];
    const namesakes = sharedIssuers().filter(
      ({ issuer: { name, kind } }) => name === issuer.name && kind === issuer.kind,
    );
    // The same update may rename the component.
    const renamed = namesakes.length === 1 ? namesakes[0] : undefined;
    const component = sharedIssuers().find(({ name }) => urn.endsWith(`::${name}-${issuer.generation}`)) ?? renamed;
    return component?.keep(issuer) ?? [];
  });
}
