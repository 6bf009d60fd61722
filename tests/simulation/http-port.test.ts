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
  expect(preview.notes.flatMap((line) => /port (\d+) stops serving HTTP/.exec(line)?.[1] ?? [])).toEqual(lost);
  scenario.verify();
});

test("Services, the NetworkPolicy and the URLs have the port", () => {
  const spec = tlsSpec(1, { ...KEY, service: { perMember: true }, networkPolicy: {} });
  for (const service of [...renderServices(spec), ...renderMemberServices(spec)])
    expect(service.spec.ports.at(-1)).toMatchObject({ port: 2383, targetPort: "client-http" });
  const admitted = (number) =>
    renderNetworkPolicy(spec)[0].spec.ingress.find(({ ports }) => ports[0].port === number).from;
  expect(admitted(2383)).toEqual(admitted(2379));
  expect(httpEndpointsOf(spec).map((url) => new URL(url).port)).toEqual(["2383"]);
});

test.each([
  [{ settings: { httpPort: 2381 } }, "httpPort = 2381: is a port that the members already use"],
  [{ settings: { httpPort: 80 } }, "from 1024 to 65535"],
  [{ ...KEY, pod: { sidecars: [{ name: "a", image: "a", ports: [{ containerPort: 2383 }] }] } }, "is used by etcd"],
  [{ extraArgs: { "listen-client-http-urls": "https://0.0.0.0:2383" } }, "Use etcd:settings.httpPort"],
])("%j is refused", (config, message) => {
  expect(() => plainSpec(3, config)).toThrow(message);
});

describe("the preview tells who must retry", () => {
  const restarted = (config) => ({ ...config, rollout: { restart: "1" } });
  const both = { ...KEY, tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, client: { alsoPlaintext: true } } };
  const slow = { settings: { httpPort: 2383, electionTimeout: "5s" } };
  const ADVICE = /keep etcd:settings.httpPort only if your clients use gRPC, or retry: .* 503 for up to 7 s/;

  test.each([
    ["setting the key", tlsSpec(), tlsSpec(3, KEY), [ADVICE]],
    ["a restart", tlsSpec(3, KEY), tlsSpec(3, restarted(KEY)), [/must retry: .* port 2383 answers 503 for up to 7 s/]],
    ["scaling down", plainSpec(5, KEY), plainSpec(3, KEY), [/must retry/]],
    ["a longer election timeout", plainSpec(3, slow), plainSpec(3, restarted(slow)), [/503 for up to 15 s/]],
    ["scaling up", plainSpec(3, KEY), plainSpec(5, KEY), []],
    ["no change", tlsSpec(3, KEY), tlsSpec(3, KEY), []],
    ["a restart without the key", tlsSpec(), tlsSpec(3, restarted({})), []],
    ["a restart while both ports serve both protocols", tlsSpec(3, both), tlsSpec(3, restarted(both)), []],
  ])("%s", async (_, from, to, expected) => {
    const { preview } = await (await Scenario.settled(from)).once(to);
    const lines = preview.notes.join("\n").split("\n");
    expect(lines.filter((line) => line.includes("answers 503"))).toEqual(
      expected.map((each) => expect.stringMatching(each)),
    );
  });

  test("a new cluster", async () => {
    const { preview } = await new Scenario(tlsSpec(3, KEY)).once(tlsSpec(3, KEY));
    expect(preview.notes.join("\n")).toMatch(ADVICE);
  });

  test("the advice to move HTTP clients excepts those that do not retry", async () => {
    const { preview } = await (await Scenario.settled(tlsSpec())).once(tlsSpec(3, KEY));
    expect(preview.notes).toContainEqual(expect.stringMatching(/stops serving HTTP.*leave etcd:settings.httpPort out/));
  });
});
