import { readFileSync } from "node:fs";
import { join } from "node:path";
import { STORIES } from "../../simulation/advice";

/**
 * Where a section of the runbooks advises an edit of the config, a test shows that the edit is accepted in that state. A new
 * section needs a story in tests/simulation/advice, or an entry here.
 */

/** The file below tests/, and a part of the test's name. */
const TESTED_ELSEWHERE: Record<string, [string, string]> = {
  ETCD_DATA_CORRUPT: ["unit/engine/operations/replace/corruption", "the advice names the damaged member, and works"],
  ETCD_CLIENT_RESTART_FAILED: ["simulation/applications", "lets a pause end the update"],
  ETCD_CLIENT_LOCKOUT: ["simulation/lockouts", "the line in the error saves it"],
  ETCD_TOO_LARGE: ["simulation/limits", "a workload that does not fit is refused, and the advice works"],
  ETCD_PROVIDER_CHANGED: ["e2e/workflows-full", "the setting that the preview names lets the address change"],
  ETCD_NAME_IN_USE: ["e2e/library-full", "can be taken over"],
  ETCD_HOST_UNREACHABLE: ["hosts/faults/members-full", "a dead machine is replaced by one with another address"],
  ETCD_HOST_DATA_LOST: ["hosts/faults/lost-data-full", "if all data is gone, each loss must be given up by itself"],
  ETCD_HOST_SSH_REFUSED: ["hosts/faults/lost-state-full", "a destroy uses the SSH settings of the last update"],
  ETCD_MACHINE_AT_RISK: ["e2e/machines-full", "the printed remedy moves the members to the new machines"],
  ETCD_HOST_MISMATCH: ["hosts/faults/lost-state-full", "an update starts from the data that a destroy has kept"],
};

/** Their advice is no edit of the cluster's config, or only leads to other sections. */
const WITHOUT_EDIT = `
  ETCD_CLOCK_SKEW ETCD_KUBE_UNREACHABLE ETCD_KUBE_LOGIN_FAILED ETCD_KUBE_FORBIDDEN ETCD_WRONG_CONTEXT
  ETCD_DELETION_BLOCKED ETCD_UPDATE_LOCKED ETCD_PARTIAL_UPDATE ETCD_STATE_UNREADABLE ETCD_UNEXPECTED ETCD_HOST_COMMAND_FAILED
  ETCD_TWO_CLUSTERS etcdInsufficientMembers etcdMembersDown etcdDataCorrupt etcdNoLeader etcdCertificateNotRenewed etcdUpdateDue etcdHighCommitDurations
  etcdHighNumberOfFailedGRPCRequests etcdHighNumberOfFailedProposals etcdGRPCRequestsSlow etcdBackupOverdue etcdUpdateUnfinished
  etcdDatabaseHighFragmentationRatio`;

const read = (path: string): string => readFileSync(join(__dirname, "../../..", path), "utf8");

test("every code and alert has a test of its advice, or advises no edit", () => {
  const headings = (read("docs/recovery.md") + read("docs/hosts-recovery.md")).match(
    /(?<=^### )(ETCD_|etcd[A-Z])\w+/gm,
  );
  const known = [...Object.keys(STORIES), ...Object.keys(TESTED_ELSEWHERE), ...WITHOUT_EDIT.trim().split(/\s+/)];
  expect(known.sort()).toEqual(headings.sort());
});

test.each(Object.entries(TESTED_ELSEWHERE))("the test of %s exists", (_, [file, name]) => {
  expect(read(`tests/${file}.test.ts`)).toContain(name);
});
