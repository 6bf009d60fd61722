import { bootstrapName, memberName, peerUrl } from "../config";
import { labels } from "./labels";
import { peerScheme } from "./stages";
import { synthesize } from "./synthesize";
import type { KubeObject, MemberSpec, PlaneStage } from "./types";

/**
 * How a member without data starts: the two environment variables of etcd that `etcdctl member add` prints. A member
 * with data ignores both.
 */
export const BOOTSTRAP_KEYS = ["ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE"] as const;

export type Bootstrap = Record<(typeof BOOTSTRAP_KEYS)[number], string>;

/** Before the cluster exists: the members form a new one. `peer`: the stage of their peer plane. */
export function openBootstrap(spec: MemberSpec, peer: PlaneStage): Bootstrap {
  const scheme = peerScheme({ peer });
  return { ETCD_INITIAL_CLUSTER: list(spec, (i) => peerUrl(spec, i, scheme)), ETCD_INITIAL_CLUSTER_STATE: "new" };
}

/**
 * Once the cluster exists: a member without data exits immediately. With `existing` etcd would ask the other members
 * for the membership and rejoin under its old ID with an empty log, which can lose acknowledged writes. So the URLs
 * point to ports that nothing listens on.
 */
export function closedBootstrap(spec: MemberSpec): Bootstrap {
  return {
    ETCD_INITIAL_CLUSTER: list(spec, closedUrl),
    ETCD_INITIAL_CLUSTER_STATE: "existing",
  };
}

/**
 * While a member is being added: only that member may join. etcd compares the URLs in this list with the current
 * members, but a member looks itself up by name. So the other members are listed under their IDs: if one of them has
 * lost its data, it does not find its name and exits.
 */
export function joiningBootstrap(
  spec: MemberSpec,
  ordinal: number,
  members: { id: string; peerUrls: string[] }[],
): Bootstrap {
  const own = (["http", "https"] as const).map((scheme) => peerUrl(spec, ordinal, scheme));
  const entries = members.flatMap(({ id, peerUrls }) => {
    const name = peerUrls.some((url) => own.includes(url)) ? memberName(spec, ordinal) : id;
    return peerUrls.map((url) => `${name}=${url}`);
  });
  return { ETCD_INITIAL_CLUSTER: entries.join(","), ETCD_INITIAL_CLUSTER_STATE: "existing" };
}

/**
 * Whether a member belonged to the cluster when these settings were closed. A new member is listed only after its
 * promotion.
 */
export function settlesMember(spec: MemberSpec, bootstrap: Partial<Bootstrap> | undefined, ordinal: number): boolean {
  const entries = (bootstrap?.ETCD_INITIAL_CLUSTER ?? "").split(",");
  return entries.includes(`${memberName(spec, ordinal)}=${closedUrl(ordinal)}`);
}

/** Whether these settings record that a member has joined before, and so keep it out if it has no data. */
export function shutsOut(spec: MemberSpec, bootstrap: Partial<Bootstrap> | undefined, ordinal: number): boolean {
  const own = (["http", "https"] as const).map((scheme) => peerUrl(spec, ordinal, scheme));
  const entries = (bootstrap?.ETCD_INITIAL_CLUSTER ?? "").split(",").map((entry) => entry.split("="));
  const isUnderId = entries.some(([name, url = ""]) => own.includes(url) && name !== memberName(spec, ordinal));
  return isUnderId || settlesMember(spec, bootstrap, ordinal);
}

/** The names in closed settings; undefined if they are not closed. */
export function closedMembers(bootstrap: Bootstrap | undefined): string[] | undefined {
  const entries = bootstrap?.ETCD_INITIAL_CLUSTER.split(",").map((entry) => entry.split("="));
  return entries?.every(([, url], ordinal) => url === closedUrl(ordinal)) ? entries.map(([name]) => name!) : undefined;
}

/** Nothing listens there. */
function closedUrl(ordinal: number): string {
  return `http://127.0.0.1:${ordinal + 1}`;
}

function list(spec: MemberSpec, url: (ordinal: number) => string): string {
  const ordinals = Array.from({ length: spec.replicas }, (_, ordinal) => ordinal);
  return ordinals.map((i) => `${memberName(spec, i)}=${url(i)}`).join(",");
}

/** A ConfigMap rather than part of the pod template, because changing it must not restart the members. */
export function renderBootstrap(spec: MemberSpec, data: Bootstrap): KubeObject {
  const metadata = { name: bootstrapName(spec), namespace: spec.namespace, labels: labels(spec, "bootstrap") };
  return synthesize(spec, "bootstrap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
}

/** The reference is not optional: without the ConfigMap no member starts, and so none can form a second cluster. */
export function bootstrapEnv(spec: MemberSpec) {
  return BOOTSTRAP_KEYS.map((key) => ({
    name: key,
    valueFrom: { configMapKeyRef: { name: bootstrapName(spec), key } },
  }));
}
