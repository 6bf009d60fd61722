import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, ownCertificates } from "../../config";
import type { Rollout } from "../resources/dynamic";
import { ifPresent } from "../resources/known";
import { stateIfReadable } from "../resources/own-state";
import { commandLines } from "../state/cli-command";
import { leavesOut } from "../state/targets";

/**
 * Whether `--target` or `--exclude` leaves out the whole cluster, so that a change of its config can wait. Any part of it would
 * be unsafe: Pulumi could delete a certificate or a CA that members still use.
 *
 * @param object The URN of the object whose guard asks. The state may lack it.
 * @param last The spec of the last update.
 */
export async function mayWait(
  cluster: pulumi.Resource,
  object: pulumi.Output<string>,
  last: EtcdSpec,
  wanted: EtcdSpec,
): Promise<boolean> {
  if (!(await isLeftOut(cluster, object))) return false;
  const issuersOf = ({ tls }: EtcdSpec): string[] =>
    ownCertificates(tls).flatMap(({ issuerRef }) => issuerRef?.name ?? []);
  if (issuersOf(last).every((name) => issuersOf(wanted).includes(name))) return true;
  // A new generation of a shared EtcdIssuer deletes the CA of the previous one.
  const urns = Object.keys((await stateIfReadable()) ?? {}).filter(
    (urn) => urn.includes("etcd:index:EtcdIssuer$") && !urn.includes("etcd:index:EtcdCluster$"),
  );
  return urns.length === 0 || commandLines().every((args) => leavesOut(args, urns));
}

/** Replaces a value for clients while the cluster is left out. They must not get the endpoints or files of a change that waits. */
export type AsApplied = <T>(wanted: pulumi.Input<T>, of: (applied: EtcdSpec) => pulumi.Input<T>) => pulumi.Output<T>;

export function asApplied(cluster: pulumi.Resource, rollout: Rollout): AsApplied {
  const applied = isLeftOut(cluster).then((is) => (is ? ifPresent(rollout.spec) : undefined));
  return <T>(wanted: pulumi.Input<T>, of: (spec: EtcdSpec) => pulumi.Input<T>) =>
    pulumi.output(applied.then((spec): unknown => (spec ? of(spec) : wanted))) as pulumi.Output<T>;
}

async function isLeftOut(cluster: pulumi.Resource, object?: pulumi.Output<string>): Promise<boolean> {
  const [state = {}, own, declared] = await Promise.all([stateIfReadable(), ifPresent(cluster.urn), ifPresent(object)]);
  const children = childrenOf(own ?? "", Object.keys(state));
  const first = children.find((urn) => urn.includes("etcd:Identity::"));
  const lines = first ? commandLines() : [];
  return (
    lines.length > 0 && lines.every((args) => leavesOut(args, [...children, ...(declared ? [declared] : [])], first))
  );
}

/** A URN has the types of its parents, but not their names. The names of children begin with that of their component. */
function childrenOf(component: string, urns: string[]): string[] {
  const [, stem = "", name = ""] = /^(.*?etcd:index:EtcdCluster)::(.*)$/s.exec(component) ?? [];
  const nameIn = (urn: string): string => urn.slice(urn.indexOf("::", stem.length) + 2);
  const belongsTo = (owner: string, urn: string): boolean => `${nameIn(urn)}-`.startsWith(`${owner}-`);
  const others = urns.filter((urn) => urn.startsWith(`${stem}::${name}-`)).map(nameIn);
  return urns.filter(
    (urn) => urn.startsWith(`${stem}$`) && belongsTo(name, urn) && !others.some((other) => belongsTo(other, urn)),
  );
}
