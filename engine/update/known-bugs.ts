import {
  bugsOf,
  bugWarning,
  configuredAuth,
  configuredVersion,
  describeProblem,
  type EtcdSpec,
  isAtLeast,
  memberNames,
  versionInTag,
} from "../../config";
import { CALL_DEADLINE_MS, type Cluster, isOnHosts, type Observation, observe } from "../cluster";
import type { PlanStep } from "../plan";
import { ANY_FAILURE, tolerate } from "../ports";
import { readVersions } from "../restarts";

/** The update that is being checked. */
export interface ComingUpdate {
  previous: EtcdSpec | undefined;
  steps: PlanStep[];
  /** Hosts only: whether the binary is copied from `binary.file`. */
  isCopied?: boolean;
}

type Versions = Record<string, string | undefined>;

/**
 * Warns about known bugs in the etcd version that members will run after the update. This is kept out of the plan: it
 * says nothing about the update's effect on clients, and an unresponsive member or host must not make it fail.
 */
export async function warnOfKnownBugs(cluster: Cluster, update: ComingUpdate): Promise<void> {
  const { spec, ports } = cluster;
  let observed: Promise<Observation | undefined> | undefined;
  const look = (): Promise<Observation | undefined> => (observed ??= observe(cluster).catch(tolerate(...ANY_FAILURE)));
  const hasBugs = (version: string): boolean => bugsOf(version, spec, true).length > 0;
  const running = isNamedByTag(spec) ? {} : await runningVersions(await look());
  // Return early if possible, because querying the hosts runs a command on each one.
  const staysSound = (name: string): boolean =>
    name in running && !hasBugs(running[name]!) && !restarts(spec, update, name);
  if (memberNames(spec).every(staysSound)) return;
  const installed: Versions =
    (isOnHosts(cluster) && (await cluster.ports.hosts.binaryVersions().catch(tolerate(...ANY_FAILURE)))) || {};
  const version = oldest(versionsAfter(spec, update, running, installed).filter(hasBugs));
  if (version === undefined) return;
  const dependsOnAuth = bugsOf(version, spec, true).length > bugsOf(version, spec, false).length;
  const hasAuth = configuredAuth(spec) ?? (dependsOnAuth ? await hasAuthentication(await look()) : undefined);
  const facts = { version, hasAuth, installed: oldest(Object.values(installed)), isCopied: update.isCopied };
  const warning = bugWarning(spec, facts);
  if (warning) ports.report.warn?.(describeProblem(warning));
}

/** A digest overrides the tag, and people forget to update one when they change the other. */
function isNamedByTag({ image }: EtcdSpec): boolean {
  return versionInTag(image) !== undefined && !image.includes("@");
}

/** Whether the image or binary has changed since the last update. */
function isReplaced({ image, hosts }: EtcdSpec, { previous }: ComingUpdate): boolean {
  return previous !== undefined && (previous.image !== image || previous.hosts?.binary !== hosts?.binary);
}

function restarts(spec: EtcdSpec, update: ComingUpdate, name: string): boolean {
  const { previous, steps } = update;
  // A preview that does not have the certificates yet may stop before it plans the restarts.
  if (isReplaced(spec, update) || (previous && previous.restartToken !== spec.restartToken)) return true;
  return steps.some(({ kind, member }) => kind === "restart" && member === name);
}

function versionsAfter(spec: EtcdSpec, update: ComingUpdate, running: Versions, installed: Versions): string[] {
  // Members run different versions after an interrupted image change, even if it was reverted.
  const keepsImage = !isReplaced(spec, update) && new Set(Object.values(running)).size === 1;
  return memberNames(spec).flatMap((name) => {
    if (!restarts(spec, update, name)) return running[name] ?? installed[name] ?? configuredVersion(spec);
    if (!spec.hosts) return (keepsImage ? running[name] : undefined) ?? configuredVersion(spec);
    if (!isReplaced(spec, update)) return installed[name] ?? running[name] ?? spec.version;
    // On hosts, an unchanged `version` says nothing about the version of a new binary.
    return installed[name] ?? (update.previous?.version === spec.version ? [] : spec.version);
  });
}

async function runningVersions(observation: Observation | undefined): Promise<Versions> {
  const live =
    observation && (await readVersions(observation.cluster, observation.pods).catch(tolerate(...ANY_FAILURE)));
  return Object.fromEntries(live?.members.map(({ name, server }) => [name, server]) ?? []);
}

/** Undefined if no member answers. */
async function hasAuthentication(observation: Observation | undefined): Promise<boolean | undefined> {
  if (!observation?.members) return undefined;
  const { cluster, pods } = observation;
  const asked = cluster.askAny(pods, (address) => cluster.ports.etcd.authentication(address, CALL_DEADLINE_MS));
  return (await asked.catch(tolerate(...ANY_FAILURE)))?.on;
}

function oldest(versions: (string | undefined)[]): string | undefined {
  return versions.filter((each) => each !== undefined).sort((a, b) => (isAtLeast(a, b) ? 1 : -1))[0];
}
