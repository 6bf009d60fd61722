import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { earlierRenderings } from "../../../commands/update/earlier-configs";
import { update } from "../../../commands/update/update";
import {
  bundleCopyName,
  parseSpec,
  peerUrl,
  STACK_FILE_TERMS,
  trustBundleName,
  useTerms,
  withTerms,
} from "../../../config";
import { isBootstrap } from "../../../construct/lock";
import { readLock, writeLock } from "../../../construct/lock-file";
import { renderLocked, wantedConfig } from "../../../construct/locked-cluster";
import { firstObjects } from "../../../construct/objects";
import { FatalError } from "../../../engine/cluster";
import { displayText } from "../../../engine/plan";
import { closedBootstrap, finalStage, objectKey, openBootstrap } from "../../../manifests";
import { EngineKilled } from "./faults";
import { provideSecrets } from "./given";
import { SimulatedKube } from "./kube-port";
import { checkNextPreview } from "./next-preview";
import { assertFits, withLastApplied } from "./object-size";
import { Scenario } from "./scenario";

export const BASE = { name: "db", namespace: "data", version: "3.7.3", rollout: { stepTimeout: "2m" } };

const folder = mkdtempSync(join(tmpdir(), "gitops-"));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

/** The world does not model these, so the story keeps them. */
const isKept = ({ kind, spec }) => spec?.isCA || !["StatefulSet", "ConfigMap", "Certificate"].includes(kind);

/** A cluster from our YAML, a user's pipeline, and `pulumi-etcd-update`. */
export class GitOpsStory extends Scenario {
  readonly lock = join(folder, `${++files}.lock.json`);
  readonly kept = new Map();
  /** What the last run has printed, its steps, and the changes that it had applied. */
  lines = [];
  warnings = [];
  planned = [];
  steps = [];
  applies = [];
  /** `kubectl` applies at once and dies with the command. `argo` applies after `reviewMs`, and prunes. */
  pipeline = "kubectl";
  reviewMs = 3000;
  /** Whether the pipeline keeps a copy of each object in an annotation, as without `--server-side`. */
  isClientSide = false;
  /** Whether `argo` applies no further commit until the members are ready, as with sync waves. */
  hasWaves = false;
  private isSyncing = false;
  /** The user's patch of the workload. */
  patch = (workload) => workload;
  /** Makes the apply command fail. */
  rejects = (_change) => false;
  /** The issuer whose CA the user passes as `ca`. */
  issuer = "ca-a";
  terms = STACK_FILE_TERMS;
  /** Whether its YAML without a lock file was rendered without `defaults: 2`. */
  hadFirstDefaults = false;
  private claims = 0;
  private pruned = [];
  private config = {};

  constructor(config) {
    super(parseSpec({ ...BASE, ...config }).spec);
    this.config = config;
  }

  /** Created as the guide says, and updated once. */
  static async running(config = {}, settings = {}) {
    const story = Object.assign(new GitOpsStory(config), settings);
    await story.begin(config);
    return story;
  }

  begin(config) {
    this.create((isNew) => renderLocked(this.source(config), isNew).objects);
    return this.update(config);
  }

  /** Created without a lock file. */
  static released(config = {}, settings = {}) {
    const story = Object.assign(new GitOpsStory(config), settings);
    story.create((isNew) => story.unlocked(config, isNew));
    return story;
  }

  private create(render) {
    provideSecrets(this.world, this.world.spec);
    this.sync(render(true));
    this.world.timeline.advance(60_000);
    this.sync(render(false));
  }

  get ca() {
    return this.world.certManager.issuers.get(`Issuer/${this.issuer}`)?.authority.certificate;
  }

  /** tests/unit/releases/unlocked.test.ts compares these templates with those of a release. */
  unlocked(config, isNew = false) {
    const first = earlierRenderings(this.source(config)).find((each) => each.hasPodDefaults !== this.hadFirstDefaults);
    const open = openBootstrap(first.spec, finalStage(first.spec).peer);
    return firstObjects(first).map((each) => (isNew && isBootstrap(each, first.spec) ? { ...each, data: open } : each));
  }

  source(config) {
    return {
      lock: this.lock,
      config: { ...BASE, ...config },
      ca: config.tls?.issuer ? undefined : this.ca,
      validate: false,
    };
  }

  rendered(config = this.config) {
    return withTerms(this.terms, () => renderLocked(this.source(config), false));
  }

  /** Applies at once, outside of the command. */
  sync(objects) {
    const kube = new SimulatedKube(this.world, this.invariants);
    for (const object of objects) void this.applyOne(kube, object);
    const gone = this.pruned.filter((each) => !objects.some((object) => objectKey(object) === objectKey(each)));
    if (this.pipeline === "argo") for (const each of gone) void this.deleteOne(kube, each.kind, each.metadata.name);
    this.pruned = objects;
  }

  private syncInWaves() {
    const { world } = this;
    this.isSyncing &&= world.pods.filter(({ ready }) => ready).length < world.replicas;
    if (this.isSyncing) return world.timeline.after(1000, () => this.syncInWaves());
    const managedFields = [{ manager: "argocd-controller", fieldsV1: {} }];
    this.sync(this.rendered().objects.map((each) => ({ ...each, metadata: { ...each.metadata, managedFields } })));
    this.isSyncing = true;
    const watch = () => {
      this.isSyncing &&= world.pods.filter(({ ready }) => ready).length < world.replicas;
      if (this.isSyncing) world.timeline.after(500, watch);
    };
    watch();
  }

  private applyOne(kube, rendered) {
    const object = this.isClientSide ? withLastApplied(rendered) : rendered;
    assertFits(object);
    if (!isKept(object)) return kube.apply(object.kind === "StatefulSet" ? this.patch(object) : object);
    this.kept.set(objectKey(object), object.kind === "PersistentVolumeClaim" ? this.bound(object) : object);
    if (object.spec?.ca)
      this.world.certManager.applyIssuer(
        object.metadata.name,
        this.kept.get(`Certificate ${object.metadata.name}`).spec.commonName,
      );
  }

  private bound(claim) {
    const uid = this.kept.get(objectKey(claim))?.metadata.uid ?? `snapshots-${++this.claims}`;
    return { ...claim, metadata: { ...claim.metadata, uid }, spec: { ...claim.spec, volumeName: `pvc-${uid}` } };
  }

  private async deleteOne(kube, kind, name) {
    const wasKept = this.kept.delete(`${kind} ${name}`);
    if ((!wasKept && kind !== "PersistentVolumeClaim") || kind === "Issuer") await kube.delete("", kind, "data", name);
  }

  private withKept(kube) {
    return {
      ...kube,
      get: async (apiVersion, kind, namespace, name) => {
        const applied = this.kept.get(`${kind} ${name}`);
        const status = this.world.surroundings.get(`${kind}/${name}`)?.status;
        const own = applied && status ? { ...applied, status } : applied;
        if (!own && kind !== "Issuer" && isKept({ kind }) && ["Service", "CronJob", "NetworkPolicy"].includes(kind))
          return undefined;
        if (!own && /-(root|ca-\d+)$/.test(name) && kind !== "Secret") return undefined;
        return own && kind === "Issuer"
          ? { ...own, ...(await kube.get(apiVersion, kind, namespace, name)), metadata: own.metadata }
          : (own ?? kube.get(apiVersion, kind, namespace, name));
      },
      delete: (apiVersion, kind, namespace, name, uid) =>
        this.kept.has(`${kind} ${name}`)
          ? this.deleteOne(kube, kind, name)
          : kube.delete(apiVersion, kind, namespace, name, uid),
    };
  }

  /** One run of the command. Returns whether it had anything to do. */
  async update(config, options = {}) {
    this.config = config;
    [this.lines, this.warnings, this.planned, this.steps, this.applies] = [[], [], [], [], []];
    const { spec } = parseSpec({ ...BASE, ...config });
    provideSecrets(this.world, spec);
    this.world.certManager.updatedAt = this.world.now();
    this.world.data.update = { spec, startedAt: this.world.now() };
    const report = {
      plan: (lines) => this.lines.push(...lines),
      inform: (line) => this.lines.push(line),
      warn: (line) => [this.lines, this.warnings].map((all) => all.push(line)),
      step: ({ step }) => this.steps.push(displayText(step)),
    };
    const holder = `holder-${++this.updates}`;
    const restoreTerms = useTerms(() => this.terms);
    try {
      const hadWork = await this.faults.run((ports) => this.command({ ...ports, report }, { ...options, holder }));
      if (hadWork && !options.isPreview) await this.checkNextPreview(spec);
      return hadWork;
    } finally {
      restoreTerms();
    }
  }

  checkNextPreview(spec) {
    return checkNextPreview(this, spec, async () => {
      const [lines, warnings] = [[], []];
      const report = {
        plan: (more) => lines.push(...more),
        warn: (line) => warnings.push(line),
        inform() {},
        step() {},
      };
      const isDue = await this.faults.inspect((ports) => this.command({ ...ports, report }, { isPreview: true }));
      // A near outage counts as a change, too. It has a warning and no plan.
      const hasPlan = lines.some((line) => /^(Plan|Objects|Steps for users):/.test(line));
      return isDue && (hasPlan || warnings.length === 0) ? lines : [];
    });
  }

  private command(ports, options) {
    const operator = {
      holder: options.holder,
      server: "the simulation",
      readLock: () => readLock(this.lock),
      writeLock: (lock) => writeLock(this.lock, lock),
      confirm: async () => false,
      timeoutMs: options.timeoutMs ?? this.reviewMs + 60_000,
      apply: (change) => this.apply(ports.kube, change),
    };
    const all = { ...ports, kube: this.withKept(ports.kube) };
    return update(options.account?.(all) ?? all, operator, this.source(this.config), options);
  }

  private async apply(kube, change) {
    this.applies.push(change);
    if (this.rejects(change)) throw new FatalError("ETCD_NOT_APPLIED", "the apply command has failed");
    const { objects } = this.rendered();
    if (this.hasWaves) return this.world.timeline.after(this.reviewMs, () => this.syncInWaves());
    if (this.pipeline === "argo") return this.world.timeline.after(this.reviewMs, () => this.sync(objects));
    // Only changes are points at which the command can be killed.
    this.pruned = this.pruned.filter((each) => objects.some((object) => objectKey(object) === objectKey(each)));
    const isChanged = (object) =>
      JSON.stringify(this.pruned.find((each) => objectKey(each) === objectKey(object))) !== JSON.stringify(object);
    for (const object of objects) {
      const isDue = isKept(object) || isChanged(object) || /lock file|^restore/.test(change);
      // First, because a kill right after the write never returns.
      this.pruned = [...this.pruned.filter((each) => objectKey(each) !== objectKey(object)), object];
      if (isDue) await this.applyOne(kube, object);
    }
  }

  /** Runs the command with `config`, and after a kill with `next`. */
  async finish(config, next = config, options = {}) {
    try {
      await this.update(config, options);
      return this.expectSettled(config);
    } catch (error) {
      if (!(error instanceof EngineKilled)) throw error;
      this.failures.push("killed");
      this.world.timeline.advance(30_000);
      await this.update(next, options);
      return this.expectSettled(next);
    }
  }

  /** The members run this config, nothing of another is left, and a second run changes nothing. */
  async expectSettled(config) {
    this.faults.end();
    const { spec } = wantedConfig(this.source(config), undefined);
    const { world } = this;
    expect(world.raft.members).toHaveLength(spec.replicas);
    for (const { peerUrls, ordinal, process } of world.raft.members) {
      expect(peerUrls.at(-1)).toBe(peerUrl(spec, ordinal, spec.tls ? "https" : "http"));
      expect([process.stage, process.version]).toEqual([finalStage(spec), spec.version]);
    }
    expect(world.configMaps.get("db-bootstrap").data).toEqual(closedBootstrap(spec));
    expect([trustBundleName(spec), bundleCopyName(spec)].some((name) => world.configMaps.has(name))).toBe(!!spec.tls);
    if (!spec.tls?.pauseCAChange) this.checkCertificates(spec, (what) => this.invariants.fail(what));
    const { objects, notices } = this.rendered(config);
    expect([...this.kept.keys()].sort()).toEqual(objects.filter(isKept).map(objectKey).sort());
    expect(notices).toEqual([]);
    const last = [this.lines, this.steps, this.applies];
    expect({ hasWork: await this.update(config), lines: this.lines }).toMatchObject({ hasWork: false });
    [this.lines, this.steps, this.applies] = last;
    this.verify();
  }
}
