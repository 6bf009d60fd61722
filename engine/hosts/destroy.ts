import type { EtcdSpec } from "../../config";
import { quote } from "../../manifests";
import type { OwnerClaim } from "../checks";
import { Cluster, FatalError, refuse, withLease } from "../cluster";
import { dependentProblems, stopMember } from "../members";
import { expected, type HostFacts, type HostsPorts } from "../ports";
import { GUIDE } from "./health";
import { keptOn } from "./kept";
import { otherOwner } from "./owner";

interface DestroyClaim extends OwnerClaim {
  /** The URNs of the machines that Pulumi may delete afterwards. */
  deletable?: string[] | undefined;
}

/**
 * Stops the members and removes their files, but not their data. Changes nothing unless every host of `ports` answers.
 * Waits for another update of the cluster to end.
 */
export async function destroyHosts(
  ports: HostsPorts,
  spec: EtcdSpec,
  claim: DestroyClaim,
  holder: string,
): Promise<void> {
  if ((await ownHosts(ports, claim)).length === 0) return;
  await withLease(ports, spec, holder, async (guarded) => {
    const own = await ownHosts(guarded, claim);
    if (own.length === 0) return;
    const units = own.map(({ name }) => name);
    refuse(await dependentProblems(guarded.hosts, spec.hosts!.service, units));
    await guarded.hosts.keep(own.filter(({ isForeign }) => !isForeign).map((host) => keptOn(spec, host)));
    await stopMember(new Cluster(guarded, spec), { reason: "destroy", units });
    // The host that holds the Lease may have had no other files to remove.
    await ports.lock.remove();
  });
}

async function ownHosts({ hosts, report }: HostsPorts, claim: DestroyClaim): Promise<HostFacts[]> {
  const facts = await hosts.survey().catch((error) => {
    const { message, failureCode } = expected(error, "no-answer", "other");
    throw new FatalError(
      failureCode,
      `${message}\nNo host was changed: destroy again when all answer. If the ssh settings have changed, correct them and run pulumi up first. If a host is gone for good, give it \`gone: true\` in hosts and run pulumi up first (${GUIDE})`,
    );
  });
  const owner = otherOwner(claim, facts);
  if (owner === undefined) return facts.filter(({ isInstalled, hasTemplate }) => isInstalled || hasTemplate);
  if (claim.deletable?.length)
    throw new FatalError(
      "ETCD_MACHINE_AT_RISK",
      `${owner} has adopted the cluster, but its machines are still in this stack, and Pulumi would delete them with the data. Run \`pulumi state protect --yes ${claim.deletable.map(quote).join(" ")}\`, and then this command again. To drop this whole stack and delete nothing, run \`pulumi stack rm --force\``,
    );
  report.inform?.(`the members keep running, because ${owner} has adopted the cluster`);
  return [];
}
