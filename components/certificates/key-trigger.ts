import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { LeafAlias } from "../../config";
import { knownOf } from "../resources/known";
import { ownChild } from "../resources/own-child";
import { recordedChildren } from "../resources/recorded-children";

const RECORD = "etcd:index:EtcdKeys";
const SIGNED = "tls:index/locallySignedCert:LocallySignedCert";

/** Stands for a CA that a preview cannot know yet. It differs from every stored trigger. */
const COMING = "coming";

/**
 * The part of the keys' `replacementTrigger` that gives them a new value under a new CA certificate. Otherwise that CA
 * would sign a leaked key again, and members show the result in every handshake.
 *
 * The triggers that releases up to 0.7.0 stored do not name a CA, and any other value would replace their keys. So
 * this is undefined for as long as their CA stays. A program cannot read a stored trigger, so an empty component
 * records that the triggers name the CA. It is in the state before any key is replaced, in case the update is killed.
 *
 * @param opts The options of the certificates' resources.
 */
export async function caTrigger(
  name: string,
  aliases: LeafAlias[],
  ca: pulumi.Input<string>,
  opts: pulumi.CustomResourceOptions,
): Promise<string | undefined> {
  if (aliases.length === 0) return undefined;
  const [{ value: pem }, kept] = await Promise.all([knownOf(pulumi.output(ca)), unnamedCas(aliases, opts)]);
  if (kept.length > 0 && kept.every((each) => each === pem)) return undefined;
  const { parent, dependsOn } = opts;
  const record = new pulumi.ComponentResource(RECORD, `${name}-keys`, {}, ownChild({ parent, dependsOn }));
  // Only a resource that is in the state has a URN.
  await knownOf(record.urn);
  return pem ? hash("sha256", pem.trim()).slice(0, 16) : COMING;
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

export type Trigger = string | undefined | Promise<string | undefined>;

/** Options under which Pulumi replaces a key when one of `parts` changes. */
export function replacedWith(parts: Trigger[], opts: pulumi.CustomResourceOptions): pulumi.CustomResourceOptions {
  // The trigger is always set, even if it is empty, because Pulumi ignores a change from no trigger to a first one.
  const trigger = Promise.all(parts).then((all) => all.filter((part) => part !== undefined).join(" "));
  // The SDK awaits a trigger only when it is the resource's turn, which with `--parallel 1` would block the CA.
  const dependsOn = trigger.then<pulumi.Resource[], never>(() => []);
  // As a plain option, `@pulumi/tls` would make it an Output, which a preview sends in another form than an update.
  const withTrigger: pulumi.ResourceTransformation = (key) => ({
    props: key.props,
    opts: { ...key.opts, replacementTrigger: trigger },
  });
  return pulumi.mergeOptions(opts, { dependsOn, transformations: [withTrigger] });
}
