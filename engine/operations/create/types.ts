import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import type { Volume } from "../../data";
import type { LiveWorkload } from "../../ports";

/** What is left of a cluster that never formed, if the config has changed since. See docs/adr/0030. */
export interface Attempt {
  /** Has the name and namespace of the attempt. */
  cluster: KubeCluster;
  workload?: LiveWorkload | undefined;
  /** The PVCs to recreate. */
  discarded: Volume[];
  /** Whether an immutable field of the workload changes, so that Pulumi must replace it. */
  isReplaced: boolean;
  /** Present if the data was to come from a restore or migration. */
  seed?: Seed;
}

/** What a seeded attempt leaves behind besides the members' PVCs. */
export interface Seed {
  /** The PVCs of test restores; absent in a migration. */
  trials?: KubeObject[];
  /** The first new member, as listed by the old cluster. */
  learner?: { id: string; name: string } | undefined;
}
