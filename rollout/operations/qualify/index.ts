import { qualifiedUsers } from "../../../config";
import type { KubeAction, Update } from "../../action";
import { CALL_DEADLINE_MS, type PlanStep } from "../../cluster";
import { type AccountChange, tolerate } from "../../ports";
import { accountStepText, qualifiedSteps } from "../../users";

/** etcd must know the users of `tls.qualifiedNamesOnly` before a client, or the update itself, shows such a certificate. */
export const addQualifiedUsers: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  assume: async () => ({}),

  plan: async (planning) => ({ steps: (await dueChanges(planning)).map(stepOf) }),

  async run(running) {
    for (const change of await dueChanges(running)) {
      const { cluster, pods } = (await running.live()).observation;
      await cluster.askAny(pods, (address) => cluster.ports.etcd.changeAccounts(address, change, CALL_DEADLINE_MS));
      running.journal.note(stepOf(change), "", "CertificateSynced");
    }
  },
};

async function dueChanges(update: Update): Promise<AccountChange[]> {
  const users = qualifiedUsers(update.request.spec);
  if (users.length === 0) return [];
  const { cluster, pods } = (await update.live()).observation;
  // Members that do not answer may need the certificates of this update first.
  const live = await cluster
    .askAny(pods, (address) => cluster.ports.etcd.accounts(address, CALL_DEADLINE_MS))
    .catch(tolerate("no-answer"));
  return live?.on ? qualifiedSteps(live, users) : [];
}

function stepOf(change: AccountChange): PlanStep {
  return { kind: change.kind, effect: "none", text: accountStepText(change) };
}
