import { ConfigError, certificateSource, classify, type EtcdSpec, ownCertificates } from "../../config";
import { renderTrustBundle, TRUST_BUNDLE_KEY } from "../../manifests";
import type { Action, ChangingObjects, Planned, Script, State } from "../action";
import { leaseRisks, type PlanStep } from "../plan";
import { notesWithoutLeader } from "../restarts";
import { copyOldServerCert, heldStep } from "../tls";
import { assumedSpec, assumedState, certManagerObjects, finalWorkload } from "./assumed";
import { afterCertificates, beforeCertificates, OPERATIONS } from "./order";
import { Planner } from "./planner";

/** An update to plan without access to the cluster. The members are assumed to be healthy and to run `from`. */
export interface OutlineRequest {
  from: EtcdSpec;
  to: EtcdSpec;
  /** The CAs that members trust before and after the update, PEM; absent if they are not known. */
  cas: { from?: string | undefined; to?: string | undefined };
}

/** No stack owns the cluster. */
const NOBODY = "";

/**
 * The stages of an update, in the order defined by `order.ts`, with the same steps and notes as a preview. Throws
 * `ConfigError` for changes that a preview refuses.
 */
export async function outlineUpdate(asked: OutlineRequest): Promise<{ stages: OutlineStage[]; notes: string[] }> {
  classify(asked.from, asked.to);
  const problems = OPERATIONS.flatMap((operation) => [...(operation.liveOnly?.(asked.from, asked.to) ?? [])]);
  if (problems.length > 0) throw new ConfigError(problems);
  const { from, cas } = asked;
  const to = assumedSpec(asked.to);
  const bundle = from.tls ? cas.from : undefined;
  const workload = finalWorkload(from, bundle);
  const trustBundle = bundle === undefined ? undefined : renderTrustBundle(from, bundle);
  const stages = new Stages(from, to, { workload, trustBundle, certificates: certManagerObjects(from) });
  const outline = new Outline(assumedState(from, to, workload, bundle), stages, cas.to);
  const finalCas = to.tls && (await beforeCertificates(outline));
  applyBundleMetadata(stages);
  applyCertificates(stages);
  await afterCertificates(outline, finalCas);
  if (outline.did(copyOldServerCert)) stages.tell(heldStep("drop-held", to));
  // The leader is not known without access to the cluster.
  return {
    stages: stages.all,
    notes: [...notesWithoutLeader(outline.findings), ...leaseRisks(outline.findings.steps)],
  };
}

/** A planner without access to the cluster. Each action writes out its objects and manual steps for GitOps. */
class Outline extends Planner {
  constructor(
    private readonly assumed: State,
    private readonly stages: Stages,
    ca: string | undefined,
  ) {
    super(assumed.observation.cluster, { spec: stages.to, owner: NOBODY, ca }, stages.from);
  }

  override async live(): Promise<State> {
    return this.assumed;
  }

  override async check(): Promise<void> {}

  protected override async plan<In, Out>(action: Action<In, Out>, input: In): Promise<Planned<Out>> {
    const part = await (action.assume ? action.assume(this, input) : super.plan(action, input));
    if (action.script) action.script(this.stages, input, part);
    else for (const step of part.steps ?? []) this.stages.tell(step);
    return part;
  }
}

/** Changed labels or annotations need a stage even if the CAs stay the same. */
function applyBundleMetadata(script: Script): void {
  const { trustBundle } = script.objects;
  if (!trustBundle || !script.to.tls) return;
  const { metadata } = renderTrustBundle(script.to, (trustBundle.data as Record<string, string>)[TRUST_BUNDLE_KEY]!);
  if (JSON.stringify(metadata) === JSON.stringify(trustBundle.metadata)) return;
  script.begin("trust");
  script.apply({ trustBundle: { ...trustBundle, metadata } });
}

/** Does what Pulumi does between the two halves of an update. Old Certificates stay until no member uses them. */
function applyCertificates(script: Script): void {
  tellOfSecrets(script);
  const wanted = certManagerObjects(script.to);
  const names = wanted.map(({ metadata }) => metadata.name);
  const old = script.objects.certificates.filter(({ metadata }) => !names.includes(metadata.name));
  const certificates = [...wanted, ...old];
  if (JSON.stringify(certificates) === JSON.stringify(script.objects.certificates)) return;
  script.begin("certificates");
  script.apply({ certificates });
  // The members' Secrets must exist before the next template mounts them.
  if (!script.from.tls) script.tell({ kind: "await-certificates" });
}

/** Adds a step for the Secrets that Pulumi would write when the certificates do not come from cert-manager. */
function tellOfSecrets(script: Script): void {
  const { tls } = script.to;
  if (!tls || certificateSource(tls) === "issuer") return;
  const { aliases } = classify(script.from, script.to);
  const names = ownCertificates(tls).flatMap(({ alias, secretName }) => (aliases.includes(alias) ? [secretName] : []));
  if (names.length === 0) return;
  script.begin("certificates");
  script.tell({ kind: "write-secrets", secrets: names });
}

/** Objects that are applied together, and the steps to perform before and after applying them. */
export interface OutlineStage {
  name: string;
  before: PlanStep[];
  objects: ChangingObjects;
  after: PlanStep[];
}

/** Groups objects and manual steps into stages. */
class Stages implements Script {
  readonly all: OutlineStage[] = [];
  /** Number of stages whose objects were applied. */
  private applied = 0;

  constructor(
    readonly from: EtcdSpec,
    readonly to: EtcdSpec,
    public objects: ChangingObjects,
  ) {}

  /** Starts a stage, or renames the current one if no step has followed the change to its objects. */
  begin(name: string): void {
    const last = this.all.at(-1);
    if (last && last.after.length === 0) last.name = name;
    else this.all.push({ name, before: [], objects: this.objects, after: [] });
  }

  apply(changed: Partial<ChangingObjects>): void {
    this.objects = { ...this.objects, ...changed };
    this.begin(this.all.at(-1)!.name);
    this.all.at(-1)!.objects = this.objects;
    this.applied = this.all.length;
  }

  tell(step: PlanStep): void {
    if (this.all.length === 0) this.begin("prepare");
    const { before, after } = this.all.at(-1)!;
    (this.applied === this.all.length ? after : before).push(step);
  }
}
