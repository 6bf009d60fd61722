import { createHash } from "node:crypto";
import { identity } from "../../../components/providers/identity";
import { Command } from "../../../components/providers/session";
import { parseHosts } from "../../../config";
import { installScript } from "../../../manifests";

test("only a new stack gets install scripts with a roll call by itself", async () => {
  const check = (olds) => identity.check(undefined, olds, { stack: "org/project/stack" }, new Command().sessionOf({}));
  const first = await check({});
  expect(first.rollCall).toBe(true);
  expect(await check(first)).toEqual(first);
  const earlier = { ownerId: "of an earlier release" };
  const taken = await check(earlier);
  expect(taken.rollCall).toBe(false);
  expect(identity.diff(earlier, taken)).toBe(true);
  expect(await check(taken)).toEqual(taken);
});

test("without a roll call, a script is the user data that machines have stored", () => {
  const hosts = [0, 1, 2].map((i) => ({ name: `etcd-${i}`, address: `10.0.0.1${i}` }));
  const script = installScript(parseHosts({ hosts }).spec, 1, undefined, "org/project/stack id", false);
  expect(createHash("sha256").update(script).digest("hex")).toBe(
    "652dc55f82741b720c5d0d8a62d715c47b0238b2481341a4de9376c390317189",
  );
});
