import * as pulumi from "@pulumi/pulumi";
import { type ParsedHosts, same, withCode } from "../../config";
import { runError } from "../arguments/run-error";
import { ifPresent } from "../resources/known";
import { stateIfReadable } from "../resources/own-state";
import { recordedChildren } from "../resources/recorded-children";
import { appliesNothing } from "../state/cli-command";
import { renamedText } from "../state/renamed";
import type { Component } from "./declared-tls";

export const HOST_ROLLOUT = "pulumi-nodejs:dynamic/etcd:HostRollout";

type Hosts = Pick<ParsedHosts, "spec" | "access">;

/**
 * Fails the program if the state has these hosts under another component. HostRollout refuses that too, but only after
 * the machines could have been replaced with the user data of a new cluster.
 */
export async function refuseRename({ name, parent }: Component, wanted: pulumi.Input<Hosts>): Promise<void> {
  const [state = {}, own] = await Promise.all([stateIfReadable(), recordedChildren(parent, HOST_ROLLOUT)]);
  const others = Object.entries(state).filter(([, { type }]) => type === HOST_ROLLOUT);
  if (own.length > 0 || others.length === 0) return;
  const hosts = await ifPresent(pulumi.output(wanted) as pulumi.Output<Hosts>);
  const isWanted = (place: unknown[]): boolean => placesOf(hosts).some((each) => same(each, place));
  const [previous] = others.find(([, { outputs }]) => placesOf(outputs).some(isWanted)) ?? [];
  if (previous === undefined || appliesNothing()) return;
  const urn = await ifPresent(pulumi.createUrn(name, HOST_ROLLOUT, parent));
  throw runError(withCode("ETCD_NAME_IN_USE", renamedText(previous, urn!)));
}

/** Separate networks may use the same addresses, so a host is identified by the way to it, too. */
function placesOf({ spec, access }: Partial<Hosts> = {}): unknown[][] {
  return (access?.hosts ?? []).map(({ host, port, jumpHost }, ordinal) => [
    spec?.hosts?.members[ordinal]?.address,
    `${host}:${port}`,
    jumpHost ? `${jumpHost.host}:${jumpHost.port}` : "",
  ]);
}
