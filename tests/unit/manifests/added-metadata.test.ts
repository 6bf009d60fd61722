import { changeLines, classify, type EtcdSpec, parseSpec } from "../../../config";
import { certificatesOn } from "../../../engine/cluster/secrets";
import type { KubePort } from "../../../engine/ports";
import { type KubeObject, renderCertificates, renderTrustBundle } from "../../../manifests";
import { authority } from "../../simulation/world/leaves";

const ADDED = { labels: { team: "shop" }, annotations: { "example.org/copy-to": "shop" } };
const CA = authority("a").certificate;

function specOf(added: object): EtcdSpec {
  return parseSpec({ tls: { issuer: {}, clients: [{ name: "orders", ...added }], trustBundle: added } }).spec;
}

test("only the application's Certificate passes them to its Secret", () => {
  const marked = renderCertificates(specOf(ADDED)).filter((each) => JSON.stringify(each).includes("shop"));
  expect(marked).toMatchObject([{ spec: { secretName: "etcd-client-orders-cert", secretTemplate: ADDED } }]);
});

test("the trust bundle gets them from a manager of their own, and its copy does not", async () => {
  const apply = jest.fn(async (object: KubeObject) => object);
  const spec = specOf(ADDED);
  await certificatesOn({ apply } as unknown as KubePort).writeBundle(spec, renderTrustBundle(spec, CA));
  expect(apply.mock.calls.filter((call) => JSON.stringify(call).includes("shop"))).toMatchObject([
    [{ metadata: { name: "etcd-trust-bundle", ...ADDED } }, { fieldManager: "pulumi-etcd-metadata" }],
  ]);
});

test.each([
  [{}, ADDED],
  [ADDED, {}],
])("the change from %j is shown, but is no operation", (before, after) => {
  const [from, to] = [specOf(before), specOf(after)];
  expect(classify(from, to)).toMatchObject({ kind: "none", aliases: [] });
  expect(changeLines(from, to).join()).toMatch(/tls\.clients\[orders\]\.labels\.team.*tls\.trustBundle\.labels\.team/);
});

test.each([
  ["labels", "app.kubernetes.io/component", /is set by/],
  ["labels", "pulumi-etcd/probe-of", /is reserved/],
  ["annotations", "pulumi-etcd/instance", /is reserved/],
  ["annotations", "cert-manager.io/issuer-name", /is reserved/],
  ["annotations", "two words", /label or annotation name/],
])("%s cannot have %s", (field, key, rule) => {
  expect(() => specOf({ [field]: { [key]: "x" } })).toThrow(rule);
});
