import * as pulumi from "@pulumi/pulumi";
import type { LeafAlias } from "../../config";
import { knownOf } from "../resources/known";
import { ownChild } from "../resources/own-child";
import { recordedChildren } from "../resources/recorded-children";

const RECORD = "etcd:index:EtcdKeys";
const SIGNED = "tls:index/locallySignedCert:LocallySignedCert";

/**
 * Whether the keys' triggers may name the CA `pem`. Those that releases up to 0.7.0 stored do not, and any other value
 * would replace their keys, so they stay for as long as their CA does. A program cannot read a stored trigger, so an empty
 * component records that the triggers name the CA. It is in the state before any key is replaced, in case the update is
 * killed.
 */
export async function upgradeTriggers(
  name: string,
  aliases: LeafAlias[],
  pem: string | undefined,
  opts: pulumi.CustomResourceOptions,
): Promise<boolean> {
  const kept = await unnamedCas(aliases, opts);
  if (kept.length > 0 && kept.every((each) => each === pem)) return false;
  const { parent, dependsOn } = opts;
  const record = new pulumi.ComponentResource(RECORD, `${name}-keys`, {}, ownChild({ parent, dependsOn }));
  // Only a resource that is in the state has a URN.
  await knownOf(record.urn);
  return true;
}

/** The CA (PEM) of each stored certificate whose key has no CA in its trigger. */
async function unnamedCas(aliases: LeafAlias[], opts: pulumi.CustomResourceOptions): Promise<string[]> {
  if ((await recordedChildren(opts.parent!, RECORD, /^-keys$/)).length > 0) return [];
  const suffix = RegExp(`^-(${aliases.map((alias) => RegExp.escape(alias)).join("|")})$`);
  // In the first release, the certificates had another parent.
  const parents = [opts, ...((opts.aliases ?? []) as pulumi.Alias[])].map(({ parent }) => parent as pulumi.Resource);
  const signed = await Promise.all(
    parents.map((each) => recordedChildren<{ caCertPem: string }>(each, SIGNED, suffix)),
  );
  return signed.flat().map(({ caCertPem }) => caCertPem);
}
