import { qualifiedUsers, same } from "../../../config";
import type { KubeAction, Update } from "../../action";
import { CALL_DEADLINE_MS } from "../../cluster";
import { type AccountChange, type KubePorts, tolerate } from "../../ports";
import { accountStep, addingSteps, changeAccount, deletedButListed, neededAccounts, qualifiedSteps } from "../../users";

/**
 * Adds the users of applications and of `tls.qualifiedNamesOnly`, which must exist before a client or the update itself
 * signs in with them. `removeAccess` has the changes that take access away.
 */
export const addUsersBeforeRestarts: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning) {
    const earlier = planning.parts.flatMap(({ steps = [] }) => steps);
    const steps = (await dueChanges(planning)).map(accountStep);
    return { steps: steps.filter((step) => !earlier.some((each) => same(each, step))) };
  },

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
  const deleted = await deletedButListed(update.cluster, live);
  const own = needed.filter(({ name }) => !deleted.includes(name)).flatMap((account) => addingSteps(live, account));
  return [...own, ...qualifiedSteps(live, qualified, own)];
}
