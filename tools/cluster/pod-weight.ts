import { existsSync, writeFileSync } from "node:fs";

/** Where containerd puts containers if the kubelet makes no cgroups for pods, with each version's default weight. */
const WEIGHTS: [file: string, usual: number][] = [
  ["/sys/fs/cgroup/cpu/k8s.io/cpu.shares", 1024],
  ["/sys/fs/cgroup/k8s.io/cpu.weight", 100],
];

/** About as many sessions as the control plane and the clients of the tests have. */
const SESSIONS = 16;

/**
 * By default all pods together get as much of a busy CPU as one session (sched(7), autogroup). That is too little for the
 * members of several etcd clusters, which then miss heartbeats. The cgroup exists after the first pod.
 */
export function weighPods(): void {
  for (const [file, usual] of WEIGHTS) if (existsSync(file)) writeFileSync(file, String(SESSIONS * usual));
}
