import { posix } from "node:path";
import type { KubeCluster } from "../../cluster";
import type { LiveWorkload } from "../../ports";

interface Container {
  volumeMounts?: { name: string; mountPath: string; subPath?: string }[];
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: { configMapKeyRef?: { name: string; key: string } } }[];
  envFrom?: { prefix?: string; configMapRef?: { name: string } }[];
}

interface PodSpec {
  containers?: Container[];
  volumes?: { name: string; secret?: { secretName: string; items?: { key: string; path: string }[] } }[];
}

function podOf(old: LiveWorkload | undefined): PodSpec {
  return (old?.object.spec as { template?: { spec: PodSpec } } | undefined)?.template?.spec ?? {};
}

/** The value of an etcd flag in the pod template of the old StatefulSet. */
export async function oldFlag(
  cluster: KubeCluster,
  old: LiveWorkload | undefined,
  flag: string,
): Promise<string | undefined> {
  const values = await Promise.all((podOf(old).containers ?? []).map((each) => flagOf(cluster, each, flag)));
  return values.find((value) => value !== undefined);
}

/** The Secret and key that the old pods mount at this path. */
export function secretAt(old: LiveWorkload, path: string): { secretName: string; key: string } | undefined {
  const { containers = [], volumes = [] } = podOf(old);
  for (const { name, mountPath, subPath } of containers.flatMap(({ volumeMounts = [] }) => volumeMounts)) {
    const { secret } = volumes.find((volume) => volume.name === name) ?? {};
    const file = posix.join(subPath ?? "", posix.relative(mountPath, path));
    if (!secret || posix.relative(mountPath, path).startsWith("..")) continue;
    return { secretName: secret.secretName, key: secret.items?.find((item) => item.path === file)?.key ?? file };
  }
  return undefined;
}

/** Reads the flag from the command line, even inside a script, or from its environment variable. */
async function flagOf(cluster: KubeCluster, container: Container, flag: string): Promise<string | undefined> {
  const line = [...(container.command ?? []), ...(container.args ?? [])].join(" ");
  // A boolean flag may have no value.
  if (flag.endsWith("auto-tls") && new RegExp(`(?:^|\\s)--?${flag}(?:\\s|$)`).test(line)) return "true";
  const given = new RegExp(`(?:^|[\\s"'(])--?${flag}[= ]["']?([^\\s"']+)`).exec(line)?.[1];
  if (given === undefined) return variableOf(cluster, container, `ETCD_${flag.toUpperCase().replaceAll("-", "_")}`);
  const variable = /^\$[({]?(\w+)/.exec(given)?.[1];
  return variable === undefined ? given : variableOf(cluster, container, variable);
}

async function variableOf(
  { ports, spec }: KubeCluster,
  container: Container,
  name: string,
): Promise<string | undefined> {
  const read = async (map: string, key: string): Promise<string | undefined> =>
    (await ports.kube.configMapData(spec.namespace, map))?.[key];
  const own = container.env?.find((each) => each.name === name);
  const ref = own?.valueFrom?.configMapKeyRef;
  if (own) return ref ? read(ref.name, ref.key) : own.value;
  let value: string | undefined;
  for (const { prefix = "", configMapRef } of container.envFrom ?? [])
    if (configMapRef && name.startsWith(prefix))
      value = (await read(configMapRef.name, name.slice(prefix.length))) ?? value;
  return value;
}
