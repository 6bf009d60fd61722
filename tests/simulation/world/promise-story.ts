import * as fc from "fast-check";
import { ConfigError, certificateOf, type EtcdSpec, type LeafAlias } from "../../../config";
import { Refusal } from "../../../engine/cluster";
import { type Application, kindOf, SHAPES, type Shape } from "./application";
import { naming, offeredEntries, secretOf, troubleOf } from "./client-promise";
import { CA_A, CA_B } from "./client-story";
import { EngineKilled } from "./faults";
import { provideSecrets } from "./given";
import { issue } from "./leaves";
import { preview } from "./program";
import { follow, type Remedy, type Tls } from "./remedies";
import { Scenario } from "./scenario";
import { ANY_NAME, givenSpec, plainSpec, tlsSpec } from "./specs";

const given = (ca: string): Tls => ({ secrets: givenSpec(1, ca).tls!.secrets, ...ANY_NAME });

/** Those that end in "a" have the same CA. */
const SOURCES = {
  "issuer a": CA_A,
  "twin issuer a": { issuerRef: { name: "twin", kind: "Issuer" } },
  "secrets a": given("a"),
  "issuer b": CA_B,
  secrets: given("given"),
  "tls.ca": { ca: {} },
  "next tls.ca": { ca: { generation: 2 } },
  "tls.issuer": { issuer: {} },
} satisfies Record<string, Tls>;
type Source = keyof typeof SOURCES;

interface Drawn {
  shape: Shape;
  /** `own` is its entry of `tls.clients`. `tls.secrets` has no such entries, and only the `client` certificate. */
  uses: "own" | "client" | "server" | "metrics-exporter";
  isDeclared?: boolean;
  readsCaFile?: boolean;
  /** Whether it has no pod at the moment, like a CronJob between two runs. */
  isIdle?: boolean;
  /** What the change does to its entry. */
  entry?: "kept" | "renamed" | "removed";
}

export interface PromiseSchedule {
  from: Source;
  to: Source | "no TLS";
  applications: Drawn[];
  /** Whether cert-manager runs with `--enable-certificate-owner-ref`. */
  ownsSecrets?: boolean;
  replicas?: number;
  /** Whether etcd requires a user, and members check names: `always`, or from the change on. */
  users?: "always" | "new" | undefined;
  names?: "always" | "new" | undefined;
  /** What the user does about a refusal: accept the loss, or follow the remedy with this number. */
  remedy?: number | undefined;
  /** Whether the user pauses without being told to. */
  pauses?: boolean;
  /** What happens once the rotation is paused. */
  next?: "move" | "forget to move" | "revert" | "move, and revert at once";
  /** The change before which a first attempt, without a remedy, is killed. */
  killedAt?: number | undefined;
}

/** One change of the certificates, by a user who does what the preview says. */
export class PromiseStory extends Scenario {
  /** Those that the config has neither removed nor named in `acceptChanges`. */
  private promised: Application[] = [];
  private requiresUser = false;
  private readonly log: string[] = [];

  constructor(private readonly schedule: PromiseSchedule) {
    super(tlsSpec(schedule.replicas ?? 1));
    const { certManager, clients } = this.world;
    certManager.ownsSecrets = schedule.ownsSecrets ?? false;
    clients.excuses = (application) => !this.promised.includes(application);
    const data = { username: btoa("root"), password: btoa("secret") };
    this.world.secrets.set("root", {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "root", resourceVersion: "1" },
      data,
    });
    const { authority } = certManager.issuers.get("Issuer/ca-a")!;
    certManager.addIssuer("Issuer", "twin", { authority });
    for (const [alias, name] of Object.entries(SOURCES["secrets a"].secrets)) {
      const { commonName, dnsNames, ipAddresses } = certificateOf(this.world.spec.tls, alias as LeafAlias)!;
      const leaf = issue(authority, { commonName, dnsNames, ipAddresses }, 1, certManager.issuersTime);
      certManager.giveSecret(name as string, { ...leaf, ca: authority.certificate });
    }
  }

  async live(): Promise<void> {
    const { applications, remedy, pauses, next = "move" } = this.schedule;
    const [from, to] = [this.tls("from")!, this.tls("to")];
    this.requiresUser = this.schedule.users === "always";
    const first = await this.until(this.specOf(from));
    const deployed = applications.map(({ shape, readsCaFile, isIdle }, index) =>
      this.world.clients.deploy(`app${index}`, shape, this.secretIn(first, index)!, isIdle ? 0 : 1, readsCaFile),
    );
    this.world.timeline.advance(30_000);
    this.promised = deployed.filter((each) => troubleOf(this.world, each, first).length === 0);
    this.requiresUser = this.schedule.users !== undefined;
    const asked = pauses && to ? { ...to, pauseCAChange: true } : to;
    if (!(await this.interrupt(asked))) return;
    const advised = remedy === undefined ? undefined : await this.advise(from, asked, remedy);
    const tls = advised?.tls ?? asked;
    if (!(await this.update(tls, advised?.saves)) || !tls?.pauseCAChange) return;
    // A scheduled update, days later.
    this.world.passTime(2);
    await this.update(tls, this.promised);
    const { pauseCAChange: _, ...last } = next === "revert" ? from : tls;
    if (next === "revert" && !(await this.update({ ...last, pauseCAChange: true }))) return;
    if (next !== "forget to move") this.move(this.specOf(last));
    if (next === "move, and revert at once") return void (await this.update(from));
    await this.update(last, next === "forget to move" ? [] : this.promised);
  }

  /** Returns whether the change is still unfinished. The next preview owes nothing to those that have lost access. */
  private async interrupt(tls: Tls | undefined): Promise<boolean> {
    const { killedAt: change } = this.schedule;
    const spec = change === undefined ? undefined : await this.accepted(tls);
    if (!spec) return true;
    const all = this.promised;
    this.promised = [];
    this.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
    const ending = await this.once(spec).catch((error) => error);
    if (ending instanceof Error && !(ending instanceof EngineKilled)) throw ending;
    this.disturb([]);
    this.world.timeline.advance(120_000);
    // Once the members have reached the spec, the loss stays accepted, although etcd's users may change only later.
    // Nor can anything take back the revocation of an entry that supplied certificates leave no room for.
    const isRevoked = (each: Application): boolean => spec.tls?.secrets && this.drawnOf(each).uses === "own";
    const isAccepted = (each: Application): boolean => names(isRevoked(each) ? spec : this.state.spec, each);
    this.promised = all.filter((each) => !isAccepted(each) && troubleOf(this.world, each, spec).length === 0);
    this.log.push(`killed; still working: ${this.promised.map(({ name }) => name)}`);
    return ending instanceof EngineKilled;
  }

  /** Follows a remedy of every refusal. `saves`: the applications that must work now, without being accepted. */
  private async advise(from: Tls, to: Tls | undefined, choice: number) {
    // No remedy for a client is meant to end a refusal of the config itself.
    if (!(await this.accepted(to))) return undefined;
    let remedy: Remedy | undefined;
    const saves: Application[] = [];
    // The second half, or a remedy itself, may bring up another cause.
    for (let round = 0; round < 3; round++) {
      const lines = (await this.refusalOf(remedy?.tls ?? to))?.message.split("\n") ?? [];
      for (const application of this.world.clients.applications)
        for (const line of naming(lines, application)) {
          const ref = `${kindOf(application.shape).toLowerCase()}/${application.name}`;
          remedy = follow(line, { from, to: remedy?.tls ?? to, ref }, choice)!;
          if (remedy.readsBundle) this.readBundle(application);
          if (remedy.withoutLogin) this.requiresUser = false;
          this.log.push(`followed: ${line}`);
          if (this.promised.includes(application)) saves.push(application);
        }
    }
    return remedy && { tls: remedy.tls, saves };
  }

  private async refusalOf(tls: Tls | undefined, acceptChanges: string[] = []): Promise<Error | undefined> {
    try {
      const spec = this.specOf(tls, acceptChanges);
      provideSecrets(this.world, spec);
      await this.faults.run((ports) => preview(ports, spec, this.state));
    } catch (error) {
      if (!(error instanceof Refusal || error instanceof ConfigError)) throw error;
      this.log.push(`refused: ${error.message}`);
      return error;
    }
  }

  /** The spec with the entries that the refusals offer. Undefined if it is refused anyway, which cuts nobody off. */
  private async accepted(tls: Tls | undefined): Promise<EtcdSpec | undefined> {
    const entries: string[] = [];
    for (;;) {
      const refusal = await this.refusalOf(tls, entries);
      if (!refusal) return this.specOf(tls, entries);
      const offered = offeredEntries(refusal.message);
      if (offered.length === 0) return undefined;
      if (offered.some((entry) => entries.includes(entry))) throw new Error(`accepted in vain: ${refusal.message}`);
      entries.push(...offered);
    }
  }

  /** Returns whether it has run. The handshakes of the applications are checked throughout. */
  private async update(tls: Tls | undefined, saves: Application[] = []): Promise<boolean> {
    this.log.push(`update: ${JSON.stringify(tls)}`);
    const spec = await this.accepted(tls);
    const isNamed = (each: Application): boolean => names(spec, each);
    if (saves.some((each) => !spec || isNamed(each))) this.invariants.fail("the preview refuses its own remedy");
    if (!spec) return false;
    this.promised = this.promised.filter(
      (each) =>
        !isNamed(each) && !this.isRemoved(each, spec) && (saves.includes(each) || this.isForeseeable(each, spec)),
    );
    await this.once(spec);
    this.checkReached(spec);
    this.world.timeline.advance(40_000);
    for (const trouble of this.promised.flatMap((each) => troubleOf(this.world, each, spec)))
      this.invariants.fail(trouble);
    return true;
  }

  /** Whether the user has taken the entry of its certificate out of the config. */
  private isRemoved(application: Application, { tls }: EtcdSpec): boolean {
    const { entry, uses } = this.drawnOf(application);
    const isGone = tls && !tls.secrets && !certificateOf(tls, `client-${application.name}`);
    return entry === "removed" && uses === "own" && isGone === true && !SOURCES[this.schedule.from].secrets;
  }

  private specOf(tls: Tls | undefined, acceptChanges: string[] = []): EtcdSpec {
    const { replicas = 1, applications, to } = this.schedule;
    // The second application has no user, which matters once etcd requires one.
    const listed = this.schedule.users === "new" ? applications.slice(0, 1) : applications;
    const users = listed.map((_, index) => ({ name: `app${index}`, permissions: [{ prefix: "/" }] }));
    const auth = { secretName: "root", users, ...(this.requiresUser && { enabled: true }) };
    const more = { acceptChanges, ...(this.schedule.users && to !== "no TLS" && { auth }) };
    return tls ? tlsSpec(replicas, { tls, ...more }) : plainSpec(replicas, more);
  }

  /** A preview cannot name a workload without pods. Only a pause that keeps its certificate promises anything to it. */
  private isForeseeable(application: Application, { tls }: EtcdSpec): boolean {
    const { isIdle, entry = "kept", uses } = this.drawnOf(application);
    const admitsFewer = this.schedule.users === "new" || this.schedule.names === "new";
    return !isIdle || (!admitsFewer && tls?.pauseCAChange === true && entry === "kept" && uses !== "server");
  }

  /** What the user does during a pause: each application restarts with its next Secret, or is retired. */
  private move(spec: EtcdSpec): void {
    const { clients, timeline } = this.world;
    for (const application of clients.applications) {
      const index = Number(application.name.slice("app".length));
      const next = this.secretIn(spec, index);
      if (next === undefined) clients.applications = clients.applications.filter((each) => each !== application);
      else if (next !== secretOf(application)) application.mount(next);
      else application.patch({ spec: { template: { metadata: { annotations: { restarted: "now" } } } } });
    }
    this.promised = this.promised.filter((each) => clients.applications.includes(each));
    timeline.advance(120_000);
  }

  private readBundle(application: Application): void {
    application.readsCaFile = false;
    application.mount(secretOf(application));
    this.world.timeline.advance(120_000);
  }

  private drawnOf({ name }: Application): Drawn {
    return this.schedule.applications[Number(name.slice("app".length))]!;
  }

  private secretIn({ tls }: EtcdSpec, index: number): string | undefined {
    const { uses } = this.schedule.applications[index]!;
    const isShared = tls!.secrets || SOURCES[this.schedule.from].secrets;
    return certificateOf(tls, isShared ? "client" : uses === "own" ? `client-app${index}` : uses)?.secretName;
  }

  private tls(side: "from" | "to"): Tls | undefined {
    const source: Tls | undefined = SOURCES[this.schedule[side]];
    if (!source || source.secrets) return source && { ...source, peer: { membersOnly: false } };
    const hasNames = this.schedule.names === "always" || (this.schedule.names === "new" && side === "to");
    const clients = this.schedule.applications.flatMap(({ shape, uses, isDeclared, entry }, index) => {
      if ((uses !== "own" && !isDeclared) || (side === "to" && entry === "removed")) return [];
      const name = `app${index}`;
      const restart = isDeclared && { restart: [`${kindOf(shape).toLowerCase()}/${name}`] };
      return { name, ...restart, ...(side === "to" && entry === "renamed" && { secretName: `${name}-tls` }) };
    });
    const isExported = this.schedule.applications.some(({ uses }) => uses === "metrics-exporter");
    return {
      ...source,
      ...(hasNames && { client: { allowedNames: [] } }),
      ...(isExported && { certificates: [{ alias: "metrics-exporter" }] }),
      ...(clients.length > 0 && { clients }),
    };
  }

  override verify(): void {
    if (this.invariants.broken.length > 0) this.failures.push(...this.log);
    super.verify();
  }
}

function names(spec: EtcdSpec | undefined, { name }: Application): boolean {
  return spec?.acceptChanges?.some((entry) => entry.split("/")[1] === name) === true;
}

const sources = Object.keys(SOURCES) as Source[];
const sameCa = sources.filter((name) => name.endsWith(" a"));

export const promiseSchedule: fc.Arbitrary<PromiseSchedule> = fc
  .record({
    change: fc.oneof(
      {
        weight: 3,
        arbitrary: fc.tuple(fc.constantFrom(...sources), fc.constantFrom(...sources, "no TLS" as const)),
      },
      { weight: 1, arbitrary: fc.tuple(fc.constantFrom(...sameCa), fc.constantFrom(...sameCa)) },
    ),
    applications: fc.array(
      fc.record({
        shape: fc.constantFrom(...SHAPES),
        uses: fc.constantFrom("own", "own", "own", "client", "client", "server", "metrics-exporter"),
        isDeclared: fc.boolean(),
        readsCaFile: fc.boolean(),
        isIdle: fc.constantFrom(false, false, false, true),
        entry: fc.constantFrom("kept", "kept", "kept", "renamed", "removed"),
      }),
      { minLength: 1, maxLength: 2 },
    ),
    replicas: fc.constantFrom(3, 1),
    users: fc.constantFrom(undefined, "always", "new"),
    names: fc.constantFrom(undefined, "always", "new"),
    ownsSecrets: fc.boolean(),
    remedy: fc.constantFrom(undefined, 0, 1),
    pauses: fc.constantFrom(false, false, true),
    next: fc.constantFrom("move", "move", "forget to move", "revert", "move, and revert at once"),
    killedAt: fc.oneof(fc.constant(undefined), fc.noBias(fc.nat({ max: 30 }))),
  })
  .map(({ change: [from, to], ...rest }) => ({ from, to, ...rest }));
