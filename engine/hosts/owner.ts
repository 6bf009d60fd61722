import { type CodedProblem, codedProblem } from "../../config";
import { NO_OWNER } from "../../manifests";
import { isHandedOver, isOurs, type OwnerClaim } from "../checks";
import type { PlanStep } from "../plan";
import type { HostFacts, HostsPort } from "../ports";

/** The other stack that the hosts name. Hosts with data count first: a new machine may have run an old install script. */
export function otherOwner(claim: OwnerClaim, facts: HostFacts[]): string | undefined {
  const owned = facts.filter(({ hasTemplate, owner }) => hasTemplate || owner !== undefined);
  const withData = owned.filter(({ hasData }) => hasData);
  const owners = (withData.length > 0 ? withData : owned).map(({ owner = NO_OWNER }) => owner);
  return owners.find((owner) => !isOurs(owner, claim));
}

export function ownerProblems(claim: OwnerClaim, facts: HostFacts[]): CodedProblem[] {
  const owner = otherOwner(claim, facts);
  if (owner === undefined || isHandedOver(owner, claim)) return [];
  const [stack, id = owner] = owner.split(" ");
  const rule = `the cluster on these hosts already exists and belongs to ${stack}, with another state or resource name`;
  const fix = `If you have renamed the resource, set Pulumi's aliases option. If that state is lost, or to adopt the cluster from it, set adopt to "${id}"`;
  return [codedProblem("ETCD_NAME_IN_USE", "adopt", claim.adopt, rule, fix)];
}

export function adoptionSteps(claim: OwnerClaim, facts: HostFacts[]): PlanStep[] {
  const owner = otherOwner(claim, facts);
  return owner === undefined ? [] : [{ kind: "adopt", owner }];
}

export function claimHosts(hosts: HostsPort, { owner }: OwnerClaim, facts: HostFacts[]): Promise<void> {
  const others = facts.filter((host) => host.hasTemplate && host.owner !== owner).map(({ name }) => name);
  return hosts.writeOwner(others, owner);
}
