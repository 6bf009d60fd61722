import type { EtcdSpec } from "../../config";
import { allowedNamesOf, type MemberTls } from "../../manifests";
import type { Observation } from "../cluster";

/**
 * Members read the names that they admit when they start, and clients show a new certificate at once. So names are treated as
 * CAs are: members admit more of them before the certificates change, and fewer afterwards.
 */

/** Whether every member admits all names of the spec, and would if it was recreated. */
export function admitsAlready({ cluster, workload, pods }: Observation): boolean {
  const wanted = cluster.spec.tls?.client.allowedNames;
  const started = [workload?.templateAnnotations ?? {}, ...pods.map(({ annotations }) => annotations)];
  return started.map(allowedNamesOf).every((names) => !names || wanted?.every((name) => names.includes(name)));
}

/** The settings of the running members, with the names of the spec as well. */
export function admittingBoth(live: MemberTls, { tls }: EtcdSpec): MemberTls {
  if (!live.client?.allowedNames) return live;
  const { allowedNames, ...client } = live.client;
  const wanted = tls?.client.allowedNames;
  return {
    ...live,
    client: { ...client, ...(wanted && { allowedNames: [...new Set([...allowedNames, ...wanted])].sort() }) },
  };
}
