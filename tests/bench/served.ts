import { setTimeout as sleep } from "node:timers/promises";
import { setDnsCache } from "../e2e/harness/cluster/dns-cache";
import { restarts } from "../e2e/harness/evidence/timeline";
import { type Load, underLoad } from "../e2e/harness/operations/under-load";
import type { Scenario } from "../e2e/harness/scenario";
import { failedApart, harmOf } from "./harm";
import type { Lab } from "./lab";
import { phasesOf } from "./phases";
import { makePlain, restartPlainSet } from "./plain-set";
import { type Args, clusterArgs, etcdProgram } from "./programs";
import type { Loaded } from "./report/goals";
import { DNS_CACHE_SECONDS, USERS_ROUND_TRIP_MS } from "./settings";
import type { Stack } from "./stack";

export const STABLE_PEERS: Args = { service: { stablePeers: true } };

/** A cluster with the README's config. It is updated from afar, behind a DNS cache, while clients use it. */
export class ServedCluster {
  #updates = 0;

  private constructor(
    readonly stack: Stack,
    private readonly args: Args,
  ) {}

  static create(lab: Lab, name: string, more: Args = {}): Promise<ServedCluster> {
    return alone(lab, name, async (scenario) => {
      const args = { ...clusterArgs(scenario), ...more };
      return new ServedCluster(await lab.deploy(scenario, etcdProgram(args)), args);
    });
  }

  /** `changed` replaces arguments of the creation. */
  measure(load: Load, changed: Args): Promise<Loaded> {
    const { stack } = this;
    stack.program = etcdProgram({ ...this.args, ...changed });
    return loaded(stack.scenario, `update-${++this.#updates}`, load, async () => {
      // Busy clients leave nothing to a process of low priority, and the ordinary rolling update does not yield to them.
      const sample = await stack[load.busy ? "up" : "upBesideClients"](USERS_ROUND_TRIP_MS);
      if (load.busy) await cacheExpiry();
      return sample;
    });
  }

  /** Leaves the StatefulSet to Kubernetes, so no update may follow. */
  async measurePlain(load: Load): Promise<Loaded> {
    const { scenario } = this.stack;
    await makePlain(scenario);
    return loaded(scenario, `plain-${++this.#updates}`, load, () => restartPlainSet(scenario).finally(cacheExpiry));
  }
}

/** Until then, members may not have dialled the one that restarted last. */
const cacheExpiry = (): Promise<void> => sleep(DNS_CACHE_SECONDS * 1000);

/** Creates the only cluster of the machine. The cache begins afterwards, so it has no answers from before the members. */
export async function alone<T>(lab: Lab, name: string, create: (scenario: Scenario) => Promise<T>): Promise<T> {
  await lab.clear();
  await setDnsCache(0);
  const created = await create(await lab.open(name));
  // kube-proxy has yet to learn of the new members.
  await sleep(3000);
  await setDnsCache(DNS_CACHE_SECONDS);
  return created;
}

/** By default, the clients know only the Service. */
export async function loaded(
  scenario: Scenario,
  name: string,
  load: Load,
  run: () => Promise<{ ms: number }>,
): Promise<Loaded> {
  const urls = [`https://${scenario.service.address}`];
  const seen = await underLoad(scenario, name, { urls, keepsStreams: true, ...load }, async () => ({
    startedAt: Date.now(),
    ...(await run()),
  }));
  const { ms, gap, pods, lost, startedAt } = seen;
  if (gap) throw new Error(`events of pods may be missing: ${gap}`);
  return {
    ms,
    phases: phasesOf(restarts(pods), startedAt, ms),
    restarts: restarts(pods).length,
    lost: lost.length,
    failedApart: failedApart(seen),
    ...harmOf(seen),
  };
}
