import { type EtcdSpec, isSnapshot, keyName, recoveryClaimNames, withoutToken } from "../../../config";
import { REVISION_BUMP } from "../../../manifests";
import {
  type Cluster,
  DeadlineError,
  FatalError,
  failedStep,
  type Journal,
  type Observation,
  refuse,
  watchingMemberProgress,
} from "../../cluster";
import { claimName } from "../../data";
import { displayText, effectOf, type RestoreStep } from "../../plan";
import { type LivePod, tolerate } from "../../ports";
import {
  changeLedger,
  dataRequest,
  isPastReturn,
  type Ledger,
  type Position,
  type Request,
  type Restore,
  requestOf,
  requestText,
  type Staged,
  skipWarning,
  wayBackOf,
  withCalledOff,
  withEntry,
  withUnsettled,
} from "../../requests";
import { keepData } from "../snapshot";
import { Clearance, membersImage, type Restoring } from "./clearance";
import { Proof } from "./proof";
import { hasLeader } from "./recovery-problems";
import { restoreProblems } from "./restore-case";
import type { RestoreState } from "./restore-state";
import { restoreSteps } from "./restore-steps";
import { readSources } from "./sources";
import { firstOf } from "./survivors";
import type { RestoreTarget } from "./target";
import { siteOf } from "./target-of";

/** How long to wait for members that had no quorum when they were stopped. */
const START_MS = 60_000;

/**
 * Replaces the cluster's data with a snapshot or with one member's data. Each phase is written to the ledger before its
 * change is made, so that the next update can resume or roll back.
 */
export class DataRestore implements Restoring {
  /** Uses the etcd version and the storage settings of the new config. */
  private readonly cluster: Cluster;
  private readonly site: RestoreTarget;
  private readonly proof: Proof;
  private readonly clearance: Clearance;
  readonly goal: string;
  /** Mirrors the record in the ledger. */
  restore: Restore;
  /** The goal's staged data. The ledger may name different data until the first member's volume is deleted. */
  staged: Staged | undefined;
  /** Whether this update has read the volumes since the members stopped. */
  private isCleared = false;

  constructor(
    /** The cluster before the restore. */
    private readonly observation: Observation,
    private readonly spec: EtcdSpec,
    private readonly state: RestoreState,
    public ledger: Ledger,
    private readonly journal: Journal,
  ) {
    this.cluster = observation.cluster.withSpec(spec);
    this.site = siteOf(this.cluster);
    this.proof = new Proof(observation, spec, state, this);
    this.clearance = new Clearance(this.site, this.cluster, this);
    this.restore = state.restore;
    this.staged = state.restore.staged;
    this.goal = state.goal ?? state.restore.token;
  }

  async run(): Promise<void> {
    const { state, spec, journal } = this;
    refuse(restoreProblems(state, spec, this.ledger));
    const { token, phase } = this.restore;
    const saved = wayBackOf(this.restore);
    // The deletions require the phase, and scaling removes it if it comes from `annotatedLedger`. So save it.
    if (phase !== undefined) await changeLedger(this.cluster, (ledger) => ledger);
    if (this.goal === saved && token !== saved)
      this.cluster.ports.report.inform?.(
        `the interrupted restore of ${token} is cancelled: the cluster returns to the data that was saved before it, ${saved}`,
      );
    for (const step of restoreSteps(state, spec)) {
      journal.begin(step);
      const detail = await this.perform(step).catch((error: Error) => this.fail(step, failedStep(error)));
      journal.note(step, effectOf(step) === "pause" ? "RestartEtcdPods" : "UpdateDatabase", detail);
    }
  }

  /** Returns details of the result for the user. */
  private async perform({ kind, members = [] }: RestoreStep): Promise<string | undefined> {
    const { observation, spec } = this;
    if (kind === "verify") return this.verify();
    if (kind === "save") return this.restore.phase === undefined ? this.save() : this.saveOwed();
    const actions: Record<typeof kind, () => Promise<void>> = {
      compare: () => this.proof.compare(members, this.staged!),
      stop: () => this.stop(),
      "check-unused": () => this.checkUnused(),
      "delete-volume": () => this.empty(),
      write: () => this.write(),
      start: () => this.site.start(observation, spec, this.first),
      "delete-others": () => this.finish(),
      resume: () => this.resume(),
      "call-off": () => this.callOff(),
    };
    await actions[kind]();
    return undefined;
  }

  private async verify(): Promise<string> {
    const { goal, restore } = this;
    const inUse = isSnapshot(goal) ? withoutToken(goal) : undefined;
    await this.record(restore.phase === undefined ? { token: goal } : {}, { inUse });
    const { staged, changes } = await this.proof.stage();
    this.staged = staged;
    const changed =
      changes.length > 0 ? `. Applied to the restored data, so that it matches the config: ${changes.join("; ")}` : "";
    return `etcd ${this.spec.version} started from the snapshot, at revision ${staged.revision}${changed}`;
  }

  private async save(): Promise<string> {
    const sources = await readSources(this.observation.cluster);
    const saved = await keepData(this.observation, this.spec);
    await this.record({ saved, ...sources });
    return `${saved}, which lacks any later writes`;
  }

  private async saveOwed(): Promise<string | undefined> {
    await this.clearance.saveOwed();
    return this.restore.saved;
  }

  /** The ledger must not call the copy verified while it is replaced. */
  async copyAgain(holds: Position): Promise<void> {
    const { claim } = this.staged!;
    if (this.restore.staged?.claim === claim) await this.record({ staged: { ...this.restore.staged, image: "" } });
    this.staged = { ...(await this.proof.stage(claim)).staged, holds };
  }

  private async stop(): Promise<void> {
    const { cluster } = this.observation;
    let followers: LivePod[] = [];
    if (this.restore.phase === undefined) {
      const pods = await cluster.retry("the members' pods", () => cluster.allPods());
      const publicStatus = await cluster.despiteOutage(() =>
        Promise.all(pods.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer")))),
      );
      if (!isSnapshot(this.goal)) await this.proof.assertStillNeeded(this.staged!);
      const revision = highest(this.ledger.revision, ...publicStatus.map((each) => each?.revision));
      if (publicStatus.some((each) => each?.leads))
        followers = pods.filter((_, index) => publicStatus[index]?.leads === false);
      const blamed = this.state.survivors.flatMap(({ name, isCorrupt }) => (isCorrupt ? [name] : []));
      const corrupt = this.restore.corrupt ?? blamed;
      const image = membersImage(this.cluster, this.observation.workload);
      const stopped = { phase: "stopped", token: this.goal, staged: this.staged, image, corrupt } as const;
      await this.record(stopped, { revision: String(revision) });
    }
    await this.site.stop(cluster, followers);
  }

  /** If the data was saved, the members were healthy, so they are expected to answer. */
  private async resume(wereHealthy = this.restore.saved !== undefined): Promise<void> {
    const { cluster } = this.observation;
    await this.site.endTrial(cluster);
    await this.site.run(cluster, this.restore.members, 0);
    const answer = async () => ({ done: await cluster.members(await cluster.allPods()) });
    await cluster
      .wait(
        "ETCD_NO_ANSWER",
        "the members to answer",
        answer,
        wereHealthy ? watchingMemberProgress(cluster) : { deadlineMs: START_MS },
      )
      .catch((error: Error) => {
        if (wereHealthy || !(error instanceof DeadlineError)) throw error;
      });
  }

  /** The ordinal of the member whose volume was most recently discarded. */
  private get first(): number {
    return firstOf(this.spec, this.restore);
  }

  /** The first member may have served clients and stopped again between two updates. */
  private async checkUnused(): Promise<void> {
    const { spec, restore } = this;
    const revision = await this.clearance.checkUnused();
    if (revision === undefined) return;
    await this.record({ served: true }, { revision: String(revision) });
    if (spec.backup?.restore?.discard && spec.backup.restore.snapshot === this.goal) return;
    await this.site.run(this.cluster, 1, this.first);
    throw new FatalError(
      "ETCD_RESTORE_INCOMPLETE",
      `clients have written to the data of ${restore.token}, and these writes are not saved. Run the update again when the member serves. If you do not need them, restore with ${keyName("backup.restore.discard")}`,
    );
  }

  private async empty(): Promise<void> {
    const { cluster, spec, site, restore } = this;
    const first = this.staged?.host;
    const [cleared, others] = await this.clearance.forFirst(
      this.state.first,
      isPastReturn(restore) ? [this.first] : [],
    );
    this.isCleared = true;
    const emptied = { ...cleared, phase: "emptied", token: this.goal, staged: this.staged, served: undefined } as const;
    // An earlier attempt was restoring different data to another host.
    if (isPastReturn(restore) && restore.first !== first) {
      await this.record(emptied, others);
      await site.deleteClaims(cluster, [claimName(spec, this.first)]);
    }
    await this.record({ ...emptied, first }, others);
    await site.deleteClaims(cluster, [claimName(spec, this.first)]);
  }

  private async write(): Promise<void> {
    // The controller may have created a volume after the steps were planned.
    if (!this.isCleared) await this.empty();
    const own = this.staged!.revision;
    const revision = highest(this.ledger.revision, own) + REVISION_BUMP;
    await this.site.write(this.cluster, this.staged!, revision - BigInt(own));
    await this.record({ phase: "written" }, { revision: String(revision) });
  }

  private async finish(): Promise<void> {
    const { cluster, spec } = this;
    await this.site.run(cluster, 1, this.first);
    const others = [...Array(this.restore.members).keys()].filter((ordinal) => ordinal !== this.first);
    await this.clearance.forOthers(others);
    const claims = others.map((ordinal) => claimName(spec, ordinal));
    await this.site.deleteClaims(cluster, [...claims, ...recoveryClaimNames(spec)]);
    if (this.wayBack) cluster.ports.report.inform?.(this.wayBack);
    const { token, saved, savedIn } = this.restore;
    await this.end((ledger) => {
      const ended = { ...withUnsettled(ledger, spec.hosts?.members ?? []), inUse: undefined, newest: undefined };
      return withEntry(ended, { ...dataRequest(token), saved, savedIn });
    });
  }

  private async callOff(): Promise<void> {
    const { token, members } = this.restore;
    await this.undoTrial();
    await this.end((ledger) => (members === 0 ? ledger : withCalledOff(ledger, dataRequest(token))));
  }

  private async undoTrial(): Promise<void> {
    await this.site.deleteClaims(this.cluster, recoveryClaimNames(this.spec));
    await this.site.callOff?.(this.cluster, this.restore);
  }

  private get wayBack(): string | undefined {
    const { owed } = this.restore;
    const [saved, savedIn] = [wayBackOf(this.restore), owed ? undefined : this.restore.savedIn];
    if (saved === undefined || saved === withoutToken(this.goal)) return undefined;
    const kept = savedIn === undefined ? "its snapshot" : `PersistentVolumeClaim ${savedIn}, which has its snapshot`;
    return `the data from before the restore is kept until you delete ${kept}. To return to it, set ${requestText(dataRequest(saved))}`;
  }

  /**
   * A restore that fails before the members stop is cancelled. Otherwise a scheduled update could replace their data much
   * later. So is one that may not delete their volumes, and the members then start again.
   */
  private async fail(step: RestoreStep, error: Error): Promise<never> {
    const { cluster, restore } = this;
    const resumes = restore.phase === "stopped" && !this.isCleared && ["delete-volume", "write"].includes(step.kind);
    if ((restore.phase !== undefined && !resumes) || step.kind === "call-off")
      throw new FatalError(
        "ETCD_RESTORE_INCOMPLETE",
        [`${displayText(step)}: ${error.message}`, this.wayBack ?? []].flat().join("\n"),
      );
    if (resumes) await this.resume(false);
    const request = await this.failedRequest();
    const message = resumes && request?.kind === "recover" ? "the members have a quorum again" : error.message;
    if (request) await changeLedger(cluster, (ledger) => withEntry(ledger, { ...request, declined: message }));
    await this.undoTrial();
    await this.end((ledger) => ledger);
    const isStopped = this.observation.workload?.declared !== undefined && this.observation.workload.replicas === 0;
    const untouched = isStopped ? "The members stay stopped until a restore succeeds" : "No member was touched";
    const reason = `${message}. ${resumes ? "The members were started again, with their data" : untouched}`;
    throw new FatalError("ETCD_RESTORE_FAILED", request ? skipWarning(request, this.ledger, reason) : reason);
  }

  /** The request to decline. A cluster that is down may retry the same value. */
  private async failedRequest(): Promise<Request | undefined> {
    const { observation, spec, goal, restore } = this;
    if (isSnapshot(goal)) return restore.members > 0 ? requestOf(spec, "restore") : undefined;
    const { cluster } = observation;
    return (await cluster.retry("the members", () => hasLeader(cluster))) ? dataRequest(goal) : undefined;
  }

  async record(changes: Partial<Restore>, others: Partial<Ledger> = {}): Promise<void> {
    const { token } = this.restore;
    const restoring = { ...this.restore, ...changes };
    this.ledger = await changeLedger(this.cluster, (ledger) => ({
      ...(token === restoring.token ? ledger : withCalledOff(ledger, dataRequest(token))),
      ...others,
      restoring,
    }));
    this.restore = restoring;
  }

  private async end(change: (ledger: Ledger) => Ledger): Promise<void> {
    this.ledger = await changeLedger(this.cluster, (ledger) => ({ ...change(ledger), restoring: undefined }));
  }
}

function highest(...revisions: (string | number | undefined)[]): bigint {
  return revisions.map((revision) => BigInt(revision ?? 0)).sort((a, b) => Number(b - a))[0]!;
}
