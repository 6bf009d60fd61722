import { UNKNOWN } from "../../../components/providers/base";
import { declaredSpec, mountedSpec } from "../../../components/state/rollout-spec";
import {
  certificateName,
  certificateSource,
  claimTemplateMetadata,
  type EtcdSpec,
  maintainsUsers,
  ownCertificates,
} from "../../../config";
import type { RestartRecord } from "../../../engine/cluster";
import type { Cost } from "../../../engine/plan/cost";
import type { Ports } from "../../../engine/ports";
import {
  finalStage,
  fingerprint,
  fullName,
  type KubeObject,
  objectsOf,
  ownerText,
  renderCertificates,
  renderWorkload,
} from "../../../manifests";
import { OwnCa } from "./own-ca";
import { declareIssuer, dropIssuers } from "./own-issuer";
import { Deployment, DynamicState } from "./pulumi";

const STACK = "organization/etcd/test";
const OWNER_ID = "00000000-0000-4000-8000-000000000000";

export const OWNER = ownerText(STACK, OWNER_ID);

/** Stands for an object whose creation Pulumi has begun. */
const CREATING: KubeObject = { apiVersion: "", kind: "", metadata: { name: "" } };

/** What Pulumi remembers between updates. */
export class State {
  readonly dynamic = new DynamicState();
  readonly ownCa = new OwnCa();
  /** Pulumi keeps the claim template with which it has created the workload. */
  storage: EtcdSpec["storage"] | undefined;
  claimTemplate: EtcdSpec["claimTemplate"];
  /** Whether Pulumi leaves the workload alone, as it does if its inputs are unchanged. */
  skipsWorkload = false;
  /** Whether the program can tell that it lacks the workload. */
  isReadable = false;
  /** Whether Identity gets the spec, as in a program, and so runs the checks before the first write. */
  showsSpec = false;
  /** The alias of the application whose `files()` the program asks for. */
  copiedFiles: string | undefined;
  /** The Certificates, by name, as Pulumi applied them last. */
  readonly certificates = new Map<string, KubeObject>();

  /** The issuers of `tls.issuer`, by name, and how far Pulumi has come with each. */
  readonly issuers = new Map<string, string>();

  /** The owner's ID is known to the tests. */
  constructor() {
    const fields = { __stack: STACK, __ownerId: OWNER_ID };
    this.dynamic.record("identity ", { kind: "identity", id: OWNER_ID, inputs: fields, outputs: fields });
  }

  /** The spec of the last rollout that succeeded. */
  get spec(): EtcdSpec | undefined {
    const { spec } = this.dynamic.outputs("rollout") ?? {};
    return spec && declaredSpec(spec);
  }

  /** During a pause, the program goes on declaring the CA of these settings. */
  formerTls({ tls }: EtcdSpec): EtcdSpec["tls"] {
    const { spec } = this.dynamic.outputs("rollout") ?? {};
    return tls?.pauseCAChange ? (spec?.pausedFrom ?? spec?.tls) : undefined;
  }

  get trust(): { settled: string } | undefined {
    return this.dynamic.outputs("trustBundle") as { settled: string } | undefined;
  }
}

export interface PreviewResult {
  /** The plan of the whole update. */
  planned: string[];
  /** Everything that the preview printed. */
  notes: string[];
  warnings: string[];
  /** Absent if the rollout has no changes. */
  cost?: Cost;
  /** The dynamic resources that have changes. */
  changed: string[];
  /** What the preview knows of their outputs. */
  outputs: Deployment["changed"];
}

export interface UpdateResult {
  planned: string[];
  preview: PreviewResult;
  /** Of the update itself. */
  warnings: string[];
  notes: string[];
  /** The steps that were recorded, of the trust bundle and of the rollout. */
  recorded: string[];
  outcome: { restarts: RestartRecord[] };
}

/** One `pulumi up`: a preview, and then the update. */
export async function up(ports: Ports, spec: EtcdSpec, state: State): Promise<UpdateResult> {
  const shown = await preview(ports, spec, state);
  return { planned: shown.planned, preview: shown, ...(await upWithoutPreview(ports, spec, state)) };
}

/** One `pulumi up --skip-preview`. */
export async function upWithoutPreview(
  ports: Ports,
  spec: EtcdSpec,
  state: State,
): Promise<Omit<UpdateResult, "planned" | "preview">> {
  const update = new Deployment(ports, state.dynamic, false);
  const former = state.formerTls(spec);
  await declareCluster(update, ports, spec, state);
  await dropCertificates(ports, spec, state);
  await dropIssuers(ports, spec, state.issuers, former);
  await update.deleteOthers();
  state.ownCa.forget(spec.tls, former);
  const { steps: recorded = [], restarts = [] } =
    update.changed.get("rollout") ?? update.changed.get("trustBundle") ?? {};
  const outcome = { restarts };
  return { warnings: update.warnings, notes: update.lines, recorded, outcome };
}

/** One `pulumi preview`. */
export async function preview(ports: Ports, spec: EtcdSpec, state: State): Promise<PreviewResult> {
  const run = new Deployment(ports, state.dynamic, true);
  await declareCluster(run, ports, spec, state);
  const { wholePlan = [], cost } = run.changed.get("rollout") ?? {};
  return {
    planned: wholePlan,
    cost,
    warnings: run.warnings,
    notes: run.lines,
    changed: [...run.changed.keys()],
    outputs: run.changed,
  };
}

/** One `pulumi refresh`. */
export async function refresh(ports: Ports, state: State): Promise<void> {
  await new Deployment(ports, state.dynamic, false).refresh();
}

/** The resources of an EtcdCluster, in the order of their dependencies. */
async function declareCluster(run: Deployment, ports: Ports, spec: EtcdSpec, state: State): Promise<void> {
  const { name, namespace, workload, tls } = spec;
  const recorded = state.storage
    ? { recorded: { names: [`${workload.kind} ${namespace}/${name}`], uids: ["workload"] } }
    : state.isReadable && { recorded: { names: [], uids: [] } };
  const { stack, ownerId } = await run.declare("identity", {
    stack: STACK,
    place: { name, namespace, workload },
    ...recorded,
    ...(state.showsSpec && { coming: spec, recorded: { names: objectsOf(spec).map(fullName), uids: [] } }),
  });
  const owner = ownerText(stack, ownerId);
  const ca = tls?.ca && (run.dryRun ? (state.ownCa.known(tls) ?? UNKNOWN) : state.ownCa.makeCa(tls));
  const caKey = run.dryRun && tls?.ca ? (state.ownCa.knownKey(tls) ?? UNKNOWN) : undefined;
  await declareIssuer(run, ports, spec, state.issuers);
  const former = state.formerTls(spec);
  if (former?.issuer && former.issuerRef!.name !== tls!.issuerRef?.name)
    await declareIssuer(run, ports, { ...spec, tls: former }, state.issuers);
  const paused = former?.ca &&
    former.ca.generation !== tls!.ca?.generation && {
      formerLeaf: state.ownCa.formerLeaf(former, tls!, run.dryRun) ?? UNKNOWN,
    };
  const stored = {
    lastRevocations: state.dynamic.outputs("membership")?.revocations,
    lastPasswords: state.dynamic.outputs("authentication")?.secrets,
  };
  const bundle = tls && (await run.declare("trustBundle", { spec, owner, ca, caKey, ...stored }));
  const leaves = tls && (await declareCertificates(run, ports, spec, state));
  const last = state.dynamic.outputs("membership")?.spec;
  const lastRestore = last?.backup?.restore && last;
  const inputs = { spec, owner, settled: bundle?.settled, ca, caKey, leaves, lastRestore, ...stored, ...paused };
  const rollout = await run.declare("rollout", inputs);
  const { trustRevision, completedAt } = rollout;
  if (!run.dryRun && !state.skipsWorkload) {
    const template = { stage: finalStage(spec), ...(tls && { trustRevision }), defaults: rollout.spec.podDefaults };
    if (
      rollout.replacedWorkload &&
      JSON.stringify([state.storage, state.claimTemplate]) !==
        JSON.stringify([spec.storage, claimTemplateMetadata(spec)])
    ) {
      // Pulumi creates the replacement without waiting for the deletion.
      if (await ports.kube.workload(spec)) throw new Error(`object is being deleted: "${name}" already exists`);
      state.storage = undefined;
    }
    if (!state.storage) state.claimTemplate = claimTemplateMetadata(spec);
    state.storage ??= spec.storage;
    await ports.kube.apply(
      renderWorkload(
        { ...mountedSpec(spec, rollout.spec), storage: state.storage, claimTemplate: state.claimTemplate },
        template,
        { owner },
      ),
    );
  }
  await run.declare("membership", {
    spec,
    owner,
    rolloutCompletedAt: completedAt,
    copied: state.copiedFiles && [state.copiedFiles],
  });
  if (maintainsUsers(spec)) await run.declare("authentication", { spec });
  if (state.copiedFiles) await run.declare("clientFiles", { spec, alias: state.copiedFiles });
}

/** Returns the fingerprints of the leaves that cert-manager does not issue. */
async function declareCertificates(
  run: Deployment,
  ports: Ports,
  spec: EtcdSpec,
  { ownCa, certificates }: State,
): Promise<Record<string, string> | undefined> {
  const tls = spec.tls!;
  const source = certificateSource(tls);
  const made = source === "ca" ? (run.dryRun ? ownCa.knownLeaves(tls) : ownCa.makeLeaves(tls)) : undefined;
  const fingerprints: Record<string, string> = {};
  for (const { alias, secretName } of ownCertificates(tls)) {
    const secret = { namespace: spec.namespace, secretName, certificateName: certificateName(spec, alias) };
    if (source === "issuer") await run.declare("certificateSecret", secret, alias);
    else if (source === "secrets")
      ({ fingerprint: fingerprints[alias] } = await run.declare("copiedSecret", { ...secret, spec, alias }, alias));
    else {
      const own = made?.get(alias) ?? ownCa.knownLeaf(tls, alias);
      const leaf = own ?? { certificate: UNKNOWN, key: UNKNOWN, ca: UNKNOWN };
      await run.declare(
        "leafSecret",
        { ...secret, cluster: spec.name, commonMetadata: spec.commonMetadata, ...leaf },
        alias,
      );
      fingerprints[alias] = own ? fingerprint(leaf.certificate) : UNKNOWN;
    }
  }
  if (source !== "issuer") return fingerprints;
  for (const certificate of run.dryRun ? [] : renderCertificates(spec)) {
    const { name } = certificate.metadata;
    const known = certificates.get(name);
    // Pulumi does not look whether anybody has changed or deleted an object since.
    if (JSON.stringify(known) === JSON.stringify(certificate)) {
      ports.report.note?.(`Certificate ${name} is unchanged`);
      continue;
    }
    // If the update is killed now, Pulumi knows that the Certificate may exist.
    if (!known) certificates.set(name, CREATING);
    await ports.kube.apply(certificate);
    certificates.set(name, certificate);
  }
  return undefined;
}

/** Certificates go before their Secrets: cert-manager would make these again. */
async function dropCertificates(ports: Ports, spec: EtcdSpec, { certificates }: State): Promise<void> {
  const kept = new Set(renderCertificates(spec).map(({ metadata }) => metadata.name));
  for (const name of [...certificates.keys()].filter((each) => !kept.has(each))) {
    await ports.kube.delete("cert-manager.io/v1", "Certificate", spec.namespace, name);
    certificates.delete(name);
  }
}
