import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RetryPolicy, Scheme } from "../../writer/config";
import { inspect } from "../evidence/aftermath";
import { NamespaceWatch } from "../evidence/pod-watch";
import { type PodEvent, passes, restarts, type SecretEvent } from "../evidence/timeline";
import type { Known } from "../known-options";
import type { ApplicationResult } from "../load/application";
import { CredentialMirror } from "../load/credentials";
import type { Inspection } from "../load/etcd-writer";
import { type Leadership, leaderships } from "../load/leadership";
import { inTurn } from "../load/turn";
import { Clients, RETRIES, type WriterResult } from "../load/writers";
import { reportRow } from "../reports/report";
import type { Scenario } from "../scenario";

/** How clients reach the cluster while something is done to it. */
export interface Load {
  /** Scheme at the start, and the scheme that clients switch to as soon as every member accepts it. */
  from: Scheme;
  to: Scheme;
  retry?: Partial<RetryPolicy>;
  /** Whether clients know only the Service, and only the one without retries writes. */
  throughService?: boolean;
  /** The URLs that clients know. Default: the `endpoints` of the scenario. */
  urls?: string[];
  /** For a trust bundle without a root, which the Node client refuses. */
  onlyGo?: boolean;
  /** Adds the `BUSY_WRITERS`. */
  busy?: boolean;
  /**
   * Whether leases and watches stay on a stopping member until it ends them, as those of real clients do. That adds 7 s to
   * every restart. Default: only in a run with DNS_CACHE=30.
   */
  keepsStreams?: boolean;
}

export const LOAD_OPTIONS: Known<Load> = {
  from: true,
  to: true,
  retry: { attemptMs: true, pauseMs: true, overallMs: true, eitherScheme: true },
  throughService: true,
  urls: true,
  onlyGo: true,
  busy: true,
  keepsStreams: true,
};

/** What clients and watches saw. */
export interface Observed {
  writers: WriterResult[];
  application: ApplicationResult;
  /** Acknowledged writes that could not be read back. */
  lost: string[];
  leaderships: Leadership[];
  pods: PodEvent[];
  deletedSecrets: SecretEvent[];
  /** Why the watches may have missed events; undefined if they missed none. */
  gap: string | undefined;
  inspection: Inspection;
}

/** Runs `operate` while clients write, and inspects the cluster afterwards. Logs go to the scenario's folder `name`. */
export function underLoad<T>(...args: Parameters<typeof withClients<T>>): Promise<T & Observed> {
  return inTurn(() => withClients(...args));
}

async function withClients<T>(
  scenario: Scenario,
  name: string,
  { from, to, retry, throughService, urls, onlyGo = throughService, busy, keepsStreams }: Load,
  operate: (folder: string) => Promise<T>,
): Promise<T & Observed> {
  const folder = join(scenario.folder, name);
  mkdirSync(folder, { recursive: true });
  const prefix = `e2e/${name}/`;
  const watch = new NamespaceWatch(scenario.kube, scenario.namespace);
  const mirror = new CredentialMirror(scenario, join(folder, "credentials"));
  const { members, user } = scenario;
  const gateway = gatewayOf(scenario, folder);
  const mirrors = gateway ? [mirror, gateway.mirror] : [mirror];
  const named = urls?.map(endpointOf);
  const endpoints = named ?? (throughService ? [scenario.service] : scenario.endpoints);
  const hangsUp = !(keepsStreams ?? scenario.environment.variables.PULUMI_ETCD_DNS_CACHE === "30");
  const access = { members, endpoints, onlyGo, busy, hangsUp, credentials: mirror.files, ...(user && { user }) };
  const settings = {
    ...access,
    gateway: gateway?.settings,
    start: from,
    destination: to,
    retry: { ...RETRIES, ...retry },
  };
  const clients = new Clients(scenario, settings, folder, prefix);
  try {
    await Promise.all([watch.start(), ...mirrors.map((each) => each.start())]);
    await clients.start();
    const outcome = await operate(folder);
    const { writers, samples, application } = await clients.stop();
    watch.stop();
    const { found, ...inspection } = await inspect(
      scenario,
      folder,
      prefix,
      throughService || urls ? [scenario.service] : undefined,
    );
    return {
      ...outcome,
      writers,
      application,
      lost: writers.flatMap(({ acknowledgedKeys }) => acknowledgedKeys.filter((key) => !found.has(key))),
      leaderships: leaderships(samples),
      pods: watch.pods,
      deletedSecrets: watch.deletedSecrets,
      gap: watch.gap,
      inspection,
    };
  } finally {
    watch.stop();
    await Promise.all(mirrors.map((each) => each.stop()));
    await clients.abandon();
    writeFileSync(join(folder, "pods.json"), JSON.stringify(watch.pods, undefined, 1));
  }
}

function endpointOf(url: string): { name: string; address: string } {
  return { name: url, address: new URL(url).host };
}

function gatewayOf({ kube, namespace, gatewayClient }: Scenario, folder: string) {
  if (!gatewayClient) return undefined;
  const { url, secret, user } = gatewayClient;
  const mirror = new CredentialMirror({ kube, namespace, clientSecrets: [secret] }, join(folder, "http-credentials"));
  return { mirror, settings: { endpoints: [endpointOf(url)], credentials: mirror.files, user } };
}

/** Adds an update to the report. */
export function reportUpdate(
  { options, onPetSet }: Scenario,
  operation: string,
  { writers, pods }: Pick<Observed, "writers" | "pods">,
): void {
  const replaced = restarts(pods);
  reportRow({
    case: `${options.title ?? options.name}${onPetSet ? " (PetSet)" : ""}`,
    operation,
    passes: passes(replaced).length,
    restarts: replaced.length,
    writers: writers.map(({ name, acknowledged, failed }) => ({ name, acknowledged, failed })),
  });
}
