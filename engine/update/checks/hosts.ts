import { SUPPLIED_CA, strangerProblems, withoutCode } from "../../../config";
import type { Part, Planning } from "../../action";
import { assertServerIsNoUser, historyProblems } from "../../checks";
import { refuse } from "../../cluster";
import { checkGivenCertificates, type HostsWork, keptOldCa, toolProblems, unitProblems } from "../../hosts";
import type { PlanStep } from "../../plan";
import type { HostsPorts } from "../../ports";
import { commonNameOf } from "../../x509";
import { mentionOutage as outageOf } from "./members";
import type { Subject } from "./moments";

/* The checks that need what the program hands to the hosts, or what is installed there. */

export async function checkTools({ cluster }: Subject<HostsPorts>): Promise<void> {
  refuse(await toolProblems(cluster));
}

export async function checkStrangers({ cluster }: Planning, { request, earlier }: HostsWork): Promise<void> {
  const before = earlier && { names: earlier.tls?.client.allowedNames };
  if (request.isCaSupplied) refuse(strangerProblems(cluster.spec, SUPPLIED_CA, before).map(withoutCode));
}

/** Hosts join, and restores run, before the other checks of the members. */
export async function checkHistory({ cluster, previous }: Planning, { presence }: HostsWork): Promise<void> {
  if (presence.start !== "bootstrap") refuse(historyProblems({ pods: await cluster.pods() }, cluster.spec, previous));
}

export async function checkHandedCertificates(_: Planning, work: HostsWork): Promise<Part> {
  const { cluster, request, presence, isEarly } = work;
  return isEarly ? {} : { warnings: await checkGivenCertificates(cluster, request, presence.start === "continue") };
}

export async function mentionKeptCa(_: Planning, { cluster, request, presence, isEarly }: HostsWork): Promise<Part> {
  return isEarly || presence.start !== "continue" ? {} : { notes: await keptOldCa(cluster, request) };
}

/** For a plan that has ended before the checks of the second half. */
export async function mentionOutage(planning: Planning, { presence }: HostsWork): Promise<Part> {
  return presence.start === "continue" ? outageOf(planning) : {};
}

export async function checkGatewayUser(planning: Planning, { request, presence, isEarly }: HostsWork): Promise<void> {
  if (presence.start !== "continue") return;
  const { ownServer, leaves } = request;
  const commonName = ownServer?.commonName ?? (isEarly ? undefined : commonNameOf(leaves.server?.certificate));
  await assertServerIsNoUser((await planning.live()).observation, undefined, { commonName, isSupplied: !ownServer });
}

export async function checkUnits({ cluster, parts }: Planning<HostsPorts>): Promise<void> {
  const steps = parts.flatMap((part) => part.steps ?? []);
  // A member that is down comes back first. The trial before its next restart then refuses the unit.
  if (steps.some(startsMember) && !steps.some(({ kind }) => kind === "put-back")) refuse(await unitProblems(cluster));
}

function startsMember({ kind, mayRestart }: PlanStep): boolean {
  return mayRestart === true || ["restart", "install", "start"].includes(kind);
}
