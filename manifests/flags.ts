import {
  admittedNames,
  CLIENT_PORT,
  chosenFlags,
  METRICS_PORT,
  METRICS_TLS_PORT,
  ownMemberName,
  PEER_PORT,
} from "../config";
import { allowedNames } from "./annotations";
import type { MemberPlace } from "./place";
import { revocationsOn } from "./revocations";
import { peerScheme } from "./stages";
import type { MemberSpec, PlaneStage, Stage } from "./types";

/**
 * A member's etcd flags on a stage. The TLS flags come last: a preview compares lists by position, so that adding or
 * removing TLS does not show the other flags as changed.
 */
export function flags(spec: MemberSpec, stage: Stage, place: MemberPlace): string[] {
  return [
    `--name=${place.name}`,
    `--data-dir=${place.dataDir}`,
    `--listen-metrics-urls=${metricsUrls(spec, stage, place).join(",")}`,
    ...peerUrlFlags(place, stage.peer),
    ...clientUrlFlags(place, stage.client, spec.settings?.httpPort),
    // Members of different clusters reject each other if they connect by mistake, such as after an address was reused.
    `--initial-cluster-token=${spec.namespace}/${spec.name}`,
    ...sortedFlags(chosenFlags(spec)),
    ...peerTlsFlags(place, stage.peer),
    ...clientTlsFlags(spec, place, stage.client),
    ...protocolFlags(spec, stage),
    ...admissionFlags(spec, stage),
    ...revocationFlags(spec, place, stage),
  ];
}

/** One URL is plaintext on every stage, because the kubelet's probes have no certificate. */
function metricsUrls(spec: MemberSpec, stage: Stage, { listen: { metrics } }: MemberPlace): string[] {
  const plain = `http://${metrics}:${METRICS_PORT}`;
  return servesMetricsOverTls(spec, stage) ? [plain, `https://${metrics}:${METRICS_TLS_PORT}`] : [plain];
}

/** The port uses the client port's certificate and CAs, so it exists on the same stages. */
export function servesMetricsOverTls({ monitoring }: Pick<MemberSpec, "monitoring">, { client }: Stage): boolean {
  return monitoring?.tls === true && client !== "plain";
}

/**
 * A peer port can serve http or https, not both. A member on the `bridge` stage serves http, so that members without
 * TLS can reach it, and has the certificates to dial members that serve https.
 */
function peerUrlFlags({ listen, host }: MemberPlace, stage: PlaneStage): string[] {
  const scheme = peerScheme({ peer: stage });
  return [
    `--listen-peer-urls=${scheme}://${listen.peer}:${PEER_PORT}`,
    `--initial-advertise-peer-urls=${scheme}://${host}:${PEER_PORT}`,
  ];
}

function peerTlsFlags(place: MemberPlace, stage: PlaneStage): string[] {
  return stage === "plain" ? [] : [...leafFlags("peer-", place.peer), ...trustFlags("peer-", place)];
}

/**
 * On the `bridge` stage the client port serves both schemes, and etcd requires https to be listed first. A gRPC-only
 * port cannot serve both, so on that stage the HTTP port becomes a second client port, and its clients keep their
 * address.
 */
function clientUrlFlags(
  { listen, host, clientHost = host }: MemberPlace,
  stage: PlaneStage,
  httpPort: number | undefined,
): string[] {
  const schemes = { plain: ["http"], bridge: ["https", "http"], tls: ["https"] }[stage];
  const urls = (hosts: string[], port = CLIENT_PORT) =>
    schemes.flatMap((scheme) => hosts.map((each) => `${scheme}://${each}:${port}`)).join(",");
  const local = stage === "tls" && listen.plaintext ? `,http://${listen.plaintext}:${CLIENT_PORT}` : "";
  const [listened, advertised] = [
    `--listen-client-urls=${urls(listen.client)}${local}`,
    `--advertise-client-urls=${urls([clientHost])}`,
  ];
  if (httpPort === undefined) return [listened, advertised];
  const forHttp = urls(listen.client, httpPort);
  return stage === "bridge"
    ? [`${listened},${forHttp}`, advertised]
    : [listened, advertised, `--listen-client-http-urls=${forHttp}`];
}

function clientTlsFlags(spec: MemberSpec, place: MemberPlace, stage: PlaneStage): string[] {
  if (stage === "plain") return [];
  const trust = asksClients(spec) ? trustFlags("", place, spec.tls?.client?.auth !== "verify") : [];
  return [...leafFlags("", place.server), ...trust];
}

/** Whether clients need a certificate when they use TLS. */
export function asksClients({ tls }: MemberSpec): boolean {
  return tls?.client?.auth !== "none";
}

type Plane = "" | "peer-";

function leafFlags(plane: Plane, path: string): string[] {
  return [`--${plane}cert-file=${path}/tls.crt`, `--${plane}key-file=${path}/tls.key`];
}

/** etcd requires client certificates as soon as a CA file is set. The second flag makes their common name the user. */
function trustFlags(plane: Plane, { trustFile }: MemberPlace, namesUser = true): string[] {
  return [`--${plane}trusted-ca-file=${trustFile}`, ...(namesUser ? [`--${plane}client-cert-auth=true`] : [])];
}

/** These flags apply to both planes. */
function protocolFlags({ tls }: MemberSpec, stage: Stage): string[] {
  if (stage.peer === "plain" && stage.client === "plain") return [];
  const { minVersion, cipherSuites = [] } = tls ?? {};
  return [
    ...(minVersion === undefined ? [] : [`--tls-min-version=${minVersion}`]),
    ...(cipherSuites.length === 0 ? [] : [`--cipher-suites=${cipherSuites.join(",")}`]),
  ];
}

/**
 * Matches on host names: etcd has no flag for client common names, and a member's host name includes its namespace,
 * while the peer certificate's common name is the same in all clusters with the same name.
 */
function admissionFlags(spec: MemberSpec, stage: Stage): string[] {
  const listed = allowedNames(spec, stage);
  return [
    ...(spec.tls?.peer && stage.peer !== "plain" ? [`--peer-cert-allowed-hostname=${ownMemberName(spec)}`] : []),
    ...(listed ? [`--client-cert-allowed-hostname=${admittedNames(spec, listed).join(",")}`] : []),
  ];
}

/** A client's certificate also opens the peer port, unless that admits only members. */
function revocationFlags(spec: MemberSpec, { crlFile }: MemberPlace, stage: Stage): string[] {
  if (!revocationsOn(spec, stage)) return [];
  return [
    ...(stage.peer === "plain" ? [] : [`--peer-crl-file=${crlFile}`]),
    ...(stage.client !== "plain" && asksClients(spec) ? [`--client-crl-file=${crlFile}`] : []),
  ];
}

/** The flags in `extraArgs` that name a revocation list of the user's. */
export function readsOwnList({ extraArgs }: Pick<MemberSpec, "extraArgs">): string[] {
  return ["client-crl-file", "peer-crl-file"].filter((flag) => flag in extraArgs);
}

function sortedFlags(chosen: Record<string, string>): string[] {
  const names = Object.keys(chosen).sort();
  return names.map((name) => `--${name}=${chosen[name]}`);
}

/** The values of the flags among these arguments, by name. */
export function flagsByName(args: string[]): Record<string, string> {
  return Object.fromEntries(
    args.flatMap((arg) => [/^--([^=]+)=?(.*)$/s.exec(arg)?.slice(1)].filter((pair) => pair !== undefined)),
  );
}

/** The part of a pod's spec that has etcd's flags. */
export interface PodArguments {
  containers?: { name?: string; command?: string[]; args?: string[] }[];
}

/** etcd's flags in a member's pod or its template. */
export function podFlags({ containers = [] }: PodArguments = {}): Record<string, string> | undefined {
  const { command = [], args } = containers.find(({ name }) => name === "etcd") ?? {};
  return args && flagsByName([...command, ...args]);
}
