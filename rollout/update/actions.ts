import type { EtcdSpec } from "../../config";
import type { Claim } from "../checks";
import type { Observation } from "../cluster";
import type { MaintenancePlan } from "../maintenance";
import type { Finding, RenewalPhase, Repair } from "../repair";
import type { RequestKind } from "../requests";
import type { SizePlan } from "../size";
import type { Plan, Rendering, VersionStep } from "../walk";
import type { Trust } from "../x509";
import type { LastLeaves } from "./last-leaves";
import type { Review } from "./requests";

/**
 * The update that the user requested, and the stack that owns the cluster. Two programs must not change one cluster.
 */
export interface UpdateRequest extends Claim {
  spec: EtcdSpec;
  /**
   * The cluster's own CA, PEM. Absent with other certificate sources, and in a preview as long as it does not exist.
   */
  ca?: string;
  /** Only in a preview: whether the update creates a new key for the cluster's own CA. */
  createsCaKey?: boolean;
  /** Only in a preview: the last config that the first half knows. After a lost state, the second may know none yet. */
  previousOfFirstHalf?: EtcdSpec | undefined;
  /**
   * Name of the process that carries out the update, such as host and process ID. Only one holder at a time may update
   * a cluster. Absent: no other update is possible, so there is no Lease.
   */
  holder?: string;
}

/** The cluster between two actions. */
export interface State {
  /** Its `cluster` restarts members with the etcd release that they run; only the last walk changes the release. */
  observation: Observation;
  /** What the trust bundle holds, or held before somebody deleted it; absent if there is none. */
  bundle?: Trust | undefined;
  /** Whether members need the trust bundle, but it does not exist. */
  lacksBundle?: boolean;
}

/**
 * Everything that an update does to a cluster. `order.ts` says in which order. A preview rehearses the actions
 * (`Rehearsal`), `pulumi up` carries them out (`Execution`); both tell each step in the same words.
 */
export interface Actions {
  readonly request: UpdateRequest;
  /** The spec of the last update; absent if the cluster is new. */
  readonly previous: EtcdSpec | undefined;

  /** The cluster as it is now. In a rehearsal: as the actions so far will leave it. */
  look(): Promise<State>;

  /** Decides which one-time requests are due, and records those that are declined. */
  reviewRequests(kinds: readonly RequestKind[]): Promise<Review>;
  /** Replaces the data of the cluster by that of a snapshot, if the config asks for it. */
  restoreData(): Promise<void>;
  /** Lets the first member join the etcd of another StatefulSet, if the config asks for it. */
  joinOld(): Promise<void>;
  /** Removes the members of that StatefulSet, if the config asks for it. */
  removeOld(): Promise<void>;
  /** Deletes the throwaway certificates that a killed update left behind. */
  deleteProbes(): Promise<void>;
  /** Replaces the member that the config names, because its data is lost. */
  replaceMember(): Promise<void>;
  /** Finds the CAs of a spec's certificates. Undefined if a preview cannot know them. */
  learnCas(spec: EtcdSpec): Promise<Trust | undefined>;
  /** Replaces expired leaf certificates in Secrets that members mount and nobody renews. */
  renewMounts(when: RenewalPhase): Promise<void>;
  /**
   * Looks for members that do not trust the certificates in their own Secrets. `wanted`: the CAs of the certificates to
   * come.
   */
  findRepair(wanted: Trust | undefined): Promise<Finding>;
  /** Restarts these members onto the trust bundle, without the gate, which could not open. */
  repair(repair: Repair): Promise<void>;
  /** Writes the trust bundle. */
  writeBundle(bundle: Trust): Promise<void>;
  /**
   * Puts the certificates that members serve now under the Secret names of the spec, so that a walk can mount these.
   */
  writePlaceholders(): Promise<void>;

  /**
   * Restores and reissues Certificates if the spec or their state asks for it. Returns whether any leaf certificate is
   * new.
   */
  syncLeaves(settled: Trust | undefined): Promise<boolean>;
  /** Reissues the leaf certificates for members that lose TLS but cannot use their present ones. */
  issueLastLeaves(last: LastLeaves, settled: Trust | undefined): Promise<void>;
  /**
   * Makes what the first members need before there is a workload. A cluster whose data comes from elsewhere gets its
   * workload, too, without members.
   */
  prepareFirst(settled: Trust | undefined): Promise<void>;
  /** Whether every member serves the certificates that are in its Secrets. */
  isServing(): Promise<boolean>;
  /** Waits until every member serves the certificates that are in its Secrets. */
  awaitServing(): Promise<void>;

  /** Moves members whose volumes have another StorageClass than the spec to new volumes, one at a time. */
  moveVolumes(): Promise<void>;
  /** Grows volumes that are smaller than the spec asks. No member restarts. */
  growVolumes(): Promise<void>;
  /** Compacts the history and defragments the members, one at a time. */
  maintain(plan: MaintenancePlan): Promise<void>;
  /** Takes a snapshot of the data, unless this update has one already. */
  takeSnapshot(): Promise<void>;
  /** Restarts the members by the plan. `final`: its last template is the one that Pulumi applies as well. */
  walk(plan: Plan, rendering: Rendering, final?: boolean): Promise<void>;
  /**
   * Prepares the cluster for another etcd version, before the first member runs it. Returns the steps that are left for
   * afterwards.
   */
  prepareVersion(plan: Plan): Promise<VersionStep[]>;
  /** Does the steps that are left, and waits until the cluster speaks the new version. */
  settleVersion(left: VersionStep[]): Promise<void>;
  /** Adds and removes members, one at a time, until there are as many as the spec has. */
  resize(plan: SizePlan, rendering: Rendering): Promise<void>;
}
