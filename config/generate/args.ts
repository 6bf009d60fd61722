import { hostsSchema, isDeciding, isDecidingForIssuer, schemaOf, schemas } from "../input";
import { argsTypes } from "./args-types";

/** Content of `components/arguments/args.ts`. */
export function clusterArgsTypes(): string {
  return argsTypes(schemaOf(schemas().clusterConfig), {
    name: "EtcdClusterArgs",
    description: "The arguments of `EtcdCluster`: the keys of the stack config. All of them are optional.",
    isPlain: isDeciding,
  });
}

/** Content of `components/arguments/hosts-args.ts`. */
export function hostArgsTypes(): string {
  return argsTypes(hostsSchema(), {
    name: "EtcdHostsKeys",
    description: "The arguments of `EtcdHosts`, except for the certificates that the program supplies.",
    prefix: "Host",
    isPlain: isDeciding,
  });
}

/** Content of `components/arguments/issuer-args.ts`. */
export function issuerArgsTypes(): string {
  return argsTypes(schemaOf(schemas().issuerConfig), {
    name: "EtcdIssuerArgs",
    description: "The arguments of `EtcdIssuer`.",
    prefix: "EtcdIssuer",
    isPlain: isDecidingForIssuer,
  });
}
