import type * as pulumi from "@pulumi/pulumi";
import { type ParsedHosts, parseHosts } from "../../config";
import type { EtcdHostsKeys } from "./hosts-args";
import { deferredValues, isDeferred, plainFields } from "./inputs";
import { type Args, decidingTls, type ReadArgs, type Reader, readArgs, refuseDeciding } from "./read-args";
import { ON_HOSTS } from "./secrets";

const ALIASES = ["server", "peer", "client"] as const;

interface Sources {
  certificates?: Partial<Record<(typeof ALIASES)[number], unknown>> | undefined;
  caKey?: unknown;
}

/**
 * Validates the arguments of `EtcdHosts` with `readArgs`.
 *
 * @param component the component's name
 * @param sources the certificates that the program supplies, or the CA key with which it signs them
 * @param opts the component's options
 */
export function readHosts(
  component: string,
  keys: EtcdHostsKeys,
  sources: Sources | undefined,
  opts: pulumi.ComponentResourceOptions | undefined,
  warn: Reader<ParsedHosts>["warn"],
): ReadArgs<ParsedHosts> {
  const { certificates = {}, caKey } = sources ?? {};
  refuseDeciding(component, deferredValues({ certificates }));
  const provided = ALIASES.filter((alias) => certificates[alias] !== undefined);
  const parse = (known: Args) => parseHosts(known, provided, caKey != null);
  return readArgs({ ...keys }, opts, { component, parse, decidingOnly, secretRule: ON_HOSTS, warn });
}

/** Also keeps the other plain arguments, so that invalid ones are refused before the program creates any host. */
function decidingOnly(args: Args): Args {
  const { settings: _, extraArgs: __, ...plain } = plainFields(args);
  const { version, settings, extraArgs, hosts } = args;
  return {
    ...decidingTls(args),
    ...plain,
    // Which flags are valid depends on the version and on the other flags.
    ...(deferredValues({ version, settings, extraArgs }).length === 0 && { settings, extraArgs }),
    hosts: Array.isArray(hosts) ? hosts.map(withPlaceholder) : hosts,
  };
}

function withPlaceholder(host: Args, index: number): Args {
  return { ...plainFields(host), ...(isDeferred(host.address) && { address: `not-known-yet-${index}` }) };
}
