import type * as pulumi from "@pulumi/pulumi";
import type { Identity, Rollout } from "../resources/dynamic";
import { recordedObjects } from "../resources/recorded-objects";

/*
 * Pulumi may replace the protected objects of a cluster that has never formed. The outputs that allow this stay in the
 * state, so they apply only while the state still has the object from the failed attempt.
 */

type Options = Promise<pulumi.CustomResourceOptions>;

/** Unprotects the Namespace and the headless Service if a cluster that never formed gets a new name or namespace. */
export async function unprotectIfMoved(identity: Identity): Options {
  const previous = await identity.formerService;
  return previous !== undefined && (await recordedObjects())?.names.includes(previous) ? { protect: false } : {};
}

const WORKLOAD_TYPES = {
  StatefulSet: "kubernetes:apps/v1:StatefulSet",
  PetSet: "kubernetes:apps.k8s.appscode.com/v1:PetSet",
};

export async function unprotectIfReplaced(rollout: Rollout, kind: string): Options {
  const uid = await rollout.replacedWorkload;
  if (uid === undefined) return {};
  const recorded = await recordedObjects();
  if (recorded?.uids.includes(uid) === false) return {};
  // Pulumi knows the immutable fields of a StatefulSet, but not those of a PetSet.
  const replaceOnChanges = ["kind", "spec.volumeClaimTemplates"];
  // If the kind changes, Pulumi sees the old workload as a separate resource, which these options would not unprotect
  // without an alias.
  const aliases = Object.entries(WORKLOAD_TYPES)
    .filter(
      ([previous]) => previous !== kind && recorded?.names[recorded.uids.indexOf(uid)]?.startsWith(`${previous} `),
    )
    .map(([, type]) => ({ type }));
  return {
    protect: false,
    ignoreChanges: [],
    replaceOnChanges,
    deleteBeforeReplace: true,
    ...(aliases.length > 0 && { aliases }),
  };
}
