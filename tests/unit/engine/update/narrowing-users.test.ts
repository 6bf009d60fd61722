import { certificateOf, type EtcdSpec } from "../../../../config";
import type { VisibleClient } from "../../../../engine/applications";
import { userCauses } from "../../../../engine/update/narrowing/users";
import { tlsSpec } from "../../../simulation/world/specs";

const orders = (access = "readwrite", prefix = "/orders/", name = "orders"): object => ({
  name,
  permissions: [{ access, prefix }],
});
const spec = (users: object[] | undefined, { enabled = true, commonName = "orders" } = {}): EtcdSpec =>
  tlsSpec(3, {
    tls: { issuerRef: { name: "ca-a" }, clients: [{ name: "orders", commonName }] },
    auth: { secretName: "root", enabled, users },
  });

/** Each change, and whether it hits a pod that mounts the certificate `orders`. */
function found(from: EtcdSpec, to: EtcdSpec, keepsUp = false): Promise<[string, boolean][]> {
  const client = { leaves: [certificateOf(to.tls, "client-orders")], secrets: [], keepsUp } as unknown as VisibleClient;
  return Promise.all(userCauses(from, to).map(async ({ change, hits }) => [change, await hits(client)]));
}

test.each<[string, EtcdSpec, EtcdSpec, boolean]>([
  ["starts requiring a user", spec([], { enabled: false }), spec([]), true],
  ["starts requiring a user", spec([], { enabled: false }), spec([orders()]), false],
  ["the user orders is deleted", spec([orders()]), spec([]), true],
  ['loses readwrite on "/orders/"', spec([orders()]), spec([orders("read")]), true],
  ['loses readwrite on "/orders/"', spec([orders()]), spec([orders("readwrite", "/orders/new/")]), true],
  ["no longer names the user orders", spec([orders()]), spec([orders()], { commonName: "ordres" }), true],
])("a change of users that narrows: %s", async (change, from, to, hits) => {
  expect(await found(from, to)).toEqual([[expect.stringContaining(change), hits]]);
});

test.each<[string, EtcdSpec, EtcdSpec]>([
  ["more permissions", spec([orders("read")]), spec([orders("readwrite", "/")])],
  ["a config without the list", spec([orders()]), spec(undefined)],
  ["users that etcd does not ask for", spec([orders()], { enabled: false }), spec([], { enabled: false })],
])("%s narrows nothing", async (_, from, to) => expect(await found(from, to)).toEqual([]));

test("a renamed user is lost only for pods that keep their old certificate", async () => {
  const [from, to] = [spec([orders()]), spec([orders("readwrite", "/orders/", "shop")], { commonName: "shop" })];
  expect(await found(from, to, true)).toEqual([["the user orders is deleted", false]]);
  expect(await found(from, to, false)).toEqual([["the user orders is deleted", true]]);
});
