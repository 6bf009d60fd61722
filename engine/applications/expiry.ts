import { certificateOf, type EtcdSpec, type LeafAlias } from "../../config";
import type { KubeCluster } from "../cluster";
import { type Files, isOlder, readFiles, stampOf } from "./loaded";
import { estimatePreviousExpiry } from "./previous-expiry";
import { type Application, declaredWorkloads, notRolledOut, readApplications, whyNotRolling } from "./workloads";

/** How long a declared workload can keep connecting with the certificate that it has loaded. */
export interface LoadedUntil {
  ref: string;
  alias: LeafAlias;
  ends: number;
  /** Whether the Secret has a newer certificate already. */
  isOutdated: boolean;
  /** The common name of the certificate in the Secret. */
  commonName: string | undefined;
  /** Why its controller is not replacing the pods that have the older certificate. */
  stuck: string | undefined;
}

/**
 * A workload that does not exist yet will load the current certificate. `periodOf` returns the time between two
 * renewals of a certificate, if known.
 */
export async function readLoaded(
  cluster: KubeCluster,
  bundle: string,
  periodOf: (alias: LeafAlias) => number | undefined,
): Promise<LoadedUntil[]> {
  const { spec } = cluster;
  const applications = await readApplications(cluster);
  const all = declaredWorkloads(spec).map(async ({ ref, alias }) => {
    const application = applications.find((each) => each.ref === ref);
    const { pods = [], leaves = [] } = application ?? {};
    const used = leaves.length > 0 ? leaves : [certificateOf(spec.tls, alias)!];
    const files = await readFiles(cluster, { leaves: used }, bundle);
    return files.leaves.map((file): LoadedUntil => {
      const older = pods.flatMap((pod) => {
        const stamp = stampOf(spec, pod.annotations);
        if (stamp?.certificates === files.stamp.certificates || !isOlder(pod, file)) return [];
        const stamped = Date.parse(stamp?.expires ?? "");
        return stamped > pod.createdAt ? stamped : estimatePreviousExpiry(pod, file, periodOf(file.spec.alias));
      });
      const ends = Math.min(file.ends, ...older);
      const isOutdated = older.length > 0;
      const commonName = file.leaf.toLegacyObject().subject?.CN as string | undefined;
      const stuck = application && isOutdated ? whyStuck(spec, application, files) : undefined;
      return { ref, alias: file.spec.alias, ends, isOutdated, commonName, stuck };
    });
  });
  return (await Promise.all(all)).flat();
}

/** A rollout for other reasons does not count, because the next update triggers its own. */
function whyStuck(spec: EtcdSpec, application: Application, files: Files): string | undefined {
  const stamp = stampOf(spec, application.object.spec.template.metadata?.annotations);
  const isBegun = stamp?.certificates === files.stamp.certificates;
  return whyNotRolling(application) ?? (isBegun ? notRolledOut(application) : undefined);
}
