import { createHash } from "node:crypto";
import { parseHosts } from "../../../../config";
import { installScript, smallCloudInit } from "../../../../manifests";
import { recordedStates } from "../recorded-state";
import { ROLLOUT, Stack, urnOf } from "./stack";

jest.mock("../../../../components/state/exported", () => ({ exportState: async () => undefined }));

/** A stack with the state of a release, whose secrets the recording has removed. */
function recorded(release: string) {
  const { config, resources } = new Map(recordedStates()).get(`${release}/hosts.json`)!;
  const stack = new Stack();
  for (const { urn, type, outputs } of resources) if (type.includes(":dynamic/")) stack.state[urn] = { type, outputs };
  const last = stack.state[urnOf(ROLLOUT)]!.outputs;
  const leaf = { certificate: last.__ca, key: "key\n".repeat(400) };
  last.__leaves = { server: leaf, peer: leaf, client: leaf };
  // Everything but the hosts changes in the same update.
  return { stack, last, args: { hosts: config["shop:hosts"], settings: { quota: "4Gi" } } };
}

const digestOf = ({ installScripts, cloudInits }): string =>
  createHash("sha256")
    .update(installScripts["etcd-1"] + cloudInits["etcd-1"])
    .digest("hex")
    .slice(0, 16);

// The code of each release has rendered these from the recorded config.
test.each([
  ["cb9b8f1", "bbd6aa76a7418dbe"],
  ["608230b1", "9a54ab2e20315b35"],
  ["691e4637", "d98288465627a9f2"],
  ["0.3.0", "5d654feaa9f94a44"],
  ["0.4.0", "b1cfcadef4fe1b6e"],
  ["0.5.0", "c81ccd511bab904a"],
  ["0.6.0", "50d9cbd12fd30fe4"],
  ["0.7.0", "55fb24575dd0c0d1"],
])("machines keep the user data of %s", async (release, digest) => {
  const { stack, args } = recorded(release);
  const untargeted = await stack.run(args, { skips: /./ });
  expect([digestOf(untargeted), untargeted.dependencies]).toEqual([digest, []]);
  expect(digestOf(await stack.run(args, { preview: true }))).toBe(digest);
  expect(digestOf(await stack.run(args))).toBe(digest);
  expect(digestOf(await stack.run(args))).toBe(digest);
});

test("it has the program's version and user, and not those that the provider has kept", async () => {
  const [usual, adopted] = [recorded("0.7.0"), recorded("0.7.0")];
  const { __spec: spec } = adopted.last;
  Object.assign(adopted.last, { __keptUser: "own", __spec: { ...spec, hosts: { ...spec.hosts, user: "own" } } });
  for (const { last } of [usual, adopted]) last.__spec.settings.corruptionCheck = { initial: true };
  adopted.last.__spec.version = "3.5.21";
  expect(await adopted.stack.run(adopted.args)).toEqual(await usual.stack.run(usual.args));
});

describe.each([
  ["as it is", (text: string) => text],
  ["extended, in base64", (text: string) => Buffer.from(`${text}packages: [jq]\n`).toString("base64")],
])("user data that a failed update gave to a machine %s", (_, wrap) => {
  test.each([
    ["a later update", false],
    ["the first update", true],
  ])("stays after %s", async (_, isFirst) => {
    const { stack, last, args } = recorded("0.7.0");
    const { spec } = parseHosts({ hosts: args.hosts, tls: {} });
    const scriptOf = (owner: string) => installScript(spec, 1, { ca: last.__ca, leaves: last.__leaves }, owner);
    const [own, foreign] = [scriptOf(last.__owner), scriptOf("another/stack id")];
    stack.state.foreign = { type: "cloud:index:Server", outputs: { userData: wrap(smallCloudInit(foreign)) } };
    stack.state.machine = { type: "cloud:index:Server", outputs: { userData: wrap(smallCloudInit(own)) } };
    stack.state.command = { type: "command:remote:Command", outputs: { stdin: wrap(own) } };
    if (isFirst) delete stack.state[urnOf(ROLLOUT)];
    const { cloudInits, installScripts } = await stack.run(args);
    expect([cloudInits!["etcd-1"], installScripts!["etcd-1"]]).toEqual([smallCloudInit(own), own]);
    expect(installScripts!["etcd-0"]).toContain("Installs the etcd member etcd-0");
  });
});

test.each([
  ["0.4.0", ["enable --no-reload", "daemon-reload", "restart --no-block"]],
  ["0.3.0", ["daemon-reload", "enable", "restart --no-block"]],
])("the script of a single host from %s keeps its order of commands", async (release, order) => {
  const { stack, last, args } = recorded(release);
  const { hosts } = last.__spec;
  last.__spec = { ...last.__spec, replicas: 1, hosts: { ...hosts, members: hosts.members.slice(0, 1) } };
  const { installScripts } = await stack.run(args);
  expect(installScripts!["etcd-0"]!.match(/(?<=^systemctl )\S+( --\S+)?/gm)).toEqual(order);
});
