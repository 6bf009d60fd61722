import "../../../simulation/world/quick";
import { statusErrors } from "../../../../engine/adapters/etcd/status-errors";
import { plainSpec, Scenario } from "../../../simulation/world";
import { preview } from "../../../simulation/world/program";
import { upWith, type Wrap } from "../operations/wrapped";

const full: Wrap = ({ etcd }) => ({
  etcd: {
    status: async (...args) => ({ ...(await etcd.status(...args)), ...statusErrors(["memberID:1 alarm:NOSPACE "]) }),
  },
});

const down: Wrap = ({ kube }) => ({
  kube: { pods: async (spec) => (await kube.pods(spec)).map((pod) => ({ ...pod, ready: false })) },
});

test.each([
  ["the NOSPACE alarm is raised", full],
  ["the cluster has no quorum", down],
])("the plan says that clients cannot write while %s", async (cause, fault) => {
  const scenario = await Scenario.settled(plainSpec());
  const { notes } = await upWith(scenario, plainSpec(3, { rollout: { stepTimeout: "1m" } }), fault, preview);
  expect(notes).toContain(`  clients cannot write while ${cause}`);
  expect(notes.join()).not.toContain("no client");
});
