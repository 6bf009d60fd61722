import { CodedError, type FailureCode } from "../../../config";
import { Failure, type FailureKind, isFailure } from "../../ports";

export type HostReason =
  /** The SSH server cannot be reached, or the connection broke. */
  | "Unreachable"
  /** The host's key is unknown, or differs from the key in the config or in known_hosts. */
  | "HostKey"
  /** The SSH server refused the user, or there is no key to log in with. */
  | "Authentication"
  /** The SSH server does not forward connections, so members cannot be queried. */
  | "Forwarding"
  /** A command on the host failed. */
  | "Command"
  /** An object has changed since it was read. */
  | "Conflict";

const KINDS: Partial<Record<HostReason, FailureKind>> = { Unreachable: "no-answer", Conflict: "conflict" };

const CODES: Record<HostReason, FailureCode> = {
  Unreachable: "ETCD_HOST_UNREACHABLE",
  HostKey: "ETCD_HOST_SSH_REFUSED",
  Authentication: "ETCD_HOST_SSH_REFUSED",
  Forwarding: "ETCD_HOST_COMMAND_FAILED",
  Command: "ETCD_HOST_COMMAND_FAILED",
  Conflict: "ETCD_UPDATE_LOCKED",
};

/** A failed call to a host. The message never contains the data sent to the host, which may hold private keys. */
export class HostError extends Failure {
  override readonly name = "HostError";

  constructor(
    readonly reason: HostReason,
    /** The member's name. */
    readonly host: string,
    detail: string,
  ) {
    super(KINDS[reason] ?? "other", `${host}: ${detail}`, { code: CODES[reason] });
  }
}

/** Combines the failures of calls to several hosts. The result is `no-answer` if any host did not answer. */
export function jointFailure(results: PromiseSettledResult<unknown>[], lines: string[]): Failure {
  const errors: unknown[] = results.flatMap((each) => (each.status === "rejected" ? [each.reason] : []));
  // Callers may go on without a host that fails, but not if a later release has written to it.
  for (const error of errors)
    if (error instanceof CodedError && error.failureCode === "ETCD_STATE_UNREADABLE") throw error;
  const silence = errors.find((error) => isFailure(error, "no-answer"));
  const first = silence ?? errors[0];
  const code = first instanceof Failure ? first.failureCode : "ETCD_HOST_COMMAND_FAILED";
  return new Failure(silence ? "no-answer" : "other", lines.join("\n"), { code });
}
