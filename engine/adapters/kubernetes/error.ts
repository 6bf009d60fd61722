import { type FailureCode, terms } from "../../../config";
import { type ApiRejection, Failure, type FailureKind } from "../../ports";
import { rejectionIn } from "./rejection";

/** Why a call to Kubernetes failed. */
export type KubeErrorReason =
  | "Kubeconfig"
  | "Login"
  | "Unreachable"
  | "NotFound"
  | "Unauthorized"
  | "Forbidden"
  | "Conflict"
  | "Invalid"
  | "Timeout"
  | "Other";

export interface KubeErrorDetails {
  reason: KubeErrorReason;
  /** Address of the API server, such as `https://10.0.0.1:6443`. */
  server: string;
  /** The action, such as `apply` or `get`. */
  verb: string;
  /** The object of the action, such as `StatefulSet default/etcd`. */
  object: string;
  /** HTTP status, if there was an answer. */
  status?: number;
  /** The `reason` field of the API server's response. */
  statusReason?: string | undefined;
  /** HTTP method of the request. */
  method?: string;
  /** The message of the API server or of the network. Must not contain secrets. */
  detail: string;
}

/** The fix for a missing permission. The manifest grants every permission that this package needs. */
export const grant =
  "Grant this verb on this resource to the user of the kubeconfig context, as stacks/rbac.yaml of pulumi-etcd does, or use another context.";

function adviceByReason(): Record<KubeErrorReason, string> {
  return {
    Kubeconfig: `Correct that. Or choose another kubeconfig: set ${terms().context}.`,
    Login: "Log in again, for example by running kubectl with this context.",
    Unreachable: "Check that the cluster runs and that kubeconfig and context name the right one.",
    NotFound: "Check the name and the namespace, and that the CustomResourceDefinition is installed.",
    Unauthorized:
      "The API server does not know the user of the kubeconfig context, or its token has expired: log in again, or renew the token.",
    Forbidden: grant,
    Conflict: "Another client changed the object at the same time: run the update again.",
    Invalid: "The API server does not accept this object: change the field that the message names.",
    Timeout: "The API server took too long: check its load and health, then run the update again.",
    Other: "Check the API server's events and logs, then run the update again.",
  };
}

const UNAVAILABLE = "Check the API server and any load balancer or proxy in front of it, then try again.";

const NOT_ADMITTED = "The cause is an admission rule or a quota, not a missing permission.";

/** Admission controllers answer with 403, as RBAC does, so only the message tells them apart. */
function adviceFor({ reason, status, detail }: KubeErrorDetails): string {
  if (status === 502 || status === 503) return UNAVAILABLE;
  const isAdmission = /is forbidden: |denied the request/.test(detail) && !/cannot \w+ (resource|path)/.test(detail);
  return reason === "Forbidden" && isAdmission ? NOT_ADMITTED : adviceByReason()[reason];
}

/**
 * A failed call to Kubernetes. The message names the server, the verb, the object, the API server's message and the
 * next step. It never contains the content of a Secret.
 */
export class KubeError extends Failure {
  override readonly name = "KubeError";
  readonly reason: KubeErrorReason;
  readonly status?: number;
  readonly statusReason: string | undefined;
  readonly server: string;
  /** The message of the API server or of the network. */
  readonly detail: string;

  constructor(details: KubeErrorDetails, options?: ErrorOptions) {
    const { server, verb, object, reason, status, detail } = details;
    const kind = status === undefined ? reason : `${reason} (${status})`;
    const withoutLogin = server.replace(/(?<=:\/\/)[^/]*@/, "");
    const where = reason === "Kubeconfig" ? "" : `Kubernetes API server ${withoutLogin}: ${verb} ${object}: ${kind}: `;
    super(kindOf(details), `${where}${sentence(detail)} ${adviceFor(details)}`, { ...options, code: CODES[reason] });
    this.reason = reason;
    this.status = status;
    this.statusReason = details.statusReason;
    this.server = server;
    this.detail = detail;
    // A 413 may come from a proxy, in any words. The API server passes its etcd's refusal on as a 500.
    const rejection: ApiRejection = { ...rejectionIn(detail), ...(status === 413 && { rule: "too-large" }) };
    if (reason === "Forbidden" || reason === "Invalid" || rejection.rule === "too-large") this.rejection = rejection;
  }
}

/** Codes for the reasons that are more specific than their failure kind. */
const CODES: Partial<Record<KubeErrorReason, FailureCode>> = {
  Kubeconfig: "ETCD_KUBE_LOGIN_FAILED",
  Login: "ETCD_KUBE_LOGIN_FAILED",
  Unauthorized: "ETCD_KUBE_LOGIN_FAILED",
  NotFound: "ETCD_KUBE_ERROR",
};

const KINDS: Record<KubeErrorReason, FailureKind> = {
  Kubeconfig: "unreached",
  Login: "unreached",
  Unreachable: "unreached",
  Timeout: "unreached",
  Unauthorized: "unreached",
  NotFound: "not-found",
  Forbidden: "forbidden",
  Conflict: "conflict",
  Invalid: "invalid",
  Other: "other",
};

/**
 * A load balancer returns 502 or 503 while the API server restarts. For a GET, 500 means that the server's own storage
 * failed, but for a dry run it is a webhook's verdict.
 */
function kindOf({ reason, method, status = 0 }: KubeErrorDetails): FailureKind {
  return [429, 502, 503].includes(status) || (status === 500 && method === "GET") ? "unreached" : KINDS[reason];
}

function sentence(text: string): string {
  const trimmed = text.trim();
  return /[.!?]$/.test(trimmed) ? trimmed : `${trimmed}.`;
}

/** The reason for an HTTP status. */
export function reasonOfStatus(status: number): KubeErrorReason {
  if (status === 401) return "Unauthorized";
  if (status === 403) return "Forbidden";
  if (status === 404 || status === 410) return "NotFound";
  if (status === 409) return "Conflict";
  if (status === 408 || status === 504) return "Timeout";
  if ([400, 405, 406, 413, 415, 422].includes(status)) return "Invalid";
  return "Other";
}
