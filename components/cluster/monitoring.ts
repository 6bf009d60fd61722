import { type KubeObject, renderMonitoring } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import { filledIn } from "../arguments/placeholder";
import type { ChildContext, Membership } from "../resources/dynamic";
import { type ComingObject, declareObject } from "../resources/kubernetes-resource";

/** Stands in for the time at which trust expires (`trustHoldsUntil`). */
const PLACEHOLDER = "end-of-the-trust";

/**
 * Declares the PodMonitor and the PrometheusRule, if configured. They depend on Membership: a TLS port opens only after
 * the rollout, and one alert needs the expiry date that Membership reads.
 */
export function declareMonitoring(
  { name, parent, first }: ChildContext,
  cluster: ClusterArgs,
  membership: Membership,
): ComingObject[] {
  const end = membership.horizon.apply(secondsOf);
  return renderMonitoring(cluster.withPlaceholders).map((_, index) =>
    declareObject(
      name,
      cluster,
      (spec) => renderMonitoring(spec, PLACEHOLDER)[index]!,
      { parent, existing: first!.existing, dependsOn: [membership] },
      (object) => filledIn(object, PLACEHOLDER, end) as KubeObject,
    ),
  );
}

/** Converts the date to Unix seconds for PromQL. The date is empty if Membership could not read it. */
function secondsOf(date: string | undefined): string {
  return date ? String(Math.floor(Date.parse(date) / 1000)) : "Inf";
}
