import { backupClaimName, type EtcdSpec, isSnapshot, keyName, recoveryClaimNames, withoutToken } from "../../../config";
import type { TrialSource } from "../../../manifests";
import { CALL_DEADLINE_MS, type Cluster, FatalError, failedStep, type Observation } from "../../cluster";
import { isFailure } from "../../ports";
import { changeLedger, type Ledger, positionOf, type Staged } from "../../requests";
import { isOfOtherCluster, restoreAccounts } from "../../users";
import type { Restoring } from "./clearance";
import { makeFit } from "./fit";
import { hasLeader, insteadOf, restoreFailure } from "./recovery-problems";
import { isOnlyStaged, programOf, type RestoreState } from "./restore-state";
import { readSurvivors } from "./survivors";
import type { RestoreTarget, Survivor } from "./target";
import { siteOf } from "./target-of";
import { revisionOn, UnusableData, withTrial } from "./trial";

/** Verifies that the members will work with the restored data, before any member is touched. */
export class Proof {
  /** Uses the etcd version and the storage settings of the new config. */
  private readonly cluster: Cluster;
  private readonly site: RestoreTarget;
  private readonly goal: string;

  constructor(
    private readonly observation: Observation,
    spec: EtcdSpec,
    private readonly state: RestoreState,
    private readonly of: Pick<Restoring, "ledger" | "restore">,
  ) {
    this.cluster = observation.cluster.withSpec(spec);
    this.site = siteOf(this.cluster);
    this.goal = state.goal ?? state.restore.token;
  }

  private get ledger(): Ledger {
    return this.of.ledger;
  }

  /** Restores the data to a dedicated volume, and adjusts it to the config. `changes` lists the adjustments. */
  async stage(into = this.spareClaim): Promise<{ staged: Staged; changes: string[] }> {
    const { cluster } = this;
    const from = await cluster.retry("the source of the data", () => this.source());
    const { deletedUsers: deleted = [] } = this.ledger;
    const current = { wasOn: await this.hasAuthentication(), deleted, isClone: this.isClone(from) };
    await this.site.deleteClaims(cluster, [into]);
    await this.site.createClaim?.(cluster, into);
    return withTrial(this.site, cluster, { from, into }, async (trial) => {
      this.assertNewest(trial.revision);
      const alarms = await makeFit(cluster, trial);
      const users = await restoreAccounts(cluster, trial.address, current);
      const staged = {
        claim: into,
        revision: String(trial.revision),
        image: programOf(cluster.spec),
        host: trial.host,
        holds: this.copied,
      };
      return { staged, changes: [...alarms.map((alarm) => `disarmed its ${alarm} alarm`), ...users] };
    }).catch((error: Error) => {
      if (!(error instanceof UnusableData) || !this.named) throw error;
      throw restoreFailure(this.goal, error.message, `Name another member. ${this.site.givingUp(cluster, this.named)}`);
    });
  }

  private isClone(from: TrialSource): boolean {
    const { spec } = this.cluster;
    return "place" in from && from.place === spec.backup?.restore?.from && isOfOtherCluster(spec, from.place);
  }

  private get spareClaim(): string {
    return recoveryClaimNames(this.cluster.spec).find((name) => name !== this.state.restore.staged?.claim)!;
  }

  /** etcd writes what it has applied to its database within 100 ms, unless a flag says otherwise. */
  private get copied(): Staged["holds"] {
    const { named, state, cluster } = this;
    if (isOnlyStaged(state)) return state.restore.staged!.holds;
    const { extraArgs, extraEnv } = cluster.spec;
    const isDelayed =
      "backend-batch-interval" in extraArgs || extraEnv.some(({ name }) => name === "ETCD_BACKEND_BATCH_INTERVAL");
    return named?.publicStatus && !isDelayed ? positionOf(named.publicStatus) : undefined;
  }

  /** The member that `rollout.recover` names. */
  private get named(): Survivor | undefined {
    return this.state.survivors.find(({ name }) => name === withoutToken(this.goal));
  }

  private async source(): Promise<TrialSource> {
    const { cluster, state, ledger, named } = this;
    if (isOnlyStaged(state)) return { claim: state.restore.staged!.claim };
    if (named) return this.site.sourceOf(cluster, named);
    const { backup } = cluster.spec;
    const snapshot = withoutToken(this.goal);
    if (!backup)
      throw new FatalError(
        "ETCD_RESTORE_INCOMPLETE",
        `the restore of ${snapshot} is not complete: set ${keyName("backup")} as it was`,
      );
    const { volume, s3, remote, image, restore } = backup;
    // A snapshot saved before a restore is read from this cluster's storage, so rolling back takes one line even if
    // `from` is set.
    const keeper = [this.of.restore, ...ledger.entries].find(({ saved }) => saved === snapshot);
    if (keeper?.savedIn) return { snapshot, place: { claim: keeper.savedIn, image } };
    const own = volume ? { claim: backupClaimName(cluster.spec), image } : { s3, remote, image };
    return { snapshot, place: keeper ? own : (restore?.from ?? own) };
  }

  private async hasAuthentication(): Promise<boolean> {
    const { cluster, members } = this.observation;
    if (!members || !cluster.signsIn) return false;
    const { on } = await cluster.retry("the members to answer", async () =>
      cluster.askAny(await cluster.pods(), (address) => cluster.ports.etcd.authentication(address, CALL_DEADLINE_MS)),
    );
    return on;
  }

  private assertNewest(revision: bigint): void {
    const { named } = this;
    const { token, staged } = this.state.restore;
    if (!named) return;
    // On a new volume, etcd creates an empty database before it finds that it cannot join.
    if (revision <= 1n && !named.publicStatus) throw new UnusableData(`the database of ${named.name} is empty`);
    if (staged && !isSnapshot(token) && BigInt(staged.revision) > revision)
      throw restoreFailure(
        this.goal,
        `${withoutToken(token)} had newer data than ${named.name}`,
        `Write ${token} again`,
      );
  }

  /**
   * Reads the volumes of these unresponsive members. An unreadable volume is an error, because it may have the newest
   * data.
   */
  async compare(members: string[], { revision }: Staged): Promise<void> {
    const { cluster } = this;
    for (const other of this.state.survivors.filter(({ name }) => members.includes(name))) {
      const from = await cluster.retry(`the pod of ${other.name}`, () => this.site.sourceOf(cluster, other));
      const found = await revisionOn(this.site, cluster, from).catch((error) => {
        const { message } = failedStep(error);
        // The advice below discards data, and a connection failure says nothing about the volume.
        if (isFailure(error.cause, "unreached")) throw error;
        const rule = `${other.name} may have newer data, but its ${cluster.platform.words.volume} cannot be read (${message})`;
        throw restoreFailure(
          this.goal,
          rule,
          `Bring it back. ${this.site.givingUp(cluster, other)}. Then run the update again`,
        );
      });
      if (found === undefined || found <= BigInt(revision)) continue;
      await changeLedger(cluster, (ledger) => ({ ...ledger, newest: other.name }));
      throw this.newer(other);
    }
  }

  /** Members may come back and accept writes while the test restore runs. */
  async assertStillNeeded({ revision }: Staged): Promise<void> {
    const { cluster } = this.observation;
    const survivors = await cluster.retry("the members", () => readSurvivors(this.site, cluster, this.state.restore));
    if (await cluster.retry("the members", () => hasLeader(cluster)))
      throw new FatalError("ETCD_RESTORE_FAILED", "the members have a quorum again");
    const ahead = survivors.find(
      ({ publicStatus, isCorrupt }) => !isCorrupt && (publicStatus?.revision ?? 0) > BigInt(revision),
    );
    if (ahead) throw this.newer(ahead);
  }

  private newer({ name }: Survivor): FatalError {
    const member = withoutToken(this.goal);
    if (name === member)
      return restoreFailure(this.goal, `${name} has received writes since its data was copied`, "Run the update again");
    return restoreFailure(this.goal, `${name} has newer data than ${member}`, insteadOf(name, this.ledger));
  }
}
