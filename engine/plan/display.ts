import { isDeepStrictEqual } from "node:util";
import { type PlaneStage, peerScheme, type Stage } from "../../manifests";
import type { PlanStep, Purpose, RollingStep } from "../ports";
import { labelOf, recordedWords } from "./recorded";

/* Step descriptions for previews, progress and errors, in the terms that the guides use. They may change in any release. */

/** `count`: the number of the step's rolling restart within the update. */
export function displayText(step: PlanStep, count?: number): string {
  const label = displayLabel(step, count);
  return label ? `${label}: ${displayWords(step)}` : displayWords(step);
}

export function displayLabel(step: PlanStep, count?: number): string | undefined {
  if (step.during === "rolling-restart") return count ? `rolling restart ${count}` : undefined;
  // Members are also added after a restore, where "scale up" would suggest a change of `replicas`.
  if (step.during === "scale-up") return "add members";
  if (step.during === "give-up-migration") return "abort the migration";
  return step.during === "scale-down" ? "scale down" : labelOf(step);
}

/** To reword a step, give it a case here. */
function displayWords(step: PlanStep): string {
  switch (step.kind) {
    case "template":
      return "prepare the members' new settings";
    case "call-off":
      return `cancel the request for ${step.source}, and delete its test copy`;
    case "save":
      return "save the current data as another snapshot";
    case "disarm":
      return step.during === "maintenance" ? "disarm the NOSPACE alarm" : `disarm the CORRUPT alarm of ${step.member}`;
    case "version-ask":
      return "query the members' etcd version, which none reports now";
    case "version-snapshot":
      return "make every member write a snapshot, so that etcd 3.7 does not replay older log entries";
    case "version-settle":
      return `wait until the cluster version is ${step.to}`;
    case "adopt":
      return `adopt the cluster from ${step.owner}`;
    case "further":
      return "apply the other changes";
    case "install-certificate":
      if (step.adopts) return "install the new certificates";
      return step.folder === undefined
        ? "install the new certificates; members restart only if their CA or their settings change"
        : recordedWords(step);
    default:
      return recordedWords(step);
  }
}

/** The steps of a preview. A rolling restart is shown as a title and a line with the restart order. */
export function stepLines(steps: PlanStep[]): string[] {
  const all = rollingRestartsIn(steps);
  const purposesOf = (group: RollingStep[]): Purpose[] => group.find((step) => step.purposes)?.purposes ?? [];
  return steps.flatMap((step) => {
    const index = all.findIndex((group) => group.some((each) => each === step));
    const group = all[index];
    if (!group) return displayText(step);
    if (step !== group[0]) return [];
    // Access that is removed between two rolling restarts leaves new watches to end.
    const achieved = all
      .slice(0, index)
      .flatMap(purposesOf)
      .filter(({ kind }) => kind !== "end-watches");
    const purposes = purposesOf(group).filter((purpose) => !achieved.some((each) => isDeepStrictEqual(each, purpose)));
    const title = purposes.map(purposeText).join("; ") || "members get the remaining settings of the config";
    return [`Rolling restart ${index + 1} of ${all.length}: ${title}`, ...orderLines(group).map((line) => `  ${line}`)];
  });
}

/** Groups the steps by rolling restart. A peer URL update left over from an interrupted update does not count as one. */
export function rollingRestartsIn(steps: PlanStep[]): RollingStep[][] {
  const own = steps.filter((step) => step.during === "rolling-restart");
  const restarting = new Set(own.flatMap(({ kind, rolling }) => (kind === "restart" ? rolling : [])));
  return [...restarting].map((rolling) => own.filter((step) => step.rolling === rolling));
}

function orderLines(group: (RollingStep & PlanStep)[]): string[] {
  const membersOf = (kind: RollingStep["kind"]): string[] =>
    group.flatMap((step) => (step.kind === kind ? step.member! : []));
  const moves = group.filter((step) => step.kind === "move-leader");
  const down = group.flatMap((step) => (step.isDown ? step.member! : []));
  if (down.length > 1 && down.length === membersOf("restart").length) return [`${down.join(", ")} at once`];
  const turns = membersOf("restart").map((member, index, all) => {
    const successor = moves.find((step) => step.member === member)?.successor;
    const then = index > 0 && index === all.length - 1 ? "then " : "";
    return `${then}${member}${successor ? ` (the leader; hands over to ${successor})` : ""}`;
  });
  const urls = isDeepStrictEqual(membersOf("register-final"), membersOf("restart"))
    ? [`the peer URL of each changes to ${peerScheme(group[0]!.rolling.to)}`]
    : group.filter(({ kind }) => kind === "register-final").map((step) => displayText(step));
  return [turns.join(", "), ...urls];
}

const ACCEPTED: Record<PlaneStage, string> = {
  plain: "only plaintext",
  bridge: "both plaintext and TLS",
  tls: "only TLS",
};

function stagePurpose({ peer, client }: Stage): string {
  return `members accept ${ACCEPTED[peer]}${peer === client ? "" : ` from peers, and ${ACCEPTED[client]} from clients`}`;
}

export function purposeText(purpose: Purpose): string {
  switch (purpose.kind) {
    case "stage":
      return stagePurpose(purpose.to);
    case "trust-new-ca":
      return "members trust both the old and the new CA";
    case "admit-names":
      return "members admit more client names";
    case "revoke":
      return "members refuse the revoked certificates, and close their connections";
    case "prepare":
      return "members prepare for their new certificates";
    case "mount-new-secrets":
      return "members mount the new Secrets";
    case "drop-old-ca":
      return "members stop trusting the old CA";
    case "load-bundle":
      return "members load the current trust bundle";
    case "repair":
      return "repair members that do not trust their own certificates";
    case "repair-unfit":
      return "repair members that cannot connect with their certificates";
    case "relay":
      return "one member trusts both CAs, and relays between the others";
    case "revive":
      return "repair members that fail with their current settings";
    case "version":
      return `members run etcd ${purpose.to}`;
    case "image":
      return `members run the image ${purpose.to} instead of ${purpose.from}`;
    case "keys":
      return `apply the change of ${purpose.keys.join(", ")}`;
    case "config":
      return "members get the settings of the config";
    case "admission":
      return `members get what an admission policy now changes in the ${purpose.workload}`;
    case "undo-edit":
      return `undo an edit of the ${purpose.workload}`;
    case "end-watches":
      return "end the open watches of clients that have lost access";
    case "take-over":
      return "members move to the units of this stack";
    case "finish":
      return "finish a rolling restart that an earlier update or another tool has begun";
  }
}
