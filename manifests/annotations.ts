import { createHash } from "node:crypto";
import { revocationsOn } from "./revocations";
import type { MemberSpec, MemberTemplate, MemberTls, Stage, WorkloadOptions } from "./types";

/** Pod template: the member's stage on the peer plane (`plain`, `bridge`, `tls`). */
export const PEER_STAGE = "pulumi-etcd/peer-stage";
/** Pod template: the member's stage on the client plane. */
export const CLIENT_STAGE = "pulumi-etcd/client-stage";
/** Pod template: revision of the trust bundle that the member read when it started. */
export const TRUST_REVISION = "pulumi-etcd/trust-revision";
/** Pod template: the value of `tls.client.allowedNames` that the member was started with, as JSON. */
const ALLOWED_NAMES = "pulumi-etcd/allowed-names";
/** Pod template: the number of the revocation list that existed when the member started. */
export const REVOCATIONS = "pulumi-etcd/revocations";
/** Pod template: a new value restarts the members without any other change. */
export const RESTART_TOKEN = "pulumi-etcd/restart-token";
/** Pod template: hash of the rest of the template. It identifies the template that a pod was created from. */
export const TEMPLATE_HASH = "pulumi-etcd/template-hash";
/** Job that takes a snapshot before an update: identifies the update. */
export const SNAPSHOT_FOR = "pulumi-etcd/snapshot-for";
/** Placeholder template hash for a host member that was not installed by pulumi-etcd. */
export const FOREIGN_TEMPLATE = "foreign";
/** Workload: its TLS settings as JSON, which a later removal of TLS needs. It has names only, no secrets. */
export const TLS_SETTINGS = "pulumi-etcd/tls";
/** Workload: the stack that owns the cluster. */
export const OWNER = "pulumi-etcd/owner";

/** Owner of host members that were not installed by pulumi-etcd. */
export const NO_OWNER = "nobody";

/** The text of the owner annotation. */
export function ownerText(stack: string, id: string): string {
  return `${stack} ${id}`;
}

/**
 * Field manager of the engine and of the Pulumi resource. With two managers, each would undo the other's list items.
 */
export const FIELD_MANAGER = "pulumi-etcd";

/** Names the field manager with which Pulumi applies an object. */
export const PATCH_FIELD_MANAGER = "pulumi.com/patchFieldManager";

/** Makes Pulumi apply an object under the same field manager, and not wait for it. */
export const FOR_PULUMI = { [PATCH_FIELD_MANAGER]: FIELD_MANAGER, "pulumi.com/skipAwait": "true" };

export function templateAnnotations(
  spec: MemberSpec,
  { stage, trustRevision }: MemberTemplate,
): Record<string, string> {
  const { restartToken } = spec;
  const listed = allowedNames(spec, stage);
  const revocations = revocationsOn(spec, stage);
  return {
    [PEER_STAGE]: stage.peer,
    [CLIENT_STAGE]: stage.client,
    ...(trustRevision !== undefined && { [TRUST_REVISION]: trustRevision }),
    ...(restartToken !== undefined && { [RESTART_TOKEN]: restartToken }),
    ...(listed && { [ALLOWED_NAMES]: JSON.stringify(listed) }),
    ...(revocations && { [REVOCATIONS]: String(revocations) }),
  };
}

/** The number of the revocation list, from the annotations of a pod or template. */
export function revocationsOf(annotations: Record<string, string> = {}): number | undefined {
  return Number(annotations[REVOCATIONS]) || undefined;
}

/** `tls.client.allowedNames`, on the stages that have TLS for clients. */
export function allowedNames({ tls }: MemberSpec, { client }: Stage): string[] | undefined {
  return client === "plain" ? undefined : tls?.client?.allowedNames;
}

/** `tls.client.allowedNames`, from the annotations of a pod or template. */
export function allowedNamesOf(annotations: Record<string, string>): string[] | undefined {
  const text = annotations[ALLOWED_NAMES];
  return text === undefined ? undefined : (JSON.parse(text) as string[]);
}

export function templateHash(template: unknown): string {
  return createHash("sha256").update(JSON.stringify(template)).digest("hex").slice(0, 16);
}

export function workloadAnnotations(
  spec: MemberSpec,
  { stage }: MemberTemplate,
  { owner, formerTls }: WorkloadOptions,
): Record<string, string> {
  const tls = stage.peer === "plain" && stage.client === "plain" ? formerTls : spec.tls;
  return {
    ...(tls && { [TLS_SETTINGS]: JSON.stringify(recordedTls(tls)) }),
    ...(owner !== undefined && { [OWNER]: owner }),
  };
}

function recordedTls({ certificates, client, peer, minVersion, cipherSuites, revocations }: MemberTls): MemberTls {
  return {
    certificates: certificates.map(({ alias, secretName }) => ({ alias, secretName })),
    client: client && { auth: client.auth, alsoPlaintext: client.alsoPlaintext, allowedNames: client.allowedNames },
    peer,
    minVersion,
    cipherSuites,
    revocations,
  };
}
