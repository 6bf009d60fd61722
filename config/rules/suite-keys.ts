import { type ConfigProblem, problem } from "../problems";
import { certificateSource } from "../source";
import { keyName } from "../terms";
import type { CertificateSpec, EtcdSpec, KeySpec } from "../types";

type Algorithm = KeySpec["algorithm"];

/** Key algorithms that the server's certificate may have with a suite (RFC 8422, 5.1 and 5.10). */
const KEYS_OF: Record<string, Algorithm[]> = { ECDHE_RSA: ["RSA"], ECDHE_ECDSA: ["ECDSA", "Ed25519"] };

/**
 * Key algorithms that members can serve with; `undefined`: any. Only TLS 1.2 ties the key to the cipher suite, so the
 * answer is restricted only for members without TLS 1.3 and with a list of suites.
 */
export function servableKeys({ tls, extraArgs }: Pick<EtcdSpec, "tls" | "extraArgs">): Algorithm[] | undefined {
  const suites = tls?.cipherSuites ?? [];
  if (suites.length === 0 || extraArgs["tls-max-version"] !== "TLS1.2") return undefined;
  return Object.entries(KEYS_OF).flatMap(([exchange, keys]) =>
    suites.some((suite) => suite.startsWith(`TLS_${exchange}_`)) ? keys : [],
  );
}

/** Whether members serve this certificate on a port. The key of a client's certificate does not depend on the suite. */
export function isServed({ alias }: Pick<CertificateSpec, "alias">): boolean {
  return alias === "server" || alias === "peer";
}

/** Certificates whose key fits none of the chosen suites: every handshake would fail. */
export function* suiteKeyProblems({ tls, extraArgs }: Pick<EtcdSpec, "tls" | "extraArgs">): Iterable<ConfigProblem> {
  const keys = servableKeys({ tls, extraArgs });
  // The algorithm of a supplied certificate is known only when its Secret is read.
  if (!tls || !keys || certificateSource(tls) === "secrets") return;
  for (const { alias, privateKey } of tls.certificates.filter(isServed)) {
    if (keys.includes(privateKey.algorithm)) continue;
    const rule = `work only with ${keys.join(" or ")} keys if extraArgs.tls-max-version is TLS1.2, but the ${alias} certificate has an ${privateKey.algorithm} key: every handshake would fail`;
    const fix = `Set ${keyName("tls.certificates")}[${alias}].privateKey.algorithm to ${keys[0]}, add a suite for ${privateKey.algorithm} keys, or allow TLS 1.3`;
    yield problem("tls.cipherSuites", tls.cipherSuites, rule, fix);
  }
}
