import { describeProblem, keyName, memberHost, PEER_PORT, terms } from "../../../config";
import { deniedConnections } from "../../checks";
import { DeadlineError, eventsOf, type KubeCluster } from "../../cluster";
import { isUnbound, type MemberClaim, missingClass, namesOf, readClaims } from "../../data";
import { ANY_FAILURE, isFailure, type LivePod, tolerate } from "../../ports";
import { CannotStart, isFailing } from "../../restarts";
import { leftVolumeAdvice } from "./left-volumes";

/** Explains a timeout of the cluster's first start: the cause, and the config keys that can fix it. */
export async function explainStartTimeout(cluster: KubeCluster, error: unknown): Promise<unknown> {
  const isOverdue = error instanceof DeadlineError && error.failureCode === "ETCD_MEMBER_NOT_READY";
  if (!isOverdue || isFailure(error.cause, "unreached")) return error;
  const cause = await causeOf(cluster, error.message).catch(tolerate(...ANY_FAILURE));
  if (cause) error.message = cause;
  return error;
}

async function causeOf(cluster: KubeCluster, timeout: string): Promise<string | undefined> {
  const pods = await cluster.pods();
  if (pods.length === 0) return `${timeout}\n${withoutPods(cluster)}`;
  const volumes = (await readClaims(cluster)).filter(({ ordinal }) => ordinal < cluster.spec.replicas);
  // Many StorageClasses provision a volume only after its pod is scheduled.
  const waits = (pod: LivePod | undefined): boolean => pod !== undefined && pod.failure?.kind !== "node";
  const unbound = volumes.filter(
    ({ claim, ordinal }) => isUnbound(claim) && waits(pods.find((pod) => pod.ordinal === ordinal)),
  );
  const failing = pods.filter(isFailing);
  const cause =
    (unbound.length > 0 && [await withoutVolumes(cluster, unbound), ...(await leftVolumeAdvice(cluster))].join("\n")) ||
    (failing.length > 0 && new CannotStart(cluster, failing).message) ||
    (pods.every(({ running, ready }) => running && !ready) && (await withoutPeers(cluster, pods)));
  return cause
    ? `${cause}\nThen run ${terms().update} again. If the cause is temporary, raise ${keyName("rollout.stepTimeout")} to wait it out`
    : undefined;
}

function withoutPods({ spec: { workload } }: KubeCluster): string {
  return workload.kind === "PetSet"
    ? `Unless Kubernetes refuses the pods, start KubeDB's PetSet controller, or set ${keyName("workload")} to StatefulSet`
    : `Correct ${keyName("pod")} or ${keyName("resources")}, or whatever refuses the pods`;
}

async function withoutVolumes(cluster: KubeCluster, volumes: MemberClaim[]): Promise<string> {
  const { spec } = cluster;
  const opening = `PersistentVolumeClaim ${namesOf(volumes).join(", ")} ${volumes.length > 1 ? "get" : "gets"} no volume`;
  const [missing] = await missingClass(cluster, "storage.class", spec.storage.className);
  if (missing) return `${opening}: ${describeProblem(missing)}`;
  const events = (await eventsOf(cluster, volumes[0]!.claim.metadata.uid).catch(tolerate("forbidden"))) ?? [];
  const last = events.find(({ type }) => type === "Warning") ?? events[0];
  const why = last ? ` (${last.reason}: ${String(last.message).replace(/\s+/g, " ")})` : "";
  return `${opening}${why}\nCorrect ${keyName("storage.class")} or ${keyName("storage.size")}, or start the provisioner of the StorageClass`;
}

async function withoutPeers(cluster: KubeCluster, pods: LivePod[]): Promise<string | undefined> {
  const { spec } = cluster;
  const peers = await Promise.all(pods.map((pod) => cluster.peers(pod).catch(tolerate("no-answer"))));
  const answers = peers.filter((each) => each !== undefined);
  if (spec.replicas === 1 || answers.length === 0 || answers.some((each) => each.length > 0)) return undefined;
  const [denied] = await deniedConnections(cluster);
  if (denied) return denied;
  const members = pods.map(({ name }) => name);
  return [
    `${members.join(", ")} are running, but cannot reach each other at DNS names such as ${memberHost(spec, 0)}`,
    `Set ${keyName("clusterDomain")} to the Kubernetes cluster domain, usually cluster.local. If it is right, check DNS${spec.tls ? ", the peer certificate" : ""} and what filters port ${PEER_PORT}; \`kubectl -n ${spec.namespace} logs ${members[0]} -c etcd\` shows what etcd sees`,
    ...(await leftVolumeAdvice(cluster)),
  ].join("\n");
}
