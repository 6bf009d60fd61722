interface NetworkError extends Error {
  code?: string;
  /** One error per address, if a name has several addresses. */
  errors?: Error[];
}

const transientCodes = new Set([
  "ECONNRESET",
  "ECONNREFUSED",
  "ECONNABORTED",
  "EPIPE",
  "ETIMEDOUT",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "EAI_AGAIN",
  // A compressed answer was cut off.
  "Z_BUF_ERROR",
]);

/** Whether the same call may succeed a moment later. */
export function isTransient(error: Error): boolean {
  const { code = "" } = error as NetworkError;
  return transientCodes.has(code) || /^ERR_HTTP2_(STREAM|SESSION|GOAWAY|INVALID_SESSION|ERROR)/.test(code);
}

/** The error in one line. An error about several addresses has no message, only the errors of the addresses. */
export function describeNetworkError(error: Error): string {
  const { code, errors } = error as NetworkError;
  const message = error.message || (errors ?? []).map((inner) => inner.message).join("; ");
  if (!message) return code ?? "connection failed";
  return code && !message.includes(code) ? `${message} (${code})` : message;
}
