import * as fc from "fast-check";
import { certificateOf, type EtcdSpec, type LeafAlias } from "../../../config";
import { Refusal } from "../../../engine/cluster";
import { type Application, kindOf, SHAPES, type Shape } from "./application";
import { covering, secretOf, troubleOf } from "./client-promise";
import { CA_A, CA_B } from "./client-story";
import { EngineKilled } from "./faults";
import { provideSecrets } from "./given";
import { issue } from "./leaves";
import { type PreviewResult, preview } from "./program";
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
  /** What the user does about a warning: nothing, or the remedy with this number. */
  remedy?: number | undefined;
  /** Whether the user pauses without being told to. */
  pauses?: boolean;
  /** What happens once the rotation is paused. */
  next?: "move" | "forget to move" | "revert" | "move, and revert at once";
  /** The change before which a first attempt, without a remedy, is killed. */
  killedAt?: number | undefined;
}

/** One change of the certificates, by a user who believes the preview. */
export class PromiseStory extends Scenario {
  /** Those that no preview has warned of. */
  private promised: Application[] = [];
  private readonly log: string[] = [];

  constructor(private readonly schedule: PromiseSchedule) {
    super(tlsSpec(1));
    const { certManager, clients } = this.world;
    certManager.ownsSecrets = schedule.ownsSecrets ?? false;
    clients.excuses = (application) => !this.promised.includes(application);
    const { authority } = certManager.issuers.get("Issuer/ca-a")!;
    certManager.addIssuer("Issuer", "twin", { authority });
    for (const [alias, name] of Object.entries(SOURCES["secrets a"].secrets)) {
      const { commonName, dnsNames, ipAddresses } = certificateOf(tlsSpec(1).tls, alias as LeafAlias)!;
      const leaf = issue(authority, { commonName, dnsNames, ipAddresses }, 1, certManager.issuersTime);
      certManager.giveSecret(name as string, { ...leaf, ca: authority.certificate });
    }
  }

  async live(): Promise<void> {
    const { applications, remedy, pauses, next = "move" } = this.schedule;
    const [from, to] = [this.tls("from")!, this.tls("to")];
    const first = await this.until(specOf(from));
    this.promised = applications.map(({ shape, readsCaFile, isIdle }, index) =>
      this.world.clients.deploy(`app${index}`, shape, this.secretIn(first, index)!, isIdle ? 0 : 1, readsCaFile),
    );
    this.world.timeline.advance(30_000);
    const asked = pauses && to ? { ...to, pauseCAChange: true } : to;
    if (!(await this.interrupt(specOf(asked)))) return;
    const advised = remedy === undefined ? undefined : await this.advise(from, asked, remedy);
    const tls = advised?.tls ?? asked;
    if (!(await this.update(tls, advised?.saves)) || !tls?.pauseCAChange) return;
    // A scheduled update, days later.
    this.world.passTime(2);
    await this.update(tls, this.promised);
    const { pauseCAChange: _, ...last } = next === "revert" ? from : tls;
    if (next === "revert" && !(await this.update({ ...last, pauseCAChange: true }))) return;
    if (next !== "forget to move") this.move(specOf(last));
    if (next === "move, and revert at once") return void (await this.update(from));
    await this.update(last, next === "forget to move" ? [] : this.promised);
  }

  /** Returns whether the change is still unfinished. The next preview owes nothing to those that have lost access. */
  private async interrupt(spec: EtcdSpec): Promise<boolean> {
    const { killedAt: change } = this.schedule;
    if (change === undefined || !(await this.look(spec))) return true;
    const all = this.promised;
    this.promised = [];
    this.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
    const ending = await this.once(spec).catch((error) => error);
    if (ending instanceof Error && !(ending instanceof EngineKilled)) throw ending;
    this.disturb([]);
    this.world.timeline.advance(120_000);
    this.promised = all.filter((each) => troubleOf(this.world, each, spec).length === 0);
    this.log.push(`killed; still working: ${this.promised.map(({ name }) => name)}`);
    return ending instanceof EngineKilled;
  }

  /** Follows a remedy of every warning. `saves`: the applications that must work now, whatever the next preview says. */
  private async advise(from: Tls, to: Tls | undefined, choice: number) {
    const shown = await this.look(specOf(to));
    let remedy: Remedy | undefined;
    const saves = this.promised.filter((application) => {
      const ref = `${kindOf(application.shape).toLowerCase()}/${application.name}`;
      const followed = (shown ? covering(shown, application) : []).filter((warning) => {
        const next = follow(warning, { from, to: remedy?.tls ?? to, ref }, choice);
        if (next?.readsBundle) this.readBundle(application);
        if (next) this.log.push(`followed: ${warning}`);
        remedy = next ?? remedy;
        return next;
      });
      return followed.length > 0;
    });
    return remedy && { tls: remedy.tls, saves };
  }

  /** Undefined if the preview refuses, which cuts nobody off. */
  private async look(spec: EtcdSpec): Promise<PreviewResult | undefined> {
    provideSecrets(this.world, spec);
    try {
      return await this.faults.run((ports) => preview(ports, spec, this.state));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      this.log.push(`refused: ${error.message}`);
    }
  }

  /** Returns whether it has run. The handshakes of the applications are checked throughout. */
  private async update(tls: Tls | undefined, saves: Application[] = []): Promise<boolean> {
    const spec = specOf(tls);
    this.log.push(`update: ${JSON.stringify(tls)}`);
    const shown = await this.look(spec);
    if (!shown && saves.length > 0) this.invariants.fail("the preview refuses its own remedy");
    if (!shown) return false;
    this.log.push(...shown.warnings);
    this.promised = this.promised.filter(
      (each) => saves.includes(each) || (covering(shown, each).length === 0 && this.isForeseeable(each, spec)),
    );
    await this.once(spec);
    this.checkReached(spec);
    this.world.timeline.advance(40_000);
    for (const trouble of this.promised.flatMap((each) => troubleOf(this.world, each, spec)))
      this.invariants.fail(trouble);
    return true;
  }

  /** A preview cannot name a workload without pods. Only a pause that keeps its certificate promises anything to it. */
  private isForeseeable(application: Application, { tls }: EtcdSpec): boolean {
    const { isIdle, entry = "kept", uses } = this.drawnOf(application);
    return !isIdle || (tls?.pauseCAChange === true && entry === "kept" && uses !== "server");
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
    if (!source || source.secrets) return source;
    const clients = this.schedule.applications.flatMap(({ shape, uses, isDeclared, entry }, index) => {
      if ((uses !== "own" && !isDeclared) || (side === "to" && entry === "removed")) return [];
      const name = `app${index}`;
      const restart = isDeclared && { restart: [`${kindOf(shape).toLowerCase()}/${name}`] };
      return { name, ...restart, ...(side === "to" && entry === "renamed" && { secretName: `${name}-tls` }) };
    });
    const isExported = this.schedule.applications.some(({ uses }) => uses === "metrics-exporter");
    return {
      ...source,
      ...(isExported && { certificates: [{ alias: "metrics-exporter" }] }),
      ...(clients.length > 0 && { clients }),
    };
  }

  override verify(): void {
    if (this.invariants.broken.length > 0) this.failures.push(...this.log);
    super.verify();
  }
}

function specOf(tls: Tls | undefined): EtcdSpec {
  return tls ? tlsSpec(1, { tls }) : plainSpec(1);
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
    ownsSecrets: fc.boolean(),
    remedy: fc.constantFrom(undefined, 0, 1),
    pauses: fc.constantFrom(false, false, true),
    next: fc.constantFrom("move", "move", "forget to move", "revert", "move, and revert at once"),
    killedAt: fc.oneof(fc.constant(undefined), fc.noBias(fc.nat({ max: 30 }))),
  })
  .map(({ change: [from, to], ...rest }) => ({ from, to, ...rest }));
