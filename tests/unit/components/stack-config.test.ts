import * as pulumi from "@pulumi/pulumi";
import { readStackConfig } from "../../../components";

beforeAll(() =>
  pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) }, "etcd", "dev"),
);

const WANTED = { "etcd:replicas": "3", "etcd:tls": '{"issuerRef":{"name":"ca"}}', "kubernetes:context": "dev" };

test("reads only the project's config, and parses objects", () => {
  pulumi.runtime.setAllConfig(WANTED);
  expect(readStackConfig()).toEqual({ replicas: "3", tls: { issuerRef: { name: "ca" } } });
});

test("refuses a secret value by its key, without the value", () => {
  pulumi.runtime.setAllConfig({ ...WANTED, "etcd:extraEnv": '[{"name":"A","value":"s3cret"}]' }, [
    "etcd:extraEnv",
    "kubernetes:context",
  ]);
  expect(() => readStackConfig()).toThrow(pulumi.RunError);
  expect(() => readStackConfig()).toThrow(/^etcd:extraEnv = \[secret\]: must not be a secret/);
  expect(() => readStackConfig()).not.toThrow(/s3cret|kubernetes:context/);
});
