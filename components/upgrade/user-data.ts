import type * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, withCode } from "../../config";
import { cloudInit, cloudInitsIn, installScript, installScriptsIn, smallCloudInit } from "../../manifests";
import { runError } from "../arguments/run-error";
import type { HandedLeaves } from "../hosts/declared-tls";
import { HOST_ROLLOUT } from "../hosts/renamed-hosts";
import { stateIfReadable } from "../resources/own-state";
import { recordedChildren } from "../resources/recorded-children";
import { stackName } from "../resources/stack-name";
import { appliesNothing } from "../state/cli-command";
import { exportState } from "../state/exported";
import { partsOf } from "../state/machines";
import { upgrade } from "./state";
import type { ScriptEdition } from "./unrecorded";

/* Releases up to 0.7.0 rendered user data in every run. This finds out what their last run gave to the machines. */

const IDENTITY = "pulumi-nodejs:dynamic/etcd:Identity";

export interface UserData {
  script: string;
  cloudInit: string;
}

/** The outputs of HostRollout. */
interface LastUpdate {
  spec: EtcdSpec;
  owner: string;
  ca?: string;
  leaves?: HandedLeaves;
  defaultVersion?: string;
  keptUser?: string;
}

/** The outputs of Identity. */
interface Owner extends ScriptEdition {
  ownerId: string;
}

/** The arguments that shaped the user data, and that the state does not show. */
interface Unrecorded {
  rollCall: boolean | undefined;
  user: string;
}

/**
 * The user data of those `hosts` that have had any. A copy in another resource's outputs comes first, because a failed
 * update may have given it out. Many providers store only a hash, so the rest is rendered as it was in the last update.
 */
export async function earlierUserData(
  component: pulumi.Resource,
  hosts: string[],
  unrecorded: Unrecorded,
): Promise<Map<string, UserData>> {
  const [state = {}, [owner], [last]] = await Promise.all([
    stateIfReadable(),
    recordedChildren<Owner>(component, IDENTITY),
    recordedChildren<LastUpdate>(component, HOST_ROLLOUT),
  ]);
  const mark = owner?.ownerId ?? last?.owner;
  if (hosts.length === 0 || mark === undefined) return new Map();
  const texts = textsIn(state).filter((text) => text.includes("pulumi-etcd"));
  const [cloudInits, scripts] = [texts.flatMap(cloudInitsIn), texts.flatMap(installScriptsIn)];
  const found = hosts.flatMap((host): [string, UserData][] => {
    const isOwn = ({ script }: { script: string }): boolean =>
      script.includes(mark) && installScriptsIn(script)[0]?.member === host;
    const [wrapped, bare] = [cloudInits.filter(isOwn), scripts.filter(isOwn)];
    const rendered = owner && last && render(host, last, owner, unrecorded);
    const script =
      prefer(
        rendered?.script,
        bare.map((each) => each.script),
      ) ?? wrapped[0]?.script;
    const data = prefer(
      rendered?.cloudInit,
      wrapped.map((each) => each.cloudInit),
    );
    return script ? [[host, { script, cloudInit: data ?? smallCloudInit(script) }]] : [];
  });
  if (!last && found.length === 0) await refuseUnknownUserData(mark);
  return new Map(found);
}

function prefer(rendered: string | undefined, copies: string[]): string | undefined {
  return copies.find((copy) => copy === rendered) ?? copies[0] ?? rendered;
}

/** Some clouds take user data in base64. */
function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [/^[\w+/=\n]+$/.test(value) ? String(Buffer.from(value, "base64")) : value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function render(host: string, last: LastUpdate, owner: Owner, unrecorded: Unrecorded): UserData | undefined {
  const { spec, ca, leaves = {}, defaultVersion: version = spec.version, keptUser } = last;
  const ordinal = spec.hosts!.members.findIndex(({ name }) => name === host);
  if (ordinal < 0) return undefined;
  // The program did not know the version and the user that the provider has kept.
  const user = keptUser === spec.hosts!.user ? unrecorded.user : spec.hosts!.user;
  const declared = { ...spec, version, hosts: { ...spec.hosts!, user } };
  const rollCall = unrecorded.rollCall ?? owner.rollCall ?? false;
  const material = ca === undefined ? undefined : { ca, leaves };
  const script = installScript(declared, ordinal, material, last.owner, rollCall, owner.enablesFirst);
  return { script, cloudInit: rollCall ? smallCloudInit(script) : cloudInit(script) };
}

/** Before the first update has succeeded, only resources that got such user data can depend on Identity. */
async function refuseUnknownUserData(ownerId: string): Promise<void> {
  const { entries = [] } = (await exportState(stackName())) ?? {};
  const identity = entries.find(({ outputs = {} }) => upgrade(outputs).ownerId === ownerId);
  const exposed = entries.filter(
    ({ custom, parent, dependencies = [], ignoreChanges = [] }) =>
      custom &&
      identity &&
      parent !== identity.parent &&
      dependencies.includes(identity.urn) &&
      ignoreChanges.length === 0,
  );
  if (exposed.length === 0 || appliesNothing()) return;
  const names = exposed.map(({ urn }) => partsOf(urn).name).join(", ");
  throw runError(
    withCode(
      "ETCD_MACHINE_AT_RISK",
      `${names}: got user data from an earlier release of this package, whose first update did not finish. The state does not show that user data, and any other would replace these resources. Finish that update with the earlier release. If the hosts have no data that you need, run pulumi destroy instead`,
    ),
  );
}
