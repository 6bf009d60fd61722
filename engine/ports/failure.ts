import { CodedError, type FailureCode } from "../../config";

/** What a failed call says about the cluster. */
export type FailureKind =
  /** This member or its host gives no usable answer: it is down, has no quorum, or refuses the caller or the call. */
  | "no-answer"
  /** The API server, or a port-forward through it, was unreachable. This says nothing about any member or object. */
  | "unreached"
  | "forbidden"
  | "not-found"
  /** Somebody else has written the object since it was read. */
  | "conflict"
  /** The API server does not accept this object, or its content cannot be parsed. */
  | "invalid"
  /** Any other error of the API server, or of a command on a host. */
  | "other";

/** Why the API server rejected an object. */
export interface ApiRejection {
  /** The API server's message, for display. */
  text: string;
  /** Absent for any other rule, such as that of a webhook. */
  rule?:
    | "compute-quota"
    | "other-quota"
    /** A LimitRange requires larger pods. */
    | "minimum"
    /** A LimitRange or a ResourceQuota requires different requests or limits. */
    | "limits"
    | "pod-security"
    | "openshift-scc"
    /** The pod's ServiceAccount or PriorityClass does not exist. */
    | "missing-object"
    /** The object exceeds a size limit of Kubernetes or of its etcd. */
    | "too-large"
    /** A webhook refuses every dry run, which says nothing about the object. */
    | "no-dry-run";
}

/** Default codes for calls to etcd and Kubernetes. Other failures pass their code explicitly. */
const CODES: Record<FailureKind, FailureCode> = {
  "no-answer": "ETCD_NO_ANSWER",
  unreached: "ETCD_KUBE_UNREACHABLE",
  forbidden: "ETCD_KUBE_FORBIDDEN",
  "not-found": "ETCD_CHANGED_EXTERNALLY",
  conflict: "ETCD_CHANGED_EXTERNALLY",
  invalid: "ETCD_KUBE_ERROR",
  other: "ETCD_KUBE_ERROR",
};

/** A failed call to a port. The engine branches on `kind`; the message is only for display. */
export class Failure extends CodedError {
  /** Present if the API server has refused an object. */
  rejection?: ApiRejection;
  /** Present if a member had no disk space for the call. */
  isDiskFull?: true;

  constructor(
    readonly kind: FailureKind,
    message: string,
    options?: ErrorOptions & { code?: FailureCode },
  ) {
    super(options?.code ?? CODES[kind], message, options);
  }
}

type Kinds = [FailureKind, ...FailureKind[]];

/** For cleanups, and for adding detail to an error that is thrown anyway. Never for a read that drives a decision. */
export const ANY_FAILURE: Kinds = ["no-answer", "unreached", "forbidden", "not-found", "conflict", "invalid", "other"];

export function isFailure(error: unknown, ...kinds: Kinds): error is Failure {
  return error instanceof Failure && kinds.includes(error.kind);
}

/** Returns a caught error if it has one of these kinds, and rethrows it otherwise. */
export function expected(error: unknown, ...kinds: Kinds): Failure {
  if (isFailure(error, ...kinds)) return error;
  throw error;
}

/** A handler for `catch` that turns failures of these kinds into `undefined`. */
export function tolerate(...kinds: Kinds): (error: unknown) => undefined {
  return (error) => void expected(error, ...kinds);
}
