import * as pulumi from "@pulumi/pulumi";
import { detached } from "../arguments/detached";
import { isDeferred } from "../arguments/inputs";
import { knownOf } from "../resources/known";
import { recordedChildren } from "../resources/recorded-children";

/**
 * Returns the settings of a `@pulumi/tls` resource, using the stored value for each one that a preview does not know.
 * Otherwise its provider would plan a replacement, or fail on an unknown `earlyRenewalHours`. `suffix`: what the
 * resource's name appends to its parent's name.
 */
export function withLastSettings<Settings extends object>(
  given: Settings,
  parent: pulumi.Resource | undefined,
  type: string,
  suffix: string,
): Settings {
  // The settings depend on Identity, so `destroy --target` would also pass them as unknown.
  const settings = detached(given);
  if (!parent || !pulumi.runtime.isDryRun()) return settings;
  const orLast = async (key: string, wanted: pulumi.Output<unknown>): Promise<unknown> => {
    if ((await knownOf(wanted)).known) return wanted;
    const [stored] = await recordedChildren<Record<string, unknown>>(
      parent,
      `tls:index/${type}`,
      RegExp(`^${suffix}$`),
    );
    return stored ? stored[key] : wanted;
  };
  const fields = Object.entries(settings).map(([key, value]) => [
    key,
    isDeferred(value) ? pulumi.output(orLast(key, pulumi.output(value))) : value,
  ]);
  return Object.fromEntries(fields);
}
