import { isDeepStrictEqual } from "node:util";
import { type EtcdSpec, withoutToken } from "../../config";
import { peerScheme } from "../../manifests";
import type {
  MaintenanceStep,
  MembershipStep,
  MoveLeader,
  PlanStep,
  RestoreStep,
  RollingRestart,
  RollingStep,
  SingleStep,
} from "../ports";
import { type AccountChange, type Permission, prefixRange } from "../ports";

/*
 * The strings in outputs and Events. Programs written for previous releases read them, so they must never change, and a
 * Jest snapshot covers each one. To reword a step for display, see display.ts.
 */

export function recordedText(step: PlanStep): string {
  const label = labelOf(step);
  return label ? `${label}: ${recordedWords(step)}` : recordedWords(step);
}

const LABELS: Partial<Record<NonNullable<PlanStep["during"] | RollingRestart["reason"]>, string>> = {
  "trust-new-ca": "widen",
  "mount-new-secrets": "move",
  "drop-old-ca": "settle",
  "scale-up": "grow",
  "scale-down": "shrink",
  "give-up-migration": "give up the migration",
};

export function rollingLabel({ reason, number, of }: RollingRestart): string {
  return reason ? (LABELS[reason] ?? reason) : `pass ${number}/${of}`;
}

export function labelOf(step: PlanStep): string | undefined {
  if (step.during === "rolling-restart") return rollingLabel(step.rolling);
  return step.during && (LABELS[step.during] ?? step.during);
}

/** The `pass` of a record: the label of a sequence in which each member restarts once. */
export function recordedPass(step: PlanStep): string | undefined {
  return ["rolling-restart", "replace", "restore", "recover"].includes(step.during ?? "") ? labelOf(step) : undefined;
}

/** The step's text without its label. It never contains a password. */
export function recordedWords(step: PlanStep): string {
  if (step.kind === "move-leader") return `move leadership from ${step.member} to ${step.successor}`;
  switch (step.during) {
    case undefined:
      return singleWords(step);
    case "rolling-restart":
      return rollingWords(step);
    case "restore":
    case "recover":
      return restoreWords(step, volumeWords(step.onHosts));
    case "maintenance":
      return maintenanceWords(step);
    case "users":
      return accountWords(step);
    default:
      return membershipWords(step, volumeWords(step.onHosts));
  }
}

export interface VolumeWords {
  volume: string;
  volumes: string;
}

export function volumeWords(onHosts = false): VolumeWords {
  return onHosts ? { volume: "data directory", volumes: "data directories" } : { volume: "volume", volumes: "volumes" };
}

function rollingWords(step: Exclude<RollingStep, MoveLeader>): string {
  const { peer, client } = step.rolling.to;
  switch (step.kind) {
    case "template":
      return `set the member template to ${peer === client ? peer : `${peer} (clients: ${client})`}`;
    case "restart":
      return `restart ${step.member}`;
    case "register-both":
      return `register the peer URLs of ${step.member}: http and https`;
    case "register-final":
      return `register the peer URL of ${step.member}: ${peerScheme(step.rolling.to)}`;
  }
}

function membershipWords(step: Exclude<MembershipStep, MoveLeader>, { volume }: VolumeWords): string {
  const replaces = step.during === "replace";
  switch (step.kind) {
    case "add":
      return `add ${step.member} as a learner`;
    case "start":
      return `start ${step.member}${replaces ? ` on a new ${volume}` : ""}`;
    case "promote":
      return `promote ${step.member} to a voter`;
    case "remove":
      return `remove ${step.member} from the cluster`;
    case "stop":
      return `delete the pod of ${step.member}`;
    case "disarm":
      return `disarm the alarm CORRUPT of ${step.member}`;
    case "delete-volume":
      return replaces
        ? `delete the ${volume} of ${step.member}`
        : `set aside what ${step.member} has in its data directory`;
    case "create-volume":
      return `create a volume ${volumeText(step.storage)} for ${step.member}`;
    case "prove-volume":
      return `check that ${step.member} can get a new volume`;
    case "drop-probe":
      return `clean up after the interrupted check for ${step.member}`;
    case "resume":
      return "start the members on their volumes, which have joined before";
  }
}

function volumeText({ className, size }: EtcdSpec["storage"]): string {
  if (className === undefined) return `of ${size}`;
  return className === "" ? "without a StorageClass" : `of StorageClass ${className}`;
}

function restoreWords(step: RestoreStep, { volume, volumes }: VolumeWords): string {
  const source = withoutToken(step.source);
  const members = step.members.join(", ");
  switch (step.kind) {
    case "verify":
      return step.during === "restore"
        ? `verify the snapshot ${source}`
        : `copy the data of ${source} to another ${volume}, and verify it`;
    case "compare":
      return `look for newer data on the ${volumes} of ${members}`;
    case "save":
      return "save the present data as another snapshot";
    case "stop":
      return "stop all members";
    case "check-unused":
      return `check that no client has written to ${members}`;
    case "delete-volume":
      return `delete the ${volume} of ${members}`;
    case "write":
      return `write ${step.during === "restore" ? source : `the copy of the data of ${source}`} to a new ${volume} of ${members}`;
    case "start":
      return `start ${members}`;
    case "delete-others":
      return `delete the ${volumes} that are left`;
    case "resume":
      return "start all members again, with the data that they had";
    case "call-off":
      return `call off ${step.source}, and delete its trial`;
  }
}

function maintenanceWords(step: Exclude<MaintenanceStep, MoveLeader>): string {
  switch (step.kind) {
    case "compact":
      return step.keep === 0
        ? "compact the whole history"
        : `compact the history, except the last ${step.keep} revisions`;
    case "defragment":
      return `defragment ${step.member}`;
    case "disarm":
      return "disarm the alarm NOSPACE";
  }
}

function accountWords(step: AccountChange): string {
  switch (step.kind) {
    case "add-role":
      return `create the role ${step.role}`;
    case "delete-role":
      return `delete the role ${step.role}`;
    case "grant":
      return `let ${step.role} ${verb(step.permission)} ${rangeText(step.permission)}`;
    case "revoke":
      return `no longer let ${step.role} ${verb(step.permission)} ${rangeText(step.permission)}`;
    case "add-user":
      return `create the user ${step.user}`;
    case "set-password":
      return `set the password of ${step.user}`;
    case "give-role":
      return `give ${step.user} the role ${step.role}`;
    case "delete-user":
      return `delete the user ${step.user}`;
    case "enable":
      return "turn authentication on";
    case "disable":
      return "turn authentication off";
  }
}

function verb({ access }: Permission): string {
  return access === "readwrite" ? "read and write" : access;
}

/** Describes the range `[key, rangeEnd)` in the terms of the config. */
function rangeText({ key, rangeEnd }: Permission): string {
  if (isDeepStrictEqual({ key, rangeEnd }, prefixRange(""))) return "every key";
  if (rangeEnd === "") return `the key ${key}`;
  return rangeEnd === prefixRange(key).rangeEnd ? `keys that begin with ${key}` : `keys from ${key} to ${rangeEnd}`;
}

function singleWords(step: SingleStep): string {
  switch (step.kind) {
    case "ask-issuer":
      return `ask ${step.issuer.kind} ${step.issuer.name} for its CA`;
    case "ask-chain":
      return `ask ${step.issuer.kind} ${step.issuer.name} whether it has renewed ${step.subject}; if so, reissue its certificates`;
    case "add-ca":
      return `trust bundle: add ${step.subject}${step.isRenewed ? " (new certificate)" : ""}`;
    case "drop-ca":
      return `trust bundle: drop ${step.subject}${step.validUntil === undefined ? "" : ` (old certificate, valid until ${day(step.validUntil)})`}`;
    case "reissue":
      return `reissue Certificate ${step.certificate}`;
    case "restore-certificate":
      return `restore Certificate ${step.certificate}`;
    case "await-certificates":
      return "wait until every Certificate is Ready";
    case "await-serving":
      return "wait until every member serves its new certificates";
    case "hold-server":
      return `copy the old server certificate to Secret ${step.secret}, from which members will serve it`;
    case "release-server":
      return `copy the new server certificate to Secret ${step.secret}`;
    case "renew-held":
      return "renew the server certificate with the old CA";
    case "restore-held":
      return `write Secret ${step.secret} again, which was deleted`;
    case "drop-held":
      return `delete Secret ${step.secret}`;
    case "issue-temporary":
      return `issue a temporary certificate for Secret ${step.secret}`;
    case "copy-secret":
      return `copy Secret ${step.from} to ${step.secret}, unless that exists`;
    case "renew-secret":
      return `renew Secret ${step.secret}, which members still mount, from ${step.from}`;
    case "restore-metadata":
      return `restore the labels and annotations of ${step.object.kind} ${step.object.name}`;
    case "mend-ca-files":
      return "add the CA that members serve to ca.crt in the Secrets of clients";
    case "restart-application":
      return `restart the application ${step.application}`;
    case "retire":
      return `note which ${step.alias} certificates to revoke`;
    case "revoke-client":
      return `revoke the old ${step.alias} certificates`;
    case "restore-revocations":
      return "restore the revocation list";
    case "delete-probes":
      return "delete the throwaway certificate that an interrupted update left behind";
    case "delete-secrets":
      return "delete the Secrets that an earlier update made and no member needs";
    case "version-cancel":
      return `cancel the downgrade to etcd ${step.to}`;
    case "version-downgrade":
      return `enable the downgrade to etcd ${step.to}, and wait until every member has migrated its data`;
    case "version-snapshot":
      return "make every member write a snapshot, so that no member reads entries of etcd 3.5 again";
    case "version-settle":
      return `wait until the cluster speaks etcd ${step.to}`;
    case "version-ask":
      return "ask the members for their etcd version, which none reports now";
    case "take-snapshot":
      return "take a snapshot before the first restart";
    case "add-peer-services":
      return "add each member's Service to its peer URLs, and check that the others reach it";
    case "drop-peer-services":
      return "remove each member's Service from its peer URLs";
    case "start-over":
      return `${step.stops ? "stop the members, and " : ""}create the cluster again, because it has never formed`;
    case "discard-claims":
      return `delete PersistentVolumeClaim ${step.claims.join(", ")}, which never held a write`;
    case "decline":
      return `record as declined: ${step.request}`;
    case "grow-volumes":
      return `volumes: grow to ${step.size}: ${step.members.join(", ")}`;
    case "scale-back":
      return `scale the ${step.workload} back from ${step.from} to ${step.to} pods, one for each member`;
    case "adopt":
      return `take the cluster over from ${step.owner}`;
    case "install":
      return `install the member ${step.member}${step.hasData ? ", with the data that it has kept" : ""}`;
    case "put-back":
      return `put back the previous unit of ${step.member}, which does not start on its new one`;
    case "uninstall":
      return `uninstall ${step.member} on ${step.address} if that answers, and set its data aside`;
    case "install-certificate":
      return step.folder === undefined
        ? "install the certificates that this update creates, and restart the members that need it"
        : `install the certificate ${step.folder} on every host`;
    case "restore-files":
      return `restore the files in ${step.path} on ${step.host}`;
    case "set-timer":
      return `backup: set the timer on ${step.hosts.join(", ")}`;
    case "remove-timer":
      return `backup: remove the timer on ${step.hosts.join(", ")}`;
    case "discard":
      return "start an empty cluster";
    case "close-bootstrap":
      return "bootstrap: members without data can no longer join";
    case "further":
      return "carry out the other changes";
  }
}

function day(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}
