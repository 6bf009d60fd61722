import { type KubeObject, renderMonitoring } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import { filledIn } from "../arguments/placeholder";
import type { ChildContext, Membership } from "../resources/dynamic";
import { type ComingObject, declareObject } from "../resources/kubernetes-resource";

/** Replaced by the time at which the trust ends. */
const PLACEHOLDER = "end-of-the-trust";

/**
 * Declares the PodMonitor and the PrometheusRule, if the config asks for them. They follow the members: a port with TLS
 * is open only after the rollout, and an alert needs the date that the verification finds.
 */
export function declareMonitoring(
  { name, parent, first }: ChildContext,
  cluster: ClusterArgs,
  membership: Membership,
): ComingObject[] {
  const end = membership.horizon.apply(secondsOf);
  return renderMonitoring(cluster.shape).map((_, index) =>
    declareObject(
      name,
      cluster,
      (spec) => renderMonitoring(spec, PLACEHOLDER)[index]!,
      { parent, existing: first!.existing, dependsOn: [membership] },
      (object) => filledIn(object, PLACEHOLDER, end) as KubeObject,
    ),
  );
}

/** For PromQL. The date is empty if the verification could not read it. */
function secondsOf(date: string | undefined): string {
  return date ? String(Math.floor(Date.parse(date) / 1000)) : "Inf";
}
