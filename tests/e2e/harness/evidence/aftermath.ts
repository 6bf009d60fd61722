import { readFileSync } from "node:fs";
import { join } from "node:path";
import { normalSerial, type Source } from "../certificates/certificates";
import type { Kind } from "../cluster/kube";
import { PETSET, WORKLOAD } from "../cluster/workload";
import { fetchCredentials } from "../load/credentials";
import { type Inspection, inspectCluster } from "../load/etcd-writer";
import { writePodAddresses } from "../load/pod-addresses";
import { CLUSTER, type Scenario } from "../scenario";
import { type Finding, findSecrets } from "./secret-scan";

/** The state after an update. */
export interface Aftermath {
  /** Error of the next preview, which must find no changes; undefined if it found none. */
  previewTrouble?: string;
  /** The same for further updates. */
  updateTrouble?: string;
  /** The exported state of the stack. */
  state: string;
  /** Source of the certificates. */
  source: Source;
  /** The members' pods before and after the further updates. */
  uids: { before: string[]; after: string[] };
  revisions: string[];
  updateRevision: string;
  /** Secrets found in the stack's state, and in the output of its previews and updates. */
  findings: (Finding & { place: string })[];
  /** Names of the secrets that were sought. */
  sought: string[];
  /** Secrets, ConfigMaps and Certificates that exist only for TLS. */
  tlsObjects: string[];
}

/**
 * Collects everything that must hold after every update. `idleUpdates`: how many further updates to run, which must
 * change nothing.
 */
export async function lookAfterwards(scenario: Scenario, idleUpdates: number): Promise<Aftermath> {
  const { stack } = scenario;
  const identities = async () => (await scenario.pods()).map(({ name, uid }) => `${name} ${uid}`).sort();
  const before = await identities();
  const previewTrouble = await trouble(() => stack.preview({ expectNoChanges: true }));
  const updateTrouble = await trouble(async () => {
    // The preview above was empty.
    for (let i = 0; i < idleUpdates; i++) await stack.up({ skipPreview: true, expectNoChanges: true });
  });
  const after = await identities();
  const secrets = await scenario.secrets();
  const state = await stack.exportState();
  return {
    ...(previewTrouble && { previewTrouble }),
    ...(updateTrouble && { updateTrouble }),
    state,
    source: scenario.source,
    uids: { before, after },
    ...(await revisions(scenario)),
    findings: [
      ...findSecrets(state, secrets).map(within("state")),
      ...findSecrets(stack.printed, secrets).map(within("output")),
    ],
    sought: secrets.map((secret) => secret.name),
    tlsObjects: await tlsObjects(scenario),
  };
}

/**
 * Inspects the cluster from outside, with the clients' current credentials, and reads back the keys with this prefix.
 */
export async function inspect(
  scenario: Scenario,
  folder: string,
  prefix: string,
  members = scenario.members,
): Promise<Inspection & { found: Set<string> }> {
  const credentials = await fetchCredentials(scenario, join(folder, "inspect"));
  const keysFile = join(folder, "keys");
  const { user } = scenario;
  const pods = join(folder, "inspect", "addresses.json");
  await writePodAddresses(scenario, pods);
  const settings = { members, pods, credentials, prefix, keysFile, ...(user && { user }) };
  const { served, ...inspection } = await inspectCluster(scenario.environment, settings);
  return {
    ...inspection,
    served: served.map(({ serial, ...rest }) => ({ ...rest, ...(serial && { serial: normalSerial(serial) }) })),
    found: new Set(prefix ? readFileSync(keysFile, "utf8").split("\n") : []),
  };
}

function within(place: string) {
  return (finding: Finding) => ({ ...finding, place });
}

async function trouble(run: () => Promise<unknown>): Promise<string | undefined> {
  return run().then(
    () => undefined,
    (error: Error) => error.message,
  );
}

async function revisions(scenario: Scenario): Promise<Pick<Aftermath, "revisions" | "updateRevision">> {
  const workload = await scenario.kube.get(...(scenario.onPetSet ? PETSET : WORKLOAD), CLUSTER, scenario.namespace);
  const status = workload?.status as { updateRevision?: string } | undefined;
  return {
    revisions: (await scenario.pods()).map((pod) => pod.revision),
    updateRevision: status?.updateRevision ?? "",
  };
}

const TLS_KINDS: Kind[] = [
  ["v1", "Secret"],
  ["v1", "ConfigMap"],
  ["cert-manager.io/v1", "Certificate"],
];

async function tlsObjects({ kube, namespace }: Scenario): Promise<string[]> {
  const objects = await kube.listKinds(TLS_KINDS, namespace);
  return objects
    .filter(
      ({ metadata: { name } }) =>
        name.startsWith(`${CLUSTER}-`) && !/^etcd-(ca|bootstrap|ledger|issued|migration)/.test(name),
    )
    .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
}
