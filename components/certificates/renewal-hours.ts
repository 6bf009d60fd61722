import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "../arguments/inputs";
import { knownOf } from "../resources/known";
import { recordedChildren } from "../resources/recorded-children";

const CERTIFICATE = "tls:index/locallySignedCert:LocallySignedCert";

/**
 * The provider of `@pulumi/tls` fails if a preview does not know `earlyRenewalHours` of a certificate that exists, so it gets the
 * last value then. `suffix`: what the certificate's name adds to that of its parent.
 */
export function renewalHours(
  hours: pulumi.Input<number>,
  parent: pulumi.Resource | undefined,
  suffix: string,
): pulumi.Input<number> {
  if (!parent || !isDeferred(hours) || !pulumi.runtime.isDryRun()) return hours;
  const wanted = pulumi.output(hours);
  const last = async (): Promise<number | undefined> => {
    if ((await knownOf(wanted)).known) return undefined;
    const [stored] = await recordedChildren<{ earlyRenewalHours: number }>(parent, CERTIFICATE, RegExp(`^${suffix}$`));
    return stored?.earlyRenewalHours;
  };
  return pulumi.output(last()).apply((found) => (found === undefined ? wanted : pulumi.output(found)));
}
