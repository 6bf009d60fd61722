import { X509Certificate } from "node:crypto";
import { checkServerIdentity } from "node:tls";
import { isDnsSubdomain } from "../../../config";
import { subjectAltNames } from "../../x509";

/**
 * The name to verify a member's certificate against, if the host's name will not do. People often issue certificates for
 * addresses only, and Node rejects some names that Go accepts, such as `etcd-10.0.0.13`. The certificate was read on the host
 * itself, so any of its names will do.
 */
export function nameIn(certificate: string | undefined, name: string): { host?: string } {
  if (!certificate?.includes("BEGIN CERTIFICATE")) return {};
  const leaf = new X509Certificate(certificate);
  const passes = (host: string): boolean => checkServerIdentity(host, leaf.toLegacyObject()) === undefined;
  const listed = subjectAltNames(leaf.toString()).map((entry) => entry.split(/:(.*)/));
  const ofType = (type: string): string[] => listed.flatMap(([found, value]) => (found === type ? value! : []));
  const [exact, wildcards] = [false, true].map((isWildcard) =>
    ofType("DNS").filter((each) => each.includes("*") === isWildcard),
  );
  const others = [...exact!, ...ofType("IP Address"), ...wildcards!.map((each) => each.replace("*", "member"))];
  if (isDnsSubdomain(name) && passes(name)) return {};
  const host = others.find(passes);
  return host === undefined ? {} : { host };
}
