import { caProblems, type EtcdSpec, ledgerName, same, withoutCode } from "../../../config";
import { limitProblems, sizeProblems } from "../../../manifests";
import { copyingWorkload, isOnKubernetes, refuse } from "../../cluster";
import type { HostsWork } from "../../hosts";
import type { KubePorts } from "../../ports";
import { EVERY_REQUEST, readLedger, requestOf } from "../../requests";
import type { Subject } from "./moments";

const LEDGER_SPARE = 64 * 1024;

/** Throws `Refusal` for `limitProblems`. Without `previous`, a workload is assumed to have this config already. */
export async function checkLimits({ cluster, previous }: Subject): Promise<void> {
  const workload = isOnKubernetes(cluster) ? await cluster.workload() : undefined;
  if (previous || !workload) refuse(limitProblems(cluster.spec, previous, copyingWorkload(workload)));
}

/** For a new cluster on hosts, whose plan has no step that changes the trust bundle. */
export async function checkFirstCas({ cluster }: Subject, { presence }: HostsWork): Promise<void> {
  const pems = cluster.spec.tls?.trustedCAs.flatMap((ca) => ("pem" in ca ? ca.pem : [])) ?? [];
  if (presence.start === "bootstrap") refuse(caProblems(pems.join("")).map(withoutCode));
}

/** Throws `Refusal` if the ledger has no room for the update's requests and deleted users. */
export async function checkLedgerSize({ cluster, previous }: Subject<KubePorts>): Promise<void> {
  const { spec } = cluster;
  const [now, before] = [recordedOf(spec, previous), previous && recordedOf(previous, previous)];
  if (same(now, before) || now.flat().length === 0) return;
  // The ledger is indented, and also has the progress of operations.
  const text = JSON.stringify([await readLedger(cluster, undefined), now], undefined, 2) + " ".repeat(LEDGER_SPARE);
  const ledger = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: ledgerName(spec) }, data: { text } };
  const fix = "Shorten the values of one-time requests, or remove old entries from that ConfigMap";
  refuse(sizeProblems(ledger, { key: "name", fix }));
}

/** What an update may add to the ledger. A restore stores its request three times. */
function recordedOf(spec: EtcdSpec, previous: EtcdSpec | undefined): unknown[][] {
  const requests = EVERY_REQUEST.flatMap((kind) => requestOf(spec, kind) ?? []);
  const kept = new Set(spec.auth?.users?.map(({ name }) => name));
  const deleted = previous?.auth?.users?.flatMap(({ name }) => (kept.has(name) ? [] : name)) ?? [];
  return [requests, requests, requests, deleted];
}
