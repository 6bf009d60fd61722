import type { TlsInput } from "../input";
import { type ConfigProblem, problem } from "../problems";
import type { Alias } from "../types";

type Entries = TlsInput["certificates"];

/** Whether the entries do more than set generations, which is all that they may do for supplied certificates. */
export function describesCertificates(entries: Entries): boolean {
  return entries.some(
    ({ alias: _, generation, ...others }) =>
      generation === undefined || Object.values(others).some((value) => value !== undefined),
  );
}

/** `supplied`: the aliases that have a certificate of their own, if the config does not issue them. */
export function* generationProblems(entries: Entries, supplied?: readonly string[]): Iterable<ConfigProblem> {
  const ofMembers: Alias[] = ["server", "peer"];
  for (const [index, { alias, generation }] of entries.entries()) {
    if (generation === undefined) continue;
    const path = `tls.certificates[${index}].generation`;
    if (ofMembers.includes(alias)) {
      const rule = "is only for the certificates of clients: they would still trust a member's revoked certificate";
      yield problem(path, generation, rule, "Remove it, and rotate the CA as in docs/tls.md (A leaked key)");
    } else if (supplied && !supplied.includes(alias)) {
      const rule = `needs a separate ${alias} certificate, and none is supplied`;
      yield problem(
        path,
        generation,
        rule,
        "Remove it. If the server's key has leaked, see docs/tls.md (A leaked key)",
      );
    }
  }
}
