import { type CodedProblem, codedProblem, keyName, missingProblem } from "../../config";
import { WORKLOAD_API_VERSION } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { may } from "../data";
import { refuseOrWarn, skips } from "../scheduling";
import { type NodeAffinity, type NodeRule, type PolicyFault, type PolicyUse, ruleFaults } from "./placement-rules";

const KIND = "PlacementPolicy";
const KEY = "workload.podPlacementPolicy";
const GET_POLICIES = { group: "apps.k8s.appscode.com", resource: "placementpolicies", verb: "get" };

const MISSING = {
  rule: `there is no such ${KIND}, and the PetSet controller makes no pod without it`,
  fix: "Create it, or name one that `kubectl get placementpolicies` lists",
};

/** The node rules of the spec's policy. `none`: the workload names no policy, or Kubernetes does not serve that kind. */
export async function readPolicy(cluster: KubeCluster): Promise<NodeRule[] | "none" | "forbidden" | "missing"> {
  const { kube } = cluster.ports;
  const name = cluster.spec.workload.podPlacementPolicy;
  if (name === undefined || !(await kube.serves(WORKLOAD_API_VERSION.PetSet, KIND))) return "none";
  if (!(await may(cluster, GET_POLICIES))) return "forbidden";
  const policy = await kube.get(WORKLOAD_API_VERSION.PetSet, KIND, undefined, name);
  if (!policy) return "missing";
  return (policy.spec as { affinity?: { nodeAffinity?: NodeRule[] } } | undefined)?.affinity?.nodeAffinity ?? [];
}

/** Reports a newly configured policy that does not exist. The program may still create it. */
export async function missingPolicy(cluster: KubeCluster): Promise<CodedProblem[]> {
  if (skips(cluster.spec, "placementPolicy")) return [];
  if ((await readPolicy(cluster)) !== "missing" || !(await isNewPolicy(cluster))) return [];
  const rule = `${KIND} ${cluster.spec.workload.podPlacementPolicy} does not exist`;
  return [missingProblem(KEY, undefined, rule, MISSING.fix)];
}

/**
 * Throws `Refusal` if the update would leave a member without a pod. Returns warnings for faults that the update does not
 * cause.
 */
export async function checkPolicy(
  cluster: KubeCluster,
  plan: Pick<PolicyUse, "makesPods" | "restores">,
): Promise<string[]> {
  const faults = await policyFaults(cluster, plan);
  const value = cluster.spec.workload.podPlacementPolicy;
  const skipped = refuseOrWarn(
    cluster.spec,
    "placementPolicy",
    faults
      .filter(({ refuses }) => refuses)
      .map(({ rule, fix }) => codedProblem("ETCD_POD_REJECTED", KEY, value, rule, fix)),
  );
  if (skips(cluster.spec, "placementPolicy")) return skipped;
  return faults.map(({ rule, fix }) => `${keyName(KEY)} = "${value}": ${rule}. ${fix}`);
}

async function policyFaults(
  cluster: KubeCluster,
  plan: Pick<PolicyUse, "makesPods" | "restores">,
): Promise<PolicyFault[]> {
  const rules = await readPolicy(cluster);
  if (rules === "none" || rules.length === 0) return [];
  const isNew = await isNewPolicy(cluster);
  const matters = isNew || plan.makesPods;
  if (rules === "missing") return [{ ...MISSING, refuses: matters }];
  if (rules === "forbidden") {
    const rule = "is not checked, because the user of the kubeconfig context may not get placementpolicies";
    const fix =
      "Grant that as in stacks/rbac.yaml of pulumi-etcd, or compare the policy with docs/petset.md (Placement policies)";
    return matters ? [{ rule, fix, refuses: false }] : [];
  }
  const use = { ...plan, spec: cluster.spec, isNew, affinities: await memberAffinities(cluster) };
  return rules.flatMap((rule) => ruleFaults(rule, use));
}

/** A member is replaced before the workload changes, so its pod is created under the old policy. */
export async function checkPreviousPolicy(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  const value = spec.workload.podPlacementPolicy;
  const previous = value && (await livePolicy(cluster));
  if (previous === value) return [];
  const before = cluster.withSpec({ ...spec, workload: { ...spec.workload, podPlacementPolicy: previous } });
  const fault = (await policyFaults(before, { makesPods: true, restores: false })).find(({ refuses }) => refuses);
  if (!fault) return [];
  const rule = `the member would still be replaced under "${previous}": ${fault.rule}`;
  const fix = `Change the policy in one update, and set ${keyName("rollout.replace")} in the next`;
  return refuseOrWarn(spec, "placementPolicy", [codedProblem("ETCD_POD_REJECTED", KEY, value, rule, fix)]);
}

async function isNewPolicy(cluster: KubeCluster): Promise<boolean> {
  return (await livePolicy(cluster)) !== cluster.spec.workload.podPlacementPolicy;
}

async function livePolicy(cluster: KubeCluster): Promise<string | undefined> {
  const live = (await cluster.workload())?.object.spec as { podPlacementPolicy?: { name?: string } } | undefined;
  return live?.podPlacementPolicy?.name;
}

async function memberAffinities(cluster: KubeCluster): Promise<(NodeAffinity | undefined)[]> {
  const [members, pods] = await Promise.all([
    cluster.allPods(),
    cluster.ports.kube.list("v1", "Pod", cluster.spec.namespace),
  ]);
  return pods
    .filter(({ metadata }) => members.some(({ name }) => name === metadata.name))
    .map(({ spec }) => (spec as { affinity?: { nodeAffinity?: NodeAffinity } }).affinity?.nodeAffinity);
}
