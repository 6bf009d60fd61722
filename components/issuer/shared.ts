import * as pulumi from "@pulumi/pulumi";
import { type IssuerSpec, issuerName, ownCertificates, type TlsSpec } from "../../config";
import type { Dependency } from "../resources/kubernetes-resource";
import type { State } from "../resources/own-state";
import { fromWire } from "../state/wire";
import type { KeepIssuer } from "./issuer";

interface Shared {
  /** The component's name. */
  name: string;
  keep: KeepIssuer;
}

/** The `EtcdIssuer` components by run, because the Automation API runs several programs in one process. */
const declared = new WeakMap<object, Shared[]>();

function sharedIssuers(): Shared[] {
  const run = pulumi.runtime.getStackResource() ?? declared;
  if (!declared.has(run)) declared.set(run, []);
  return declared.get(run)!;
}

export function noteSharedIssuer(issuer: Shared): void {
  sharedIssuers().push(issuer);
}

/** Lets the program's `EtcdIssuer` components declare the generations to which `tls` refers. */
export function keepSharedIssuers(state: State, tls: TlsSpec, namespace: string): Dependency[] {
  const refs = [tls.issuer?.issuerRef, ...ownCertificates(tls).map(({ issuerRef }) => issuerRef)];
  const isUsed = (issuer: IssuerSpec): boolean =>
    (issuer.kind === "ClusterIssuer" || issuer.namespace === namespace) &&
    refs.some((ref) => ref?.kind === issuer.kind && ref.name === issuerName(issuer));
  return Object.entries(state).flatMap(([urn, { type, outputs }]) => {
    if (type !== "pulumi-nodejs:dynamic/etcd:IssuerSecret") return [];
    const { issuer, stack } = fromWire(outputs) as { issuer: IssuerSpec; stack?: string };
    if (stack === undefined || !isUsed(issuer)) return [];
    const component = sharedIssuers().find(({ name }) => urn.endsWith(`::${name}-${issuer.generation}`));
    return component?.keep(issuer) ?? [];
  });
}
