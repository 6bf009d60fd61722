import type { EtcdSpec } from "../../config";
import { allowedNamesOf, type MemberTls } from "../../manifests";
import type { Observation } from "../cluster";

/**
 * Members read the allowed client names only at startup, but clients present a new certificate at once. So names are
 * handled like CAs: the list grows before the certificates change, and shrinks afterwards.
 */

/** Whether every member allows all names in the spec, and still would if it were recreated. */
export function admitsAlready({ cluster, workload, pods }: Observation): boolean {
  const wanted = cluster.spec.tls?.client.allowedNames;
  const started = [workload?.templateAnnotations ?? {}, ...pods.map(({ annotations }) => annotations)];
  return started.map(allowedNamesOf).every((names) => !names || wanted?.every((name) => names.includes(name)));
}

/** The settings of the running members, extended with the spec's allowed names. */
export function admittingBoth(live: MemberTls, { tls }: EtcdSpec): MemberTls {
  if (!live.client?.allowedNames) return live;
  const { allowedNames, ...client } = live.client;
  const wanted = tls?.client.allowedNames;
  return {
    ...live,
    client: { ...client, ...(wanted && { allowedNames: [...new Set([...allowedNames, ...wanted])].sort() }) },
  };
}
