import { provider } from "../../../components/providers/base";
import { toWire } from "../../../components/state/wire";
import { ConfigError, keyName, problem } from "../../../config";

const refuse = async () => {
  throw new ConfigError([problem("image", "my etcd:stable", "is not (etcd:edge)", `Set ${keyName("protect")}`)]);
};

test("a provider's failures have the project's prefix before keys alone, also in a destroy, which checks nothing", async () => {
  const resource = provider(() => ({}), { id: () => "id", diff: () => false, check: refuse, delete: refuse });
  const state = toWire({ resourceUrn: "urn:pulumi:dev::shop::a:b:C::db", keyPrefix: "shop" });
  const message = 'shop:image = "my etcd:stable": is not (etcd:edge). Set shop:protect';
  await expect(resource.delete("id", state)).rejects.toThrow(message);
  expect((await resource.check({}, state)).failures).toEqual([{ property: "", reason: message }]);
});
