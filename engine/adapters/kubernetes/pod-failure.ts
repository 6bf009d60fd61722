import type { StartFailure } from "../../ports";
import { exitLine } from "../exit-reason";
import { type ContainerStatus, condition, containers, type PodObject, type Termination } from "./pod-object";

const NO_IMAGE = /^(ErrImage|ImagePull|InvalidImageName|ImageInspectError|RegistryUnavailable|SignatureValidation)/;
const NO_CONTAINER = /^(CreateContainer|RunContainerError)/;

/** Why a pod is not serving, if its status or its newest `warning` proves that it is not just slow. */
export function podFailure(pod: PodObject, warning = ""): StartFailure | undefined {
  if (pod.metadata.deletionTimestamp !== undefined || condition(pod, "Ready")?.status === "True") return undefined;
  const scheduled = condition(pod, "PodScheduled");
  if (scheduled?.status === "False") {
    const text = scheduled.message?.replace(/\.? *(no new claims to deallocate, )?preemption:.*/s, "") ?? "";
    const kind = /persistent ?volume/i.test(text) ? "volume" : "node";
    return { kind, cause: `no node can run the pod (${scheduled.reason ?? "Unschedulable"}: ${text})` };
  }
  const { phase, reason, message = "" } = pod.status ?? {};
  if (phase === "Failed" && reason) return { kind: "node", cause: `${reason}: ${message.trim()}` };
  const all = containers(pod).toSorted((a, b) => Number(b.name === "etcd") - Number(a.name === "etcd"));
  const found = all.map((container) => containerFailure(pod, container)).find(Boolean);
  if (found) return { ...found, ...(all.some(({ name, ready }) => name === "etcd" && ready) && { isSidecar: true }) };
  // An Event remains after its cause is resolved.
  if (all.some(({ state }) => state && !state.waiting)) return undefined;
  if (/^Failed(Mount|AttachVolume)/.test(warning)) return { kind: "volume", cause: warning };
  return warning.startsWith("FailedCreatePodSandBox") ? { kind: "node", cause: warning } : undefined;
}

function containerFailure(pod: PodObject, status: ContainerStatus): StartFailure | undefined {
  const { name, ready, state, lastState, restartCount = 0 } = status;
  const { reason = "", message = "" } = state?.waiting ?? {};
  const { initContainers = [], containers: main = [] } = pod.spec ?? {};
  const { image = `of ${name}`, resources } = [...initContainers, ...main].find((each) => each.name === name) ?? {};
  if (NO_IMAGE.test(reason)) {
    // Each layer of the runtime repeats the image name. The last part of the message is the registry's response.
    const answer = message.split(/"?: /).at(-1);
    return { kind: "image", cause: `the image ${image} cannot be pulled (${reason}${answer ? `: ${answer}` : ""})` };
  }
  if (NO_CONTAINER.test(reason) && !lastState?.terminated) return { kind: "config", cause: `${reason}: ${message}` };
  const ended = state?.terminated ?? lastState?.terminated;
  const repeats = restartCount > 1 || reason === "CrashLoopBackOff";
  const isDone = ended?.exitCode === 0 && reason !== "CrashLoopBackOff";
  if (!ended || ready || isDone || (state?.running && !repeats)) return undefined;
  return { ...endOf(name, ended, resources?.limits?.memory), ...(repeats && { repeats }) };
}

function endOf(container: string, { reason, message, exitCode }: Termination, limit?: string): StartFailure {
  const who = container === "etcd" ? container : `container ${container}`;
  if (reason === "OOMKilled" || (reason === "StartError" && /OOM-killed|memory limit/.test(message ?? ""))) {
    const where = limit ? `at its memory limit of ${limit}` : "because its node has run out of memory";
    return { kind: "memory", cause: `${who} was OOMKilled ${where}` };
  }
  // The log of a process that was killed does not say why.
  const why = exitCode === 137 ? `: it was killed${limit ? `, perhaps at its memory limit of ${limit}` : ""}` : "";
  return { kind: "crash", cause: `${who} ended with exit code ${exitCode}${why || exitLine(message)}` };
}
