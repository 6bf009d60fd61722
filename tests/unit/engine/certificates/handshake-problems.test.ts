import { connectionProblems } from "../../../../engine/certificates/connectable";
import { authority } from "../../../simulation/world/leaves";

const [old, next] = ["a", "b"].map((name) => authority(name).certificate);
const change = { casPath: "etcd:tls.trustedCAs", finalCas: next, leaves: {} };
const material = { certificate: old, key: "" };

test.each(["client", "server"])("a refused %s certificate is reported under the only key that is known", async (of) => {
  const tls = { tryHandshake: async () => ({ of, why: "too weak" }) };
  const leaves = { client: { path: "etcd:tls.secrets.client", material } };
  expect(await connectionProblems(tls, { ...change, leaves })).toMatchObject([
    { path: "etcd:tls.secrets.client", fix: expect.stringContaining(`-purpose ssl${of}`) },
  ]);
});

test("a CA that breaks the present server certificate is refused, unless that was broken before", async () => {
  const live = { bundle: old, server: async () => material };
  const fault = { of: "server", why: "unknown issuer" };
  const breaks = { tryHandshake: async (_, { caBundle }) => (caBundle === old ? undefined : fault) };
  expect(await connectionProblems(breaks, { ...change, live })).toMatchObject([{ path: change.casPath }]);
  expect(await connectionProblems({ tryHandshake: async () => fault }, { ...change, live })).toEqual([]);
});
