import "./world/quick";
import { httpEndpointsOf } from "../../config";
import { renderMemberServices, renderNetworkPolicy, renderServices } from "../../manifests";
import { plainSpec, Scenario, tlsSpec } from "./world";

const KEY = { settings: { httpPort: 2383 } };

test.each([
  ["setting the key", tlsSpec(), tlsSpec(3, KEY), 3, ["2379"]],
  ["removing it", tlsSpec(3, KEY), tlsSpec(), 3, ["2383"]],
  ["adding TLS with it", plainSpec(3, KEY), tlsSpec(3, KEY), 6, []],
  ["removing TLS with it", tlsSpec(3, KEY), plainSpec(3, KEY), 6, []],
])("%s takes no additional restart, and names the port that HTTP clients lose", async (_, from, to, restarts, lost) => {
  const scenario = await Scenario.settled(from);
  const { outcome, preview } = await scenario.once(to);
  expect(outcome.restarts).toHaveLength(restarts);
  expect(preview.warnings.flatMap((line) => /port (\d+) stops serving HTTP/.exec(line)?.[1] ?? [])).toEqual(lost);
  scenario.verify();
});

test("Services, the NetworkPolicy and the URLs have the port", () => {
  const spec = tlsSpec(1, { ...KEY, service: { perMember: true }, networkPolicy: {} });
  for (const service of [...renderServices(spec), ...renderMemberServices(spec)])
    expect(service.spec.ports.at(-1)).toMatchObject({ port: 2383, targetPort: "client-http" });
  const admitted = (number) =>
    renderNetworkPolicy(spec)[0].spec.ingress.find(({ ports }) => ports[0].port === number).from;
  expect(admitted(2383)).toEqual(admitted(2379));
  expect(httpEndpointsOf(spec).map((url) => new URL(url).port)).toEqual(["2383", "2383"]);
});

test.each([
  [{ settings: { httpPort: 2381 } }, "httpPort = 2381: is a port that the members use"],
  [{ settings: { httpPort: 80 } }, "from 1024 to 65535"],
  [{ ...KEY, pod: { sidecars: [{ name: "a", image: "a", ports: [{ containerPort: 2383 }] }] } }, "is a port of etcd"],
  [{ extraArgs: { "listen-client-http-urls": "https://0.0.0.0:2383" } }, "Use etcd:settings.httpPort"],
])("%j is refused", (config, message) => {
  expect(() => plainSpec(3, config)).toThrow(message);
});
