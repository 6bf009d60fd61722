import { provider } from "../../../components/providers/base";
import { log } from "../../../components/providers/engine-log";
import { toWire } from "../../../components/state/wire";
import { ConfigError, problem } from "../../../config";

const refuse = (): Promise<never> =>
  Promise.reject(new ConfigError([problem("protect", true, "is set", "Set etcd:protect to false")]));

test("a provider's failures and messages have the project's prefix, also in a destroy, which checks nothing", async () => {
  const resource = provider(() => ({}), { id: () => "id", diff: () => false, check: refuse, delete: refuse });
  const state = toWire({ resourceUrn: "urn:pulumi:dev::shop::a:b:C::db", keyPrefix: "shop" });
  const message = "shop:protect = true: is set. Set shop:protect to false";
  await expect(resource.delete("id", state)).rejects.toThrow(message);
  expect((await resource.check({}, state)).failures).toEqual([{ property: "", reason: message }]);
  const printed = jest.spyOn(console, "error").mockImplementation(() => {});
  log({ urn: "db", message: "set `etcd:tls.rotate`", severity: "info", ephemeral: false });
  expect(printed).toHaveBeenLastCalledWith("db: set `shop:tls.rotate`");
});
