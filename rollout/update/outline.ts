import {
  ConfigError,
  certificateSource,
  classify,
  type EtcdSpec,
  memberName,
  minorOf,
  ownCertificates,
} from "../../config";
import { finalStage, type KubeObject, renderTrustBundle, TRUST_BUNDLE_KEY } from "../../manifests";
import { movedSecrets } from "../certificates";
import type { PlanStep } from "../cluster";
import type { MaintenancePlan } from "../maintenance";
import type { Finding } from "../repair";
import { reissueSteps } from "../sources";
import { type LiveVersions, type Pass, type Plan, type Rendering, renderStage, sameStage } from "../walk";
import type { Trust } from "../x509";
import type { State, UpdateRequest } from "./actions";
import { assumedState, certManagerObjects, settledWorkload } from "./assumed";
import { notesWithoutLeader } from "./findings";
import { liveOnly } from "./live-only";
import { settle, widen } from "./order";
import { Rehearsal } from "./rehearsal";

/** The update of a cluster that nobody asks: its members run the spec `from`, and are healthy. */
export interface OutlineRequest {
  from: EtcdSpec;
  to: EtcdSpec;
  /** The CAs that members trust before and after the update, PEM; absent if they are not known. */
  cas: { from?: string | undefined; to?: string | undefined };
}

type Data = Record<string, string>;

/** No stack owns the cluster. */
const NOBODY = "";

/** The objects that change during an update. */
export interface ChangingObjects {
  workload: KubeObject;
  /** Absent without TLS, or if the CAs are not known. */
  trustBundle?: KubeObject | undefined;
  /** With the issuer of `tls.issuer`. */
  certificates: KubeObject[];
}

/** Objects that are applied together, and what is done before and after that. */
export interface OutlineStage {
  name: string;
  before: PlanStep[];
  objects: ChangingObjects;
  after: PlanStep[];
}

/**
 * The stages of an update, in the order of `order.ts` and with the steps and notes of its preview. Throws `ConfigError`
 * for changes that a preview refuses.
 */
export async function outlineUpdate(asked: OutlineRequest): Promise<{ stages: OutlineStage[]; notes: string[] }> {
  classify(asked.from, asked.to);
  const problems = liveOnly(asked.from, asked.to);
  if (problems.length > 0) throw new ConfigError(problems);
  // Whether members of another StatefulSet are in the cluster, only the cluster knows.
  const request = { ...asked, to: withoutMigration(asked.to) };
  const outline = Outline.of(request);
  const settled = request.to.tls && (await widen(outline));
  outline.applyCertificates();
  await settle(outline, settled);
  // Nobody knows which member leads.
  return { stages: outline.stages, notes: notesWithoutLeader(outline.findings) };
}

function withoutMigration({ migrate: _, ...spec }: EtcdSpec): EtcdSpec {
  return spec;
}

/** A rehearsal that asks nobody, and notes which objects change between the steps. */
class Outline extends Rehearsal {
  readonly stages: OutlineStage[] = [];
  /** Number of stages whose objects were applied. */
  private applied = 0;

  static of({ from, to, cas }: OutlineRequest): Outline {
    const bundle = from.tls ? cas.from : undefined;
    const workload = settledWorkload(from, bundle);
    const trustBundle = bundle === undefined ? undefined : renderTrustBundle(from, bundle);
    const objects = { workload, trustBundle, certificates: certManagerObjects(from) };
    return new Outline(assumedState(from, to, workload, bundle), { spec: to, owner: NOBODY }, from, cas.to, objects);
  }

  private constructor(
    live: State,
    request: UpdateRequest,
    private readonly from: EtcdSpec,
    private readonly wanted: string | undefined,
    private objects: ChangingObjects,
  ) {
    super(live.observation.cluster, request, from, live);
  }

  /** What Pulumi does between the two halves of an update. Old Certificates go when no member uses them any more. */
  applyCertificates(): void {
    this.tellOfSecrets();
    const wanted = certManagerObjects(this.request.spec);
    const names = wanted.map(({ metadata }) => metadata.name);
    const old = this.objects.certificates.filter(({ metadata }) => !names.includes(metadata.name));
    const certificates = [...wanted, ...old];
    if (JSON.stringify(certificates) === JSON.stringify(this.objects.certificates)) return;
    this.begin("certificates");
    this.apply({ certificates });
    // The members' Secrets must exist before the next template mounts them.
    if (!this.from.tls)
      this.tell({ kind: "await-certificates", effect: "none", text: "wait until every Certificate is Ready" });
  }

  /** Pulumi writes these Secrets if cert-manager does not. */
  private tellOfSecrets(): void {
    const { tls } = this.request.spec;
    if (!tls || certificateSource(tls) === "issuer") return;
    const { aliases } = classify(this.from, this.request.spec);
    const names = ownCertificates(tls).flatMap(({ alias, secretName }) =>
      aliases.includes(alias) ? [secretName] : [],
    );
    if (names.length === 0) return;
    this.begin("certificates");
    const text = `write the new certificates into the Secrets ${names.join(", ")}`;
    this.tell({ kind: "write-secrets", effect: "none", text });
  }

  override async restoreData(): Promise<void> {}
  override async deleteProbes(): Promise<void> {}
  override async replaceMember(): Promise<void> {}
  override async renewMounts(): Promise<void> {}

  override async findRepair(): Promise<Finding> {
    return undefined;
  }

  override async isServing(): Promise<boolean> {
    return true;
  }

  override async learnCas(): Promise<Trust | undefined> {
    return this.wanted === undefined ? undefined : { pem: this.wanted };
  }

  override async writeBundle(bundle: Trust): Promise<void> {
    const steps = await this.during(() => super.writeBundle(bundle));
    if (steps.length === 0) return;
    this.begin("trust");
    const { [TRUST_BUNDLE_KEY]: _, ...earlier } = (this.objects.trustBundle?.data ?? {}) as Data;
    this.apply({ trustBundle: renderTrustBundle(this.request.spec, bundle.pem!, earlier) });
  }

  override async writePlaceholders(): Promise<void> {
    for (const { from, secretName } of movedSecrets(this.state.observation))
      this.tell({
        kind: "copy-secret",
        effect: "none",
        text: `copy Secret ${from} to ${secretName}, unless that exists`,
      });
  }

  override async syncLeaves(): Promise<boolean> {
    const steps = reissueSteps(this.from, this.request.spec);
    this.steps.push(...steps);
    if (steps.length > 0) this.begin("certificates");
    for (const step of steps) this.tell(step);
    return steps.length > 0;
  }

  override async awaitServing(): Promise<void> {
    await this.telling(() => super.awaitServing());
  }

  override async maintain(plan: MaintenancePlan): Promise<void> {
    await this.telling(() => super.maintain(plan));
  }

  override async takeSnapshot(): Promise<void> {
    await this.telling(() => super.takeSnapshot());
  }

  /** The CronJob's snapshots do not count: the newest data is not in them. */
  protected override async hasSnapshot(): Promise<boolean> {
    return false;
  }

  override async walk(plan: Plan, rendering: Rendering): Promise<void> {
    for (const pass of plan.passes) {
      this.begin(this.nameOf(pass));
      for (const step of pass.steps) {
        if (step.kind === "template") this.apply({ workload: renderStage(rendering, pass.to, true) });
        else this.tell(step);
      }
    }
    await super.walk(plan, rendering);
  }

  override async prepareVersion(plan: Plan) {
    return this.telling(() => super.prepareVersion(plan));
  }

  override async settleVersion(left: Parameters<Rehearsal["settleVersion"]>[0]): Promise<void> {
    await this.telling(() => super.settleVersion(left));
  }

  protected override async versions(): Promise<LiveVersions> {
    const { version: server, replicas } = this.from;
    const minor = minorOf(server);
    const names = Array.from({ length: replicas }, (_, ordinal) => memberName(this.from, ordinal));
    // Nobody knows whether members have a snapshot, so the step that makes them write one is in the plan.
    const versions = { server, cluster: minor, storage: `${minor}.0`, snapshots: 0 };
    return { members: names.map((name) => ({ name, ...versions })), silent: [] };
  }

  /** The steps that an action adds to the plan. */
  private async during(act: () => Promise<unknown>): Promise<PlanStep[]> {
    const before = this.steps.length;
    await act();
    return this.steps.slice(before);
  }

  /** Does an action whose steps are work for people. */
  private async telling<T>(act: () => Promise<T>): Promise<T> {
    let result: T;
    const steps = await this.during(async () => {
      result = await act();
    });
    for (const step of steps) this.tell(step);
    return result!;
  }

  private nameOf({ purpose, to }: Pass): string {
    if (purpose !== undefined) return purpose;
    return sameStage(to, finalStage(this.from)) ? "restart" : to.peer;
  }

  /** What follows belongs to a stage of this name: the present one if nothing was done since its objects changed. */
  private begin(name: string): void {
    const last = this.stages.at(-1);
    if (last && last.after.length === 0) last.name = name;
    else this.stages.push({ name, before: [], objects: this.objects, after: [] });
  }

  private apply(changed: Partial<ChangingObjects>): void {
    this.objects = { ...this.objects, ...changed };
    this.begin(this.stages.at(-1)!.name);
    this.stages.at(-1)!.objects = this.objects;
    this.applied = this.stages.length;
  }

  /** Work for people, before or after the objects of the present stage are applied. */
  private tell(step: PlanStep): void {
    if (this.stages.length === 0) this.begin("prepare");
    const { before, after } = this.stages.at(-1)!;
    (this.applied === this.stages.length ? after : before).push(step);
  }
}
