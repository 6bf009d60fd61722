import type * as all from "./schemas";

export type { IssuerRefInput } from "./certificate";
export { CIPHER_SUITES, HTTP2_SUITES } from "./cipher-suites";
export type { ClusterConfig } from "./cluster";
export * from "./constants";
export { isDeciding, isDecidingForIssuer } from "./deciding-keys";
export type { HostsConfig } from "./hosts";
export { asTlsInput } from "./hosts-tls";
export type { IssuerInput } from "./issuer";
export type { SchemaNode } from "./json-schema";
export { type ListedLeaf, listedLeaves } from "./listed";
export type { CaInput, TlsInput } from "./tls";

/** Loaded lazily: building the schemas takes a third of a second, and providers get already parsed specs. */
export function schemas(): typeof all {
  return require("./schemas") as typeof all;
}

export const hostsSchema: typeof all.hostsSchema = () => schemas().hostsSchema();
export const jsonSchema: typeof all.jsonSchema = () => schemas().jsonSchema();
export const schemaOf: typeof all.schemaOf = (...args) => schemas().schemaOf(...args);
export { canonicalWorkload } from "./workload-ref";
