import type * as pulumi from "@pulumi/pulumi";
import type { Identity, Rollout } from "../resources/dynamic";
import { recordedObjects } from "../resources/recorded-objects";

/*
 * Pulumi may replace the protected objects of a cluster that has never formed. The outputs that say so stay in the state, so
 * they count only as long as the state has the object of that attempt.
 */

type Options = Promise<pulumi.CustomResourceOptions>;

/** For the namespace and the headless Service. */
export async function ifMoved(identity: Identity): Options {
  const former = await identity.formerService;
  return former !== undefined && (await recordedObjects())?.names.includes(former) ? { protect: false } : {};
}

export async function ifReplaced(rollout: Rollout): Options {
  const uid = await rollout.replacedWorkload;
  if (uid === undefined || (await recordedObjects())?.uids.includes(uid) === false) return {};
  // Pulumi knows the immutable fields of a StatefulSet, but not those of a PetSet.
  const replaceOnChanges = ["spec.volumeClaimTemplates"];
  return { protect: false, ignoreChanges: [], replaceOnChanges, deleteBeforeReplace: true };
}
