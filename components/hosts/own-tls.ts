import * as pulumi from "@pulumi/pulumi";
import { ConfigError, type ParsedHosts, parseHosts } from "../../config";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { isDeferred } from "../arguments/inputs";
import type { Args } from "../arguments/read-args";
import { knownOf } from "../resources/known";

/**
 * The settings of `tls.ca` and its certificates. A preview knows them if it knows the keys from which they follow, so that
 * an unknown SSH key does not look like new certificates.
 */
export function ownTlsOf(
  { name, defaults, adopt, tls, hosts }: EtcdHostsKeys,
  real: pulumi.Input<ParsedHosts>,
): pulumi.Input<ParsedHosts["own"]> {
  if (!isDeferred(real)) return (real as ParsedHosts).own;
  const whole = real as pulumi.Output<ParsedHosts>;
  const keys = { name, defaults, adopt, tls, hosts: hosts.map(({ name, address }) => ({ name, address })) };
  const parse = (known: Args): pulumi.Output<ParsedHosts> => {
    try {
      return pulumi.output(parseHosts(known)) as pulumi.Output<ParsedHosts>;
    } catch (error) {
      // They may be valid only beside the other keys.
      if (error instanceof ConfigError) return whole;
      throw error;
    }
  };
  return pulumi
    .output(knownOf(whole).then(({ known }) => known))
    .apply((isKnown) => (isKnown ? whole : pulumi.output(keys).apply(parse)))
    .apply(({ own }) => own);
}
