import { seconds as inSeconds } from "../../e2e/harness/reports/rows";
import type { Tally } from "./config-maps";

export interface Row {
  hosts: number;
  step: string;
  /** Number of starts by systemd. */
  restarts: { etcd: number; apiserver: number };
  seconds: number;
  once: Tally;
  retrying: Tally;
}

export function line({ hosts, step, restarts, seconds, once, retrying }: Row): string {
  const failed = ({ failed, writes }: Tally) => `${failed.length} of ${writes}`;
  return [
    `${hosts} hosts, ${step}: ${seconds.toFixed(0)} s`,
    `${restarts.etcd} restarts of etcd and ${restarts.apiserver} of kube-apiserver`,
    `${failed(once)} writes failed without retries and ${failed(retrying)} with them`,
    `longest write ${inSeconds(retrying.longestMs)}`,
  ].join("; ");
}
