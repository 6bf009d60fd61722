import { mountedSpec } from "../../../components/state/rollout-spec";
import {
  bootstrapName,
  type EtcdSpec,
  minorOf,
  ownCertificates,
  peerUrl,
  quantityValue,
  trustBundleName,
} from "../../../config";
import { DeadlineError, Refusal } from "../../../engine/cluster";
import type { Ports } from "../../../engine/ports";
import { certificatesOf } from "../../../engine/x509/certificate";
import {
  closedBootstrap,
  finalStage,
  renderCertificates,
  renderTrustBundle,
  renderWorkload,
  stageOf,
  trustRevision,
} from "../../../manifests";
import { offeredEntries } from "./client-promise";
import { checkCode } from "./failures";
import { EngineKilled, type Fault, Faults } from "./faults";
import { isGiven, provideSecrets } from "./given";
import { givenCa } from "./habits";
import { Invariants } from "./invariants";
import { accepts } from "./leaves";
import { checkNextPreview } from "./next-preview";
import { bundleOf, livePod, secretsOf } from "./pods";
import { OWNER, preview, State, type UpdateResult, up } from "./program";
import { askAgain } from "./requests";
import { certificatesOfCa } from "./same-key";
import type { Ending } from "./tally";
import { deleteVolumes } from "./volumes";
import { World, type WorldOptions } from "./world";

/** More attempts than faults in any schedule: the last ones run undisturbed. */
const ATTEMPTS = 15;

/** Advice that is taken: TLS is not removed with leaves that have run out. */
const BACK_TO_TLS = "Update with etcd:tls as before";

/** Likewise: an edit that may be the reason why members do not run. */
const EDITED_IMAGE = "restore the image in the template";

/** Advice that is taken as well: the operator sets the clock right. */
const WRONG_CLOCK = "the clock of this machine is";

/** Likewise: members that do not trust each other are repaired on the release that they run. */
const RUNNING_RELEASE = /runs etcd (\S+) instead of (\S+): set etcd:version back for this update/;

/** What is asked for once an update was killed. */
interface Revert {
  to: EtcdSpec;
  /** Whether the next kill changes it again. */
  wavering: boolean;
  /** Called whenever it changes. */
  turn?: (way: "forth" | "back") => void;
}

/** A cluster and a person who keeps running `pulumi up` until it succeeds. */
export class Scenario {
  readonly world: World;
  readonly invariants: Invariants;
  faults: Faults;
  readonly state = new State();
  /** What the updates that did not succeed died of. */
  readonly failures: string[] = [];
  /** How many updates were run since things began to go wrong, and how the last one came to its end. */
  updates = 0;
  ending: Ending = "at once";
  /** See `checkNextPreview`. */
  leavesWork = false;
  /** The last spec with TLS that was asked for. */
  private withTls: EtcdSpec | undefined;

  /** A cluster that runs with this spec. */
  static async settled(spec: EtcdSpec): Promise<Scenario> {
    const scenario = new Scenario(spec);
    await scenario.until(spec);
    return scenario;
  }

  constructor(spec: EtcdSpec, options: WorldOptions = {}) {
    this.world = new World(spec, options);
    this.invariants = new Invariants(this.world);
    this.faults = new Faults(this.world, this.invariants);
    this.state.ownCa.now = () => this.world.certManager.issuersTime;
    this.world.certManager.addIssuer("Issuer", "ca-a");
    this.world.certManager.addIssuer("Issuer", "ca-b");
  }

  /** From here on things go wrong as the schedule says. */
  disturb(faults: Fault[]): void {
    this.faults = new Faults(this.world, this.invariants, faults);
  }

  /** One update; a refusal must leave the workload as it was. */
  async once(spec: EtcdSpec): Promise<UpdateResult> {
    provideSecrets(this.world, spec);
    this.world.certManager.updatedAt = this.world.now();
    this.world.data.update = { spec, startedAt: this.world.now() };
    const before = this.untouched();
    const { deletedByHand, rolledByHand } = this.world.people;
    const evictions = this.invariants.evictions.length;
    try {
      const result = await this.faults.run((ports) => up(ports, spec, this.state));
      if (result.preview.changed.length > 0) await this.checkNextPreview(spec);
      return result;
    } catch (error) {
      checkCode(error, this.invariants);
      const evicted = this.invariants.evictions.length !== evictions;
      // What somebody does during an update can only be refused after its first steps.
      const { people } = this.world;
      const isMeddled = deletedByHand !== people.deletedByHand || rolledByHand !== people.rolledByHand;
      const touched = !isMeddled && this.untouched().some((part, index) => part !== before[index]);
      if (error instanceof Refusal && (evicted || touched)) this.invariants.fail("a refusal changed something");
      throw error;
    }
  }

  checkNextPreview(spec: EtcdSpec): Promise<void> {
    return checkNextPreview(this, spec, async () => {
      const { planned, changed, warnings } = await this.faults.inspect((ports) => preview(ports, spec, this.state));
      // Membership has changes while it has something to report.
      const reports = warnings.length > 0 || this.state.dynamic.outputs("membership")?.outages;
      return [...planned, ...changed.filter((kind) => !(reports && kind === "membership"))];
    });
  }

  /** What nothing but an update changes: frozen objects, to be compared by identity. */
  private untouched(): unknown[] {
    const { workload, configMaps, certManager, raft } = this.world;
    const specs = [...certManager.certificates.values()].map(({ spec }) => spec);
    return [workload?.applied, ...configMaps.values(), ...specs, ...raft.members.map(({ peerUrls }) => peerUrls)];
  }

  /** Once everything has come to rest, the same program has nothing to do, however often it looks. */
  async checkQuiet(spec: EtcdSpec, looks = 3): Promise<void> {
    for (let look = 0; look < looks; look++) await this.lookOnce(spec);
  }

  /** Whether cert-manager would issue the leaves once more: they are its own, and nobody was about to make others. */
  private isIssued(): boolean {
    const there = this.world.certManager.certificates;
    const issuers = [this.state.spec, this.withTls].every((spec) => spec?.tls?.issuerRef !== undefined);
    return issuers && ["server", "peer", "client"].every((alias) => there.has(`db-${alias}-cert`));
  }

  /** A workload that somebody has edited is another matter. */
  private async lookOnce(spec: EtcdSpec): Promise<void> {
    const { world, state } = this;
    world.timeline.advance(30_000);
    // The plan rightly waits for the old pods of an application that has recovered after the update.
    if (world.clients.applications.some(({ isCatchingUp }) => isCatchingUp)) world.timeline.advance(300_000);
    const latest = world.workload?.observed.revision;
    const settled = world.pods.map(livePod).filter(({ ready, revision }) => ready && revision === latest);
    if (world.workload?.edited || settled.length < spec.replicas) return;
    // A pod that somebody has just replaced may be ready before its member answers.
    if (world.raft.members.some(({ process }) => process && process.servingFrom > world.now())) return;
    this.faults.end();
    // An update that has reported a near outage is followed by one without steps, which takes the report back.
    if (state.dynamic.outputs("membership")?.outages && (await this.once(spec)).recorded.length > 0)
      this.invariants.fail("after success the end of an outage takes further steps");
    const started = world.now();
    const { planned, changed } = await this.faults.run((ports) => preview(ports, spec, state));
    // Somebody may restart a member while the preview looks.
    if ((world.disturbedAt ?? 0) >= started) return;
    if (planned.length > 0) this.invariants.fail(`after success there is still a plan: ${planned.join("; ")}`);
    else if (changed.length > 0) this.invariants.fail(`after success there are still changes: ${changed.join(", ")}`);
  }

  /** Updates until one succeeds. `revert`: after the first one that is killed, that spec is asked for instead. */
  async until(spec: EtcdSpec, revert?: Revert): Promise<EtcdSpec> {
    let asked = spec;
    let reverted = false;
    this.updates = 0;
    let detour: EtcdSpec | undefined;
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      this.updates += 1;
      asked = askAgain(this.world, asked);
      if (asked.tls) this.withTls = asked;
      try {
        const { given, renewals: cas, unattended, failed } = this.world.certManager;
        const { rolledByHand, deletedByHand } = this.world.people;
        const renewals = unattended.size;
        await this.once(detour ?? asked);
        // A Secret that is deleted after the update has looked at it stays lost until the next one.
        this.invariants.ranOut &&= deletedByHand !== this.world.people.deletedByHand && this.lacksMountedSecret();
        if (detour) {
          detour = undefined;
          continue;
        }
        if (askAgain(this.world, asked) !== asked) continue;
        // Whoever has written a Secret meanwhile runs the update once more.
        if (asked.tls?.secrets && given !== this.world.certManager.given) continue;
        // What is renewed, or fails, after it was looked at, the next update sees.
        const { renewals: casNow, failed: failedNow } = this.world.certManager;
        if (cas !== casNow || failed !== failedNow || renewals !== unattended.size) continue;
        // Likewise an object that somebody deletes.
        if (deletedByHand !== this.world.people.deletedByHand) continue;
        // Likewise a template that somebody edits and rolls once the members are verified.
        if (rolledByHand !== this.world.people.rolledByHand && this.world.workload?.edited) continue;
        this.checkReached(asked);
        this.ending = this.endingOf(reverted);
        return asked;
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        if (error.message.includes(BACK_TO_TLS)) {
          detour = this.withTls;
          if (this.isIssued())
            this.invariants.fail(`cert-manager was not asked for leaves once more: ${error.message}`);
        }
        const [, running, wanted] = RUNNING_RELEASE.exec(error.message) ?? [];
        if (running && wanted) detour = JSON.parse(JSON.stringify(asked).replaceAll(wanted, running)) as EtcdSpec;
        this.failures.push(error instanceof EngineKilled ? "killed" : `${error.name}: ${error.message}`);
        if (error.message.includes(WRONG_CLOCK)) this.world.clockOffset = 0;
        if (error.message.includes(EDITED_IMAGE)) this.world.people.restoreImage();
        const isTooEarly = error.message.includes("Remove it when adding TLS");
        if (isTooEarly) asked = JSON.parse(JSON.stringify({ ...asked, tls: { ...asked.tls, rotate: undefined } }));
        // Advice that is taken as well, for entries of `tls.clients` that stand for no simulated application.
        const entries = offeredEntries(error.message).filter((entry) => entry.startsWith("client/"));
        if (entries.length > 0) asked = { ...asked, acceptChanges: entries };
        const advised = isTooEarly || entries.length > 0 || deleteVolumes(this.world, error.message);
        if (this.faults.killsAlone && !(error instanceof EngineKilled) && !advised)
          this.invariants.fail(`an update failed although nothing went wrong: ${error.message}`);
        if (revert && error instanceof EngineKilled) {
          reverted = !reverted || !revert.wavering;
          revert.turn?.(reverted ? "back" : "forth");
          asked = reverted ? revert.to : spec;
        }
        this.world.people.replaceLost();
        // Somebody reads the error and runs the update again, in half a minute.
        this.world.timeline.advance(error instanceof DeadlineError ? 60_000 : 30_000);
      }
    }
    this.invariants.fail(`the asked state was not reached: ${this.failures.at(-1)}`);
    return asked;
  }

  private lacksMountedSecret(): boolean {
    const { pods, certManager } = this.world;
    return pods.flatMap(({ template }) => secretsOf(template)).some((name) => !certManager.secrets.has(name));
  }

  private endingOf(reverted: boolean): Ending {
    if (reverted) return "reverted after a kill";
    if (this.failures.includes("killed")) return "resumed after a kill";
    return this.updates > 1 ? "run again" : "at once";
  }

  /** What an update makes before it walks, for tests that walk themselves. */
  async prepareTls(ports: Ports, spec: EtcdSpec, ca: string): Promise<void> {
    await ports.kube.apply(renderTrustBundle(spec, ca));
    for (const certificate of renderCertificates(spec)) await ports.kube.apply(certificate);
    this.world.timeline.advance(10_000);
  }

  /** Throws with everything that went on, if a promise was broken. */
  verify(): void {
    const missed = this.faults.missed.map((fault) => `the moment of this fault never came: ${JSON.stringify(fault)}`);
    const broken = [...this.invariants.broken, ...missed];
    if (broken.length === 0) return;
    const happened = this.faults.happened.map((fault) => JSON.stringify(fault));
    const story = [...broken, "what happened:", ...happened, "attempts ended with:", ...this.failures];
    throw new Error(story.join("\n  "));
  }

  /** The state that was asked for, seen from outside. */
  checkReached(spec: EtcdSpec): void {
    const { workload, pods, raft } = this.world;
    const stage = finalStage(spec);
    const bundle = spec.tls && bundleOf(this.world.configMaps.get(trustBundleName(spec)));
    const walked = this.state.dynamic.outputs("rollout")?.spec;
    const defaults = walked?.podDefaults;
    const isPaused = spec.tls?.pauseCAChange;
    const template = { stage, defaults, ...(bundle && { trustRevision: trustRevision(bundle) }) };
    const { storage = spec.storage, claimTemplate } = this.state;
    const wanted = renderWorkload(
      { ...mountedSpec(spec, isPaused ? walked : { revocations: walked?.revocations }), storage, claimTemplate },
      template,
      {
        owner: OWNER,
      },
    );
    const fail = (what: string) => this.invariants.fail(`after success ${what}`);
    if (!same(workload?.applied, wanted)) fail("the workload was not applied as it was rendered");
    if (!workload?.edited && !same(workload?.own(), wanted)) fail("the workload is not what was rendered");
    if (!same(this.world.configMaps.get(bootstrapName(spec))?.data, closedBootstrap(spec)))
      fail("a member without data could still begin");
    // Somebody may edit the template once the members are verified: the next preview shows that.
    const isForeign = workload?.annotated || workload?.edited;
    if (!isForeign && pods.some((pod) => pod.revision !== workload?.shownRevision))
      fail("pods are on several revisions");
    const own = raft.members.filter(({ isOld }) => !isOld);
    for (const { name, process, peerUrls, ordinal } of own.filter(({ isLearner }) => !isLearner)) {
      const url = peerUrl(spec, ordinal, spec.tls ? "https" : "http");
      const stable = `${url.replace(/\.db-pods\./, "-peer.")},${url}`;
      const isAlone = spec.replicas === 1 || raft.members.length > own.length;
      const right = !spec.service?.stablePeers ? [url] : isAlone ? [url, stable] : [stable];
      if (!right.includes(peerUrls.join())) fail(`${name} is registered under ${peerUrls.join(" and ")}`);
      if (process && JSON.stringify(process.stage) !== JSON.stringify(stage)) fail(`${name} runs another stage`);
    }
    if (pods.some((pod) => !stageOf(pod.template.metadata.annotations))) fail("a pod has no stage");
    if (own.length !== spec.replicas) fail(`there are ${own.length} members`);
    if (spec.migrate?.removeOld && raft.members.length > own.length) fail("there are members of another StatefulSet");
    if (pods.some((pod) => pod.ordinal >= spec.replicas)) fail("a member that has left still has a pod");
    for (const { ordinal } of pods) {
      const size = this.world.volumes.sizeOf(ordinal);
      if (size !== undefined && quantityValue(size)! < quantityValue(spec.storage.size)!)
        fail(`the volume of db-${ordinal} has only ${size}`);
      const className = this.world.volumes.classOf(ordinal);
      if (spec.storage.className !== undefined && className !== spec.storage.className)
        fail(`the volume of db-${ordinal} has the StorageClass ${className}`);
      if (this.world.volumes.isHeld(ordinal)) fail(`the volume of db-${ordinal} could not be deleted any more`);
    }
    this.checkVersions(spec, fail);
    if (!isPaused) this.checkCertificates(spec, fail);
  }

  /** Every member runs the release that was asked for, and the cluster has come to it. */
  private checkVersions({ version }: EtcdSpec, fail: (what: string) => void): void {
    const { members, versions } = this.world.raft;
    for (const { name, process } of members)
      if (process && minorOf(process.version) !== minorOf(version)) fail(`${name} runs etcd ${process.version}`);
    if (versions.cluster !== minorOf(version)) fail(`the cluster speaks ${versions.cluster}`);
    // Members of 3.5 tell nobody: what they have not ended yet, they end a few seconds later.
    const hidden = minorOf(version) === "3.5";
    if (versions.downgradeTo !== undefined && !hidden) fail(`a downgrade to ${versions.downgradeTo} is enabled`);
  }

  /** The Certificates and Secrets of the spec's source, and none besides; and a bundle of the source's CAs alone. */
  private checkCertificates(spec: EtcdSpec, fail: (what: string) => void): void {
    const { certManager, configMaps, raft } = this.world;
    const wanted = [
      ...renderCertificates(spec).map(({ metadata }) => metadata.name),
      ...ownCertificates(spec.tls).map(({ secretName }) => secretName),
    ];
    const made = [...certManager.certificates.keys(), ...certManager.secrets.keys()];
    const left = made.filter((name) => !wanted.includes(name) && !isGiven(name));
    if (left.length > 0) fail(`Certificates or Secrets are left: ${left.join(", ")}`);
    if (!spec.tls) return;
    const bundle = bundleOf(configMaps.get(trustBundleName(spec)));
    const cas = this.casOf(spec.tls);
    const lacks = cas.some((ca) => !certificatesOfCa(ca).some((each) => bundle.includes(each.trim())));
    if (lacks || certificatesOf(bundle).length !== cas.length)
      fail("the trust bundle does not hold the CAs of the spec alone");
    for (const { name, process } of raft.members)
      if (process && !accepts(bundle, process.serverLeaf(), this.world.now()))
        fail(`${name} serves a leaf that clients do not accept`);
  }

  /** The CAs of whatever makes the certificates, and those that the spec names. */
  private casOf(tls: NonNullable<EtcdSpec["tls"]>): string[] {
    const { issuers, secrets } = this.world.certManager;
    const sources = [
      this.state.ownCa.known(tls),
      ...tls.certificates.flatMap(({ issuerRef: ref }) => {
        const issuer = ref && issuers.get(`${ref.kind}/${ref.name}`);
        return issuer && splitPem(givenCa(issuer.authority.certificate, issuer.habits));
      }),
      ...Object.values(tls.secrets ?? {}).map((name) => secrets.get(name)?.ca),
      ...tls.trustedCAs.flatMap((ca) => ("pem" in ca ? splitPem(ca.pem) : [])),
    ];
    // Of a CA that was renewed with the same key either certificate does.
    const distinct = new Map(sources.flatMap((ca) => (ca ? [[certificatesOfCa(ca)[0]!.trim(), ca] as const] : [])));
    return [...distinct.values()];
  }
}

function splitPem(pem: string): string[] {
  return pem.split(/(?<=-----END CERTIFICATE-----)\s*/).filter((each) => each !== "");
}

/** What is frozen need not be compared with itself. */
function same(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}
