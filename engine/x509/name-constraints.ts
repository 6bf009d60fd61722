import { BlockList, isIPv6 } from "node:net";
import type { CertificateProfile, NameLists } from "./profile";

type Kind = keyof NameLists;

const WORDS: Record<Kind, string> = { dns: "DNS name", ips: "IP address", uris: "URI", emails: "email address" };

/**
 * Why a CA may not sign a certificate with these names (RFC 5280, 4.2.1.10); `undefined` if it may. As in Go's
 * crypto/x509, a kind of name without constraints is allowed.
 */
export function refusedName(names: NameLists | undefined, ca: CertificateProfile): string | undefined {
  if (!names || !ca.nameConstraints) return undefined;
  const { permitted, excluded } = ca.nameConstraints;
  for (const kind of Object.keys(WORDS) as Kind[]) {
    for (const name of names[kind]) {
      const within = (constraint: string) => isWithin(kind, name, constraint);
      if (permitted[kind].length > 0 && !permitted[kind].some(within))
        return `the ${WORDS[kind]} ${name} is not permitted (only ${permitted[kind].join(", ")})`;
      const against = excluded[kind].find((constraint) => within(constraint) || mayCover(kind, name, constraint));
      if (against !== undefined) return `it excludes the ${WORDS[kind]} ${name} (${against || "all"})`;
    }
  }
  return undefined;
}

function isWithin(kind: Kind, name: string, constraint: string): boolean {
  switch (kind) {
    case "dns":
      return isBelow(name, constraint);
    case "ips":
      return isInRange(name, constraint);
    case "uris":
      return isBelow(URL.parse(name)?.hostname ?? "", constraint);
    case "emails":
      return constraint.includes("@")
        ? mailbox(name) === mailbox(constraint)
        : isBelow(name.slice(name.lastIndexOf("@") + 1), constraint);
  }
}

/**
 * `example.com` covers itself and its subdomains, `.example.com` only subdomains, and an empty constraint every name.
 */
function isBelow(name: string, constraint: string): boolean {
  const [a, b] = [name.toLowerCase(), constraint.toLowerCase()];
  if (b === "" || a === b) return true;
  return a.endsWith(b.startsWith(".") ? b : `.${b}`);
}

/** Whether a wildcard covers an excluded name, such as `*.example.com` for `a.example.com`. */
function mayCover(kind: Kind, name: string, constraint: string): boolean {
  if (kind !== "dns" || !name.startsWith("*")) return false;
  const below = (text: string) => text.slice(text.indexOf(".")).toLowerCase();
  return constraint.includes(".") && below(name) === below(constraint);
}

function isInRange(address: string, range: string): boolean {
  const [network = "", prefix = ""] = range.split("/");
  const family = isIPv6(network) ? "ipv6" : "ipv4";
  if (family !== (isIPv6(address) ? "ipv6" : "ipv4")) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family);
  return list.check(address, family);
}

function mailbox(email: string): string {
  const at = email.lastIndexOf("@");
  return email.slice(0, at) + email.slice(at).toLowerCase();
}
