import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { removed, surfaceOf } from "./surface";

const present = surfaceOf(join(__dirname, "../../.."));
const releases = readdirSync(__dirname).filter((name) => !/\.(ts|md)$/.test(name));

/** The command names what replaces each of these. */
const NEEDED_NO_LOCK = /^pulumi-etcd-synth: --(walk|old-ca|restore|stopped):/;

test.each(releases)("no export, argument, output, key or flag of %s is gone", (release) => {
  const released = JSON.parse(readFileSync(join(__dirname, release, "surface.json"), "utf8"));
  // cb9b8f1 has withdrawn the engine; docs/upgrading.md has the step.
  delete released["pulumi-etcd/rollout"];
  expect(removed(released, present).filter((each) => !NEEDED_NO_LOCK.test(each))).toEqual([]);
});
