import type { CodedProblem, HostsSpec } from "../../../config";
import type { HostState } from "./host";

/**
 * What somebody else has on a host, where this program would write. `adopts`: the service may be taken over, with its
 * data.
 */
export function strangersOn(
  name: string,
  { foreign, data, installed, next, kept, strangers, place }: HostState,
  { service, dataDir, configDir }: HostsSpec,
  adopts: boolean,
): CodedProblem[] {
  const problems: CodedProblem[] = [];
  if (foreign !== undefined && !adopts) {
    problems.push({
      code: "ETCD_HOST_MISMATCH",
      path: "etcd:service",
      value: service,
      rule: `${name} has a service of this name that was not created by this program: ${foreign}`,
      fix: "To take over the etcd that it runs, set adopt. Otherwise set another name, or remove that service, with its package if it has one",
    });
  }
  // An interrupted installation has written the next service file, and the data may be the member's own.
  const isOwn = (installed || next) && (place.dataDir ?? dataDir) === dataDir;
  if (data.length > 0 && !isOwn && kept === "" && !(foreign !== undefined && adopts)) {
    problems.push({
      code: "ETCD_HOST_MISMATCH",
      path: "etcd:dataDir",
      value: dataDir,
      rule: `${name} has files in this folder: ${data.join(", ")}. They belong to another member, or to another program`,
      fix: "If this is the data of this member, mark it as docs/hosts-recovery.md says (Start from data without a mark). Otherwise set another folder, or move the files away",
    });
  }
  if (strangers.length > 0 && !installed) {
    problems.push({
      code: "ETCD_HOST_MISMATCH",
      path: "etcd:configDir",
      value: configDir,
      rule: `${name} has files where this program keeps only its own: ${strangers.join(", ")}`,
      fix: "Set another folder, or move the files away",
    });
  }
  return problems;
}
