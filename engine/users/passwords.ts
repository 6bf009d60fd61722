import { type Application, passwordStamp, restartToSignIn } from "../applications";
import { CALL_DEADLINE_MS, type KubeCluster, type Observation, ROOT } from "../cluster";
import { type AccountChange, type KubePorts, tolerate } from "../ports";
import { unlessMissing } from "./needed";
import { checkPassword } from "./password-check";
import { readRestartable } from "./token-holders";

/**
 * The passwords that a workload's new pods will read, and that etcd does not have yet. They are set right before the
 * workload restarts, because its old pods cannot sign in afterwards.
 */
export async function newPasswords(
  { cluster, pods }: Observation<KubePorts>,
  { secrets }: Application,
): Promise<AccountChange[]> {
  const { etcd } = cluster.ports;
  const users = (cluster.spec.auth?.users ?? []).filter(({ secretName = "" }) => secrets.includes(secretName));
  const accounts = (await Promise.all(users.map((user) => unlessMissing(cluster, user)))).flat();
  const changes = accounts.map(({ name, password = "" }) =>
    cluster
      .askAny(pods, async (address): Promise<AccountChange[]> => {
        const live = await etcd.accounts(address, CALL_DEADLINE_MS);
        if (!live.on || !live.users[name]) return [];
        const found = await checkPassword({ cluster, pods }, { name, password });
        return found === "other" ? [{ kind: "set-password", user: name, password }] : [];
      })
      .catch(tolerate("no-answer")),
  );
  return (await Promise.all(changes)).flatMap((each) => each ?? []);
}

export async function changeAccount({ cluster, pods }: Observation<KubePorts>, change: AccountChange): Promise<void> {
  await cluster.askAny(pods, (address) => cluster.ports.etcd.changeAccounts(address, change, CALL_DEADLINE_MS));
}

/** The declared workloads whose pods cannot sign in after these changes, until they read their Secret again. */
export async function readersOf(cluster: KubeCluster, changes: AccountChange[]): Promise<Application[]> {
  const { secretName: own, users = [] } = cluster.spec.auth!;
  const secrets = changes.flatMap((change) => {
    if (change.kind !== "set-password") return [];
    return change.user === ROOT ? own : users.find(({ name }) => name === change.user)!.secretName!;
  });
  if (secrets.length === 0) return [];
  return (await readRestartable(cluster)).filter((each) => each.secrets.some((name) => secrets.includes(name)));
}

/** Leaves the workload's stale token in the ledger, because the rolling restart that follows may invalidate the new one. */
export async function restartForPassword(cluster: KubeCluster, application: Application): Promise<void> {
  await restartToSignIn(cluster, application, passwordStamp(new Date(cluster.ports.clock.now()).toISOString()));
}
