import { setTimeout as sleep } from "node:timers/promises";
import type { Memory } from "../memory";
import { PATIENCE_MS } from "../pause";
import type { ApiServer } from "./api-server";
import type { Answer } from "./connections";
import { KubeError, reasonOfStatus } from "./error";
import { describeNetworkError, isTransient } from "./network-error";

export interface ApiRequest {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Path with encoded segments, without the query. */
  path: string;
  query?: Record<string, string>;
  body?: object;
  /** Default `application/json`. */
  contentType?: string;
  /** For messages: the action, such as `apply`. */
  verb: string;
  /** For messages: the object of the action, such as `Secret default/etcd-server-cert`. */
  object: string;
  /** HTTP statuses that are retried. Default 429, 500, 502, 503, 504. Broken connections are always retried. */
  retryOn?: readonly number[];
  /** Never retry, unless the server has asked for that. */
  once?: boolean;
  /** Fail instead of waiting if the server has asked for a pause. */
  isUrgent?: boolean;
  /** See `HttpRequest`. */
  untilData?: boolean;
  /** Shrinks the response before it is cached. */
  trim?: (answer: unknown) => unknown;
}

export interface ApiClientOptions {
  /** Time limit of one attempt, in milliseconds. Default 15000. */
  timeoutMs?: number;
  /** Time limit of all attempts together, in milliseconds. Default 20000. */
  retryBudgetMs?: number;
  /** A cache for repeated reads. By default, every read goes to the server. */
  memory?: Memory;
}

/** Server-side apply answers with status 500, not 400, if a field of the body has the wrong type. */
const malformedPatch = /^failed to (create typed patch|convert new) object/;

/** The server has asked for a longer pause than the request can wait. This says nothing about the request itself. */
export class PausedError extends KubeError {
  override readonly kind = "unreached";
  override readonly failureCode = "ETCD_KUBE_UNREACHABLE";
}

type Outcome = { value: unknown } | { error: KubeError; retry: boolean } | "paused";

/**
 * Sends JSON to a Kubernetes API server, with time limits, retries and errors that name the object.
 *
 * Every request must be safe to repeat.
 *
 * The client library's own `KubernetesObjectApi` cannot replace this class: it drops every field that its models do not
 * know, when reading and when writing, and it has neither subresources nor time limits.
 */
export class ApiClient {
  readonly server: string;
  readonly #way: ApiServer;
  readonly #timeoutMs: number;
  readonly #retryBudgetMs: number;
  readonly #memory: Memory | undefined;

  constructor(server: ApiServer, options: ApiClientOptions = {}) {
    this.#way = server;
    this.#memory = options.memory;
    this.server = server.address;
    this.#timeoutMs = options.timeoutMs ?? 15_000;
    this.#retryBudgetMs = options.retryBudgetMs ?? 20_000;
  }

  get hasCache(): boolean {
    return this.#memory !== undefined;
  }

  /** The same client without its cache. */
  forgetful(): ApiClient {
    return new ApiClient(this.#way, { timeoutMs: this.#timeoutMs, retryBudgetMs: this.#retryBudgetMs });
  }

  /** Returns the decoded answer. Throws `KubeError`. */
  request<T>(request: ApiRequest): Promise<T> {
    return this.#recall("request", request, () => this.#repeat<T>(request));
  }

  #recall<T>(how: string, request: ApiRequest, ask: () => Promise<T>): Promise<T> {
    const { method, path, query, body } = request;
    if (!isRead(request)) this.#way.hasWritten = true;
    if (!this.#memory || !isRead(request)) return ask().finally(() => this.#memory?.forget());
    return this.#memory.recall([how, method, path, query, body], ask);
  }

  async #repeat<T>(request: ApiRequest): Promise<T> {
    const [pause, start] = [this.#way.pauses.requests, performance.now()];
    let giveUpAt = start + this.#retryBudgetMs + this.#way.roundTrip.allowanceMs;
    // A change gets no extra time, because the Lease and the reads that it relies on are getting older.
    const pauseLimit = request.isUrgent ? start : isRead(request) ? start + PATIENCE_MS : giveUpAt;
    for (let attempt = 0; ; attempt++) {
      if (pause.isOn) {
        if (!(await pause.endsBy(pauseLimit))) {
          const { verb, object } = request;
          throw new PausedError({ ...pause.cause, reason: "Other", server: this.server, verb, object });
        }
        if (isRead(request)) giveUpAt = performance.now() + this.#retryBudgetMs;
      }
      const left = Math.ceil(giveUpAt - performance.now());
      const outcome = await this.#attempt(request, Math.max(1_000, Math.min(this.#timeoutMs, left)));
      if (outcome === "paused") continue;
      if ("value" in outcome) return (request.trim ? request.trim(outcome.value) : outcome.value) as T;
      const delay = backoff(attempt);
      if (request.once || !outcome.retry || performance.now() + delay >= giveUpAt) throw outcome.error;
      await sleep(delay);
    }
  }

  /** Like `request`, but returns `undefined` if the object does not exist. */
  find<T>(request: ApiRequest): Promise<T | undefined> {
    return this.#recall("find", request, () =>
      this.#repeat<T>(request).catch((error: Error) => {
        if (error instanceof KubeError && error.reason === "NotFound") return undefined;
        throw error;
      }),
    );
  }

  async #attempt(request: ApiRequest, timeoutMs: number): Promise<Outcome> {
    let answer: Answer;
    try {
      answer = await this.#send(request, timeoutMs);
    } catch (error) {
      return this.#networkOutcome(request, error as Error, timeoutMs);
    }
    if (answer.status < 200 || answer.status > 299) return this.#statusOutcome(request, answer);
    try {
      return { value: answer.text ? JSON.parse(answer.text) : undefined };
    } catch {
      return { error: this.#error(request, "Other", "the answer is not JSON", answer.status), retry: false };
    }
  }

  #networkOutcome(request: ApiRequest, error: Error, timeoutMs: number): Outcome {
    if (error instanceof KubeError) return { error, retry: false };
    if (error.name === "TimeoutError" || error.name === "AbortError") {
      return { error: this.#error(request, "Timeout", `no answer within ${timeoutMs} ms`), retry: true };
    }
    return { error: this.#error(request, "Unreachable", describeNetworkError(error)), retry: isTransient(error) };
  }

  #statusOutcome(request: ApiRequest, answer: Answer): Outcome {
    const { status, headers, text } = answer;
    const { message, reason, details } = serverStatus(text);
    const detail = redact(message, request.body);
    // A disruption budget's 429 concerns only one pod, and its fixed 10 s are far more than the budget needs to catch up.
    const isOfBudget =
      Array.isArray(details?.causes) && details.causes.some((cause) => cause?.reason === "DisruptionBudget");
    if (!isOfBudget && this.#way.pauses.requests.note(status, headers, detail)) return "paused";
    const malformed = status === 500 && malformedPatch.test(message);
    return {
      error: this.#error(request, malformed ? "Invalid" : reasonOfStatus(status), detail, status, reason),
      retry: !malformed && (request.retryOn ?? [429, 500, 502, 503, 504]).includes(status),
    };
  }

  #error(
    request: ApiRequest,
    reason: KubeError["reason"],
    detail: string,
    status?: number,
    statusReason?: string,
  ): KubeError {
    const { verb, object, method } = request;
    return new KubeError({ reason, server: this.server, verb, object, method, status, statusReason, detail });
  }

  async #send(request: ApiRequest, timeoutMs: number): Promise<Answer> {
    const url = new URL(this.server + request.path);
    for (const [name, value] of Object.entries(request.query ?? {})) url.searchParams.set(name, value);
    const body = request.body === undefined ? undefined : Buffer.from(JSON.stringify(request.body));
    const headers = {
      accept: "application/json",
      "accept-encoding": "gzip",
      "user-agent": "pulumi-etcd",
      ...(body && { "content-type": request.contentType ?? "application/json", "content-length": String(body.length) }),
    };
    return this.#way.send({ url, method: request.method, headers, body, untilData: request.untilData }, timeoutMs);
  }
}

/** Whether a request changes nothing. */
function isRead({ method, path, query }: ApiRequest): boolean {
  return method === "GET" || query?.dryRun !== undefined || path.startsWith("/apis/authorization.k8s.io/");
}

interface Status {
  message: string;
  reason?: string;
  details?: { causes?: { reason?: string }[] };
}

/** Parses the API server's Status object. For any other response, uses the start of the text as the message. */
function serverStatus(text: string): Status {
  try {
    const status = JSON.parse(text) as Status;
    if (status.message) return status;
  } catch {
    // A proxy or load balancer answers in HTML or plain text.
  }
  return { message: text.trim().slice(0, 300) || "no message" };
}

/** 0.2 s, 0.4 s and so on up to 3 s, each randomly shortened so that clients do not retry at the same moment. */
function backoff(attempt: number): number {
  return Math.min(3_000, 200 * 2 ** attempt) * (0.75 + Math.random() / 4);
}

/**
 * Removes the content of a Secret from an error message about it. Some errors of the API server quote the part of the
 * request that it could not decode.
 */
function redact(message: string, body: object | undefined): string {
  const secret = body as { kind?: string; data?: unknown; stringData?: unknown } | undefined;
  if (secret?.kind !== "Secret") return message;
  const cut = message.replace(/,? ?(error found in|bigger context).*$/s, "");
  // Longest first: a value may be part of another value.
  const values = [...leaves(secret.data), ...leaves(secret.stringData)].sort((a, b) => b.length - a.length);
  return values.reduce((text, value) => text.replaceAll(value, "[secret]"), cut);
}

function leaves(value: unknown): string[] {
  if (value === null || value === undefined || value === "") return [];
  return typeof value === "object" ? Object.values(value).flatMap(leaves) : [String(value)];
}
