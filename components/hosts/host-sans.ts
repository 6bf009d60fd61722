import * as pulumi from "@pulumi/pulumi";
import { hostSans as sansOf } from "../../config";
import type { HostHostArgs } from "../arguments/hosts-args";
import { deferredValues, mapInput } from "../arguments/inputs";

type KnownHost = { name: string; address: string; clientAddress?: string | undefined };

type Limits = { qualifiedNamesOnly?: boolean };

/**
 * The DNS names and IP addresses that supplied server and peer certificates must contain, because every host connects
 * to every other. They are Outputs if any address is an Output.
 */
export function hostSans(hosts: KnownHost[], tls?: Limits): { dnsNames: string[]; ipAddresses: string[] };
export function hostSans(
  hosts: Pick<HostHostArgs, "name" | "address" | "clientAddress">[],
  tls?: Limits,
): {
  dnsNames: pulumi.Input<string[]>;
  ipAddresses: pulumi.Input<string[]>;
};
export function hostSans(hosts: Pick<HostHostArgs, "name" | "address" | "clientAddress">[], tls?: Limits) {
  const known = deferredValues(hosts).length > 0 ? pulumi.output(hosts) : hosts;
  const sans = mapInput(known, (members) => sansOf({ members: members as KnownHost[] }, tls));
  return {
    dnsNames: mapInput(sans, ({ dnsNames }) => dnsNames),
    ipAddresses: mapInput(sans, ({ ipAddresses }) => ipAddresses),
  };
}
