import { dataSource } from "../names";
import type { EtcdSpec } from "../types";
import type { FieldChange } from "./types";

/**
 * Fields that by themselves change no pod template and no certificate. `version` changes pods only through `image` and
 * flags; `settings` and `extraArgs` only through flags, which are compared as a whole. `monitoring.tls` opens a port,
 * and `auth.jwt` mounts a key.
 */
const INDIRECT =
  /^(replicas|storage|claims|rollout|acceptChanges|createNamespace|version|auth(?!\.jwt)|service|networkPolicy|monitoring(?!\.tls$)|settings|extraArgs|backup|jobs|maintenance|migrate)(\.|$)/;

/** A new token rotates once. Removing the token does nothing. */
export function isRotation(old: EtcdSpec, next: EtcdSpec): boolean {
  return next.tls?.rotate !== undefined && next.tls.rotate !== old.tls?.rotate;
}

/** A new token defragments the members once. Removing the token does nothing. */
export function isDefragmentation(old: EtcdSpec, next: EtcdSpec): boolean {
  const token = next.maintenance?.defragment;
  return token !== undefined && token !== old.maintenance?.defragment;
}

/** Whether the members' volumes must grow. They cannot shrink. */
export function isGrowth(old: EtcdSpec, next: EtcdSpec): boolean {
  return old.storage.size !== next.storage.size;
}

/** Whether to replace one member, or all members for a new StorageClass. Removing `rollout.replace` does nothing. */
export function isReplacement(old: EtcdSpec, next: EtcdSpec): boolean {
  if (old.storage.className !== next.storage.className) return true;
  return next.rollout.replace !== undefined && next.rollout.replace !== old.rollout.replace;
}

/** Whether to restore the data from a snapshot or from a surviving member. Removing the key does nothing. */
export function isRestore(old: EtcdSpec, next: EtcdSpec): boolean {
  const source = dataSource(next);
  return source !== undefined && source !== dataSource(old);
}

/** With TLS on in both specs: whether certificates or trusted CAs change. */
export function isCertificateChange({ path }: FieldChange): boolean {
  return /^tls\.(issuer|issuerRef|ca|secrets|certificates|clients|trustedCAs)\b/.test(path);
}

/** With TLS on in both specs: whether settings of the TLS protocol change. */
export function isProtocolChange({ path }: FieldChange): boolean {
  return /^tls\.(client(?!\.allowedNames)|minVersion|cipherSuites)\b/.test(path);
}

/**
 * With TLS on in both specs: whether the names that the ports admit change. Can be combined with any other TLS change.
 */
export function isAdmissionChange({ path }: FieldChange): boolean {
  return /^tls\.(peer|client\.allowedNames)\b/.test(path);
}

/** Whether the issuer changes: a different issuerRef, own CA, Secret, or source. */
export function isIssuerChange({ path }: FieldChange): boolean {
  return /^tls\.(certificates\[.*\]\.issuerRef\.|ca\b|secrets\b)/.test(path);
}

export function isTrustedCaChange({ path }: FieldChange): boolean {
  return /^tls\.trustedCAs\b/.test(path);
}

/** Whether a change outside of `tls` may change the members' pods, apart from their flags. */
export function isTemplateChange({ path }: FieldChange): boolean {
  return !INDIRECT.test(path) && !/^tls(\.|$)/.test(path);
}
