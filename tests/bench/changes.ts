import type { Load } from "../e2e/harness/operations/under-load";
import { type Args, ownIssuer, tlsFrom } from "./programs";
import { LONG_SHUTDOWN_SECONDS } from "./settings";

/** Every scenario has it. */
export const FIRST_ISSUER = "etcd-ca";
export const SECOND_ISSUER = "second-ca";

export interface Change extends Load {
  name: string;
  title: string;
  /** The issuers; absent without TLS. */
  before?: string;
  after?: string;
}

export const NEW_ISSUER: Change = {
  name: "issuer",
  title: "CA rotation",
  from: "https",
  to: "https",
  before: FIRST_ISSUER,
  after: SECOND_ISSUER,
};

export const ADD: Change = { name: "add", title: "add TLS", from: "http", to: "https", after: FIRST_ISSUER };
export const ROTATE: Change = { ...NEW_ISSUER, name: "rotate", title: "rotate certificates", before: SECOND_ISSUER };
export const REMOVE: Change = { name: "remove", title: "remove TLS", from: "https", to: "http", before: SECOND_ISSUER };

/** The changes that restart members. Each starts where the one before it ends. */
export const CHANGES: Change[] = [ADD, NEW_ISSUER, REMOVE];

export const PLAIN_RESTART = "ordinary rolling update of a StatefulSet";

export const TWO_PLAIN_RESTARTS = "two ordinary rolling updates";

export const withoutClients = (title: string, roundTripMs: number): string =>
  `${title} without clients, ${roundTripMs} ms`;

export const tlsOf = (issuer: string | undefined): Args | undefined => (issuer ? tlsFrom(issuer) : undefined);

/** The same sequence with `tls.issuer`, whose generations stand for the two issuers. */
export const ownTlsOf = (issuer: string | undefined): Args | undefined =>
  issuer ? ownIssuer([FIRST_ISSUER, SECOND_ISSUER].indexOf(issuer) + 1) : undefined;

export const WITH_PODS = "CA rotation, without `stableEndpoints`";

export const withPeers = (title: string): string => `${title}, with \`stablePeers\``;
export const UNCACHED = `${withPeers(ADD.title)} and no DNS cache`;

export const BUSY = {
  ours: withPeers("busy: rolling restart"),

  plain: "busy: ordinary rolling update",
};

export const SLOW_PROXY = {
  usual: "slow kube-proxy: the default shutdown delay",
  longer: `slow kube-proxy: \`pod.shutdownDelaySeconds: ${LONG_SHUTDOWN_SECONDS}\``,
};

export const GITOPS = {
  restart: "pulumi-etcd-update: rolling restart",
  add: "pulumi-etcd-update: add TLS",
  idle: "pulumi-etcd-update: a preview without changes",
};
