import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, ownCertificates } from "../../config";
import type { Rollout } from "../resources/dynamic";
import { ifPresent } from "../resources/known";
import { stateIfReadable } from "../resources/own-state";
import { commandLines } from "../state/cli-command";
import { leavesOut } from "../state/targets";

/**
 * Whether `--target` or `--exclude` skips the whole cluster, so that its config change can wait for a later update.
 * Skipping only a part is unsafe: Pulumi could delete a certificate or CA that members still use.
 *
 * @param object The URN of the guarded object. It may not be in the state yet.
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

/**
 * Returns `wanted`, or the value for the last applied spec if `--target` or `--exclude` skips the cluster. Clients must
 * not get the endpoints or files of a change that has not been applied.
 */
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

/** A URN contains its parents' types but not their names, so children are matched by the component's name as a prefix. */
function childrenOf(component: string, urns: string[]): string[] {
  const [, stem = "", name = ""] = /^(.*?etcd:index:EtcdCluster)::(.*)$/s.exec(component) ?? [];
  const nameIn = (urn: string): string => urn.slice(urn.indexOf("::", stem.length) + 2);
  const belongsTo = (owner: string, urn: string): boolean => `${nameIn(urn)}-`.startsWith(`${owner}-`);
  const others = urns.filter((urn) => urn.startsWith(`${stem}::${name}-`)).map(nameIn);
  return urns.filter(
    (urn) => urn.startsWith(`${stem}$`) && belongsTo(name, urn) && !others.some((other) => belongsTo(other, urn)),
  );
}
