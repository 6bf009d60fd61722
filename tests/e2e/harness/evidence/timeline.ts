/** A member's pod at one moment. */
export interface PodState {
  name: string;
  uid: string;
  ready: boolean;
  /** Whether the pod is being deleted. It may still serve. */
  terminating: boolean;
  /** Revision of the workload that the pod was created from. */
  revision: string;
  /** How often the kubelet restarted its containers, after a crash or a failed probe. */
  containerRestarts: number;
  /** Secrets that the pod mounts. */
  secrets: string[];
}

/** A change of a pod. */
export interface PodEvent {
  /** When the watch received it, in milliseconds since the epoch. */
  at: number;
  /** Resource version, which also orders events of different kinds. */
  version: number;
  /** Whether this is part of the state before the watch. */
  initial: boolean;
  gone: boolean;
  pod: PodState;
}

export interface SecretEvent {
  at: number;
  version: number;
  name: string;
}

/** A member's pod that was replaced by a new one. */
export interface Restart {
  member: string;
  /** When the old pod was no longer ready, was being deleted, or was gone. */
  downAt: number;
  /** When the new pod was ready; undefined if it never was. */
  readyAt?: number;
  revision: string;
}

export interface ObservedPass {
  revision: string;
  restarts: Restart[];
}

/** Moments when more than one member had no ready pod. */
export function outages(events: PodEvent[], members: string[]): { at: number; down: string[] }[] {
  const current = new Map<string, PodState>();
  const found: { at: number; down: string[] }[] = [];
  events.forEach((event, index) => {
    track(current, event);
    // The initial pods arrive one by one, but form one state.
    if (event.initial && events[index + 1]?.initial) return;
    const down = members.filter((member) => !isUp(current.get(member)));
    if (down.length > 1) found.push({ at: event.at, down });
  });
  return found;
}

/** All restarts, in the order in which members went down. The first pod of a new member is none. */
export function restarts(events: PodEvent[]): Restart[] {
  const current = new Map<string, PodState>();
  const downSince = new Map<string, number>();
  const known = new Set<string>();
  const found: Restart[] = [];
  for (const event of events) {
    const { name, uid, revision } = event.pod;
    const before = current.get(name);
    const isNew = !event.gone && before?.uid !== uid && known.has(name);
    known.add(name);
    if (isNew && !event.initial) found.push({ member: name, downAt: downSince.get(name) ?? event.at, revision });
    track(current, event);
    const up = isUp(current.get(name));
    if (!up && !downSince.has(name)) downSince.set(name, event.at);
    if (!up) continue;
    downSince.delete(name);
    const open = found.findLast((restart) => restart.member === name);
    if (open && open.readyAt === undefined) open.readyAt = event.at;
  }
  return found.sort((a, b) => a.downAt - b.downAt);
}

/**
 * Between a member's removal and the scaling of the workload, the controller can create one more pod, in which etcd refuses to
 * start. Only that last pod is left out. `members`: those that the cluster has in the end.
 */
export function restartsBeforeRemoval(events: PodEvent[], members: { name: string }[]): Restart[] {
  return restarts(events).filter(({ member, readyAt }, index, all) => {
    const isLast = all.findLastIndex((each) => each.member === member) === index;
    return !isLast || readyAt !== undefined || members.some(({ name }) => name === member);
  });
}

/** Events that show a container restart since the watch began. A pod keeps its count from earlier changes. */
export function containerRestarts(events: PodEvent[]): PodEvent[] {
  const before = new Map(events.filter(({ initial }) => initial).map(({ pod }) => [pod.uid, pod.containerRestarts]));
  return events.filter(({ pod }) => pod.containerRestarts > (before.get(pod.uid) ?? 0));
}

/** Groups restarts by revision: each pass has its own. */
export function passes(all: Restart[]): ObservedPass[] {
  const found: ObservedPass[] = [];
  for (const restart of all) {
    const last = found.at(-1);
    if (last?.revision === restart.revision) last.restarts.push(restart);
    else found.push({ revision: restart.revision, restarts: [restart] });
  }
  return found;
}

/** Secrets that were deleted while a pod mounted them. */
export function deletedUnderPods(deletions: SecretEvent[], pods: PodEvent[]): string[] {
  return deletions.flatMap((deletion) => {
    const present = new Map<string, PodState>();
    for (const event of pods) {
      if (event.version > deletion.version) break;
      if (event.gone) present.delete(event.pod.uid);
      else present.set(event.pod.uid, event.pod);
    }
    return [...present.values()]
      .filter((pod) => pod.secrets.includes(deletion.name))
      .map((pod) => `${deletion.name} was deleted while ${pod.name} mounted it`);
  });
}

function track(current: Map<string, PodState>, { gone, pod }: PodEvent): void {
  if (!gone) current.set(pod.name, pod);
  else if (current.get(pod.name)?.uid === pod.uid) current.delete(pod.name);
}

/** Whether the pod is ready and will stay. */
export function isUp(pod: PodState | undefined): boolean {
  return pod?.ready === true && !pod.terminating;
}
