import type { EtcdSpec } from "../../../config";
import { wrap, wrapWarning } from "../../../config";
import { summarizePlan, summaryLines } from "../../../engine/driver/plan";
import { displayText } from "../../../engine/plan";
import { plainSpec, Scenario, tlsSpec } from "../../simulation/world";
import { up } from "../../simulation/world/program";

const tls = (more: object = {}, others: object = {}): EtcdSpec =>
  tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, ...more }, ...others });
const OTHER_ISSUER = { issuerRef: { name: "ca-b", kind: "Issuer" } };
const SERVER = {
  alias: "server",
  dnsNames: ["etcd.example.org"],
  duration: "720h",
  privateKey: { algorithm: "ECDSA" },
};

/** The preview as Pulumi prints it. The update must do what it says. */
async function printed(from: EtcdSpec, to: EtcdSpec, prepare?: (scenario: Scenario) => unknown): Promise<string> {
  const scenario = await Scenario.settled(from);
  await prepare?.(scenario);
  const { preview, recorded } = await scenario.faults.run((ports) => up(ports, to, scenario.state));
  const { notes, warnings } = preview;
  expect(recorded).toEqual(preview.planned);
  const text = notes.map((line) => (warnings.includes(line) ? `warning: ${wrapWarning(line)}` : wrap(line))).join("\n");
  expect(text).not.toMatch(/.{97}|\b(bridge|widen|settle|pass|passes|walk|template|grow)\b/);
  return text;
}

test.each<[string, EtcdSpec, EtcdSpec]>([
  ["adding TLS", plainSpec(3), tls()],
  ["removing TLS", tls(), plainSpec(3)],
  ["another issuer", tls(), tls(OTHER_ISSUER)],
  ["another certificate spec", tls(), tls({ certificates: [SERVER] })],
  ["a rotation", tls(), tls({ rotate: "1" })],
])("the preview of %s", async (_, from, to) => expect(await printed(from, to)).toMatchSnapshot());

test.each<[string, EtcdSpec, EtcdSpec]>([
  ["1 of 1: members accept only TLS\n    db-0\n", plainSpec(1), tlsSpec(1)],
  ["only TLS from peers, and both plaintext and TLS", tls(), tls({ client: { alsoPlaintext: true } })],
  ["1 of 1: apply the change of tls.minVersion\n", tls(), tls({ minVersion: "TLS1.3" })],
  ["clients without TLS 1.3 may lose access", tls(), tls({ minVersion: "TLS1.3" })],
  ["the change of tls.rotate\n", tls({ restartPolicy: "Always" }), tls({ restartPolicy: "Always", rotate: "1" })],
  ["2 of 2: members stop trusting the old CA\n", tls(), tls(OTHER_ISSUER, { rollout: { restart: "1" } })],
  ["clients can no longer connect to etcd.example.org\n", tls({ certificates: [SERVER] }), tls()],
  ["clients must load both CAs", tls(), tls({ ...OTHER_ISSUER, pauseCAChange: true })],
  ['rollout.lockTimeout: absent => "60s"', tls(), tls({}, { rollout: { lockTimeout: "1m" } })],
  [displayText({ during: "scale-up", kind: "add", member: "db-3" }), plainSpec(3), plainSpec(5)],
])("a preview says %j", async (part, from, to) => expect(await printed(from, to)).toContain(part));

test("an edited image is the purpose of the restart that reverts it", async () => {
  const text = await printed(tls(), tls(), ({ world }) => {
    world.people.editImage("example.org/etcd", "edited");
    world.timeline.advance(10_000);
    for (const pod of [...world.pods]) world.deletePod(pod);
    world.timeline.advance(60_000);
  });
  expect(text).toMatch(/Rolling restart 1 of 1: members run the image \S+\s+instead\s+of\s+example.org/);
});

test("a preview does not say that the leader is restarted last if it is not restarted", async () => {
  const text = await printed(tls(), tls(), ({ world }) => {
    world.people.editImage("example.org/etcd", "edited");
    world.timeline.advance(10_000);
    world.deletePod(world.pods[2]);
    world.timeline.advance(60_000);
  });
  expect(text).toContain("\n    db-2\n");
  expect(text).not.toContain("restarted last");
});

test("a command in backticks stays on one line, unless it is longer than that", () => {
  const start = "x".repeat(75);
  expect(wrapWarning(`${start} run \`pulumi up --yes\`.`)).toBe(`${start} run\n    \`pulumi up --yes\`.`);
  expect(wrap(`\`${start} ${start}\``)).toBe(`\`${start}\n    ${start}\``);
});

test.each([
  [{}, { annotations: { team: "orders" } }, false],
  [{}, { labels: { team: "orders" } }, false],
  [{ type: "LoadBalancer", allowInsecure: true }, { labels: { team: "orders" } }, false],
  [{ type: "LoadBalancer", allowInsecure: true }, { annotations: { team: "orders" } }, false],
  [
    { type: "LoadBalancer", allowInsecure: true },
    { annotations: { "networking.gke.io/load-balancer-type": "Internal" } },
    true,
  ],
  [{}, { type: "NodePort", allowInsecure: true }, true],
])("a Service with %j that gains or loses %j asks for a check of the clients: %s", (service, edit, asks) => {
  const specs = [tls({}, { service }), tls({}, { service: { ...service, ...edit } })];
  for (const [old, next] of [specs, specs.toReversed()]) {
    const page = summaryLines(summarizePlan({ steps: [], notes: [] }, old, next), old, next).join("\n");
    expect(page.includes("check that your clients")).toBe(asks);
  }
});
