import { codedProblem } from "../../../config";
import type { Planning } from "../../action";
import { refuse } from "../../cluster";
import type { HostsWork } from "../../hosts";

/** An adoption restarts each member and waits until it is ready, which a learner never is. */
export async function checkLearners(planning: Planning, { presence }: HostsWork): Promise<void> {
  if (!presence.facts.some(({ isForeign }) => isForeign)) return;
  const { members = [] } = (await planning.live()).observation;
  refuse(
    members
      .filter(({ isLearner }) => isLearner)
      .map(({ id, name }) =>
        codedProblem(
          "ETCD_HOST_MISMATCH",
          `hosts[${name}]`,
          undefined,
          "its member is a learner, and only voting members can be adopted",
          `Run \`etcdctl member promote ${id}\` on another host, or run \`etcdctl member remove ${id}\` there and leave this host out`,
        ),
      ),
  );
}
