import { endpointsOf, parseSpec } from "../../../config";
import { setDnsCache } from "../../e2e/harness/cluster/dns-cache";
import { OVER_TLS } from "../../e2e/harness/operations/change";
import {
  ADD,
  type Change,
  FIRST_ISSUER,
  NEW_ISSUER,
  REMOVE,
  ROTATE,
  SECOND_ISSUER,
  tlsOf,
  UNCACHED,
  WITH_PODS,
  withPeers,
} from "../changes";
import type { Lab } from "../lab";
import { clusterArgs } from "../programs";
import { cachedChangeRow, changeRow, type Loaded } from "../report/goals";
import { ServedCluster, STABLE_ENDPOINTS, STABLE_PEERS } from "../served";
import { rotating } from "./rotate";

/** The four changes of TLS. */
export async function changes(lab: Lab): Promise<void> {
  await allChanges(lab, await ServedCluster.create(lab, "changes", STABLE_ENDPOINTS), (title) => title);
  await lab.clear();
}

/** The same with `service.stablePeers`. Adding TLS, which also changes the peer URLs, is repeated without a cache. */
export async function peers(lab: Lab): Promise<void> {
  const cluster = await ServedCluster.create(lab, "peers", STABLE_PEERS);
  const cached = (await allChanges(lab, cluster, withPeers)).get(ADD)!;
  await setDnsCache(0);
  await lab.series(
    async (run) => {
      if (run > 0) await measure(cluster, REMOVE, run);
      return measure(cluster, ADD, run);
    },
    (uncached) => [changeRow(UNCACHED, uncached), cachedChangeRow(withPeers(ADD.title), cached, uncached)],
  );
  await lab.clear();
}

/** A change of the CA for clients that also name the pods, as `endpoints` does by default. */
export async function pods(lab: Lab): Promise<void> {
  const tls = tlsOf(FIRST_ISSUER);
  const cluster = await ServedCluster.create(lab, "pods", { tls });
  const load = { ...OVER_TLS, urls: endpointsOf(parseSpec(clusterArgs(cluster.stack.scenario, tls)).spec) };
  await lab.series(
    (run) => cluster.measure(load, { tls: tlsOf(run % 2 ? FIRST_ISSUER : SECOND_ISSUER) }),
    (samples) => [changeRow(WITH_PODS, samples)],
  );
  await lab.clear();
}

async function allChanges(
  lab: Lab,
  cluster: ServedCluster,
  titled: (title: string) => string,
): Promise<Map<Change, Loaded[]>> {
  const series = new Map([ADD, NEW_ISSUER, ROTATE, REMOVE].map((change) => [change, [] as Loaded[]]));
  for (let run = 0; run < lab.settings.runs; run++) {
    for (const [change, samples] of series) {
      samples.push(await measure(cluster, change, run));
      lab.record(changeRow(titled(change.title), samples));
    }
  }
  return series;
}

function measure(cluster: ServedCluster, change: Change, run: number): Promise<Loaded> {
  const tls = tlsOf(change.after);
  if (change !== ROTATE) return cluster.measure(change, { tls });
  return rotating(cluster.stack.scenario, () => cluster.measure(change, { tls: { ...tls, rotate: `run-${run}` } }));
}
