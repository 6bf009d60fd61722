import "../../../simulation/world/quick";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { upWithoutPreview } from "../../../simulation/world/program";

/** The adapter answers these from what it has learned at its first call. */
const KNOWN = ["release", "serves", "missingPermissions"];

/**
 * The round trips of an update in order, each with the calls that leave together. The first one after a pause is left
 * out, because a poll takes the time of what it waits for. Checks have no cache here, so they count more than they cost.
 */
async function roundTrips(from, to) {
  const { faults, state, world } = await Scenario.settled(from);
  // Every call takes time. A fixed start keeps those of the creation from moving the polls of this update.
  world.timeline.advance(60_050 - (world.now() % 60_000));
  const trips = [];
  let [leaving, calls, isPoll] = [null, [], false];
  let holdsLease = false;
  const distant = (port) => {
    const call = async (name, args) => {
      isPoll ||= name === "nextPodChange";
      // The Lease is renewed on a timer, so the part in which that falls is a matter of chance.
      const isRenewal =
        name === "get" ? holdsLease && args[1] === "Lease" : name === "replace" && args[0].kind === "Lease";
      if (args[0]?.kind === "Lease" && args[0].spec) holdsLease = Boolean(args[0].spec.holderIdentity);
      if (isRenewal || name === "nextPodChange" || KNOWN.includes(name)) return port[name](...args);
      calls.push([name, ...args.slice(1).filter((each) => typeof each === "string")].join(" "));
      leaving ??= new Promise(setImmediate).then(() => {
        if (!isPoll) trips.push([...new Set(calls)].join(", "));
        [leaving, calls, isPoll] = [null, [], false];
      });
      await leaving;
      return port[name](...args);
    };
    return Object.fromEntries(Object.keys(port).map((name) => [name, (...args) => call(name, args)]));
  };
  await faults.run(({ kube, etcd, clock, ...others }) => {
    const sleep = (ms) => {
      isPoll = true;
      return clock.sleep(ms);
    };
    const ports = { ...others, kube: distant(kube), etcd: distant(etcd), clock: { ...clock, sleep } };
    return upWithoutPreview(ports, to, state);
  });
  return trips;
}

/** Each part but the last ends with an eviction. */
function byEviction(trips) {
  const parts = [[]];
  for (const trip of trips) {
    parts.at(-1).push(trip);
    if (/(^|, )evict /.test(trip)) parts.push([]);
  }
  return parts;
}

const OTHER_CA = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });

test.each([
  ["a rolling restart", plainSpec(), plainSpec(3, { rollout: { restart: "1" } }), [35, 5, 12, 17]],
  ["adding TLS", plainSpec(), tlsSpec(), [76, 5, 12, 20, 9, 16, 21]],
  ["removing TLS", tlsSpec(), plainSpec(), [46, 9, 17, 21, 5, 12, 43]],
  ["a CA rotation", tlsSpec(), OTHER_CA, [42, 5, 12, 67, 5, 12, 21]],
])("%s waits for few round trips before each eviction, and after the last", async (_, from, to, limits) => {
  const parts = byEviction(await roundTrips(from, to));
  expect(parts).toHaveLength(limits.length);
  // A failure lists which calls wait for which.
  expect(parts.filter((trips, index) => trips.length > limits[index])).toEqual([]);
});
