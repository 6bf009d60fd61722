import { readFileSync } from "node:fs";
import { join } from "node:path";
import { earlierRenderings } from "../../../commands/update/earlier-configs";
import { firstWorkload } from "../../../construct/objects";
import { TEMPLATE_HASH } from "../../../manifests";

/** Configs, each with the hash of the pod template that 0.7.0 rendered for it without a lock file. */
const recorded = JSON.parse(readFileSync(join(__dirname, "0.7.0/unlocked.json"), "utf8"));

function recognized(config, template) {
  const source = { lock: "", config: { ...config, version: "3.7.3" }, validate: false };
  const hashOf = (first) => firstWorkload(first).spec.template.metadata.annotations[TEMPLATE_HASH];
  return earlierRenderings(source).find((first) => hashOf(first) === template)?.spec;
}

test.each(recorded)("--write-lock recognizes the members of $config", ({ config, template }) => {
  const { ca, ...tls } = config.tls ?? {};
  const edited = ca ? { ...config, tls: { ...tls, issuer: {} } } : config;
  const spec = recognized(edited, template);
  expect([spec?.version, Boolean(spec?.tls?.ca)]).toEqual(["3.7.3", Boolean(ca)]);
  expect(recognized({ ...edited, resources: { requests: { cpu: "7" } } }, template)).toBeUndefined();
});

test("members that do not compact are not recorded with the retention that the user has set since", () => {
  const [{ template }] = recorded;
  const spec = recognized({ settings: { autoCompaction: { retention: "1h" } } }, template);
  expect([spec.version, spec.settings?.autoCompaction]).toEqual(["3.7.3", undefined]);
});
