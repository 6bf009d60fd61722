import { applicationAlias } from "../source";
import type { LeafAlias } from "../types";
import type { CertificateInput } from "./certificate";
import type { TlsInput } from "./tls";

/** An entry of `tls.certificates` or `tls.clients`, and its place in the config. */
export type ListedLeaf = Omit<CertificateInput, "alias"> & { alias: LeafAlias; path: string };

export function listedLeaves({ certificates, clients = [] }: Pick<TlsInput, "certificates" | "clients">): ListedLeaf[] {
  return [
    ...certificates.map((entry, index) => ({ ...entry, path: `tls.certificates[${index}]` })),
    ...clients.map(({ name, ...entry }, index) => ({
      ...entry,
      alias: applicationAlias(name),
      path: `tls.clients[${index}]`,
    })),
  ];
}
