import { assertHistoryKept, assertNoStrangers, assertPermissions, assertSecuredFirst } from "../../checks";
import { mentionFreeSpace } from "../../operations/defragment";
import { checkOldMembers, mentionOldMembers } from "../../operations/migrate";
import { mentionSparedClaims } from "../../operations/move";
import { mentionSpread } from "../../operations/replace";
import { whyNoNextPod, whyNoSpace } from "../../scheduling";
import { assertGivenSecrets } from "../../sources";
import { checkApplications, checkKeptKeys, mentionPause, warnOfEndingCa } from "../../tls";
import { checkCertificates } from "./certificates";
import { checkDependents } from "./dependents";
import { assertDiskSpace, checkDiskSpace } from "./disk-space";
import { findDeleted, findDrift, findOldSnapshot } from "./drift";
import * as hosts from "./hosts";
import { checkLearners } from "./learners";
import { checkFirstCas, checkLedgerSize, checkLimits } from "./limits";
import { mentionCutOff, refuseScaledDown, warnInSecondHalf, warnWithoutQuorum } from "./lost-quorum";
import * as members from "./members";
import { AFTER_PLAN, BEFORE_PLAN } from "./moments";
import { checkReach } from "./network";
import { checkPods } from "./pods";
import { checkNewIssuers } from "./rekeying";
import { everywhere, onHosts, onKubernetes, type Row } from "./row";
import { checkMemberData } from "./same-data";
import * as start from "./start";

/**
 * Every check of a cluster, with its platform and its moments (see `Moments`). If several checks of a moment refuse, the
 * user sees the first. Each runs at most once for a plan.
 */
export const CHECKS: Row[] = [
  onKubernetes(start.warnOfForeignClaims, "name known"),
  onKubernetes(({ cluster }) => assertPermissions(cluster), "before first half"),
  everywhere(checkLimits, "before any write", "before second half"),
  onKubernetes(({ cluster, isNew }) => assertHistoryKept(cluster, isNew), "before any write"),
  onKubernetes(({ cluster }) => assertSecuredFirst(cluster), "before any write"),
  onKubernetes(checkReach, "before any write"),
  onKubernetes(assertNoStrangers, "before any write", "before first half"),
  onKubernetes(({ cluster, previous }) => assertGivenSecrets(cluster, previous), "before first half"),
  onKubernetes(start.checkNeededObjects, "before second half"),
  onKubernetes(checkLedgerSize, "before first half", "before second half"),

  onHosts(hosts.checkTools, "before any write"),
  onHosts(checkFirstCas, "hosts read"),
  onHosts(hosts.checkStrangers, "hosts read"),
  onHosts(checkLearners, "hosts read"),
  onHosts(hosts.checkHistory, "hosts read"),
  onHosts(hosts.checkHandedCertificates, "hosts read"),
  onHosts(hosts.mentionKeptCa, "hosts read"),

  onKubernetes(checkNewIssuers, "first half begins"),
  onKubernetes(warnWithoutQuorum, "first half begins"),
  onKubernetes(warnInSecondHalf, "second half begins"),
  onKubernetes(start.checkWorkload, "second half begins", "read-only preview"),
  onKubernetes(start.mentionIssuers, "second half begins"),
  onKubernetes(checkOldMembers, "second half begins"),
  everywhere(members.checkHistory, ...BEFORE_PLAN, "read-only preview"),
  everywhere(members.checkAuthentication, ...BEFORE_PLAN),
  onKubernetes(members.checkDeletedUsers, ...BEFORE_PLAN, "new cluster planned"),
  onKubernetes(members.checkSignIn, ...BEFORE_PLAN),
  everywhere(members.checkQuota, ...BEFORE_PLAN),
  onKubernetes(members.checkGatewayUser, "first half begins"),
  onKubernetes(refuseScaledDown, ...BEFORE_PLAN),

  onKubernetes(checkApplications, "CAs known"),
  everywhere(warnOfEndingCa, "CAs known"),
  onKubernetes(checkKeptKeys, "before trusting CAs"),
  everywhere(checkMemberData, "membership changes"),
  everywhere(mentionCutOff, "before restarts"),
  everywhere(mentionPause, "before restarts"),

  onKubernetes(checkPods, ...AFTER_PLAN),
  everywhere(members.checkHealth, "second half planned"),
  everywhere(assertDiskSpace, "first half planned"),
  everywhere(checkDiskSpace, "second half planned"),
  everywhere(members.mentionOutage, "second half planned"),
  everywhere(members.mentionKeptAuthentication, "second half planned"),
  onKubernetes(mentionOldMembers, "second half planned"),
  onKubernetes(mentionSpread, "second half planned"),
  onKubernetes(mentionSparedClaims, "second half planned"),
  everywhere(mentionFreeSpace, "second half planned"),
  onHosts(hosts.mentionOutage, "hosts planned"),
  onHosts(hosts.checkGatewayUser, "hosts planned"),
  onHosts(checkDependents, "hosts planned"),
  onHosts(hosts.checkUnits, "hosts planned"),

  onKubernetes(findDeleted, "status"),
  everywhere(findOldSnapshot, "status"),
  everywhere(checkCertificates, "status", "end"),
  onKubernetes(findDrift, "status"),

  onKubernetes(whyNoNextPod, "before a stop"),
  everywhere(whyNoSpace, "before a stop"),
];
