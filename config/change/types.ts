import type { LeafAlias } from "../types";

/** One field that differs between two specs. `undefined`: the field is absent on that side. */
export interface FieldChange {
  /** List items are identified by name: `tls.certificates[server].duration`, `extraEnv[GOGC].value`. */
  path: string;
  old: unknown;
  new: unknown;
}

/**
 * The kind of update that leads from one spec to the next.
 *
 * - `create`: there is no cluster yet
 * - `none`: no change to members or certificates (`changes` may still list settings such as `rollout`)
 * - `add`, `remove`: TLS is turned on or off
 * - `reissue`: another issuer, other certificate specs or other trusted CAs
 * - `rotate`: the same certificates, issued again
 * - `scale`: members are added or removed, and certificates get their names
 * - `template`: the members' pods change; certificates and trusted CAs do not
 * - `expand`: the members' volumes grow, and nothing else changes
 * - `defragment`: the members' databases are defragmented, and nothing else changes
 * - `replace`: one member gets a new volume, and joins again; the spec of the members does not change
 * - `restore`: the data is replaced by a snapshot, or recovered from a surviving member
 */
export type OperationKind =
  | "create"
  | "none"
  | "add"
  | "remove"
  | "reissue"
  | "rotate"
  | "scale"
  | "template"
  | "expand"
  | "defragment"
  | "replace"
  | "restore";

export interface Operation {
  kind: OperationKind;
  /** Every field that differs; empty for `create`. */
  changes: FieldChange[];
  /** Certificates that are issued: all of them for `create`, `add` and `rotate`, the changed ones for `reissue` and `scale`. */
  aliases: LeafAlias[];
  /** Whether a certificate gets another issuer, so that members may have to trust another CA first. Only with `reissue`. */
  issuerChanged: boolean;
  /** Whether the set of trusted CAs may change: another issuer, or other `trustedCAs`. Only with `reissue`. */
  caMayChange: boolean;
  /**
   * Whether the members' pods change for other reasons than the TLS operation: a field outside of `tls`, a setting of the
   * TLS protocol while TLS stays on, or a requested restart.
   */
  templateChanged: boolean;
}
