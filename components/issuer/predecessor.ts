import * as pulumi from "@pulumi/pulumi";
import { type IssuerSpec, issuerName } from "../../config";
import type { ChildContext } from "../resources/dynamic";
import { findAllInState } from "../resources/own-state";
import type { FormerRoute, IssuerSecretArgs } from "../resources/secrets";
import { urnsOf } from "../resources/urns";
import { sharedIssuers } from "./shared";

/** An issuer's entry in the state. Each generation is a separate resource, so its check gets no old inputs from Pulumi. */
interface Predecessor {
  /** The URN that this generation's IssuerSecret has, or would have, under the component's name in the state. */
  knownAs?: string | undefined;
  former?: FormerRoute | undefined;
}

interface Recorded extends FormerRoute {
  namespace: string;
  issuer?: IssuerSpec;
  stack?: string;
}

const KEY_TYPE = "$pulumi-nodejs:dynamic/etcd:IssuerSecret";

/**
 * An issuer has no ID that would reveal a renamed component, so match by name, namespace and Kubernetes cluster. Two
 * Kubernetes clusters may have issuers with the same name.
 */
export function findPredecessor(
  { parent, connection }: ChildContext,
  withPlaceholders: IssuerSpec,
  namespace: pulumi.Input<string>,
): Pick<IssuerSecretArgs, "knownAs" | "former"> {
  const found = pulumi.all([namespace, connection]).apply(async ([here, now]): Promise<Predecessor> => {
    const keys = (await findAllInState<Recorded>("IssuerSecret")).filter(
      ({ outputs }) =>
        outputs.connection?.kubeSystem === (now as FormerRoute["connection"])?.kubeSystem && outputs.namespace === here,
    );
    const same = keys.find(({ outputs }) => outputs.secretName === issuerName(withPlaceholders));
    if (same) return { knownAs: same.urn };
    const [last] = keys
      .filter(({ outputs }) => sharesRoot(outputs, withPlaceholders))
      .sort((a, b) => b.outputs.issuer!.generation - a.outputs.issuer!.generation);
    if (!last) return {};
    const { route, connection: before, secretName, issuer } = last.outputs;
    const stem = last.urn.slice(0, -`-${issuer!.generation}`.length);
    const component = stem.replace(KEY_TYPE, "");
    if ((await urnsOf(parent)).includes(component))
      return { former: { secretName, ...(route ? { route } : { connection: before }) } };
    const declared = await Promise.all(sharedIssuers().map(({ resource }) => urnsOf(resource)));
    return declared.flat().includes(component) ? {} : { knownAs: `${stem}-${withPlaceholders.generation}` };
  });
  // `former` is a secret whenever there is a connection that it could contain.
  return {
    knownAs: pulumi.unsecret(found.apply(({ knownAs }) => knownAs)),
    former: found.apply(({ former }) => former),
  };
}

/**
 * The self-signed Issuer is the only object that outlives a generation, and so the only one Pulumi could wrongly
 * delete.
 */
function sharesRoot({ issuer, stack }: Recorded, { name, issuerRef }: IssuerSpec): boolean {
  return stack !== undefined && issuer?.name === name && !issuer.issuerRef && !issuerRef;
}
