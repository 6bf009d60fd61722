import { identity } from "../../../components/providers/identity";
import { issuerSecret } from "../../../components/providers/issuer-secret";
import { Command } from "../../../components/providers/session";
import { changedByAdmission, noteFailedWrites } from "../../../components/resources/admitted";
import { stateIfReadable } from "../../../components/resources/own-state";
import { recordedObjects } from "../../../components/resources/recorded-objects";
import { parseIssuer, parseSpec } from "../../../config";
import { Failure } from "../../../engine/ports";
import { objectKey, objectsOf, renderOwnedIssuer } from "../../../manifests";

jest.mock("../../../components/resources/own-state", () => ({ stateIfReadable: jest.fn() }));

const { spec } = parseSpec({});
const { name, namespace, workload } = spec;
const issuer = parseIssuer("shop", { namespace: "etcd" }).spec;
const URN = "urn:etcd:index:EtcdCluster$kubernetes::object";
const CLUSTER = { ownerId: "id", place: { name, namespace, workload }, coming: spec };

let uids = 0;

function portsWith(kube) {
  const defaults = {
    get: async () => undefined,
    list: async () => [],
    workload: async () => undefined,
    serves: async () => true,
    missingPermissions: async () => [],
    issuer: async () => undefined,
  };
  return { kube: { ...defaults, ...kube }, server: "https://kubernetes", report: { warn: jest.fn(), plan() {} } };
}

const check = (provider, ports, olds, news) =>
  provider.check(ports, olds, { ...olds, ...news, dryRun: true }, new Command().sessionOf({}));

describe.each([
  ["a cluster", identity, objectsOf(spec), CLUSTER],
  ["an issuer", issuerSecret, renderOwnedIssuer(issuer), { issuer, namespace, secretName: "shop-ca-1" }],
])("an object of %s that has another value than Pulumi has sent", (_, provider, objects, inputs) => {
  const object = objects.find(({ kind }) => ["Service", "Certificate"].includes(kind));
  const withValue = (value) => ({ ...object, spec: { ...object.spec, value } });

  /** The fields that Pulumi ignores, and whether the first resource is updated. `admit` answers the dry run. */
  async function outcome(stored, admit, { liveUid, value = "new" } = {}) {
    const metadata = { ...object.metadata, uid: `uid-${uids++}` };
    const outputs = { ...withValue(stored), metadata, __inputs: withValue(value) };
    stateIfReadable.mockResolvedValue({ [URN]: { type: "kubernetes:any", outputs } });
    const live = objects.map((each) => ({ ...each, metadata: { ...each.metadata, uid: liveUid ?? metadata.uid } }));
    const ports = portsWith({
      get: async (_, kind, __, name) => live.find((each) => objectKey(each) === `${kind} ${name}`),
      apply: async (sent, { dryRun }) => (dryRun ? withValue(admit(sent.spec.value)) : undefined),
    });
    const recorded = await recordedObjects();
    const found = await check(provider, ports, inputs, { recorded: { ...recorded, uids: [live[0].metadata.uid] } });
    noteFailedWrites(found.failedWrites);
    const news = { ...inputs, ...found };
    const hasDiff = provider.diff({ ...news, failedWrites: undefined }, news);
    // The output stays in the state, and must not cause a change in the next preview.
    expect(provider.diff(news, { ...news, failedWrites: undefined })).toBe(false);
    return [await changedByAdmission(URN, withValue(value), []), hasDiff];
  }
  const mirror = (value) => `mirror/${value}`;
  const deny = () => {
    throw new Failure("invalid", "denied");
  };

  test.each([
    ["the write has failed", "old", (value) => value],
    ["the write has failed, and admission changes the same field", "mirror/old", mirror],
    ["the write still fails", "old", deny],
  ])("is written again if %s", async (_, stored, admit) => {
    expect(await outcome(stored, admit)).toEqual([[], true]);
  });

  test("shows no change if admission has set that value", async () => {
    expect(await outcome("mirror/new", mirror)).toEqual([["spec.value"], false]);
  });

  const [ours, removed] = [{ name: "ours" }, { name: "removed" }];
  const stamp = (value, name = "stamp") => ({ name, value });

  test("shows no change if another tool has put items before ours, and has changed them since", async () => {
    const admit = (items) => [stamp("1", "second"), stamp("2"), ...items];
    expect(await outcome([stamp("1"), ours], admit, { value: [ours] })).toEqual([["spec.value[0].name"], false]);
  });

  test.each([
    ["remove an item", [ours]],
    ["change the order", [ours, removed]],
  ])("is written again if the write was to %s", async (_, value) => {
    expect(await outcome([removed, ours], (items) => items, { value })).toEqual([[], true]);
  });

  test("is not judged by its namesake in another Kubernetes cluster", async () => {
    expect(await outcome("mirror/new", (value) => value, { liveUid: "other" })).toEqual([["spec.value"], false]);
  });
});

test.each([
  ["has the workload", [`StatefulSet ${namespace}/${name}`], 1],
  ["is that of a refused first install", [], 0],
])("a missing workload, if the state %s, causes so many questions about the context", async (_, names, count) => {
  const ports = portsWith({});
  await check(identity, ports, CLUSTER, { recorded: { names, uids: [] } });
  expect(ports.report.warn.mock.calls.filter(([line]) => line.includes("right context"))).toHaveLength(count);
});
