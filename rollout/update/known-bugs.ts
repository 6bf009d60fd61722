import {
  bugsOf,
  bugWarning,
  configuredAuth,
  configuredVersion,
  describeProblem,
  type EtcdSpec,
  isAtLeast,
  memberName,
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
  /** On hosts: whether the binary is that of `binary.file`. */
  isCopied?: boolean;
}

type Versions = Record<string, string | undefined>;

/**
 * Warns of the known bugs of the etcd that members run after an update. It is no part of the plan: it says nothing about what
 * the update does to clients, and a member or host that does not answer must not fail it.
 */
export async function warnOfKnownBugs(cluster: Cluster, update: ComingUpdate): Promise<void> {
  const { spec, ports } = cluster;
  let observed: Promise<Observation | undefined> | undefined;
  const look = (): Promise<Observation | undefined> => (observed ??= observe(cluster).catch(tolerate(...ANY_FAILURE)));
  const installed: Versions =
    (isOnHosts(cluster) && (await cluster.ports.hosts.binaryVersions().catch(tolerate(...ANY_FAILURE)))) || {};
  const running = isNamedByTag(spec) ? {} : await runningVersions(await look());
  const version = oldest(
    versionsAfter(spec, update, running, installed).filter((each) => bugsOf(each, spec, true).length),
  );
  if (version === undefined) return;
  const dependsOnAuth = bugsOf(version, spec, true).length > bugsOf(version, spec, false).length;
  const hasAuth = configuredAuth(spec) ?? (dependsOnAuth ? await hasAuthentication(await look()) : undefined);
  const facts = { version, hasAuth, installed: oldest(Object.values(installed)), isCopied: update.isCopied };
  const warning = bugWarning(spec, facts);
  if (warning) ports.report.warn?.(describeProblem(warning));
}

/** A digest wins over the tag, which people forget when they change one of them. */
function isNamedByTag({ image }: EtcdSpec): boolean {
  return versionInTag(image) !== undefined && !image.includes("@");
}

function versionsAfter(
  spec: EtcdSpec,
  { previous, steps }: ComingUpdate,
  running: Versions,
  installed: Versions,
): string[] {
  const isReplaced =
    previous !== undefined && (previous.image !== spec.image || previous.hosts?.binary !== spec.hosts?.binary);
  // A preview that lacks the certificates may end before it plans the restarts.
  const restartsAll = isReplaced || (previous !== undefined && previous.restartToken !== spec.restartToken);
  // Members differ after an interrupted change of the image, also if that was reverted.
  const keepsImage = !isReplaced && new Set(Object.values(running)).size === 1;
  const names = Array.from({ length: spec.replicas }, (_, ordinal) => memberName(spec, ordinal));
  return names.flatMap((name) => {
    const restarts = restartsAll || steps.some(({ kind, member }) => kind === "restart" && member === name);
    if (!restarts) return running[name] ?? installed[name] ?? configuredVersion(spec);
    if (!spec.hosts) return (keepsImage ? running[name] : undefined) ?? configuredVersion(spec);
    // On hosts, a `version` that stays says nothing about another binary.
    if (isReplaced) return installed[name] ?? (previous.version === spec.version ? [] : spec.version);
    return installed[name] ?? running[name] ?? spec.version;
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
