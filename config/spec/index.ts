export { type ParsedConfig, parseSpec } from "./cluster";
export { parseFormerSpec } from "./former";
export { hostSans, type ParsedHosts, parseHosts } from "./hosts";
export { CLUSTER_RESOURCE_NAMESPACE, issuerRefOf, ownIssuerOf, type ParsedIssuer, parseIssuer } from "./issuer";
export { STATELESS_VERSION, withStatelessVersion } from "./stateless";
