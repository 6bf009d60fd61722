export { type ParsedConfig, parseSpec } from "./cluster";
export { defaultQuota, withDefaultQuota, withKeptQuota } from "./defaults";
export { hostSans, type ParsedHosts, parseHosts } from "./hosts";
export {
  CLUSTER_RESOURCE_NAMESPACE,
  issuerRefOf,
  ownIssuerName,
  ownIssuerOf,
  type ParsedIssuer,
  parseIssuer,
} from "./issuer";
