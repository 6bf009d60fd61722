export { clusterConfig } from "./cluster";
export { hostsConfig } from "./hosts";
export { issuerConfig } from "./issuer";
export { hostsSchema, jsonSchema, schemaOf } from "./json-schema";
export { readConfig } from "./read";
