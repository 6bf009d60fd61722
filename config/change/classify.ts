import { isDeepStrictEqual } from "node:util";
import { podMetadata } from "../common-metadata";
import { refuse } from "../problems";
import { chosenFlags } from "../setting-flags";
import { leafPath } from "../source";
import type { EtcdSpec, LeafAlias } from "../types";
import { configKey, diffSpecs } from "./diff";
import { followsHosts, hostChanges } from "./hosts";
import {
  isAdmissionChange,
  isCertificateChange,
  isDefragmentation,
  isGrowth,
  isIssuerChange,
  isProtocolChange,
  isReplacement,
  isRestore,
  isRotation,
  isTemplateChange,
  isTrustedCaChange,
} from "./kinds";
import { removesOld } from "./migration";
import { refusals } from "./refusals";
import { isSizeChange } from "./size";
import type { FieldChange, Operation, OperationKind } from "./types";

/**
 * The kind of update that leads from one spec to the next. `old` is undefined if there is no cluster yet.
 *
 * @throws ConfigError for changes that are impossible on a running cluster, or impossible in one update
 */
export function classify(old: EtcdSpec | undefined, next: EtcdSpec): Operation {
  if (!old) {
    const unchanged = { changes: [], issuerChanged: false, caMayChange: false, templateChanged: false };
    return { kind: "create", aliases: aliasesOf(next), ...unchanged };
  }
  const hosts = hostChanges(old, next);
  const changes = diffSpecs(old, next).filter((change) => !followsHosts(hosts, change));
  refuse(refusals(old, next, changes));
  const templateChanged = changesTemplate(old, next, changes);
  const kind = kindOf(old, next, changes, templateChanged);
  const issuerChanged = kind === "reissue" && changes.some(isIssuerChange);
  const caMayChange = issuerChanged || (kind === "reissue" && changes.some(isTrustedCaChange));
  return { kind, changes, aliases: issued(kind, next, changes), issuerChanged, caMayChange, templateChanged };
}

function kindOf(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[], templateChanged: boolean): OperationKind {
  if (!old.tls && next.tls) return "add";
  if (old.tls && !next.tls) return "remove";
  if (isSizeChange(old, next) || removesOld(old, next)) return "scale";
  if (isRotation(old, next)) return "rotate";
  if (changes.some(isCertificateChange)) return "reissue";
  if (templateChanged) return "template";
  if (isRestore(old, next)) return "restore";
  if (isReplacement(old, next)) return "replace";
  if (isGrowth(old, next)) return "expand";
  return isDefragmentation(old, next) ? "defragment" : "none";
}

function changesTemplate(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): boolean {
  const keepsTls = old.tls !== undefined && next.tls !== undefined;
  return (
    changes.some(
      (change) =>
        reachesPods(old, next, change) || (keepsTls && (isProtocolChange(change) || isAdmissionChange(change))),
    ) ||
    !isDeepStrictEqual(chosenFlags(old), chosenFlags(next)) ||
    old.restartToken !== next.restartToken
  );
}

/** `pod.labels` may override a common label, and a label may move between the two keys. */
function reachesPods(old: EtcdSpec, next: EtcdSpec, change: FieldChange): boolean {
  const isMetadata = /^(commonMetadata|pod\.(labels|annotations))\b/.test(change.path);
  return isMetadata ? !isDeepStrictEqual(podMetadata(old), podMetadata(next)) : isTemplateChange(change);
}

/** The changed config keys that require a restart, at most two levels deep. */
export function restartingKeys(old: EtcdSpec, next: EtcdSpec): string[] {
  const hosts = hostChanges(old, next);
  const restartsAlways = [old, next].some(({ tls }) => tls?.restartPolicy === "Always");
  const restartsForTls = (change: FieldChange): boolean =>
    isProtocolChange(change) ||
    isAdmissionChange(change) ||
    /^tls\.certificates.*secretName$/.test(change.path) ||
    (restartsAlways && /^tls\.(rotate|certificates|restartPolicy)\b/.test(change.path));
  const changes = diffSpecs(old, next).filter(
    (change) =>
      (reachesPods(old, next, change) && !followsHosts(hosts, change)) ||
      /^(settings|extraArgs|rollout\.restart)\b/.test(change.path) ||
      (old.tls && next.tls && restartsForTls(change)),
  );
  return [...new Set(changes.map(({ path }) => /^\w+(\.[\w-]+)?/.exec(configKey(path))![0]))];
}

function aliasesOf(spec: EtcdSpec): LeafAlias[] {
  return [...(spec.tls?.certificates ?? []), ...(spec.tls?.clients ?? [])].map(({ alias }) => alias);
}

/** The certificates that the operation issues. */
function issued(kind: OperationKind, next: EtcdSpec, changes: FieldChange[]): LeafAlias[] {
  if (kind === "add" || kind === "rotate") return aliasesOf(next);
  if (kind !== "reissue" && kind !== "scale") return [];
  // A new CA reissues every certificate. Changing only `renewBefore` does not create a new CA.
  if (changes.some(({ path }) => /^tls\.ca\b(?!\.renewBefore$)/.test(path))) return aliasesOf(next);
  return aliasesOf(next).filter((alias) =>
    changes
      .filter(isCertificateChange)
      .some(({ path }) => configKey(path).startsWith(leafPath(alias)) || path === `tls.secrets.${alias}`),
  );
}
