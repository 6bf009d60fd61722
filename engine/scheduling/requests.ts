import { quantityValue } from "../../config";
import { bytes } from "../cluster";

export type Amounts = Record<string, string>;

interface Container {
  name?: string;
  restartPolicy?: string;
  resources?: { requests?: Amounts; limits?: Amounts };
}

export interface PodResources {
  containers?: Container[];
  initContainers?: Container[];
  overhead?: Amounts;
  /** Pod-level resources, which replace the sum of the containers' resources. */
  resources?: Container["resources"];
}

/** Sums of fractions are not exact. */
export const ROUNDING = 1e-6;

/**
 * A pod's usage of a resource such as `cpu`, `limits.memory` or `pods`. Init containers run one at a time, before the
 * other containers. Init containers with a restart policy are sidecars.
 */
export function usage(
  { containers = [], initContainers = [], overhead = {}, resources }: PodResources,
  key: string,
): number {
  if (/^(count\/)?pods$/.test(key)) return 1;
  const [, kind, name = key] = /^(requests|limits)\.(.+)$/.exec(key) ?? [];
  const of = ({ resources: { requests = {}, limits = {} } = {} }: Container): number =>
    amount(kind === "limits" ? limits[name] : (requests[name] ?? limits[name]));
  const lasting = [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === "Always")];
  const ofPod = resources?.[kind === "limits" ? "limits" : "requests"]?.[name];
  return Math.max(amount(ofPod), sum(lasting.map(of)), ...initContainers.map(of)) + amount(overhead[name]);
}

export function requestedResources({ containers = [], initContainers = [], ...pod }: PodResources): string[] {
  const all = [pod, ...containers, ...initContainers].map(({ resources }) => ({
    ...resources?.limits,
    ...resources?.requests,
  }));
  return [...new Set(all.flatMap(Object.keys))];
}

/** Without a dry run, the current pod shows what admission adds: sidecars, and the defaults of a LimitRange. */
export function withAdditionsOf<T extends PodResources>(current: PodResources, template: T): T {
  const merged = (list: "containers" | "initContainers"): Container[] => {
    const [own = [], running = []] = [template[list], current[list]];
    const filled = own.map((container) => {
      const defaults = running.find(({ name }) => name === container.name)?.resources;
      const { requests, limits } = container.resources ?? {};
      const resources = {
        requests: { ...defaults?.requests, ...limits, ...requests },
        limits: { ...defaults?.limits, ...limits },
      };
      return { ...container, resources };
    });
    return [...filled, ...running.filter(({ name }) => !own.some((each) => each.name === name))];
  };
  return { ...template, containers: merged("containers"), initContainers: merged("initContainers") };
}

export const amount = (quantity = "0"): number => quantityValue(String(quantity)) ?? 0;

export const sum = (numbers: number[]): number => numbers.reduce((total, each) => total + each, 0);

export const shownAmount = (key: string, value: number): string =>
  /memory|storage$/.test(key) ? bytes(value) : String(Number(value.toFixed(3)));
