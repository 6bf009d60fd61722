import { type CheckName, type CodedProblem, keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { LivePod } from "../ports";
import type { PodResources } from "./requests";
import type { LabelSelector } from "./selectors";

interface SpreadConstraint {
  topologyKey: string;
  maxSkew: number;
  whenUnsatisfiable: string;
  labelSelector?: LabelSelector;
  matchLabelKeys?: string[];
  minDomains?: number;
  nodeAffinityPolicy?: "Honor" | "Ignore";
  nodeTaintsPolicy?: "Honor" | "Ignore";
}

interface PodTerm {
  topologyKey: string;
  labelSelector?: LabelSelector;
  matchLabelKeys?: string[];
  namespaces?: string[];
}

/** The fields of a pod that decide whether and where it runs. */
export interface PodFields extends PodResources {
  nodeName?: string;
  hostname?: string;
  subdomain?: string;
  nodeSelector?: Record<string, string>;
  tolerations?: object[];
  affinity?: {
    nodeAffinity?: object;
    podAntiAffinity?: { requiredDuringSchedulingIgnoredDuringExecution?: PodTerm[] };
  };
  topologySpreadConstraints?: SpreadConstraint[];
  schedulerName?: string;
  runtimeClassName?: string;
  serviceAccountName?: string;
  priorityClassName?: string;
  priority?: number;
  preemptionPolicy?: string;
  volumes?: object[];
}

export interface PodTemplate {
  metadata?: Partial<KubeObject["metadata"]> & { generateName?: string };
  spec: PodFields;
}

export type PodObject = KubeObject & { spec: PodFields; status?: { phase?: string } };

/** A member that an update is going to stop. */
export interface Stop {
  pod: LivePod;
  /** Whether its next pod has the same volume. */
  keepsVolume: boolean;
  /** Whether it is stopped by an eviction, and not by scaling the workload. */
  isEvicted: boolean;
}

/** A problem that a check predicts. `skipIf`: when to skip the check, overriding the text in `NAMED_CHECKS`. */
export type Prediction = CodedProblem & { skipIf?: string };

/** The findings of one check. Problems are definite, warnings are uncertain, and notes need no action. */
export interface RestartProblems {
  problems?: Prediction[];
  warnings?: string[];
  notes?: string[];
}

/** The advice at the end of a message from a check that the config can skip. */
export function skipAdvice(check: CheckName): string {
  return `add \`${check}\` to ${keyName("rollout.skipChecks")}`;
}

/** The warning for a check that the deployer lacks the permission to run. */
export function unseenWarning(check: CheckName, right: string): string {
  const [question, how] =
    check === "nodes" ? ["a node can run", ""] : ["Kubernetes admits", " as stacks/rbac.yaml does"];
  return `the deployer may not ${right}, so the update cannot see whether ${question} a member's next pod before it stops the member. Grant that${how}, or ${skipAdvice(check)}`;
}
