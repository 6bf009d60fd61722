import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { issueStranger, portsOpenTo } from "./harness/certificates/admission";

describeOnCluster("whom the ports admit", () => {
  const options = { name: "admission", replicas: 3, issuerKind: "Issuer" };
  const { step, current } = onScenario(options, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({ "etcd:tls.peer.membersOnly": "false" });
    await issueStranger(scenario, "etcd-ca", "stranger");
    await issueStranger(scenario, "etcd-ca", "web", ["web.example.org"]);
  });
  const open = (secretName) => portsOpenTo(current(), secretName);

  describeCreation("created with a shared issuer", step, current, "https");

  step("every certificate of the issuer opens both ports", async () => {
    expect(await open("stranger")).toEqual([2379, 2380]);
  });

  describeChange("both limits turned on", step, current, {
    ...OVER_TLS,
    name: "limits on",
    edit: ({ stack }) =>
      stack.set({ "etcd:tls.peer.membersOnly": "true", "etcd:tls.client.allowedNames[0]": "web.example.org" }),
    passes: 1,
    renewed: ["client"],
    says: ["those for web.example.org", "port 2380 admits only members", "HTTP gateway"],
  });

  step("only the listed name opens the client port, and neither opens the peer port", async () => {
    expect([await open("stranger"), await open("web")]).toEqual([[], [2379]]);
  });
});
