import type { KubeObject } from "../../manifests";
import type { KubePort } from "../ports";
import type { PodObject } from "./pod";

/** Usually one of the first nodes has capacity, and the list of all pods is long. */
const SINGLE_LISTS = 10;

/** The pods of all namespaces by node. The number of requests is bounded, however many nodes are looked up. */
export class NodePods {
  private known = new Map<string | undefined, KubeObject[]>();
  private hasAll = false;

  constructor(private readonly kube: KubePort) {}

  async on(node: string): Promise<KubeObject[]> {
    if (!this.hasAll && !this.known.has(node)) {
      if (this.known.size < SINGLE_LISTS) this.known.set(node, await this.list(`spec.nodeName=${node}`));
      else await this.readAll();
    }
    return this.known.get(node) ?? [];
  }

  private async readAll(): Promise<void> {
    const pods = (await this.list("status.phase!=Succeeded,status.phase!=Failed")) as PodObject[];
    this.known = Map.groupBy(pods, (pod) => pod.spec.nodeName);
    this.hasAll = true;
  }

  private list(fields: string): Promise<KubeObject[]> {
    return this.kube.list("v1", "Pod", undefined, undefined, fields);
  }
}
