import { identity } from "../../../components/providers/identity";
import { Command } from "../../../components/providers/session";

test("a stack remembers whether its first install scripts had a roll call", async () => {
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
