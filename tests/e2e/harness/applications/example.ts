import { join } from "node:path";
import type { Scheme } from "../../writer/config";
import { environment, workFolder } from "../cluster/environment";
import { Kube } from "../cluster/kube";
import { etcdctl, type Reachable } from "../load/etcdctl";
import { RETRIES } from "../load/writers";
import type { Project } from "../program/project";

/** The image of applications/client.ts, which only the local cluster has. */
export function etcd3Image(): string | undefined {
  return environment().variables.PULUMI_ETCD_LOCAL_NODE_IMAGE;
}

export function withoutEtcd3Image(): string | undefined {
  return etcd3Image() ? undefined : "only the local cluster has the image with etcd3";
}

/** The namespace that an example has created for its cluster. */
export async function namespaceOf(example: Project): Promise<string> {
  const { endpoints } = JSON.parse(await example.pulumi("stack", "output", "--json")) as { endpoints: string[] };
  return /^https?:\/\/etcd\.([^.]+)\.svc\./.exec(endpoints[0]!)![1]!;
}

/** The cluster of a program, as root reaches it. */
export function clusterIn(namespace: string, replicas = 3): Reachable {
  const members = Array.from({ length: replicas }, (_, ordinal) => {
    const host = `etcd-${ordinal}.etcd-pods.${namespace}.svc.${environment().clusterDomain}`;
    return { name: `etcd-${ordinal}`, address: `${host}:2379` };
  });
  const place = { kube: new Kube(environment().kubeconfig), namespace, clientSecrets: ["etcd-client-cert"] };
  return { ...place, environment: environment(), folder: join(workFolder, namespace), members };
}

/** When an application has written: the names of its keys are times. */
export async function writeTimes(cluster: Reachable, scheme: Scheme, prefix: string): Promise<number[]> {
  const keys = (await etcdctl(cluster, scheme, "get", "--prefix", "--keys-only", prefix)).match(/\S+/g) ?? [];
  return keys.map((key) => Date.parse(key.slice(prefix.length)));
}

/** Expects that the application of examples/application has always written, and still does. */
export async function expectNoPause(namespace: string, scheme: Scheme): Promise<void> {
  const times = await writeTimes(clusterIn(namespace), scheme, "orders/");
  expect(times.length).toBeGreaterThan(100);
  const pauses = [...times.slice(1), Date.now()].map((time, index) => time - times[index]!);
  expect(Math.max(...pauses)).toBeLessThan(RETRIES.overallMs);
}

/** The local cluster cannot pull images: `make test-e2e` builds this one. */
export function withoutApplicationImage(): string | undefined {
  if (environment().applicationImage) return undefined;
  return "PULUMI_ETCD_E2E_APPLICATION_IMAGE does not name an image of examples/application/go";
}
