import { isIP, isIPv4, isIPv6 } from "node:net";
import { SECOND, unboundedDuration } from "./go-values";

/** Formats defined by other projects, validated by those projects' rules. */

const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const DNS_LABEL_LETTER_FIRST = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;
const QUANTITY = /^\+?(\d+\.?\d*|\.\d+)(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][-+]?\d+)?$/;

/** RFC 1123 label: the format of a namespace's name. */
export function isDnsLabel(text: string): boolean {
  return DNS_LABEL.test(text);
}

/** RFC 1035 label: the format of a Service's name. */
export function isServiceName(text: string): boolean {
  return text.length <= 63 && DNS_LABEL_LETTER_FIRST.test(text);
}

/** RFC 1123 subdomain: the format of the names of Secrets, issuers and StorageClasses. */
export function isDnsSubdomain(text: string): boolean {
  return text.length <= 253 && text.split(".").every(isDnsLabel);
}

/** A DNS name in a certificate: lower case; only the first label may be a wildcard. */
export function isCertificateDnsName(text: string): boolean {
  return isDnsSubdomain(text.replace(/^\*\./, "").replaceAll("_", "-"));
}

/** The canonical spelling of an IP address; undefined if the text is not an IP address. */
export function canonicalIp(text: string): string | undefined {
  if (isIPv4(text)) return text;
  if (!isIPv6(text) || text.includes("%")) return undefined;
  return new URL(`http://[${text}]`).hostname.slice(1, -1);
}

/** A range of IP addresses, such as `10.0.0.0/8` or `fd00::/8`. */
export function isCidr(text: string): boolean {
  const [address = "", prefix = "", ...rest] = text.split("/");
  const bits = { 4: 32, 6: 128 }[isIP(address)];
  return bits !== undefined && rest.length === 0 && /^\d{1,3}$/.test(prefix) && Number(prefix) <= bits;
}

/** An absolute URI, such as `spiffe://cluster.local/ns/etcd`. */
export function isUri(text: string): boolean {
  return /^[a-zA-Z][a-zA-Z0-9+.-]*:[^\s]+$/.test(text) && URL.canParse(text);
}

export function isEmail(text: string): boolean {
  return /^[^\s@<>"(),:;[\]\\]+@[^\s@<>"(),:;[\]\\]+$/.test(text) && !/^\.|\.\.|\.@/.test(text);
}

/** The numeric value of a Kubernetes quantity (`500m`, `8Gi`); undefined if the text is not a quantity. */
export function quantityValue(text: string): number | undefined {
  const parts = QUANTITY.exec(text);
  if (!parts) return undefined;
  const suffix = parts[2] ?? "";
  const factor = suffix.endsWith("i") ? 1024 ** ("KMGTPE".indexOf(suffix[0]!) + 1) : decimalFactor(suffix);
  return Number(parts[1]) * factor;
}

function decimalFactor(suffix: string): number {
  if (suffix === "") return 1;
  if (suffix === "m") return 1e-3;
  const prefix = "kMGTPE".indexOf(suffix);
  return prefix >= 0 ? 1000 ** (prefix + 1) : Number(`1${suffix}`);
}

/** Go accepts these, but the config does not: a sign, `0` without a unit, `.5s`, `5.s`, and the Greek letter for `µ`. */
const UNUSUAL_DURATION = /^[-+]|^0$|(?<!\d)\.|\.(?!\d)|\u03bc/;

/** A Go duration (`2160h`, `1h30m`) in seconds; undefined if the text is not a Go duration. Go has no unit for days. */
export function durationSeconds(text: string): number | undefined {
  const nanoseconds = UNUSUAL_DURATION.test(text) ? undefined : unboundedDuration(text);
  // Convert the whole seconds separately, because a double cannot hold the nanoseconds of a long duration exactly.
  return nanoseconds === undefined ? undefined : Number(nanoseconds / SECOND) + Number(nanoseconds % SECOND) / 1e9;
}

/** A Go duration in milliseconds. */
export function milliseconds(duration: string): number {
  // Round off the floating-point error: 0.07 s would be 70.00000000000001 ms.
  return Number((durationSeconds(duration)! * 1000).toFixed(3));
}

/** A Go duration in whole minutes. */
export function durationMinutes(duration: string): number {
  return Math.floor(durationSeconds(duration)! / 60);
}

/** A Go duration in hours, the unit of @pulumi/tls. */
export function hoursOf(duration: string): number {
  return durationSeconds(duration)! / 3600;
}

/** Whether only the host itself can reach this address or name. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127\.[\d.]+|::1)$/.test(host);
}

export function isSystemUser(text: string): boolean {
  return /^[a-z_][a-z0-9_-]{0,31}$/.test(text);
}
