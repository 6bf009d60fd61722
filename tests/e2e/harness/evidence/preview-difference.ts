import type { Cost } from "../../../../engine/plan/cost";
import { restartDifference } from "../../../previewed-restarts";
import type { ResourceStep } from "../program/event-log";

/** Pulumi announces a replacement with further steps for its halves, and neither reads nor refreshes change anything. */
const CHANGING = ["create", "update", "delete", "replace", "import"];
const POD_TEMPLATE = /^spec\.(jobTemplate\.spec\.)?template\b/;

/**
 * The ways in which an update differs from its preview. A preview that says `mayBeMore` has unknown values, so it may list
 * changes that do not come. Even then it may leave none out.
 */
export function previewDifferences(preview: ResourceStep[], update: ResourceStep[], restarts: number): string[] {
  const cost = totalCost(preview);
  const [listed, made] = [changesIn(preview), changesIn(update)];
  const objects = [...new Map([...listed, ...made]).values()].flatMap(({ urn, type }) => {
    const [said, done] = [listed.get(urn), made.get(urn)];
    if (said?.op === "create" && done?.op !== "replace" && isImportedWorkload(urn, update)) return [];
    const isSame = said?.op === done?.op && changesTemplate(said) === changesTemplate(done);
    const isLess = !done || (done.op === "update" && (said?.op === "replace" || changesTemplate(said)));
    if (isSame || (cost.mayBeMore && isLess)) return [];
    return `${type} ${urn.split("::").at(-1)}: the preview listed ${text(said)}, but the update made ${text(done)}`;
  });
  const members = restartDifference(cost, restarts);
  return members ? [...objects, members] : objects;
}

/** A restore or a migration creates the workload within the update, so Pulumi imports what its preview has listed as new. */
function isImportedWorkload(urn: string, update: ResourceStep[]): boolean {
  return update.some((step) => step.urn === urn && step.op === "import" && /:(StatefulSet|PetSet)$/.test(step.type));
}

function changesIn(steps: ResourceStep[]): Map<string, ResourceStep> {
  const changes = steps.filter(({ op, type }) => CHANGING.includes(op) && /^(kubernetes|tls):/.test(type));
  return new Map(changes.map((step) => [step.urn, step]));
}

/** A program may have several clusters. */
function totalCost(steps: ResourceStep[]): Pick<Cost, "restarts" | "mayBeMore"> {
  const costs = steps
    .filter(({ op, type }) => CHANGING.includes(op) && /\/etcd:(Host)?Rollout$/.test(type))
    .flatMap((step) => (step.new?.inputs?.cost as Cost | undefined) ?? []);
  return {
    restarts: costs.reduce((sum, { restarts }) => sum + restarts, 0),
    mayBeMore: costs.some(({ mayBeMore }) => mayBeMore),
  };
}

function pathsOf({ detailedDiff, diffs }: ResourceStep): string[] {
  return detailedDiff ? Object.keys(detailedDiff).sort() : (diffs ?? []);
}

/** A `spec` that is unknown as a whole includes the template. */
function changesTemplate(step: ResourceStep | undefined): boolean {
  if (step?.op !== "update" || !/:(StatefulSet|PetSet|Deployment|CronJob)$/.test(step.type)) return false;
  return pathsOf(step).some((path) => path === "spec" || POD_TEMPLATE.test(path));
}

function text(step: ResourceStep | undefined): string {
  if (!step) return "no change";
  const paths = pathsOf(step);
  return `"${step.op}"${paths.length > 0 ? ` (${paths.join(", ")})` : ""}`;
}
