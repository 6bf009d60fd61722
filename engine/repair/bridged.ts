import { type Stage, stageOf } from "../../manifests";
import type { Observation } from "../cluster";
import type { LivePod } from "../ports";

/* Which members depend on their trust bundle while TLS is being added or removed. */

/** Whether members on this stage accept only TLS from peers or clients. */
export function speaksTls(stage: Stage | undefined): boolean {
  return stage?.peer === "tls" || stage?.client === "tls";
}

/** Whether a member listens for its peers without TLS, but can dial them with it. */
export function isBridged({ annotations }: LivePod): boolean {
  return stageOf(annotations)?.peer === "bridge";
}

/** The members on `bridge` that have to verify a peer, because one listens with TLS or will after its next restart. */
export function diallingWithTls({ workload, pods }: Observation): LivePod[] {
  const stages = [workload?.templateAnnotations, ...pods.map(({ annotations }) => annotations)].map(stageOf);
  return stages.some((stage) => stage?.peer === "tls") ? pods.filter(isBridged) : [];
}
