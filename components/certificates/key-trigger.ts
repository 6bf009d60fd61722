import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { LeafAlias } from "../../config";
import { knownOf } from "../resources/known";
import { upgradeTriggers } from "../upgrade/key-triggers";

/** Stands for a CA that a preview cannot know yet. It differs from every stored trigger. */
const COMING = "coming";

/**
 * The part of the keys' `replacementTrigger` that gives them a new value under a new CA certificate. Otherwise that CA
 * would sign a leaked key again, and members show the result in every handshake.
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
  const { value: pem } = await knownOf(pulumi.output(ca));
  if (!(await upgradeTriggers(name, aliases, pem, opts))) return undefined;
  return pem ? hash("sha256", pem.trim()).slice(0, 16) : COMING;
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
