import { podFlags } from "../../../manifests";
import type { LivePod } from "../../ports";
import { exitCause, exitLine } from "../exit-reason";
import { podFailure } from "./pod-failure";
import { type ContainerStatus, condition, containers, type PodObject } from "./pod-object";

/** Waiting reasons that every new pod has briefly. They are not a problem by themselves. */
const passing = new Set(["ContainerCreating", "PodInitializing"]);

/** `warning`: the pod's newest warning Event. */
export function livePod(pod: PodObject, warning?: string): LivePod {
  const trouble = [podTrouble(pod), warning].filter(Boolean).join("; ") || undefined;
  const process = processOf(pod);
  const failure = podFailure(pod, warning);
  const { metadata } = pod;
  const terminating = metadata.deletionTimestamp !== undefined;
  const isReady = condition(pod, "Ready")?.status === "True";
  return {
    name: metadata.name,
    uid: metadata.uid,
    ordinal: Number(/-(\d+)$/.exec(metadata.name)?.[1] ?? Number.NaN),
    revision: metadata.labels?.["controller-revision-hash"] ?? "",
    ready: !terminating && isReady,
    terminating,
    ...(terminating && isReady && { stopping: true }),
    ...(metadata.creationTimestamp && { createdAt: Date.parse(metadata.creationTimestamp) }),
    annotations: metadata.annotations ?? {},
    flags: podFlags(pod.spec),
    trouble,
    ...process,
    ...(failure && { failure }),
    // An Event remains after its cause is resolved.
    ...(!process.running && missingIn(trouble)),
    ...(pod.spec?.nodeName && { node: pod.spec.nodeName }),
    ...(isStarting(pod) && { starting: true }),
  };
}

function processOf({ metadata, status }: PodObject): Pick<LivePod, "running" | "exit"> {
  const { state, lastState } = status?.containerStatuses?.find(({ name }) => name === "etcd") ?? {};
  if (state?.running) return { running: true };
  const ended = state?.terminated ?? lastState?.terminated;
  return ended && metadata.deletionTimestamp === undefined ? { exit: exitCause(ended.message) } : {};
}

/** Parses the kubelet's messages about objects that are missing for volumes and environment variables. */
export function missingIn(trouble = ""): Pick<LivePod, "missing"> {
  const missing: LivePod["missing"] = [...trouble.matchAll(/(secret|configmap) "(\S+)" not found/g)].map(
    ([, kind, name]) => ({ kind: kind === "secret" ? "Secret" : "ConfigMap", name: name! }),
  );
  return missing.length > 0 ? { missing } : {};
}

function isStarting({ status }: PodObject): boolean {
  const etcd = status?.containerStatuses?.find(({ name }) => name === "etcd");
  return etcd?.state?.running !== undefined && etcd.started === false && !etcd.lastState?.terminated;
}

/**
 * Why a pod does not run or is not ready, as `reason: message`, both from Kubernetes. Undefined if the pod is ready, is
 * being deleted, or is being created without a problem.
 */
export function podTrouble(pod: PodObject): string | undefined {
  if (pod.metadata.deletionTimestamp !== undefined || condition(pod, "Ready")?.status === "True") return undefined;
  const scheduled = condition(pod, "PodScheduled");
  if (scheduled?.status === "False") return words(scheduled.reason ?? "Unschedulable", scheduled.message);
  if (pod.status?.phase === "Failed" && pod.status.reason) return words(pod.status.reason, pod.status.message);
  for (const container of containers(pod)) {
    const trouble = waitingTrouble(container) ?? terminatedTrouble(container);
    if (trouble !== undefined) return trouble;
  }
  return probeTrouble(pod);
}

/** Whether the pod waits for something that only its events name, such as a missing Secret. */
export function isHeldUp(pod: PodObject): boolean {
  if (pod.metadata.deletionTimestamp !== undefined || condition(pod, "Ready")?.status === "True") return false;
  return containers(pod).every(
    ({ state }) => !state?.waiting || passing.has(state.waiting.reason ?? "ContainerCreating"),
  );
}

function waitingTrouble({ name, state, lastState }: ContainerStatus): string | undefined {
  const waiting = state?.waiting;
  if (!waiting?.reason || passing.has(waiting.reason)) return undefined;
  return `${words(waiting.reason, waiting.message ?? `container ${name}`)}${lastExit({ lastState })}`;
}

/** How the container last exited. Between two starts of a crashing container, nothing else gives the reason. */
function lastExit({ lastState }: Pick<ContainerStatus, "lastState">): string {
  const last = lastState?.terminated;
  return last ? `; it last ended with exit code ${last.exitCode}${exitLine(last.message)}` : "";
}

function terminatedTrouble({ name, state }: ContainerStatus): string | undefined {
  const ended = state?.terminated;
  if (!ended || ended.exitCode === 0) return undefined;
  const code = `container ${name} ended with exit code ${ended.exitCode}`;
  return words(ended.reason ?? "Error", `${code}${exitLine(ended.message)}`);
}

function probeTrouble(pod: PodObject): string | undefined {
  const running = (pod.status?.containerStatuses ?? []).find(({ ready, state }) => state?.running && !ready);
  if (!running) return undefined;
  const probe = running.started === false ? "startup" : "readiness";
  const text = `container ${running.name} runs, its ${probe} probe has not succeeded yet${lastExit(running)}`;
  return words("ContainersNotReady", text);
}

function words(reason: string, message: string | undefined): string {
  return message ? `${reason}: ${message.trim()}` : reason;
}
