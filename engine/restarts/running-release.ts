import { type EtcdSpec, minorOf } from "../../config";
import type { Observation } from "../cluster";
import type { LiveWorkload } from "../ports";

/**
 * The spec for restarts that only change which CAs the members trust. If the config also asks for a different minor
 * release of etcd, these restarts keep the running release. The last rolling restart changes the release, after the
 * steps that prepare for it. `previous` is the spec of the last update.
 */
export function runningRelease(
  workload: LiveWorkload | undefined,
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): EtcdSpec {
  if (!previous || minorOf(previous.version) === minorOf(spec.version)) return spec;
  // The template already has the new release, so the cluster is prepared for it: every member can start on it.
  const live = imageOf(workload);
  if (live !== previous.image && (!isSameImage(live, previous.image) || isSameImage(live, spec.image))) return spec;
  const { version, image, settings, extraArgs, extraEnv } = previous;
  return { ...spec, version, image, settings, extraArgs, extraEnv };
}

interface PodTemplate {
  spec?: { containers?: { image?: string }[] };
}

/** The image of the member template. */
export function imageOf(workload: LiveWorkload | undefined): string | undefined {
  const template = (workload?.object.spec as { template?: PodTemplate } | undefined)?.template;
  return template?.spec?.containers?.[0]?.image;
}

/** Whether the member template has this image. A mirrored or pinned name counts, unless somebody edited the template. */
export function hasImage({ workload, editedBy }: Observation, wanted: string | undefined): boolean {
  return editedBy === "somebody" ? imageOf(workload) === wanted : isSameImage(imageOf(workload), wanted);
}

/** An admission policy may have moved an image to a mirror, or pinned its digest. */
function isSameImage(live: string | undefined, wanted: string | undefined): boolean {
  const last = (image: string): string => image.slice(image.lastIndexOf("/") + 1);
  if (live === undefined || wanted === undefined) return false;
  return last(live) === last(wanted) || last(live).startsWith(`${last(wanted)}@`);
}
