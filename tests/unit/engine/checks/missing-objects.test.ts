import { missingPrerequisites } from "../../../../engine/checks/prerequisites";
import { Cluster } from "../../../../engine/cluster";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";

test("every Secret and ConfigMap that the program may still create is named by its key", async () => {
  const trustedCAs = [{ pem: authority("old").certificate }, { secret: { name: "a" } }, { configMap: { name: "b" } }];
  const auth = { secretName: "root", jwt: { secretName: "tokens", key: "key.pem" } };
  const spec = tlsSpec(3, { auth, tls: { issuerRef: { name: "ca-a" }, trustedCAs } });
  const missing = await new Scenario(spec).faults.run((ports) => missingPrerequisites(new Cluster(ports, spec)));
  expect(missing.map(({ path, rule }) => `${path}: ${rule}`)).toEqual([
    "etcd:tls.trustedCAs[1]: Secret data/a does not exist",
    "etcd:tls.trustedCAs[2]: ConfigMap data/b does not exist",
    "etcd:auth.secretName: Secret data/root does not exist",
    "etcd:auth.jwt.secretName: Secret data/tokens does not exist",
  ]);
});
