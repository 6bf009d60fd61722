import { type CodedProblem, codedProblem, keyName, memberName, PEER_PORT } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";

/** For each mesh: its sidecar, the annotations that exclude a port, and the config key that disables injection for Jobs. */
const MESHES = [
  {
    sidecar: "istio-proxy",
    ports: ["traffic.sidecar.istio.io/excludeInboundPorts", "traffic.sidecar.istio.io/excludeOutboundPorts"],
    off: 'jobs.labels["sidecar.istio.io/inject"] to "false"',
  },
  {
    sidecar: "linkerd-proxy",
    ports: ["config.linkerd.io/skip-inbound-ports", "config.linkerd.io/skip-outbound-ports"],
    off: 'jobs.annotations["linkerd.io/inject"] to "disabled"',
  },
];

function has(pod: KubeObject, sidecar: string, ...lists: ("containers" | "initContainers")[]): boolean {
  const spec = (pod.spec ?? {}) as Record<string, { name: string }[] | undefined>;
  return lists.some((list) => spec[list]?.some(({ name }) => name === sidecar));
}

/** etcd checks a peer's source address against the peer's certificate. `coming`: the next pod, if it is known. */
export async function memberMeshProblems(
  { ports, spec }: KubeCluster,
  coming: KubeObject | undefined,
): Promise<CodedProblem[]> {
  if (!spec.tls) return [];
  const pods = coming ? [coming] : await ports.kube.list("v1", "Pod", spec.namespace);
  const members = pods.filter((pod) => pod === coming || pod.metadata.name === memberName(spec, 0));
  return MESHES.flatMap(({ sidecar, ports: keys }) => {
    const pod = members.find((each) => has(each, sidecar, "containers", "initContainers"));
    const annotations = { ...pod?.metadata.annotations, ...spec.commonMetadata?.annotations, ...spec.pod?.annotations };
    if (!pod || annotations[keys[0]!]?.split(",").some((port) => Number(port) === PEER_PORT)) return [];
    const rule = `the members' pods have the sidecar ${sidecar}, and with TLS, etcd refuses peers that connect through it`;
    const fix = `Set ${keys.join(" and ")} to "${PEER_PORT}" there, in an update before TLS is added`;
    return [codedProblem("ETCD_POD_REJECTED", "pod.annotations", undefined, rule, fix)];
  });
}

/**
 * Native sidecars (init containers) are fine, because they start first and end with the Job. `own`: the containers that
 * we sent.
 */
export function jobMeshWarnings(pod: KubeObject | undefined, own: { name: string }[] = []): string[] {
  const { containers = [] } = (pod?.spec ?? {}) as { containers?: { name: string }[] };
  const added = containers.filter(({ name }) => !own.some((each) => each.name === name));
  return added.map(({ name }) => {
    const mesh = MESHES.find(({ sidecar }) => sidecar === name);
    const off = mesh
      ? keyName(mesh.off)
      : `what turns it off in ${keyName("jobs.labels")} or ${keyName("jobs.annotations")}`;
    return `the pods that take and restore snapshots get the sidecar ${name}. It starts only after they have needed the network, and can keep scheduled snapshots from ending: set ${off}`;
  });
}
