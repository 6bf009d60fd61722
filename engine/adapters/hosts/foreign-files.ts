import { codedProblem, type HostsSpec } from "../../../config";
import type { AdoptionProblem, RunningEtcd } from "../../ports";
import type { HostState } from "./host-state";

/**
 * Finds other people's services and files on a host, in places where this program would write. `adopts`: whether the
 * service and its data may be adopted.
 */
export function foreignFileProblems(
  name: string,
  { foreign, data, installed, next, kept, foreignFiles, place, hasPrivateFolder }: HostState,
  { service, dataDir, configDir }: HostsSpec,
  adopts: boolean,
): AdoptionProblem[] {
  const problems: AdoptionProblem[] = [];
  if (foreign !== undefined && !adopts) {
    const rule = `${name} has a service of this name that was not created by this program: ${foreign}`;
    const fix =
      "To adopt the etcd that it runs, set adopt. Otherwise set another name, or remove that service, with its package if it has one";
    problems.push(codedProblem("ETCD_HOST_MISMATCH", "service", service, rule, fix));
  }
  // An interrupted installation has already written the next unit file, so the data may be the member's own.
  const isOwn = (installed || next) && (place.dataDir ?? dataDir) === dataDir;
  if (data.length > 0 && !isOwn && kept === "" && !adopts) {
    const rule = `${name} has files in this directory: ${data.join(", ")}. They belong to another member, or to another program`;
    const fix =
      "If this is the data of this member, mark it as docs/hosts-recovery.md says (Start from data without a mark). If an etcd runs on it, set adopt. Otherwise set another directory";
    problems.push(codedProblem("ETCD_HOST_MISMATCH", "dataDir", dataDir, rule, fix));
  }
  const isOpened = hasPrivateFolder && foreign !== undefined && !next;
  if ((foreignFiles.length > 0 && !installed) || isOpened) {
    const rule =
      foreignFiles.length > 0
        ? `${name} has files where this program keeps only its own: ${foreignFiles.join(", ")}`
        : `${name} has private files in this directory, which this program would make readable by all users`;
    // A running etcd reads its certificates at every handshake, so they must stay where they are.
    const other = `/etc/${service}-pulumi`;
    const edits: AdoptionProblem["edits"] = other === configDir ? [] : [[["configDir"], other]];
    const fix = `Set another directory${other === configDir ? "" : `, such as ${other}`}`;
    problems.push({ ...codedProblem("ETCD_HOST_MISMATCH", "configDir", configDir, rule, fix), edits });
  }
  return problems;
}

/** An overwritten unit is repaired only if it runs the same member. */
export function otherEtcdOn(
  name: string,
  etcd: RunningEtcd | undefined,
  { service, dataDir }: HostsSpec,
): AdoptionProblem[] {
  const found = etcd?.flags["data-dir"] ?? dataDir;
  if (found === dataDir) return [];
  const rule = `somebody has replaced the unit on ${name} with one that runs another etcd, on the data in ${found}`;
  const fix = `If nobody needs that etcd, run \`systemctl stop ${service}\` there, and then the update`;
  return [codedProblem("ETCD_HOST_MISMATCH", "service", service, rule, fix)];
}
