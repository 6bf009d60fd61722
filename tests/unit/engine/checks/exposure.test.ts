import { assertSecuredFirst } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const withClient = (client: object) => tlsSpec(1, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, client } });
const secure = withClient({});
const exposed = { ...secure, service: { type: "NodePort" as const } };

test.each([
  ["plaintext", plainSpec(1)],
  ["alsoPlaintext", withClient({ alsoPlaintext: true })],
  ["no client certificates", withClient({ auth: "none" })],
])("members with %s are exposed only after an update has secured them", async (_, before) => {
  const scenario = await Scenario.settled(before);
  const expose = () => scenario.faults.run((ports) => assertSecuredFirst(new Cluster(ports, exposed)));
  await expect(expose()).rejects.toThrow(/service.type = "NodePort": .* change the type in the next one/);
  await scenario.until(secure);
  await expect(expose()).resolves.toBeUndefined();
});
