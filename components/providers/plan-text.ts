import { accessAfter, applicationOf, certificateLines, changeLines, diffSpecs, type EtcdSpec } from "../../config";
import { costLine, type PlanStep, plainText, rollingLabel } from "../../rollout";
import type { Page } from "./page";

/** Keys that can cut off clients in ways that a preview does not look for. */
const UNJUDGED = /^(auth|networkPolicy|service|migrate|extraArgs|tls\..*\.commonName)\b/;

/** The preview as people read it: who is affected, what changes, the steps in their order, and the cost. */
export function pageLines(page: Page, previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const changes = previous ? changeLines(previous, spec) : [];
  const access = accessAfter(previous, spec).notes;
  if (changes.length + page.steps.length === 0) return [...access, ...page.notes];
  const cost = costLine(page.steps, page.lockouts);
  return [
    `Plan: ${headline(page)}`,
    ...section("Clients:", [...clientLines(page, previous, spec), ...access]),
    ...section("Config:", changes),
    ...(previous ? certificateLines(previous, spec) : []),
    ...section("Steps:", stepLines(page.steps)),
    ...section("Notes:", [...(cost ? [cost] : []), ...page.notes]),
  ];
}

function section(title: string, lines: string[]): string[] {
  return lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
}

function headline({ steps, cost }: Page): string {
  const count = groupsOf(steps).filter(isRollingRestart).length;
  const parts = [
    ...(cost.replacesData ? ["the data is replaced"] : cost.passes > count ? ["members are stopped or replaced"] : []),
    ...(count > 0 ? [`${count} rolling restart${count > 1 ? "s" : ""}`] : []),
    ...(cost.mayBeMore ? ["the update may need restarts that the preview cannot foresee"] : []),
  ];
  return parts.join("; ") || "no member restarts";
}

function clientLines(page: Page, previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const { steps, cost, lockouts = [] } = page;
  const restarted = steps.flatMap(({ application }) => application ?? []);
  const risks = [
    ...lockouts.map(({ summary }) => summary),
    ...(lockouts.some(({ kind, warning }) => kind === "ca" && warning) ? undeclaredClients(spec) : []),
    ...(previous ? configRisks(previous, spec) : []),
    ...(cost.replacesData ? ["all clients lose the writes that are newer than the restored data"] : []),
    ...(cost.pausesWrites ? ["all clients must wait or retry while writes pause"] : []),
  ];
  const nobody =
    cost.mayBeMore || page.warnings?.length ? "no client is known to lose access" : "no client loses access";
  const awaitsClients = spec.tls?.pauseCAChange && previous?.tls && steps.some(({ kind }) => kind === "trust-bundle");
  const keepsOld = !lockouts.some(({ warning }) => warning) && steps.some(({ kind }) => kind === "await-serving");
  return [
    ...(risks.length === 0 && previous ? [nobody] : risks),
    ...(restarted.length > 0 ? [`the update restarts ${restarted.join(", ")}`] : []),
    ...(awaitsClients
      ? ["clients must load both CAs and their new certificate before you remove etcd:tls.pauseCAChange"]
      : keepsOld && previous?.tls?.rotate !== spec.tls?.rotate
        ? ["clients must load their new certificate before the old one expires"]
        : []),
  ];
}

/** Their pods may run where the preview does not look. */
function undeclaredClients({ tls }: EtcdSpec): string[] {
  const declared = (tls?.applications ?? []).filter(({ restart, reloads }) => restart?.length || reloads);
  const others = (tls?.clients ?? []).filter(({ alias }) => !declared.some((each) => each.alias === alias));
  const names = others.map(({ alias }) => applicationOf(alias)).join(", ");
  return names ? [`etcd:tls.clients has neither \`restart\` nor \`reloads\` for ${names}`] : [];
}

function configRisks(previous: EtcdSpec, spec: EtcdSpec): string[] {
  const changes = diffSpecs(previous, spec).filter(
    // A certificate that comes or goes renames no user.
    ({ path, old, new: next }) =>
      !path.startsWith("tls.") ||
      (previous.tls && spec.tls && (!path.endsWith("commonName") || (path.includes("[client") && old && next))),
  );
  const keys = new Set(changes.flatMap(({ path }) => UNJUDGED.exec(path)?.[0].replace(/.*\]\./, "") ?? []));
  return keys.size > 0 ? [`check that your clients work with the change of ${[...keys].join(", ")}`] : [];
}

/** The steps of one rolling restart together, and every other step alone. */
function groupsOf(steps: PlanStep[]): PlanStep[][] {
  const groups: PlanStep[][] = [];
  for (const step of steps) {
    const last = groups.at(-1);
    if (last && rollingLabel(step.text) && last[0]!.pass === step.pass) last.push(step);
    else groups.push([step]);
  }
  return groups;
}

/** An interrupted update may have left only the other steps of one. */
function isRollingRestart(group: PlanStep[]): boolean {
  return group.some(({ kind, text }) => kind === "restart" && rollingLabel(text));
}

function stepLines(steps: PlanStep[]): string[] {
  const groups = groupsOf(steps);
  const rolling = groups.filter(isRollingRestart);
  const purposesOf = (group: PlanStep[]): string[] => [...new Set(group.flatMap(({ purposes = [] }) => purposes))];
  return groups.flatMap((group) => {
    const index = rolling.indexOf(group);
    if (index < 0) return group.map(({ text }) => plainText(text));
    const achieved = rolling.slice(0, index).flatMap(purposesOf);
    const purposes = purposesOf(group).filter((purpose) => !achieved.includes(purpose));
    const title = purposes.join("; ") || "members get the remaining settings of the config";
    return section(`Rolling restart ${index + 1} of ${rolling.length}: ${title}`, orderLines(group));
  });
}

function orderLines(group: PlanStep[]): string[] {
  const membersOf = (kind: string): string[] => group.flatMap((step) => (step.kind === kind ? step.member! : []));
  const turns = membersOf("restart").map((member, index, all) => {
    const heir = group.find((step) => step.member === member && step.heir)?.heir;
    const then = index > 0 && index === all.length - 1 ? "then " : "";
    return `${then}${member}${heir ? ` (the leader; hands over to ${heir})` : ""}`;
  });
  const urls = group.filter(({ kind }) => kind === "register-final").map(({ text }) => plainText(text));
  const isForEach = membersOf("register-final").join() === membersOf("restart").join();
  return [turns.join(", "), ...(isForEach ? [`the peer URL of each changes to ${urls[0]!.split(" ").at(-1)}`] : urls)];
}
