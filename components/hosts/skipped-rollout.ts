import * as pulumi from "@pulumi/pulumi";
import { type HostsAccess, type ParsedHosts, withCode } from "../../config";
import { runError } from "../arguments/run-error";
import type { HostRollout } from "../resources/dynamic";
import { ifPresent } from "../resources/known";
import { stateIfReadable } from "../resources/own-state";
import { appliesNothing, commandLines } from "../state/cli-command";
import { looksLikeMachine, type Machine } from "../state/machines";
import { leavesOut } from "../state/targets";

type Hosts = Pick<ParsedHosts, "spec" | "access">;

/**
 * Fails the program if a host has a new machine but `--target` or `--exclude` skipped HostRollout. Nothing has checked
 * the new machine in that case, and Pulumi would go on to delete the previous one.
 */
export async function requireHostRollout(
  rollout: HostRollout,
  wanted: pulumi.Input<Hosts>,
  found: Promise<Machine[]>,
): Promise<void> {
  const [spec, access, next, machines, previous] = await Promise.all([
    ifPresent(rollout.spec),
    ifPresent(rollout.access),
    ifPresent(pulumi.output(wanted) as pulumi.Output<Hosts>),
    found,
    machinesIfSkipped(rollout),
  ]);
  if (!spec?.hosts || !access) return;
  // If HostRollout runs with arguments that a preview does not know, its outputs are unknown, too.
  const isNew = (name: string, { urn, id, fate }: Machine): boolean =>
    (looksLikeMachine(urn) && previous.some((each) => each.urn === urn && each.id !== id)) ||
    (next ? identityOf(next, name) !== identityOf({ spec, access }, name) : fate === "replaced");
  const skipped = spec.hosts.members
    .map(({ name }) => name)
    .filter((name) => machines.some((machine) => machine.hosts.includes(name) && isNew(name, machine)));
  if (skipped.length === 0 || appliesNothing()) return;
  throw runError(
    withCode(
      "ETCD_PARTIAL_UPDATE",
      `${skipped.join(", ")}: the machine is replaced, but this update leaves its member out, so Pulumi would delete the previous machine with the member's data. Run the update for the whole stack, without --target or --exclude`,
    ),
  );
}

/** A new machine may have the address and the host key of the previous one, so that only its ID shows the change. */
async function machinesIfSkipped(rollout: HostRollout): Promise<Machine[]> {
  const [urn = "", lines] = [await ifPresent(rollout.urn), commandLines()];
  if (lines.length === 0 || !lines.every((args) => leavesOut(args, [urn]))) return [];
  const outputs = (await stateIfReadable())?.[urn]?.outputs ?? {};
  return (outputs.machines ?? []) as Machine[];
}

function identityOf({ spec, access }: Hosts, host: string): string {
  const named = ({ name }: Pick<HostsAccess["hosts"][number], "name">): boolean => name === host;
  return `${spec.hosts!.members.find(named)?.address} ${access.hosts.find(named)?.hostKey}`;
}
