import "../../../simulation/world/quick";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { up } from "../../../simulation/world/program";

/** What the engine waits for, in order: `trip` for calls that leave together, `pause`, and `evict`. */
async function course(from, to) {
  const { faults, state } = await Scenario.settled(from);
  const events = [];
  let leaving = null;
  const trip = () => {
    leaving ??= new Promise(setImmediate).then(() => {
      leaving = null;
      events.push("trip");
    });
    return leaving;
  };
  const distant = (port) => {
    const call = async (name, args) => {
      await trip();
      if (name === "evict") events.push(name);
      return port[name](...args);
    };
    return Object.fromEntries(Object.keys(port).map((name) => [name, (...args) => call(name, args)]));
  };
  await faults.run(({ kube, etcd, clock, ...others }) => {
    const sleep = (ms) => events.push("pause") && clock.sleep(ms);
    return up({ ...others, kube: distant(kube), etcd: distant(etcd), clock: { ...clock, sleep } }, to, state);
  });
  return events;
}

/** For each eviction, the round trips since the last pause. They include the look that ends the wait, and the eviction. */
function beforeEvictions(events) {
  return events.flatMap((event, index) => (event === "evict" ? [index - events.lastIndexOf("pause", index) - 1] : []));
}

test("a rolling restart waits for few round trips between two members", async () => {
  const [, second, leader] = beforeEvictions(await course(plainSpec(), plainSpec(3, { rollout: { restart: "1" } })));
  expect({ second, leader }).toEqual({ second: 6, leader: 8 });
});

test("apart from its waits, a CA rotation and its preview take few round trips", async () => {
  const events = await course(tlsSpec(), tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } }));
  const count = (kind) => events.filter((event) => event === kind).length;
  expect(count("evict")).toBe(6);
  expect(count("trip") - count("pause")).toBeLessThanOrEqual(310);
});
