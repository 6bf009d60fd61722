import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { issueStranger, ownIssuerObjects, portsOpenTo } from "./harness/certificates/admission";
import { caOf } from "./harness/certificates/issuers";

const APPLICATION = "etcd-client-orders-cert";

describeOnCluster("a PetSet with the issuer of tls.issuer", () => {
  const { step, current } = onScenario({ name: "own-issuer", replicas: 3, issuerKind: "Issuer", petSet: true });
  const trusts = (generation) => (scenario) => caOf(scenario.kube, `etcd-issuer-ca-${generation}`, scenario.namespace);

  describeCreation("created without TLS", step, current, "http");

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuer.generation": "1" }),
    trusts: trusts(1),
    furtherObjects: ownIssuerObjects(1),
    says: ["trust bundle: add CN=etcd-issuer CA", "port 2380 admits only members", "costs: 6 restarts"],
  });

  step("a certificate for an application restarts nothing", async () => {
    const { stack } = current();
    const processes = async () => (await current().pods()).map((pod) => [pod.uid, pod.containerRestarts]);
    const before = await processes();
    await stack.set({ "etcd:tls.clients[0].name": "orders" });
    await stack.up({ skipPreview: true });
    expect(await processes()).toEqual(before);
  });

  step("other certificates of the issuer open the client port, and not the peer port", async () => {
    await issueStranger(current(), "etcd-issuer-ca-1", "some-web-app");
    expect(await portsOpenTo(current(), "some-web-app")).toEqual([2379]);
    expect(await portsOpenTo(current(), APPLICATION)).toEqual([2379]);
  });

  describeChange("a new generation of the CA", step, current, {
    ...OVER_TLS,
    name: "generation",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuer.generation": "2" }),
    passes: 2,
    renewed: ["server", "peer", "client"],
    trusts: trusts(2),
    furtherObjects: ownIssuerObjects(2, "orders"),
    says: ["trust bundle: add CN=etcd-issuer CA 2", /widen: restart etcd-0/, /settle: restart etcd-0/],
    document: "previews/ca-generation.txt",
  });

  step("the application has a certificate of the new CA, and that of the former CA opens nothing", async () => {
    expect(await portsOpenTo(current(), APPLICATION)).toEqual([2379]);
    expect(await portsOpenTo(current(), "some-web-app")).toEqual([]);
  });

  describeChange("rotation", step, current, {
    ...OVER_TLS,
    name: "rotate",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 0,
    renewed: ["server", "peer", "client"],
    furtherObjects: ownIssuerObjects(2, "orders"),
  });

  describeChange("removing TLS", step, current, {
    name: "remove",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
  });

  step("leaves no issuer of its own", async () => {
    const issuers = await current().kube.list("cert-manager.io/v1", "Issuer", current().namespace);
    expect(issuers.map(({ metadata }) => metadata.name).sort()).toEqual(["etcd-ca", "etcd-ca-bootstrap"]);
  });
});
