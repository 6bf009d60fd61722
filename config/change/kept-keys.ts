import { type ConfigProblem, problem } from "../problems";
import { same } from "../same";
import { certificateOf, leafPath, ownCertificates } from "../source";
import type { EtcdSpec, LeafAlias } from "../types";

/** `signer` names the issuer or the CA that would sign the key. */
export function keptKeyProblem(alias: LeafAlias, signer: string): ConfigProblem {
  const rule = `would have ${signer} sign the old key, so a copy of that key would keep its access`;
  const fix = "Set it to Always for this update. You can set it back afterwards";
  return problem(`${leafPath(alias)}.privateKey.rotationPolicy`, "Never", rule, fix);
}

/** Another Secret name does not help, because the update fills that Secret with the current certificate and key. */
export function* keysForOtherIssuer(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  // A paused rotation can be rolled back. If it goes on to a third CA instead, the engine refuses that.
  if (old.tls?.pauseCAChange) return;
  for (const { alias, privateKey, issuerRef } of ownCertificates(next.tls)) {
    const before = certificateOf(old.tls, alias);
    if (before && issuerRef && privateKey.rotationPolicy === "Never" && !same(before.issuerRef, issuerRef))
      yield keptKeyProblem(alias, `${issuerRef.kind} ${issuerRef.name}`);
  }
}
