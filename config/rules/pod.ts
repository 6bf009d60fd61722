import { fixedPorts, httpPorts } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec, PodSpec } from "../types";

interface Container {
  name?: unknown;
  image?: unknown;
  ports?: unknown;
}

/** The container names and ports that are already in use in the pod. */
interface Taken {
  names: Set<unknown>;
  ports: unknown[];
}

/** Mistakes that would keep the first restarted member from starting. The API server checks everything else. */
export function* podProblems(pod: PodSpec, spec: Pick<EtcdSpec, "monitoring" | "settings">): Iterable<ConfigProblem> {
  const ports = [...fixedPorts(spec), ...httpPorts(spec)];
  const taken = { names: new Set<unknown>(["etcd"]), ports };
  for (const key of ["initContainers", "sidecars"] as const) {
    for (const [index, container] of (pod[key] ?? []).entries()) {
      yield* containerProblems(`pod.${key}[${index}]`, container, taken);
    }
  }
  for (const [index, { name }] of (pod.volumes ?? []).entries()) {
    if (typeof name === "string" && name !== "data" && !name.startsWith("tls-")) continue;
    const rule = "must be set, and must not be `data` or begin with `tls-`: the members' own volumes use these names";
    yield problem(`pod.volumes[${index}].name`, name, rule, "Choose another name");
  }
}

function* containerProblems(path: string, { name, image, ports }: Container, taken: Taken): Iterable<ConfigProblem> {
  if (typeof name !== "string" || taken.names.has(name)) {
    const rule = "must be set and unique in the pod, where etcd's own container is named `etcd`";
    yield problem(`${path}.name`, name, rule, "Choose another name");
  }
  taken.names.add(name);
  if (typeof image !== "string")
    yield problem(`${path}.image`, image, "is required", "Write the image of the container");
  for (const [index, port] of (Array.isArray(ports) ? ports : []).entries()) {
    const containerPort: unknown = port?.containerPort;
    if (!taken.ports.includes(containerPort)) continue;
    const rule = "is used by etcd, and all containers in a pod share their ports";
    yield problem(`${path}.ports[${index}].containerPort`, containerPort, rule, "Choose another port");
  }
}

export function* livenessProblems({ pod, replicas }: EtcdSpec): Iterable<ConfigProblem> {
  if (pod?.liveness !== "leader" || replicas !== 2) return;
  const rule =
    "does not help in a two-member cluster: neither has a leader without the other, so a slow restart of one would restart both";
  yield problem("pod.liveness", pod.liveness, rule, `Write \`process\`, or set ${keyName("replicas")} to 3`);
}
