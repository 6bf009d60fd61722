import "../../../simulation/world/quick";
import { Failure } from "../../../../engine/ports";
import { Stack, specOf } from "../../../simulation/world/data/stack";
import { upWith } from "../operations/wrapped";

const AUTH = { auth: { secretName: "root", enabled: true } };

describe.each([
  ["without users", {}],
  ["with users", AUTH],
])("%s", (_, config) => {
  test.each([
    ["a new member", { replicas: 5 }, 2],
    ["a replacement", { replace: "db-1" }, 1],
  ])("%s becomes a voter only once its client port answers", async (_, change, joins) => {
    const stack = await Stack.running({ tls: true });
    const { world } = stack;
    const data = { username: btoa("root"), password: btoa("secret") };
    world.secrets.set("root", { apiVersion: "v1", kind: "Secret", metadata: { name: "root" }, data });
    await stack.succeed(config);
    const [silentUntil, early] = [new Map(), []];
    // As etcd does if the entry that publishes the member reaches it in a snapshot.
    const isSilent = (name) => {
      const learner = world.raft.members.find((member) => member.name === name && member.isLearner && member.process);
      if (learner && !silentUntil.has(learner.id)) silentUntil.set(learner.id, world.now() + 7000);
      return learner !== undefined && world.now() < silentUntil.get(learner.id);
    };
    await upWith(stack.scenario, specOf({ ...stack.config, ...change }), ({ etcd }) => ({
      etcd: {
        probe: async (address, ...rest) => (isSilent(address.pod) ? "unreachable" : etcd.probe(address, ...rest)),
        status: (address, ms) =>
          isSilent(address.pod) ? Promise.reject(new Failure("no-answer", "deadline")) : etcd.status(address, ms),
        async promote(address, id, ms) {
          const wasSilent = isSilent(world.raft.members.find((member) => member.id === id).name);
          await etcd.promote(address, id, ms);
          early.push(wasSilent);
        },
      },
    }));
    expect(early).toEqual(Array(joins).fill(false));
  });
});
