import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { transformSync } from "@swc/core";
import { toWire } from "../../../components/state/wire";

const ALWAYS = ["endpoints", "members", "trust", "conditions", "lastOperation"];
const WITH_TLS = ["clientSecretName", "caBundle", "trustHoldsUntil"];

// `require` would run the program only once.
const { code } = transformSync(readFileSync(join(__dirname, "../../../index.ts"), "utf8"), {
  jsc: { target: "es2022", parser: { syntax: "typescript" } },
  module: { type: "commonjs" },
});

test.each([
  [{}, ALWAYS],
  [
    { "etcd:tls": '{"issuerRef":{"name":"ca"}}', "etcd:backup": '{"schedule":"@daily"}' },
    [...ALWAYS, ...WITH_TLS, "lastBackup"],
  ],
])(
  "with %j, index.ts has the released outputs, and Pulumi warns of none before the first snapshot",
  async (config, names) => {
    const answers = toWire(Object.fromEntries([...ALWAYS, ...WITH_TLS, "trustRevision"].map((name) => [name, name])));
    const newResource = ({ name, inputs }) => ({ id: name, state: { ...inputs, ...answers } });
    await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "organization");
    pulumi.runtime.setAllConfig(config);
    const warn = jest.spyOn(require("@pulumi/pulumi/log"), "warn").mockClear();
    const outputs = await pulumi.runtime.runInPulumiStack(async () => {
      const program = { exports: {} };
      new Function("module", "exports", "require", code)(program, program.exports, require);
      return program.exports;
    });
    await pulumi.runtime.waitForRPCs();
    expect(warn.mock.calls).toEqual([]);
    expect(Object.keys(outputs).sort()).toEqual([...names].sort());
  },
  120_000,
);
