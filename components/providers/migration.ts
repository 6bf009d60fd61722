import { type EtcdSpec, same } from "../../config";
import { migration as engine } from "../../engine/driver";
import { holder } from "./access";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

interface MigrationInputs extends CommonInputs {
  spec: EtcdSpec;
  /** Set by `check`: the instance recorded in the cluster (see `Marks`). */
  marked?: string;
  instance?: string;
}

/** This resource enters the state before the first member joins, and is deleted before the Services and certificates. */
export const migration: Methods<MigrationInputs, ProviderPorts> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, { spec: last }, news) {
    // Rollout refuses such a change, but only later. Keep the old spec, so that members that have joined can be found.
    const spec = last && (await engine.wouldStray(ports, last, news.spec)) ? last : news.spec;
    return { spec, marked: (await engine.readMarks(ports, spec))?.migration };
  },

  diff: (olds, news) => !same(olds.spec, news.spec) || olds.instance !== news.marked,

  apply: async (ports, olds, { spec }) => ({ instance: await engine.mark(ports, spec, "migration", olds.instance) }),

  async delete(ports, { spec, instance }) {
    if ((await engine.readMarks(ports, spec))?.migration !== instance) return;
    await engine.abort(ports, spec, holder);
    await engine.deleteMarks(ports, spec);
  },
};
