import { readFileSync } from "node:fs";
import { join } from "node:path";
import { debianEnvironment, debianFolder } from "../../../tools/debian";
import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { expectNoFailures } from "../harness/cases/clients";
import { environment } from "../harness/cluster/environment";
import { kubectl } from "../harness/faults/nodes";
import { underLoad } from "../harness/operations/under-load";
import { runCommand } from "../harness/program/command";

const KEY = "etcd:service.stablePeers";
const UPDATE_MS = 10 * 60_000;

const localState = () => environment().variables.PULUMI_ETCD_LOCAL_STATE;

async function nft(rules) {
  const { keeper } = JSON.parse(readFileSync(join(localState(), "settings.json"), "utf8"));
  const command = ["nsenter", `--net=/proc/${keeper.pid}/ns/net`, "nft", rules];
  const { code, stderr } = await runCommand(command, { env: debianEnvironment(debianFolder()), timeoutMs: 10_000 });
  if (code !== 0) throw new Error(stderr);
}

/** What kube-proxy's `masqueradeAll` does, for the peer port alone. */
async function whileMasqueraded(run) {
  const chain = "type nat hook postrouting priority 90; ct status dnat tcp dport 2380 masquerade;";
  await nft(`table ip peers { chain postrouting { ${chain} }; }`);
  return run().finally(() => nft("delete table ip peers"));
}

describeOnCluster("stable peer addresses behind a NetworkPolicy", describePeers, () =>
  localState() ? undefined : "only the local cluster can be made to masquerade",
);

function describePeers() {
  const { step, current } = onScenario({ name: "peers", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({ "etcd:networkPolicy.clients[0].podSelector.matchLabels.app": "orders" });
  });

  describeCreation("created without them", step, current, "https");

  step(
    "a network that masquerades fails the update, which goes back, and no client notices",
    async () => {
      const scenario = current();
      await scenario.stack.set({ [KEY]: "true" });
      const seen = await underLoad(scenario, "masqueraded", OVER_TLS, async () => ({
        printed: await whileMasqueraded(() => scenario.stack.upRefused()),
      }));
      expect(seen.printed).toMatch(/ETCD_PEER_SERVICE_UNREACHABLE.*masquerades/s);
      expect(
        await kubectl(
          scenario,
          "-n",
          scenario.namespace,
          "logs",
          "--tail=-1",
          "-l",
          "app.kubernetes.io/component=member",
        ),
      ).toContain("does not match any of DNSNames");
      expect(seen.inspection.members).toHaveLength(3);
      expect(JSON.stringify(seen.inspection.members)).not.toContain("-peer.");
      expectNoFailures(seen);
    },
    UPDATE_MS,
  );

  describeChange("turned on once the network allows it", step, current, {
    ...OVER_TLS,
    name: "turn stable peers on",
    edit: async () => {},
    passes: 0,
    plans: [{ kind: "add-peer-services" }],
  });

  describeChange("a restart", step, current, {
    ...OVER_TLS,
    name: "restart with stable peers",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "1" }),
    passes: 1,
  });

  describeChange("turned off", step, current, {
    ...OVER_TLS,
    name: "turn stable peers off",
    edit: ({ stack }) => stack.unset(KEY),
    passes: 0,
    renewed: ["peer"],
    plans: [{ kind: "drop-peer-services" }],
  });
}
