import { qualifiedUsers } from "../../../config";
import type { KubeAction, Update } from "../../action";
import { CALL_DEADLINE_MS } from "../../cluster";
import { type AccountChange, type KubePorts, tolerate } from "../../ports";
import { accountStep, addingSteps, changeAccount, neededAccounts, qualifiedSteps } from "../../users";

/**
 * etcd must know a user before a client, or the update itself, signs in with it: those of applications, and those of
 * `tls.qualifiedNamesOnly`. Whatever takes access away waits for the resource of the users, which comes last.
 */
export const addUsersBeforeRestarts: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "assume",
  assume: async () => ({}),

  plan: async (planning) => ({ steps: (await dueChanges(planning)).map(accountStep) }),

  async run(running) {
    for (const change of await dueChanges(running)) {
      await changeAccount((await running.live()).observation, change);
      running.journal.note(accountStep(change), "CertificateSynced");
    }
  },
};

async function dueChanges(update: Update<KubePorts>): Promise<AccountChange[]> {
  const qualified = qualifiedUsers(update.request.spec);
  const needed = await neededAccounts(update.cluster, update.previous);
  if (qualified.length + needed.length === 0) return [];
  const { cluster, pods } = (await update.live()).observation;
  // Members that do not answer may need the certificates of this update first.
  const live = await cluster
    .askAny(pods, (address) => cluster.ports.etcd.accounts(address, CALL_DEADLINE_MS))
    .catch(tolerate("no-answer"));
  if (!live?.on) return [];
  const own = needed.flatMap((account) => addingSteps(live, account));
  return [...own, ...qualifiedSteps(live, qualified, own)];
}
