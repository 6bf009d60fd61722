import { ownMemberName } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { certificateOf, leafPath, ownCertificates, roleOf } from "../source";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { isAtLeast } from "../versions";
import { flagsBeside } from "./flags-beside";
import { matches } from "./risky-flags";

export const MEMBERS_ONLY = "tls.peer.membersOnly";
export const ALLOWED_NAMES = "tls.client.allowedNames";

/** The first release whose flags accept more than one name. */
export const WITH_LISTS = "3.5.15";

/** Rules for the keys that restrict access to the client and peer ports. */
export function* admissionProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  if (spec.tls?.peer) yield* peerProblems(spec);
  const { auth, allowedNames } = spec.tls?.client ?? {};
  if (!allowedNames) return;
  if (auth === "none") {
    const rule = `cannot be combined with ${keyName("tls.client.auth")} = none: clients then present no certificate`;
    yield problem(ALLOWED_NAMES, allowedNames, rule, "Remove one of the two");
  }
  if (!isAtLeast(spec.version, WITH_LISTS)) {
    const rule = `requires etcd ${WITH_LISTS} or later: older releases accept only one name`;
    yield problem(
      ALLOWED_NAMES,
      allowedNames,
      rule,
      `Set it to "any" until an update has set ${keyName("version")} to ${WITH_LISTS} or later`,
    );
  }
  yield* flagsBeside(spec, ["client-cert-allowed-hostname"], ALLOWED_NAMES, "Move its names there");
}

function* peerProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const turnOff = `set ${keyName(MEMBERS_ONLY)} to false`;
  const flags = ["peer-cert-allowed-cn", "peer-cert-allowed-hostname"];
  yield* flagsBeside(spec, flags, MEMBERS_ONLY, `Remove it, or ${turnOff}`);
  if (spec.migrate) {
    const rule = `cannot be combined with ${keyName("migrate")}, because it would refuse the members of the other StatefulSet`;
    yield problem(
      MEMBERS_ONLY,
      true,
      rule,
      `Set it to false until these members have left and ${keyName("migrate")} is removed`,
    );
  }
  const member = ownMemberName(spec);
  // On hosts, the spec has directories instead of certificates.
  for (const { alias, dnsNames } of spec.hosts ? [] : ownCertificates(spec.tls)) {
    const name = dnsNames.find((each) => matches(member, each));
    if (name === undefined || ["server", "peer"].includes(roleOf(alias))) continue;
    const rule = "is a member's name, so the peer port would admit this certificate";
    yield problem(`${leafPath(alias)}.dnsNames`, name, rule, `Remove it, or ${turnOff}`);
  }
}

export function canAdmitOnlyMembers(spec: EtcdSpec): boolean {
  return [...peerProblems(spec)].length === 0;
}

export function sharesServerCertificate({ tls }: EtcdSpec): boolean {
  return certificateOf(tls, "client")?.secretName === certificateOf(tls, "server")?.secretName;
}

export function* admissionWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  if (!spec.tls?.peer || !sharesServerCertificate(spec)) return;
  const rule = "does not keep out clients that use the server's certificate, as the cluster's client certificate does";
  yield problem(MEMBERS_ONLY, true, rule, "Give clients a separate certificate");
}
