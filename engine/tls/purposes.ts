import { type EtcdSpec, restartingKeys } from "../../config";
import { FOREIGN_TEMPLATE, revocationsOf, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import type { Observation } from "../cluster";
import type { PlanStep, Purpose, RollingRestart } from "../plan";
import {
  hasImage,
  imageOf,
  memberStates,
  type Plan,
  type PlannedRestart,
  type Rendering,
  sameStage,
} from "../restarts";
import { admitsAlready } from "./admission";

interface RestartContext {
  /** The cluster before the first rolling restart. */
  observation: Observation;
  rendering: Rendering;
  previous: EtcdSpec | undefined;
}

/** The steps of a plan, with each restart labelled with its purposes. */
export function withPurposes({ rollingRestarts }: Plan, given: RestartContext): PlanStep[] {
  const running = memberStates(given.rendering.spec, given.observation).map(({ stage }) => stage);
  const { pods, mustRestart = [] } = given.observation;
  return rollingRestarts.flatMap((planned, index) => {
    const changesStage = index > 0 || running.some((stage) => !sameStage(stage, planned.rolling.to));
    const found: Purpose[] = [
      ...(changesStage ? [{ kind: "stage", to: planned.rolling.to } as const] : []),
      ...trustPurposes(planned.rolling, given),
      ...(hasOlderList(planned.rolling, given) ? [{ kind: "revoke" } as const] : []),
      ...configPurposes(planned.rolling, given),
      ...foreignPurposes(given),
      ...(index === 0 && pods.some(({ uid }) => mustRestart.includes(uid)) ? [{ kind: "end-watches" } as const] : []),
    ];
    const purposes = found.length > 0 ? found : [leftOver(planned, given)];
    return planned.steps.map((step) => (step.kind === "restart" ? { ...step, purposes } : step));
  });
}

function trustPurposes({ reason }: RollingRestart, given: RestartContext): Purpose[] {
  if (reason !== "trust-new-ca") return reason ? [{ kind: reason }] : [];
  const found: Purpose[] = [
    ...(hasOtherTrust(given) ? [{ kind: reason }] : []),
    ...(admitsAlready(given.observation) ? [] : [{ kind: "admit-names" } as const]),
  ];
  return found.length > 0 ? found : [{ kind: "prepare" }];
}

function hasOtherTrust({ observation: { pods }, rendering: { trustRevision } }: RestartContext): boolean {
  return pods.some(({ annotations }) => (annotations[TRUST_REVISION] ?? trustRevision) !== trustRevision);
}

function hasOlderList({ to }: RollingRestart, { observation: { pods }, rendering: { tls } }: RestartContext): boolean {
  const wanted = to.peer === "plain" ? 0 : (tls?.revocations ?? 0);
  return pods.some(({ annotations }) => (revocationsOf(annotations) ?? 0) < wanted);
}

function configPurposes({ reason }: RollingRestart, { previous, rendering: { spec } }: RestartContext): Purpose[] {
  if (!previous) return [];
  const isUpgrade = previous.version !== spec.version;
  const keys = restartingKeys(previous, spec).filter((key) => !isUpgrade || key !== "image");
  // In the restart that adds a new CA, members keep their other TLS settings.
  const tls = reason === "trust-new-ca" ? [] : keys.filter((key) => key.startsWith("tls."));
  return [
    ...(isUpgrade ? [{ kind: "version", to: spec.version } as const] : []),
    ...[keys.filter((key) => !key.startsWith("tls.")), tls]
      .filter((each) => each.length > 0)
      .map((each): Purpose => ({ kind: "keys", keys: each })),
  ];
}

/** Purposes that come from changes made outside this package. */
function foreignPurposes({ observation, previous, rendering: { spec } }: RestartContext): Purpose[] {
  const { workload, pods, editedBy } = observation;
  if (editedBy === "account") return [{ kind: "keys", keys: ["pod.serviceAccountName"] }];
  if (editedBy === "admission") return [{ kind: "admission", workload: workload!.kind }];
  if (pods.some(({ annotations }) => annotations[TEMPLATE_HASH] === FOREIGN_TEMPLATE)) return [{ kind: "take-over" }];
  const image = imageOf(workload);
  if (!image) return [];
  if (!hasImage(observation, spec.image) && !hasImage(observation, previous?.image))
    return [{ kind: "image", from: image, to: spec.image }];
  return workload!.templateAnnotations[TEMPLATE_HASH] ? [] : [{ kind: "undo-edit", workload: workload!.kind }];
}

/** The purpose when neither the config nor an edit explains the restarts, as after an interrupted update. */
function leftOver({ steps }: PlannedRestart, given: RestartContext): Purpose {
  if (hasOtherTrust(given)) return { kind: "load-bundle" };
  return { kind: steps.some(({ kind }) => kind === "template") ? "config" : "finish" };
}
