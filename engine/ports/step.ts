import type { EtcdSpec, IssuerRef, LeafAlias, Minor } from "../../config";
import type { Stage } from "../../manifests";
import type { AccountChange } from "./etcd";

/**
 * One step of an update, as plain data. plan/display.ts has the text for display, and plan/recorded.ts has the strings
 * for outputs and Events.
 */
export type PlanStep = Affects &
  (
    | RollingStep
    | MembershipStep
    | RestoreStep
    | ({ during: "maintenance" } & MaintenanceStep)
    | ({ during: "users" } & AccountChange)
    | SingleStep
  );

interface Affects {
  member?: string;
  /** Set instead of `member` if the step affects several members. */
  members?: string[];
  /** The number of voters at this step, if the member still counts as one while it is unavailable. */
  voters?: number;
  /** Whether the result of the step may require restarts that are not in the plan. */
  mayRestart?: boolean;
  /** Whether the step's volumes are data directories on hosts. */
  onHosts?: boolean;
}

export type MoveLeader = { kind: "move-leader"; member: string; successor: string };

/** One restart of every member, one at a time. */
export interface RollingRestart {
  /** Absent if the rolling restart only applies the config. */
  reason?: "trust-new-ca" | "mount-new-secrets" | "drop-old-ca" | "repair" | undefined;
  /** Adding or removing TLS takes two consecutive rolling restarts. */
  number: number;
  of: number;
  to: Stage;
}

export type RestartAction =
  { kind: "template" } | { kind: "register-both" | "register-final" | "restart"; member: string } | MoveLeader;

export type RollingStep = RestartAction & {
  during: "rolling-restart";
  rolling: RollingRestart;
  purposes?: Purpose[];
  /** Whether the other members cannot serve during the restart, as in some repairs. */
  pauses?: boolean;
  /** Whether the member is already not serving. All such members restart together. */
  isDown?: boolean;
};

/** What the restart of a member achieves. */
export type Purpose =
  | { kind: "stage"; to: Stage }
  | { kind: "version"; to: string }
  | { kind: "image"; from: string; to: string }
  | { kind: "keys"; keys: string[] }
  | { kind: "admission" | "undo-edit"; workload: string }
  | { kind: NonNullable<RollingRestart["reason"]> }
  | { kind: "admit-names" | "prepare" | "take-over" | "load-bundle" | "config" | "finish" }
  | { kind: "end-watches" | "revoke" }
  | { kind: "revive" | "repair-unfit" | "relay" };

/**
 * A new member is added as a learner, started, and promoted once it has caught up. A leaving member is removed and then
 * stopped.
 */
export type SizeStep = { kind: "add" | "start" | "promote" | "remove" | "stop"; member: string } | MoveLeader;

export type ReplacementStep =
  | { kind: "disarm" | "remove" | "delete-volume" | "add" | "start" | "promote"; member: string }
  | { kind: "create-volume"; member: string; storage: EtcdSpec["storage"] }
  | MoveLeader;

export type MembershipStep = { during: "scale-up" | "scale-down" | "replace" | "migrate" | "give-up-migration" } & (
  | SizeStep
  | ReplacementStep
  | { kind: "prove-volume" | "drop-probe"; member: string }
  | { kind: "resume" }
);

export interface RestoreStep {
  during: "restore" | "recover";
  kind:
    | "verify"
    | "compare"
    | "save"
    | "stop"
    | "check-unused"
    | "delete-volume"
    | "write"
    | "start"
    | "delete-others"
    | "resume"
    | "call-off";
  /** The snapshot or member, as the config names it. */
  source: string;
  members: string[];
  /** A new cluster has no clients to interrupt, and no data to lose. */
  isNewCluster?: boolean;
}

export type MaintenanceStep =
  { kind: "compact"; keep: number } | { kind: "defragment"; member: string } | { kind: "disarm" } | MoveLeader;

/** A step that is not part of a longer sequence. */
export type SingleStep = { during?: undefined } & (
  | TlsStep
  | VersionStep
  | HostStep
  | { kind: "take-snapshot" | "add-peer-services" | "drop-peer-services" }
  /** `stops`: whether the failed attempt left a workload behind. */
  | { kind: "start-over"; stops: boolean }
  | { kind: "discard-claims"; claims: string[] }
  | { kind: "decline"; request: string }
  | { kind: "grow-volumes"; members: string[]; size: string }
  | { kind: "scale-back"; workload: string; from: number; to: number }
);

export type VersionStep =
  | { kind: "version-cancel" | "version-downgrade" | "version-settle"; to: Minor }
  | { kind: "version-snapshot" | "version-ask" };

type TlsStep =
  | { kind: "ask-issuer"; issuer: IssuerRef }
  | { kind: "ask-chain"; issuer: IssuerRef; subject: string }
  /** A renewed CA has the same subject as the old one, so `isRenewed` and `validUntil` identify the certificate. */
  | { kind: "add-ca"; subject: string; isRenewed: boolean }
  | { kind: "drop-ca"; subject: string; validUntil?: number | undefined }
  | { kind: "reissue" | "restore-certificate"; certificate: string }
  | { kind: "hold-server" | "release-server" | "restore-held" | "drop-held" | "issue-temporary"; secret: string }
  | { kind: "copy-secret" | "renew-secret"; secret: string; from: string }
  | { kind: "restore-metadata"; object: { kind: string; name: string } }
  | { kind: "restart-application"; application: string }
  | { kind: "retire" | "revoke-client"; alias: LeafAlias }
  | { kind: "restore-revocations" }
  | {
      kind:
        | "await-certificates"
        | "await-serving"
        | "renew-held"
        | "mend-ca-files"
        | "delete-probes"
        | "delete-secrets";
    };

type HostStep =
  | { kind: "adopt"; owner: string }
  | { kind: "install"; member: string; hasData: boolean }
  | { kind: "put-back"; member: string }
  | { kind: "uninstall"; member: string; address: string }
  /** Without `folder`, installs the certificates that the update creates. `adopts`: all members restart. */
  | { kind: "install-certificate"; folder?: string; adopts?: boolean }
  | { kind: "restore-files"; host: string; path: string }
  | { kind: "set-timer" | "remove-timer"; hosts: string[] }
  | { kind: "discard" | "close-bootstrap" | "further" };
