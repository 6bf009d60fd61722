import { Failure } from "../../ports";
import { TransportError } from "../transport";

export const WRONG_PASSWORD = "authentication failed, invalid user ID or password";

/** etcd's errors for a client without a user, or for a user without the required permission. */
const DENIALS = ["user name is empty", "permission denied", WRONG_PASSWORD, "user name not found"];

/** Whether etcd's error means that its authentication refused the call. */
export function isDenial(detail: string): boolean {
  return DENIALS.some((denial) => detail.includes(`etcdserver: ${denial}`));
}

export interface EtcdErrorDetails {
  /** Name of the member's pod. */
  member: string;
  /** Name of the call, such as `memberList`. */
  call: string;
  /** gRPC status, such as `UNAVAILABLE`; `UNKNOWN` if there was none. */
  code: string;
  /** The message from etcd, gRPC or the connection to the pod. */
  detail: string;
  deadlineMs: number;
}

/** A failed call to a member. The message names the member, the call, the gRPC status and the deadline. */
export class EtcdError extends Failure {
  override readonly name = "EtcdError";
  readonly member: string;
  readonly call: string;
  readonly code: string;
  /** The message from etcd, gRPC or the connection to the pod. */
  readonly detail: string;
  readonly deadlineMs: number;

  constructor({ member, call, code, detail, deadlineMs }: EtcdErrorDetails, options?: ErrorOptions) {
    super(
      options?.cause instanceof TransportError ? options.cause.kind : "no-answer",
      `etcd member ${member}: ${call}: ${code}: ${detail.trim()} (deadline ${deadlineMs} ms)`,
      { ...options, code: isDenial(detail) ? "ETCD_AUTH_FAILED" : undefined },
    );
    this.member = member;
    this.call = call;
    this.code = code;
    this.detail = detail.trim();
    this.deadlineMs = deadlineMs;
    if (detail.includes("no space left on device")) this.isDiskFull = true;
  }
}
