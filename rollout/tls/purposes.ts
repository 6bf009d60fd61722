import { type EtcdSpec, restartingKeys } from "../../config";
import { FOREIGN_TEMPLATE, type PlaneStage, type Stage, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import type { Observation, PlanStep } from "../cluster";
import { hasImage, imageOf, memberStates, type Pass, type Plan, type Rendering, sameStage } from "../walk";
import { admitsAlready } from "./admission";

interface Circumstances {
  /** Before the first pass. */
  observation: Observation;
  rendering: Rendering;
  previous: EtcdSpec | undefined;
}

const ACCEPTED: Record<PlaneStage, string> = {
  plain: "only plaintext",
  bridge: "both plaintext and TLS",
  tls: "only TLS",
};

/** The steps of a walk, with what their restarts are for. */
export function withPurposes({ passes }: Plan, given: Circumstances): PlanStep[] {
  const running = memberStates(given.rendering.spec, given.observation).map(({ stage }) => stage);
  return passes.flatMap((pass, index) => {
    const changesStage = index > 0 || running.some((stage) => !sameStage(stage, pass.to));
    const found = [
      ...(changesStage ? [stagePurpose(pass.to)] : []),
      ...trustPurposes(pass, given),
      ...configPurposes(pass, given),
      ...foreignPurposes(given),
    ];
    const purposes = found.length > 0 ? found : [leftOver(pass, given)];
    return pass.steps.map((step) => (step.kind === "restart" ? { ...step, purposes } : step));
  });
}

function stagePurpose({ peer, client }: Stage): string {
  return `members accept ${ACCEPTED[peer]}${peer === client ? "" : ` from peers, and ${ACCEPTED[client]} from clients`}`;
}

function trustPurposes({ purpose }: Pass, given: Circumstances): string[] {
  if (purpose === "settle") return ["members stop trusting the old CA"];
  if (purpose === "move") return ["members mount the new Secrets"];
  if (purpose !== "widen") return [];
  const found = [
    ...(hasOtherTrust(given) ? ["members trust both the old and the new CA"] : []),
    ...(admitsAlready(given.observation) ? [] : ["members admit more client names"]),
  ];
  return found.length > 0 ? found : ["members prepare for their new certificates"];
}

function hasOtherTrust({ observation: { pods }, rendering: { trustRevision } }: Circumstances): boolean {
  return pods.some(({ annotations }) => (annotations[TRUST_REVISION] ?? trustRevision) !== trustRevision);
}

function configPurposes({ purpose }: Pass, { previous, rendering: { spec } }: Circumstances): string[] {
  if (!previous) return [];
  const isUpgrade = previous.version !== spec.version;
  const keys = restartingKeys(previous, spec).filter((key) => !isUpgrade || key !== "image");
  // While members learn a new CA, they keep their other TLS settings.
  const tls = purpose === "widen" ? [] : keys.filter((key) => key.startsWith("tls."));
  return [
    ...(isUpgrade ? [`members run etcd ${spec.version}`] : []),
    ...[keys.filter((key) => !key.startsWith("tls.")), tls]
      .filter((each) => each.length > 0)
      .map((each) => `apply the change of ${each.join(", ")}`),
  ];
}

/** What somebody else has done to the members. */
function foreignPurposes({ observation, previous, rendering: { spec } }: Circumstances): string[] {
  const { workload, pods, editedBy } = observation;
  if (editedBy === "admission") return [`members get what an admission policy now changes in the ${workload!.kind}`];
  if (pods.some(({ annotations }) => annotations[TEMPLATE_HASH] === FOREIGN_TEMPLATE))
    return ["members move to the units of this stack"];
  const image = imageOf(workload);
  if (!image) return [];
  if (!hasImage(observation, spec.image) && !hasImage(observation, previous?.image))
    return [`members run the image ${spec.image} instead of ${image}`];
  return workload!.templateAnnotations[TEMPLATE_HASH] ? [] : [`undo an edit of the ${workload!.kind}`];
}

/** Neither the config nor an edit explains the restarts, as after an interrupted update. */
function leftOver({ steps }: Pass, given: Circumstances): string {
  if (hasOtherTrust(given)) return "members load the current trust bundle";
  return steps.some(({ kind }) => kind === "template")
    ? "members get the settings of the config"
    : "finish a rolling restart that an earlier update or another tool has begun";
}
