export { type ParsedConfig, parseSpec } from "./cluster";
export { hostSans, type ParsedHosts, parseHosts } from "./hosts";
export {
  CLUSTER_RESOURCE_NAMESPACE,
  issuerRefOf,
  ownIssuerName,
  ownIssuerOf,
  type ParsedIssuer,
  parseIssuer,
} from "./issuer";
export { parsePreviousSpec } from "./previous";
export { STATELESS_VERSION, withStatelessVersion } from "./stateless";
