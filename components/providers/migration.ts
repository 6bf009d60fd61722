import { type EtcdSpec, same } from "../../config";
import { abortMigration, Cluster, hasVoted } from "../../engine";
import { holder } from "./access";
import type { CommonInputs, Methods } from "./base";
import { deleteMarks, mark, readMarks } from "./migration-marks";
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
    const spec = last && (await wouldStray(ports, last, news.spec)) ? last : news.spec;
    return { spec, marked: (await readMarks(ports, spec))?.migration };
  },

  diff: (olds, news) => !same(olds.spec, news.spec) || olds.instance !== news.marked,

  apply: async (ports, olds, { spec }) => ({ instance: await mark(ports, spec, "migration", olds.instance) }),

  async delete(ports, { spec, instance }) {
    if ((await readMarks(ports, spec))?.migration !== instance) return;
    await abortMigration(ports, spec, holder);
    await deleteMarks(ports, spec);
  },
};

/**
 * Whether the new spec would lose track of members that have joined. `clusterDomain` matters only for the names in the
 * old members' certificates.
 */
async function wouldStray(ports: ProviderPorts, last: EtcdSpec, spec: EtcdSpec): Promise<boolean> {
  const isElsewhere = !same(placeOf(last), placeOf(spec));
  if (!isElsewhere && last.clusterDomain === spec.clusterDomain) return false;
  if (!(await ports.kube.workload(last))?.replicas) return false;
  return isElsewhere || (last.tls !== undefined && hasVoted(new Cluster(ports, last)));
}

function placeOf({ name, namespace, workload, migrate, tls }: EtcdSpec): unknown[] {
  return [name, namespace, workload.kind, migrate?.statefulSet, tls !== undefined];
}
