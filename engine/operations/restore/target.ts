import type { CodedProblem, EtcdSpec, RuleAndFix } from "../../../config";
import type { StoppedVolume, TrialSource } from "../../../manifests";
import type { Cluster, Observation } from "../../cluster";
import type { LivePod, MemberAddress, PodAddress, Ports, ProgramExit, PublicStatus } from "../../ports";
import type { Restore, Staged } from "../../requests";

/** A member whose volume may still have data of the cluster. */
export interface Survivor extends StoppedVolume {
  /** Absent if its process does not answer. Then only a test restore can show what data it has. */
  publicStatus?: PublicStatus | undefined;
  /** Whether the CORRUPT alarm names this member. */
  isCorrupt: boolean;
}

/** A test restore: an etcd that runs on a copy of the data, and authenticates the update as root. */
export interface Trial {
  address: MemberAddress;
  /** The revision before any adjustments. */
  revision: bigint;
  /** Absent on Kubernetes. */
  host?: string;
}

/** The etcd of a test restore or a reader. With a uid, calls to it share a connection. */
export type Process = Pick<PodAddress, "pod" | "uid">;

export type Saved = { saved: string } & Pick<Restore, "savedIn">;

export interface TrialTask {
  from: TrialSource;
  /** The empty PVC that stores the result. */
  into?: string;
}

/**
 * The platform of a restore: volumes and Jobs on Kubernetes, or directories on hosts. Both identify the data of members
 * and test restores by PVC names.
 */
export interface RestoreTarget<P extends Ports = Ports> {
  /** Filters `names` to the PVCs that exist. */
  claims(cluster: Cluster<P>, names: string[]): Promise<string[]>;
  /** Whether a member's PVC may still have its data. */
  hasVolume(cluster: Cluster<P>, claim: string): Promise<boolean>;
  /** The number of members, as far as it is known without checking their volumes. */
  membersOf(observation: Observation<P>): Promise<number>;
  /** Whether the members were told to stop, and nobody has undone that. */
  isStopped(observation: Observation<P>): boolean;
  /** The ordinal of the member that will serve the restored data first. */
  firstFor(cluster: Cluster<P>, goal: string): Promise<number>;
  /** Missing prerequisites for reading and writing the goal's data. `isAsked`: whether the config names the goal. */
  problems(cluster: Cluster<P>, goal: string, isAsked: boolean): Promise<CodedProblem[]>;
  /** Reports a problem if any of these PVCs, which a restore deletes, belongs to somebody else. */
  foreignData?(cluster: Cluster<P>, names: string[]): Promise<RuleAndFix | undefined>;
  sourceOf(cluster: Cluster<P>, volume: StoppedVolume): Promise<TrialSource>;
  /** Advice on how to exclude a member's data from a recovery. */
  givingUp(cluster: Cluster<P>, volume: StoppedVolume): string;
  startTrial(cluster: Cluster<P>, task: TrialTask): Promise<Trial>;
  /** Also ends all readers. */
  endTrial(cluster: Cluster<P>): Promise<void>;
  /** Like `endTrial`, but their processes may still be ending. A volume outlasts the processes that use it. */
  dismissReaders(cluster: Cluster<P>): Promise<unknown>;
  /** Returns when no member runs on these volumes. */
  awaitStopped(cluster: Cluster<P>, volumes: StoppedVolume[]): Promise<void>;
  /** Starts an etcd that serves only metrics on a stopped member's volume. */
  startReader(cluster: Cluster<P>, volume: StoppedVolume): Promise<void>;
  /** The pod in which that etcd runs, how it has failed, or why it has not started. */
  readerOf(cluster: Cluster<P>, volume: StoppedVolume): Promise<Process | { exit: ProgramExit } | string>;
  /** Stores the database on one of these volumes as a snapshot with this name. */
  save(cluster: Cluster<P>, sources: StoppedVolume[], name: string): Promise<Saved>;
  /** Creates an empty PVC for a test restore. */
  createClaim?(cluster: Cluster<P>, name: string): Promise<unknown>;
  deleteClaims(cluster: Cluster<P>, names: string[]): Promise<void>;
  /**
   * A leader that stops tries to hand over, and waits 7 s if its successor stops at the same moment. So `followers` stop
   * first, where that is possible.
   */
  stop(cluster: Cluster<P>, followers: LivePod[]): Promise<void>;
  /** Writes the data to the first member's volume, and raises its revision by `bump`. */
  write(cluster: Cluster<P>, staged: Staged, bump: bigint): Promise<void>;
  /** Starts the first member and waits until it serves. Its data lists no other member. */
  start(observation: Observation<P>, spec: EtcdSpec, first: number): Promise<void>;
  /** Starts this many members, beginning with the first, and does not wait for them. */
  run(cluster: Cluster<P>, members: number, first: number): Promise<unknown>;
  /** Any remaining cleanup when a restore is cancelled. */
  callOff?(cluster: Cluster<P>, restore: Restore): Promise<unknown>;
}
