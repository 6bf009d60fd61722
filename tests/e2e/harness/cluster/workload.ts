import type { Kind } from "./kube";

export const PETSET: Kind = ["apps.k8s.appscode.com/v1", "PetSet"];

export const onPetSets = process.env.PULUMI_ETCD_E2E_WORKLOAD === "PetSet";

/** `apiVersion` and `kind` of the object that runs the members of a case that does not ask for a PetSet itself. */
export const WORKLOAD: Kind = onPetSets ? PETSET : ["apps/v1", "StatefulSet"];
