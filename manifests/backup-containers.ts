import type { core } from "@pulumi/kubernetes/types/input";
import type { BackupSpec } from "../config";
import { backupContainer, DEADLINE_SECONDS, shellContainer } from "./backup-pod";
import { cleanScript, keepScript } from "./backup-scripts";
import { CLIENT_PATH, SNAPSHOTS_PATH, TRUST_PATH } from "./place";
import { retentionEnv } from "./snapshot-retention";
import { TRUST_BUNDLE_KEY } from "./trust-bundle";
import type { MemberSpec } from "./types";
import { backupMounts } from "./volumes";

/** The kubelet replaces the variable. Only a verified snapshot gets a name that ends in `.db`. */
const UNVERIFIED = `${SNAPSHOTS_PATH}/$(POD_NAME).unverified`;

/** A NetworkPolicy may admit a new pod 30 s late, and by then gRPC backs off for about 17 s between attempts. */
const PATIENCE = ["--command-timeout=60s", "--dial-timeout=60s"];

/** Keys of a user's Secret. */
export type PasswordKey = "password" | "formerPassword";

/** Where the snapshot comes from: the URL of a member or of the client Service. */
export interface BackupSource {
  url: string;
  /** The key of the user's Secret that holds etcd's current password. Default: `password`. */
  passwordKey?: PasswordKey;
  /** A file name that retention never deletes. Default: an ordinary name. */
  keptAs?: string | undefined;
}

/**
 * The steps of a snapshot, one container each, because etcd's image has no shell. A step that fails ends the pod, so that old
 * snapshots are deleted only after a new one is verified.
 */
export function backupContainers(
  spec: MemberSpec,
  backup: BackupSpec,
  { url, passwordKey, keptAs }: BackupSource,
): Pick<core.v1.PodSpec, "initContainers" | "containers"> {
  const { volume } = backup;
  const etcdctl = (name: string, ...args: string[]) =>
    backupContainer(spec, name, spec.image, {
      command: ["/usr/local/bin/etcdctl"],
      args: [...connection(spec, url), ...args],
      env: user(spec, passwordKey),
      volumeMounts: backupMounts(spec),
    });
  return {
    initContainers: [
      ...(volume ? [shellContainer(spec, backup, "clean", cleanScript(spec, DEADLINE_SECONDS))] : []),
      // If no member responds, `snapshot save` would wait until the pod's deadline.
      etcdctl("connect", "endpoint", "status", ...PATIENCE),
      etcdctl("save", "snapshot", "save", UNVERIFIED),
      verification(spec),
    ],
    containers: [
      shellContainer(spec, backup, volume ? "keep" : "upload", keepScript(spec, backup, keptAs), {
        env: retentionEnv(spec),
      }),
    ],
  };
}

/** Fails if the structure of the database is damaged. */
export function verification(spec: MemberSpec): core.v1.Container {
  return backupContainer(spec, "verify", spec.image, {
    command: ["/usr/local/bin/etcdutl"],
    args: ["snapshot", "status", UNVERIFIED, "--write-out=json"],
  });
}

function connection({ tls }: MemberSpec, url: string): string[] {
  if (!tls) return [`--endpoints=${url}`];
  return [
    `--endpoints=${url}`,
    `--cacert=${TRUST_PATH}/${TRUST_BUNDLE_KEY}`,
    `--cert=${CLIENT_PATH}/tls.crt`,
    `--key=${CLIENT_PATH}/tls.key`,
  ];
}

function user({ auth }: MemberSpec, passwordKey: PasswordKey = "password"): core.v1.EnvVar[] {
  if (!auth) return [];
  const from = (key: string) => ({ secretKeyRef: { name: auth.secretName, key } });
  return [
    { name: "ETCDCTL_USER", valueFrom: from("username") },
    { name: "ETCDCTL_PASSWORD", valueFrom: from(passwordKey) },
  ];
}
