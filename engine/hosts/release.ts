import { droppedHosts, type HostSpec, hostChanges, keyName } from "../../config";
import type { Action } from "../action";
import { FatalError, untilAnswered } from "../cluster";
import { tryStop } from "../members";
import type { PlanStep } from "../plan";
import { expected } from "../ports";
import { changeLedger, withUnsettled } from "../requests";
import type { HostsWork } from "./actions";
import { namesOf } from "./health";
import { isOutOfPlace } from "./provision";

/**
 * Cleans up the machines that were removed from the config, after their members have left. A dead machine does not block
 * the update.
 */
export const uninstallDropped: Action<HostsWork> = {
  readOnly: "skip",
  plan: async ({ previous }, { cluster }) => ({ steps: droppedHosts(previous, cluster.spec).map(releaseStep) }),

  async run({ previous, journal }, { cluster, request }) {
    const { ports, spec } = cluster;
    for (const host of droppedHosts(previous, spec)) {
      const stopping = tryStop(cluster, { reason: "removed", dropped: host, owner: request.owner });
      const failure = await untilAnswered(cluster, stopping).catch(
        (error) => expected(error, "no-answer", "other").message,
      );
      journal.note(releaseStep(host), "UpdateDatabase", failure);
      if (failure !== undefined)
        ports.report.warn?.(
          `the previous machine of ${host.name} (${host.address}) was not cleaned up: ${failure}. If it comes back, disable its service ${spec.hosts!.service}, and delete its keys in ${spec.hosts!.configDir}/tls`,
        );
    }
  },
};

/**
 * Clears hosts from the ledger once cluster and state agree on them. Hosts that this update changes stay, because its
 * state is not written yet.
 */
export const settleHosts: Action = {
  sharesReads: true,
  keepsState: true,
  readOnly: "skip",
  plan: async () => ({}),

  async run(running) {
    const { cluster, previous, review } = running;
    if (!review.ledger.unsettled) return;
    // It is possible that no member answered when this update checked for members to remove.
    const strays = await running.whileAnswering(async (observation) =>
      review.ledger.unsettled!.filter((host) => isOutOfPlace(observation, host)),
    );
    if (strays.length > 0)
      throw new FatalError(
        "ETCD_CHANGED_EXTERNALLY",
        `the member list and ${keyName("hosts")} disagree on ${namesOf(strays)}. Run the update again`,
      );
    const changed = Object.values(hostChanges(previous, cluster.spec)).flat();
    await changeLedger(cluster, (ledger) => withUnsettled({ ...ledger, unsettled: undefined }, changed));
  },
};

function releaseStep({ name, address }: HostSpec): PlanStep {
  return { kind: "uninstall", member: name, address };
}
