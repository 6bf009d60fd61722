import { changeLines, classify, parseSpec } from "../../../config";

const specOf = (client, tls = {}) =>
  parseSpec({ tls: { issuer: {}, clients: [{ name: "orders", ...client }], ...tls } }).spec;

test("workloads may be spelt as for kubectl", () => {
  const restart = ["deploy/web", "Deployment/web", "deployment.apps/api", "sts/queue", "daemonsets/agent"];
  expect(specOf({ restart }).tls.applications).toEqual([
    { alias: "client-orders", restart: ["deployment/web", "deployment/api", "statefulset/queue", "daemonset/agent"] },
  ]);
});

test.each(["web", "cronjob/web", "shop/deployment/web", "deployment/", "deployment/Web", "statefulset/etcd"])(
  "%s is refused with its path",
  (ref) => expect(() => specOf({ restart: [ref] })).toThrow("etcd:tls.clients[0].restart"),
);

test("empty and false values leave the spec as it was", () => {
  expect(specOf({ restart: [], reloads: false }, { pauseCAChange: false })).toEqual(specOf({}));
});

test.each([
  [{ restart: ["deploy/web"] }, {}, 'tls.clients[orders].restart: absent => ["deployment/web"]'],
  [{ reloads: true }, {}, "tls.clients[orders].reloads: absent => true"],
  [{}, { pauseCAChange: true }, "tls.pauseCAChange: absent => true"],
])("%j and %j reissue nothing, and go together with a rotation", (client, tls, line) => {
  expect(classify(specOf({}), specOf(client, tls)).kind).toBe("none");
  expect(changeLines(specOf({}), specOf(client, tls))).toEqual([line]);
  expect(classify(specOf({}), specOf(client, { ...tls, rotate: "1" })).kind).toBe("rotate");
});
