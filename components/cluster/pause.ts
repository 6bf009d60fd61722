import * as pulumi from "@pulumi/pulumi";
import { certificateOf, type LeafSpec, ownIssuerOf, type PemLeaf } from "../../config";
import type { ClusterArgs } from "../arguments/cluster-args";
import { OwnCa } from "../certificates/own-ca";
import { casToKeep } from "../certificates/previous-ca";
import { type KeepIssuer, keepSharedIssuers } from "../issuer/shared";
import type { ChildContext } from "../resources/dynamic";
import { knownOf } from "../resources/known";
import type { Dependency } from "../resources/kubernetes-resource";
import { readLastUpdate } from "../resources/own-state";
import type { RolloutSpec } from "../state/rollout-spec";

/** What a paused CA rotation keeps: the old issuer's objects, or a server certificate from the old `tls.ca`. */
export interface PreviousSource {
  resources: Dependency[];
  leaf?: pulumi.Output<PemLeaf> | undefined;
}

/**
 * Keeps declaring the old CA during a paused rotation, although it has left the config. Otherwise Pulumi would delete
 * its key: a revert would create a third CA, and nothing could renew the server certificate. `opts`: the resource
 * options of the cluster's own CA.
 */
export async function declarePreviousSource(
  place: ChildContext,
  cluster: ClusterArgs,
  owner: pulumi.Output<string>,
  keepIssuer: KeepIssuer,
  opts: pulumi.CustomResourceOptions,
): Promise<PreviousSource> {
  const last = await readLastUpdate("Rollout", place, owner);
  const rolledOut = last?.outputs.spec as RolloutSpec | undefined;
  const tls = rolledOut?.pausedFrom ?? rolledOut?.tls;
  if (!last || !rolledOut || !tls) return { resources: [] };
  const { value: wanted } = await knownOf(pulumi.output(cluster.spec));
  const issuer = ownIssuerOf({ ...rolledOut, tls, commonMetadata: (wanted ?? rolledOut).commonMetadata });
  const resources = [...(issuer ? keepIssuer(issuer) : []), ...keepSharedIssuers(last.state, tls, rolledOut.namespace)];
  const { ca: current, rotate } = cluster.withPlaceholders.tls!;
  const [ca] = casToKeep(tls.ca ? [tls.ca] : [], current);
  if (!ca) return { resources };
  const server = cluster.from((spec): LeafSpec => {
    const [old, now] = [certificateOf(tls, "server")!, certificateOf(spec.tls, "server")!];
    const both = (names: "dnsNames" | "ipAddresses" | "uris"): string[] => [...new Set([...old[names], ...now[names]])];
    return current ? now : { ...old, dnsNames: both("dnsNames"), ipAddresses: both("ipAddresses"), uris: both("uris") };
  });
  return { resources, leaf: OwnCa.former(place.name, ca, opts, server, rotate) };
}
