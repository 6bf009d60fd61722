import * as fc from "fast-check";
import type { EtcdSpec } from "../../../config";
import { kindOf, SHAPES, type Shape } from "./application";
import type { Fault, FaultKind } from "./faults";
import type { Habits } from "./habits";
import type { UpdateResult } from "./program";
import { Scenario } from "./scenario";
import { durations } from "./schedule";
import { ANY_NAME, givenSpec, tlsSpec } from "./specs";

type Tls = Record<string, unknown>;

interface Transition {
  from: Tls;
  to: Tls;
  /** What changes outside of the config. */
  happens?: (scenario: Scenario) => void;
  keepsCa?: boolean;
  /** The applications' Secrets get other names, or there are none. */
  needsPause?: boolean;
}

export const CA_A: Tls = { issuerRef: { name: "ca-a", kind: "Issuer" } };
export const CA_B: Tls = { issuerRef: { name: "ca-b", kind: "Issuer" } };
const given = (ca: string): Tls => ({ secrets: givenSpec(3, ca).tls!.secrets, ...ANY_NAME });

function renewCa({ world: { certManager } }: Scenario, keepsKey: boolean): void {
  const issuer = certManager.issuers.get("Issuer/ca-a")!;
  issuer.habits = { ...issuer.habits, keepsKey };
  certManager.renewCa(issuer);
}

export const CLIENT_CHANGES: Record<string, Transition> = {
  "next generation of tls.issuer": { from: { issuer: {} }, to: { issuer: { generation: 2 } } },
  "next generation of tls.ca": { from: { ca: {} }, to: { ca: { generation: 2 } } },
  "another issuer": { from: CA_A, to: CA_B },
  "another CA behind the issuer": { from: CA_A, to: CA_A, happens: (scenario) => renewCa(scenario, false) },
  "an issuer to tls.ca": { from: CA_A, to: { ca: {} }, needsPause: true },
  "tls.ca to tls.issuer": { from: { ca: {} }, to: { issuer: {} }, needsPause: true },
  "other Secrets": { from: given("given"), to: given("others"), needsPause: true },
  rotation: { from: CA_A, to: { ...CA_A, rotate: "1" }, keepsCa: true },
  "rotation with tls.ca": { from: { ca: {} }, to: { ca: {}, rotate: "1" }, keepsCa: true },
  renewal: { from: CA_A, to: CA_A, keepsCa: true, happens: ({ world }) => world.passTime(65) },
  "a CA renewed with its key": {
    from: CA_A,
    to: CA_A,
    keepsCa: true,
    happens(scenario) {
      scenario.world.passTime(1);
      renewCa(scenario, true);
      scenario.world.passTime(64);
    },
  },
};

export interface ClientSchedule {
  change: string;
  shapes: Shape[];
  replicas?: number;
  /** Of each application. */
  pods?: number;
  /** Whether they take `ca.crt` from their Secrets. */
  readsCaFile?: boolean;
  pauses?: boolean;
  revert?: boolean;
  wavering?: boolean;
  habits?: Habits | undefined;
  durations?: number[];
  faults?: Fault[];
}

/** A cluster with declared applications, and one change of its certificates. */
export class ClientStory extends Scenario {
  readonly transition: Transition;
  private readonly shapes: Shape[];

  private constructor(private readonly schedule: ClientSchedule) {
    super(tlsSpec(schedule.replicas), { durations: schedule.durations ?? [] });
    this.transition = CLIENT_CHANGES[schedule.change]!;
    this.shapes = this.transition.from.secrets ? [] : schedule.shapes;
  }

  /** The applications are created after the cluster, and run. */
  static async begin(schedule: ClientSchedule): Promise<ClientStory> {
    const story = new ClientStory(schedule);
    const { clients, certManager, timeline } = story.world;
    if (schedule.habits) for (const issuer of certManager.issuers.values()) issuer.habits = schedule.habits;
    const spec = await story.until(story.spec("from"));
    for (const [index, shape] of story.shapes.entries())
      clients.deploy(`app${index}`, shape, spec.tls!.clients![index]!.secretName, schedule.pods, schedule.readsCaFile);
    timeline.advance(30_000);
    story.transition.happens?.(story);
    timeline.advance(5000);
    return story;
  }

  spec(side: "from" | "to", tls: Tls = {}, more: Record<string, unknown> = {}): EtcdSpec {
    const clients = this.shapes.map((shape, index) => ({
      name: `app${index}`,
      restart: [`${kindOf(shape).toLowerCase()}/app${index}`],
    }));
    const all = { ...this.transition[side], ...(clients.length > 0 && { clients }), ...tls };
    return tlsSpec(this.schedule.replicas, { tls: all, ...more });
  }

  get restarts(): { members: number; applications: number[] } {
    const applications = this.world.clients.applications.map(({ restarts }) => restarts);
    return { members: this.invariants.evictions.length, applications };
  }

  /** An undisturbed update: it does what its preview says, and leaves nothing to do. */
  async step(spec: EtcdSpec): Promise<UpdateResult> {
    const result = await this.once(spec);
    expect(result.recorded).toEqual(result.planned);
    this.checkReached(spec);
    await this.checkQuiet(spec, 1);
    this.verify();
    return result;
  }

  /** What people do during a pause. */
  moveClients(spec: EtcdSpec): void {
    const { clients, timeline } = this.world;
    clients.reloadOutside(spec);
    for (const [index, each] of clients.applications.entries()) each.mount(spec.tls!.clients![index]!.secretName);
    timeline.advance(120_000);
  }

  async live(): Promise<this> {
    const { faults = [], revert, wavering = false, pauses } = this.schedule;
    const tls = pauses || this.transition.needsPause ? { pauseCAChange: true } : undefined;
    if (tls) this.world.clients.reloadOutside(this.spec("from"));
    this.disturb(faults);
    const back = this.spec("from", tls);
    let asked = await this.until(this.spec("to", tls), revert ? { to: back, wavering } : undefined);
    if (tls) {
      this.moveClients(asked);
      asked = await this.until(this.spec(asked === back ? "from" : "to"));
    }
    if (this.invariants.broken.length === 0) await this.checkQuiet(asked, 1);
    return this;
  }
}

const KINDS: FaultKind[] = [
  "lost-answer",
  "conflict",
  "unreachable",
  "cert-manager-away",
  "issuer-fails",
  "kubelet-lags",
  "container-crash",
  "pod-deleted",
  "leader-change",
  "leaves-renewed",
];

const fault: fc.Arbitrary<Fault> = fc.record({
  kind: fc.oneof(
    fc.constantFrom<FaultKind>("kill-before", "kill-after"),
    fc.constantFrom<FaultKind>("application-crash", "application-evicted", "application-unready"),
    fc.constantFrom(...KINDS),
  ),
  change: fc.noBias(fc.nat({ max: 70 })),
  call: fc.oneof(fc.constant(0), fc.nat({ max: 40 })),
  choice: fc.nat({ max: 60 }),
});

export const clientSchedule: fc.Arbitrary<ClientSchedule> = fc
  .record({
    change: fc.constantFrom(...Object.keys(CLIENT_CHANGES)),
    shapes: fc.array(fc.constantFrom(...SHAPES), { minLength: 1, maxLength: 2 }),
    replicas: fc.constantFrom(3, 3, 1),
    pods: fc.constantFrom(2, 1),
    pauses: fc.constantFrom(false, false, true),
    revert: fc.boolean(),
    wavering: fc.boolean(),
    habits: fc.constantFrom<Habits | undefined>(
      undefined,
      { datesBackHours: 24 },
      { slowMs: 30_000 },
      { gives: "a chain" },
    ),
    durations,
    faults: fc.array(fault, { minLength: 1, maxLength: 7 }),
  })
  .map((drawn) => {
    // If cert-manager signs with a new key before any member trusts it, no update can keep the clients connected.
    const isRekeyed = drawn.change === "another CA behind the issuer";
    return { ...drawn, faults: drawn.faults.filter(({ kind }) => !isRekeyed || kind !== "leaves-renewed") };
  });
