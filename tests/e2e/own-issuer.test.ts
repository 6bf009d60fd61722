import { type Change, describeChange, describeOnCluster, isRelease, OVER_TLS, onScenario } from "./harness";
import { deployProxy, removeProxy, writeThrough } from "./harness/applications/grpc-proxy";
import { copySecret, expectUnrefused, refusedHandshakes } from "./harness/applications/handshakes";
import { logsDuring, type PodLog, repeatDuring } from "./harness/applications/pod-logs";
import { issueStranger, ownIssuerObjects, portsOpenTo } from "./harness/certificates/admission";
import { caOf } from "./harness/certificates/issuers";
import { CA_RESTARTS } from "./harness/program/step-pattern";

const APPLICATION = "etcd-client-orders-cert";

describeOnCluster("a PetSet with the issuer of tls.issuer", () => {
  const { step, current } = onScenario({ name: "own-issuer", replicas: 3, issuerKind: "Issuer", petSet: true });
  const trusts = (generation) => (scenario) => caOf(scenario.kube, `etcd-issuer-ca-${generation}`, scenario.namespace);
  let logs: PodLog[] = [];
  const throughProxy: Change["around"] = async (scenario, update) => {
    logs = await logsDuring(scenario, () => repeatDuring(update, () => writeThrough(scenario, "storefront")));
  };

  const addTls = ({ stack }) => stack.set({ "etcd:tls.issuer.generation": "1" });
  const create = async () => {
    await current().stack.up({ skipPreview: true });
  };

  if (isRelease) {
    step("is created without TLS", create);

    describeChange("adding TLS", step, current, {
      name: "add",
      from: "http",
      to: "https",
      edit: addTls,
      trusts: trusts(1),
      furtherObjects: ownIssuerObjects(1),
      plans: [{ kind: "add-ca", subject: /^CN=etcd-issuer CA/ }],
      says: ["port 2380 admits only members", "costs: 6 member restarts"],
    });
  } else {
    step("is created with TLS", () => addTls(current()).then(create));
  }

  step("a certificate for an application restarts nothing", async () => {
    const { stack } = current();
    const processes = async () => (await current().pods()).map((pod) => [pod.uid, pod.containerRestarts]);
    const before = await processes();
    await stack.set({
      "etcd:tls.clients[0].name": "orders",
      // The gRPC proxy does not start with a common name.
      "etcd:tls.clients[0].commonName": "",
      "etcd:tls.clients[0].restart[0]": "deployment/storefront",
    });
    await stack.up({ skipPreview: true });
    expect(await processes()).toEqual(before);
  });

  step("other certificates of the issuer open the client port, and not the peer port", async () => {
    await issueStranger(current(), "etcd-issuer-ca-1", "some-web-app");
    expect(await portsOpenTo(current(), "some-web-app")).toEqual([2379]);
    expect(await portsOpenTo(current(), APPLICATION)).toEqual([2379]);
  });

  step("two Deployments of etcd's gRPC proxy start, of which `restart` lists one", async () => {
    await Promise.all([
      deployProxy(current(), "storefront", APPLICATION, 2),
      deployProxy(current(), "unlisted", APPLICATION, 1),
    ]);
    await copySecret(current(), APPLICATION, "former-orders");
  });

  step("a new generation of the CA is refused for the other proxy, also without a preview", async () => {
    const { stack } = current();
    await stack.set({ "etcd:tls.issuer.generation": "2" });
    await expect(stack.up({ skipPreview: true })).rejects.toThrow(/ETCD_CLIENT_LOCKOUT[\s\S]*"deployment\/unlisted"/);
    await writeThrough(current(), "unlisted");
  });

  describeChange("a new generation of the CA", step, current, {
    ...OVER_TLS,
    name: "generation",
    edit: ({ stack }) => stack.set({ "etcd:acceptChanges[0]": "deployment/unlisted" }),
    around: throughProxy,
    passes: 2,
    renewed: ["server", "peer", "client"],
    trusts: trusts(2),
    furtherObjects: ownIssuerObjects(2, "orders"),
    plans: [{ kind: "add-ca", subject: /^CN=etcd-issuer CA 2/ }, ...CA_RESTARTS],
  });

  test("the listed proxy is restarted once for the new CA, and none of its handshakes is refused", () => {
    expectUnrefused(logs, "storefront", 2);
  });

  test("the other proxy is cut off, which the logs of both sides show", async () => {
    await removeProxy(current(), "unlisted");
    const { own, members } = refusedHandshakes(logs, "unlisted");
    expect(own).toContainEqual(expect.stringContaining("certificate signed by unknown authority"));
    expect(members).not.toEqual([]);
  });

  step("the application has a certificate of the new CA, and that of the previous CA opens nothing", async () => {
    expect(await portsOpenTo(current(), APPLICATION)).toEqual([2379]);
    expect(await portsOpenTo(current(), "former-orders")).toEqual([]);
  });

  if (isRelease) {
    step("the listed proxy is removed", () => removeProxy(current(), "storefront"));

    describeChange("removing TLS", step, current, {
      name: "remove",
      from: "https",
      to: "http",
      edit: (each) => each.removeTls().then(() => each.stack.set({ "etcd:acceptChanges[0]": "client/orders" })),
    });

    step("leaves no issuer of its own", async () => {
      const issuers = await current().kube.list("cert-manager.io/v1", "Issuer", current().namespace);
      expect(issuers.map(({ metadata }) => metadata.name).sort()).toEqual(["etcd-ca", "etcd-ca-bootstrap"]);
    });
  }
});
