import { type EtcdSpec, type IssuerRef, type LeafSpec, ownCertificates } from "../../config";

/** The distinct issuers of the spec. */
export function issuersOf(spec: EtcdSpec): IssuerRef[] {
  return distinctIssuers(spec).map(({ ref }) => ref);
}

/** The config path that names this issuer. */
export function issuerPath(spec: EtcdSpec, issuer: IssuerRef): string {
  return distinctIssuers(spec).find(({ ref }) => JSON.stringify(ref) === JSON.stringify(issuer))!.path;
}

export function certificatesFrom({ tls }: EtcdSpec, { apiGroup, kind, name }: IssuerRef): LeafSpec[] {
  return ownCertificates(tls).filter(
    ({ issuerRef: from }) => from?.apiGroup === apiGroup && from.kind === kind && from.name === name,
  );
}

export interface NamedIssuer {
  path: string;
  ref: IssuerRef;
}

/** Every issuer that the spec names, each once, with the first config path that names it. */
export function distinctIssuers(spec: EtcdSpec): NamedIssuer[] {
  const all = [
    ...named("etcd:tls.issuerRef", spec.tls?.issuerRef),
    ...(spec.tls?.certificates ?? []).flatMap(({ alias, issuerRef }) =>
      named(`etcd:tls.certificates[${alias}].issuerRef`, issuerRef),
    ),
  ];
  return [...new Map(all.reverse().map((named) => [JSON.stringify(named.ref), named])).values()].reverse();
}

function named(path: string, ref: IssuerRef | undefined): NamedIssuer[] {
  return ref ? [{ path, ref }] : [];
}
