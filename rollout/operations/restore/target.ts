import type { CodedProblem, EtcdSpec, RuleAndFix } from "../../../config";
import type { TrialSource } from "../../../manifests";
import type { Cluster, Observation } from "../../cluster";
import type { MemberAddress, Ports, PublicStatus } from "../../ports";
import type { Restore, Staged } from "../../requests";

/** A member whose volume may still have data of the cluster. */
export interface Survivor {
  name: string;
  claim: string;
  /** Absent: its process does not answer, and only a trial can tell what it has. */
  publicStatus?: PublicStatus | undefined;
  /** Whether the alarm CORRUPT names this member. */
  isCorrupt: boolean;
}

/** An etcd that runs on a copy of the data, and takes the update for root. */
export interface Trial {
  address: MemberAddress;
  /** As the data was found. */
  revision: bigint;
  /** Absent on Kubernetes. */
  host?: string;
}

export interface TrialTask {
  from: TrialSource;
  /** The empty claim that keeps the result. */
  into?: string;
}

/**
 * Where a restore takes place: on volumes and in Jobs, or in the folders of hosts. Both know the data of members and trials by
 * the names of PersistentVolumeClaims.
 */
export interface RestoreTarget<P extends Ports = Ports> {
  /** Those of these claims that exist. */
  claims(cluster: Cluster<P>, names: string[]): Promise<string[]>;
  /** Whether a member's claim may still have its data. */
  hasVolume(cluster: Cluster<P>, claim: string): Promise<boolean>;
  /** Number of members, as far as it shows without their volumes. */
  membersOf(observation: Observation<P>): Promise<number>;
  /** Whether the members were told to stop, and nobody has undone that. */
  isStopped(observation: Observation<P>): boolean;
  /** The ordinal of the member that is to serve the data of a snapshot or member first. */
  firstFor(cluster: Cluster<P>, goal: string): Promise<number>;
  /** What is missing to read the data of the goal, and to write it. `isAsked`: the config names it. */
  problems(cluster: Cluster<P>, goal: string, isAsked: boolean): Promise<CodedProblem[]>;
  /** The problem that some of these claims, all of which a restore deletes, are somebody else's. */
  foreignData?(cluster: Cluster<P>, names: string[]): Promise<RuleAndFix | undefined>;
  sourceOf(cluster: Cluster<P>, survivor: Survivor): Promise<TrialSource>;
  /** How to tell a recovery that a member's data does not count. */
  givingUp(cluster: Cluster<P>, survivor: Survivor): string;
  startTrial(cluster: Cluster<P>, task: TrialTask): Promise<Trial>;
  endTrial(cluster: Cluster<P>): Promise<void>;
  /** Makes an empty one for a trial. */
  createClaim?(cluster: Cluster<P>, name: string): Promise<unknown>;
  deleteClaims(cluster: Cluster<P>, names: string[]): Promise<void>;
  stop(cluster: Cluster<P>): Promise<void>;
  /** Writes the data to the volume of the first member, with a revision that is higher by `bump`. */
  write(cluster: Cluster<P>, staged: Staged, bump: bigint): Promise<void>;
  /** Starts the first member, and waits until it serves. Its data names no other member. */
  start(observation: Observation<P>, spec: EtcdSpec, first: number): Promise<void>;
  /** Lets so many members run, beginning with the first, and does not wait for them. */
  run(cluster: Cluster<P>, members: number, first: number): Promise<unknown>;
  /** What is left to undo when a restore is called off. */
  callOff?(cluster: Cluster<P>, restore: Restore): Promise<unknown>;
}
