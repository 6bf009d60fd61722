import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";

const MI = 1024 ** 2;

/** With less memory, neither etcd nor its tools start. */
const LEAST_FOR_ETCD = 6 * MI;
/** With less memory, the container runtime is killed while it starts any program. */
const LEAST_FOR_CONTAINER = MI;
/** One file system block, the minimum that a file or directory takes. */
const LEAST_ON_DISK = 4096;

/** A number of bytes in the config. */
interface Size {
  path: string;
  value: unknown;
  /** Set for a limit on a pod that will run: below `least`, the pod fails with `result`. */
  fatal?: { least: number; result: string } | undefined;
}

interface Container {
  resources?: { requests?: Record<string, unknown>; limits?: Record<string, unknown> };
  volumeMounts?: unknown;
}

interface Volume {
  name?: unknown;
  emptyDir?: { sizeLimit?: unknown };
  ephemeral?: { volumeClaimTemplate?: { spec?: Container } };
}

/** Limits too low for a pod to run. Usually the unit is missing, or is `m`, which means thousandths. */
export function* sizeProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  for (const size of sizesOf(spec)) if (isFatal(size)) yield tooSmall(size, `: ${size.fatal!.result}`);
}

/** Other implausibly small sizes. Kubernetes accepts them, and many provisioners round a volume up. */
export function* sizeWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  for (const size of sizesOf(spec)) if (isBelow(size, MI) && !isFatal(size)) yield tooSmall(size, "");
}

function isFatal(size: Size): boolean {
  return isBelow(size, size.fatal?.least ?? 0);
}

/** A size of 0 sets no limit. */
function isBelow({ value }: Size, least: number): boolean {
  const bytes = quantityValue(String(value)) ?? 0;
  return bytes > 0 && bytes < least;
}

function tooSmall({ path, value }: Size, result: string): ConfigProblem {
  const text = String(value);
  const bytes = Number(quantityValue(text)!.toFixed(3));
  const why = text.endsWith("m") ? ", because `m` means thousandths" : "";
  const [, number] = /^([\d.]+)(m|k|Ki)?$/.exec(text) ?? [];
  const isMebibytes = Number(number) >= 16 && Number(number) < 100_000;
  const fix = isMebibytes
    ? `Write \`${number}Mi\` if you mean mebibytes`
    : "Write a size with its unit, such as `512Mi` or `8Gi`";
  return problem(path, value, `is only ${bytes} bytes${why}${result}`, fix);
}

function* sizesOf({ resources, pod = {}, jobs = {}, storage, backup, rollout }: EtcdSpec): Iterable<Size> {
  yield* containerSizes("", { resources }, LEAST_FOR_ETCD);
  yield* containerSizes("jobs.", jobs, backup || rollout.recover ? LEAST_FOR_ETCD : undefined);
  for (const key of ["initContainers", "sidecars"] as const) {
    for (const [index, container] of (pod[key] ?? []).entries())
      yield* containerSizes(`pod.${key}[${index}].`, container, LEAST_FOR_CONTAINER);
  }
  const containers: Container[] = [...(pod.initContainers ?? []), ...(pod.sidecars ?? [])];
  const mounted = containers.flatMap(({ volumeMounts }) => [volumeMounts].flat() as (Volume | undefined)[]);
  for (const [index, { name, emptyDir, ephemeral }] of ((pod.volumes ?? []) as Volume[]).entries()) {
    const path = `pod.volumes[${index}]`;
    const fatal = mounted.some((mount) => mount?.name === name) ? EVICTS : undefined;
    yield { path: `${path}.emptyDir.sizeLimit`, value: emptyDir?.sizeLimit, fatal };
    yield {
      path: `${path}.ephemeral.volumeClaimTemplate.spec.resources.requests.storage`,
      value: ephemeral?.volumeClaimTemplate?.spec?.resources?.requests?.storage,
    };
  }
  yield { path: "storage.size", value: storage.size };
  if (backup?.volume && "size" in backup.volume) yield { path: "backup.volume.size", value: backup.volume.size };
}

const EVICTS = { least: LEAST_ON_DISK, result: "Kubernetes would evict the pod as soon as it writes" };

/** `least`: the memory that the container needs; undefined if it never runs. */
function* containerSizes(prefix: string, { resources }: Container, least: number | undefined): Iterable<Size> {
  const limits = { memory: { least: least ?? 0, result: "the container cannot start" }, "ephemeral-storage": EVICTS };
  for (const [name, fatal] of Object.entries(limits)) {
    yield { path: `${prefix}resources.requests.${name}`, value: resources?.requests?.[name] };
    yield {
      path: `${prefix}resources.limits.${name}`,
      value: resources?.limits?.[name],
      fatal: least ? fatal : undefined,
    };
  }
}
