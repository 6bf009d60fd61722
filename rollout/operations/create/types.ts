import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import type { Volume } from "../../data";
import type { LiveWorkload } from "../../ports";

/** What is left of a cluster that has never formed, if the config asks for something else now. See docs/adr/0030. */
export interface Attempt {
  /** With the name and namespace that it had. */
  cluster: KubeCluster;
  workload?: LiveWorkload | undefined;
  /** The claims that are made again. */
  discarded: Volume[];
  /** Whether the workload differs in what Kubernetes cannot change, so that Pulumi must replace it. */
  isReplaced: boolean;
  /** Present if its data was to come from elsewhere. */
  seed?: Seed;
}

/** What a seeded attempt has besides the members' claims. */
export interface Seed {
  /** The claims of a restore's trial; absent in a migration. */
  trials?: KubeObject[];
  /** The first member, as the old etcd lists it. */
  learner?: { id: string; name: string } | undefined;
}
