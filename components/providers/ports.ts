import type { EtcdSpec } from "../../config";
import {
  EtcdAdapter,
  KubeAdapter,
  KubeError,
  loadKubeConfig,
  Memory,
  nodeTls,
  PodForward,
  SystemClock,
  WorkloadEvents,
} from "../../engine/adapters";
import { access, early } from "../../engine/driver";
import type { KubePorts } from "../../engine/ports";
import { configuredAccess } from "./access";
import { isReadOnlyPreview } from "./account";
import { type CommonInputs, isUnknown, type Viewing } from "./base";
import { assertSameCluster, type Connection, WrongGuess } from "./connection";
import { endWithEngine } from "./engine-connection";
import { EngineReport } from "./report";
import type { KubeConnection, Session } from "./session";

/**
 * The resources whose checks prefetch in an update. Identity's opens the connections while Pulumi starts other
 * providers.
 */
const READING = /(Identity|TrustBundle|Rollout)::/;

/** Delays the prefetch until after the diff, which Pulumi requests right after the check. */
const UNTIL_DIFF_MS = 30;

export interface ProviderPorts extends KubePorts, Viewing {
  /** The address of the API server. Only set in checks and refreshes. */
  server?: string;
  report: Pick<EngineReport, keyof EngineReport>;
}

type Resource = Pick<CommonInputs, "resourceUrn" | "connection" | "dryRun" | "coming"> & { spec?: EtcdSpec };

/**
 * The engine's ports for a resource. Progress is reported in the resource's row. Throws `Refusal` if the explicit
 * provider connects to another cluster than its kubeconfig, and `WrongGuess` if a preview cannot tell.
 */
export async function portsFor(resource: Resource, session: Session): Promise<ProviderPorts> {
  const { resourceUrn, connection, dryRun, coming, spec = coming } = resource;
  const opened = session.command.kubernetes;
  endWithEngine();
  const key = JSON.stringify(connection ?? configuredAccess());
  let ports = opened.get(key);
  if (!ports) {
    ports = open(connection, new EngineReport(resourceUrn));
    opened.set(key, ports);
    // Do not cache a failure: the user may fix its cause, such as an unreadable kubeconfig, before the next call.
    ports.catch(() => opened.delete(key));
  }
  const { live, viewing, previewed } = await ports;
  // `dryRun` is only set in checks. A preview's checks share one cache. In an update each check gets its own, because
  // the cluster changes between them.
  const own = dryRun === undefined ? live : viewing(dryRun ? previewed : new Memory());
  const report = new EngineReport(resourceUrn, session.command.logOf(resourceUrn));
  const all = { ...own, report, view: () => ({ ...viewing(new Memory()), report }) };
  const isFirst = dryRun ? !session.hasReadAhead : dryRun === false && READING.test(resourceUrn);
  if (!spec || !isFirst || isUnknown(spec)) return all;
  session.hasReadAhead = true;
  const readIfAllowed = async (): Promise<void> => {
    // A read-only account would be denied most of these requests.
    if (!(await isReadOnlyPreview(all, resource, spec.namespace, session))) await access.prefetch(all, spec);
  };
  const read = (): void => void early(readIfAllowed());
  // Prefetch later: Pulumi starts the Kubernetes provider only after Identity has responded, and reads would delay that.
  if (coming) return { ...all, checked: () => setTimeout(read, UNTIL_DIFF_MS).unref() };
  read();
  return all;
}

async function open(connection: Connection | undefined, report: EngineReport): Promise<KubeConnection> {
  const server = kubeConfigOf(connection);
  server.login.prompt = (line) => report.prompt(line);
  const kube = new KubeAdapter(server);
  const etcd = new EtcdAdapter(new PodForward(server));
  const clock = new SystemClock(() => server.time);
  const live = { kube, etcd, tls: nodeTls, clock, events: new WorkloadEvents(kube, clock) };
  if (connection) await assertSameCluster(live, connection);
  const viewing: KubeConnection["viewing"] = (memory) => ({
    server: server.address,
    kube: kube.remembering(memory),
    etcd: etcd.remembering(memory),
    tls: nodeTls,
    // Every sleep invalidates the cache.
    clock: new SystemClock(
      () => server.time,
      () => memory.forget(),
    ),
  });
  return { live, viewing, previewed: new Memory() };
}

function kubeConfigOf(connection: Connection | undefined): ReturnType<typeof loadKubeConfig> {
  try {
    return loadKubeConfig(connection ?? configuredAccess());
  } catch (error) {
    throw connection?.guessed && error instanceof KubeError ? new WrongGuess() : error;
  }
}
