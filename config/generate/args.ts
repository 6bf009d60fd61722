import { hostsSchema, isDeciding, isDecidingForIssuer, schemaOf, schemas } from "../input";
import { type ArgsTypes, argsTypes } from "./args-types";

const CLUSTER: ArgsTypes = {
  schema: schemaOf(schemas().clusterConfig),
  name: "EtcdClusterArgs",
  description: "The arguments of `EtcdCluster`: the keys of the stack config. All of them are optional.",
  isPlain: isDeciding,
};

const HOSTS: ArgsTypes = {
  schema: hostsSchema(),
  name: "EtcdHostsKeys",
  description: "The arguments of `EtcdHosts`, except for the certificates that the program supplies.",
  prefix: "Host",
  isPlain: isDeciding,
};

const ISSUER: ArgsTypes = {
  schema: schemaOf(schemas().issuerConfig),
  name: "EtcdIssuerArgs",
  description: "The arguments of `EtcdIssuer`.",
  prefix: "EtcdIssuer",
  isPlain: isDecidingForIssuer,
};

/** Contents of `args.ts`, `hosts-args.ts` and `issuer-args.ts` in `components/arguments`. */
export const clusterArgsTypes = (): string => argsTypes(CLUSTER);
export const hostArgsTypes = (): string => argsTypes(HOSTS, CLUSTER);
export const issuerArgsTypes = (): string => argsTypes(ISSUER, CLUSTER);
