import * as fc from "fast-check";
import type { EtcdSpec } from "../../../config";
import type { FaultKind } from "./faults";
import { Scenario } from "./scenario";
import { type Schedule, schedule } from "./schedule";
import { ownCaSpec, plainSpec, tlsSpec } from "./specs";

export const SPECS = { plain: plainSpec, tls: tlsSpec, "own CA": ownCaSpec };

/** A change of the number of members, and what goes wrong meanwhile. */
export interface SizeSchedule extends Pick<Schedule, "revert" | "wavering" | "budget" | "durations" | "faults"> {
  from: number;
  to: number;
  specs: keyof typeof SPECS;
  /** The number to ask for after a kill, instead of the first one. */
  elsewhere?: number | undefined;
}

/** Lives one schedule: a settled cluster, another number of members, and faults until it is carried out or reverted. */
export async function resize(drawn: SizeSchedule): Promise<Scenario> {
  const { from, to, specs, revert, wavering = false, elsewhere = from, budget, durations, faults } = drawn;
  const specOf = (replicas: number): EtcdSpec => SPECS[specs](replicas);
  const options = { ...(durations && { durations }), ...(budget !== undefined && { budget }) };
  const scenario = new Scenario(specOf(from), options);
  await scenario.until(specOf(from));
  scenario.disturb(faults);
  const asked = await scenario.until(specOf(to), revert ? { to: specOf(elsewhere), wavering } : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

const size = fc.constantFrom(1, 3, 3, 5, 2);

/** What is on its way from or to a member, and the members themselves. Certificates have schedules of their own. */
export const SIZE_FAULTS: FaultKind[] = [
  "kill-before",
  "kill-after",
  "lost-answer",
  "conflict",
  "unreachable",
  "api-server-away",
  "kubelet-lags",
  "container-crash",
  "pod-deleted",
  "pods-replaced",
  "volume-lost",
  "dns-cache",
  "link-cut",
  "first-start-fails",
  "leader-change",
  "leader-at-eviction",
  "late-readiness",
  "evictions-blocked",
];

export const sizeSchedule: fc.Arbitrary<SizeSchedule> = fc
  .record({
    from: size,
    to: size,
    specs: fc.constantFrom<keyof typeof SPECS>("plain", "tls", "own CA"),
    elsewhere: fc.option(size, { nil: undefined }),
    drawn: schedule(["template"]),
  })
  .filter(({ from, to }) => from !== to)
  .map(({ drawn: { revert, wavering, budget, durations, faults }, ...sizes }) => ({
    ...sizes,
    ...{ revert, wavering, budget, durations },
    faults: faults.filter(({ kind }) => SIZE_FAULTS.includes(kind)),
  }));
