import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import { type KubeObject, OWNER, TEMPLATE_HASH } from "../../manifests";
import { filledIn } from "../arguments/placeholder";
import { runError } from "../arguments/run-error";
import { same } from "../state/same";
import { onlyIf } from "./only-if";

type Rendered = KubeObject & { spec: { template: { metadata: { annotations: Record<string, string> } } } };

/** Replaced by the trust bundle's revision. */
const PLACEHOLDER = "revision-of-the-trust-bundle";

/**
 * The workload's arguments. A preview may not know the revision of the trust bundle. Then only the fields that contain
 * the revision are unknown, and the preview still shows changes of flags, volumes and mounts.
 */
export function workloadArgs(
  render: (trustRevision: string | undefined) => KubeObject,
  trustRevision: pulumi.Output<string | undefined> | undefined,
): KubeObject {
  if (!trustRevision) return render(undefined);
  const manifest = render(PLACEHOLDER) as Rendered;
  const { annotations } = manifest.spec.template.metadata;
  const hash = trustRevision.apply((revision) => (render(revision) as Rendered).spec.template.metadata.annotations);
  Object.assign(annotations, { [TEMPLATE_HASH]: hash.apply((rendered) => rendered[TEMPLATE_HASH]) });
  return filledIn(manifest, PLACEHOLDER, trustRevision) as KubeObject;
}

/** Adds the owner's annotation. The first preview does not know the owner's ID. */
export function withOwner(workload: KubeObject, owner: pulumi.Output<string>): KubeObject {
  const annotations = { ...workload.metadata.annotations, [OWNER]: owner as unknown as string };
  return { ...workload, metadata: { ...workload.metadata, annotations } };
}

/**
 * Fails the program if Rollout did not run for this spec, as with `pulumi up --target`. Without Rollout nothing has
 * checked that Pulumi does not replace the workload, and no member has the new template.
 */
export function onlyAfterWalk(workload: KubeObject, walked: pulumi.Output<EtcdSpec>, spec: EtcdSpec): KubeObject {
  return onlyIf(workload, "replicas", walked, (found) => demandWalked(found, spec));
}

export function demandWalked(walked: EtcdSpec, spec: EtcdSpec): void {
  if (same(walked, spec)) return;
  throw runError(
    `${spec.workload.kind} ${spec.namespace}/${spec.name}: the members have not been updated to this config. Run the update for the whole stack, without --target or --exclude`,
  );
}
