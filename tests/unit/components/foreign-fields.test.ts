import { identity } from "../../../components/providers/identity";
import { issuerSecret } from "../../../components/providers/issuer-secret";
import { Command } from "../../../components/providers/session";
import { parseIssuer, parseSpec } from "../../../config";
import { objectKey, objectsOf, renderOwnedIssuer } from "../../../manifests";

const { spec } = parseSpec({ backup: { schedule: "@daily" } });
const issuer = parseIssuer("shop", { namespace: "etcd" }).spec;
const managedFields = [
  { manager: "kubectl-label", operation: "Update", fieldsV1: { "f:metadata": { "f:labels": { "f:team": {} } } } },
];

/** The objects whose field managers the check writes, if somebody has labelled all. */
async function written(provider, objects, inputs, dryRun) {
  const live = objects.map((each) => ({ ...each, metadata: { ...each.metadata, uid: "uid", managedFields } }));
  const kube = {
    get: async (_, kind, __, name) => live.find((each) => objectKey(each) === `${kind} ${name}`),
    list: async () => [],
    workload: async () => undefined,
    serves: async () => true,
    missingPermissions: async () => [],
    issuer: async () => undefined,
    setManagers: jest.fn(),
  };
  const ports = { kube, report: { warn() {}, plan() {} } };
  await provider.check(ports, inputs, { ...inputs, dryRun }, new Command().sessionOf({}));
  return kube.setManagers.mock.calls.map(([object]) => objectKey(object));
}

const { name, namespace, workload } = spec;

test.each([
  ["a cluster", identity, objectsOf(spec), { ownerId: "id", place: { name, namespace, workload }, coming: spec }],
  ["an issuer", issuerSecret, renderOwnedIssuer(issuer), { issuer, namespace, secretName: "shop-ca-1" }],
])(
  "an update of %s keeps what others have added, and a preview writes nothing",
  async (_, provider, objects, inputs) => {
    expect(await written(provider, objects, inputs, false)).toEqual(objects.map(objectKey));
    expect(await written(provider, objects, inputs, true)).toEqual([]);
  },
);
