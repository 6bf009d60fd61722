import type * as pulumi from "@pulumi/pulumi";
import type { TlsSpec } from "../../config";
import { keepIfProtected } from "../options/previously-protected";
import { stateIfReadable } from "../resources/own-state";
import { urnsOf } from "../resources/urns";
import { OwnCa } from "./own-ca";
import { casUnder } from "./stored-cas";

/** See `keepIfProtected`. `opts`: the options of the CA's resources. */
export function keepProtectedCas(
  name: string,
  component: pulumi.Resource,
  { ca, pauseCAChange }: Pick<TlsSpec, "ca" | "pauseCAChange">,
  opts: pulumi.CustomResourceOptions & { parent: pulumi.Resource },
): void {
  // A paused rotation already declares the old CAs.
  if (!ca || pauseCAChange) return;
  keepIfProtected(component, async () => {
    const [state = {}, ...parents] = await Promise.all([stateIfReadable(), urnsOf(opts.parent), urnsOf(component)]);
    return [...new Set(parents.flat())]
      .flatMap((urn) => casUnder(urn, state))
      .filter(({ generation }) => generation !== ca.generation)
      .map((previous) => OwnCa.alone(name, previous, opts));
  });
}
