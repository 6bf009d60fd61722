import { X509Certificate } from "node:crypto";
import { memoized } from "./world/memoized";
import { Authority } from "./world/pki";

function counting() {
  let calls = 0;
  return memoized({ count: (..._: unknown[]) => calls++ }, ["count"]).count;
}

test("different arguments never share a result, and equal ones do", () => {
  const pems = ["a", "b"].map((name) => Authority.root(name).certificate);
  const calls = () => [
    [],
    [undefined],
    [1],
    ["1"],
    ["a", 1],
    [{ a: 1 }],
    [{}, "a", 1],
    [{ a: { b: 1 } }],
    [{ a: {}, b: 1 }],
    ...pems.map((pem) => [new X509Certificate(pem)]),
  ];
  const count = counting();
  const results = () => calls().map((args) => count(...args));
  expect(results()).toEqual([...calls().keys()]);
  expect(results()).toEqual([...calls().keys()]);
});

test("an object that has changed is another argument", () => {
  const count = counting();
  const spec = { tls: { generation: 1 } };
  count(spec);
  spec.tls.generation = 2;
  expect(count(spec)).toBe(1);
});
