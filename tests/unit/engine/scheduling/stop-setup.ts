import { describeProblem, parseSpec } from "../../../../config";
import { KubeError } from "../../../../engine/adapters/kubernetes/error";
import { Cluster } from "../../../../engine/cluster";
import { findRestartProblems } from "../../../../engine/scheduling";

export const HOST = "kubernetes.io/hostname";
export const ZONE = "topology.kubernetes.io/zone";
export const labels = { app: "db" };
export const needing = (memory, more = {}) => ({
  containers: [{ name: "etcd", resources: { requests: { memory } } }],
  ...more,
});
export const pod = (name, nodeName, spec = needing("1Gi"), namespace = "data") => ({
  metadata: { name, namespace, labels: name.startsWith("db-") ? labels : {} },
  spec: { ...spec, nodeName },
});
export const node = (name, spec = {}, more = {}) => ({
  metadata: { name, labels: { [HOST]: name, [ZONE]: `zone-${name[0]}`, ...more } },
  spec,
  status: { allocatable: { memory: "4Gi", pods: "110" } },
});
export const cordoned = { unschedulable: true };
export const at = (key, value) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }],
});
export const refusing = (reason, detail, status?) => () => {
  throw new KubeError({ server: "simulated", reason, detail, status, method: "PATCH" });
};

/** Three members on the nodes a, b and c. Returns what is said against stopping those in `stopped`. */
export async function ask({
  nodes = [node("a"), node("b"), node("c")],
  pods = ["a", "b", "c"].map((name, index) => pod(`db-${index}`, name)),
  others = [],
  next = needing("1Gi"),
  volume = undefined,
  source = {},
  admit = (given) => given,
  evict = () => {},
  forbidden = [],
  config = {},
  stopped = [0],
  stop = {},
  isPreview = true,
  ...listed
} = {}) {
  const lists = { Node: nodes, ResourceQuota: [], PodDisruptionBudget: [], ...listed };
  const asked = [];
  const kube = {
    missingPermissions: async (rights) =>
      rights.filter(({ verb, resource }) => forbidden.includes(`${verb} ${resource}`)),
    get: async (_, kind, __, name) =>
      kind === "PersistentVolumeClaim"
        ? { metadata: { name }, spec: { volumeName: "volume" } }
        : [...nodes, ...pods].find(({ metadata }) => metadata.name === name),
    async list(_, kind, namespace, __, fields) {
      asked.push(kind);
      const [, only] = /^spec.nodeName=(.*)/.exec(fields) ?? [];
      if (kind === "PersistentVolume") return [{ spec: { ...source, nodeAffinity: volume && { required: volume } } }];
      if (kind === "Pod")
        return [...pods, ...others].filter(
          ({ metadata, spec }) => (!namespace || metadata.namespace === namespace) && (!only || spec.nodeName === only),
        );
      return lists[kind];
    },
    apply: async (given) => admit(given),
    tryEviction: async () => evict(),
  };
  const cluster = new Cluster({ kube }, parseSpec({ name: "db", namespace: "data", ...config }).spec);
  const stops = stopped.map((ordinal) => ({
    pod: { name: `db-${ordinal}`, ordinal, ready: true, node: pods[ordinal].spec.nodeName },
    keepsVolume: true,
    isEvicted: true,
    ...stop,
  }));
  const { problems, ...found } = await findRestartProblems(
    cluster,
    stops,
    { metadata: { labels }, spec: next },
    isPreview,
  );
  return { refusal: problems.map(describeProblem).join("\n"), ...found, asked };
}

export const fine = { refusal: "", warnings: [] };
