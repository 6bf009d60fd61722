import * as pulumi from "@pulumi/pulumi";
import { type ParsedHosts, withCode, withoutToken } from "../../config";
import { firstBootScript, smallCloudInit } from "../../manifests";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { mapInput } from "../arguments/inputs";
import { afterOrigins } from "../arguments/origins";
import type { ReadArgs } from "../arguments/read-args";
import { runError } from "../arguments/run-error";
import { dependingOn } from "../resources/depending-on";
import type { Identity } from "../resources/dynamic";
import { ifPresent, knownOf } from "../resources/known";
import { ownChild } from "../resources/own-child";
import { readState } from "../resources/own-state";
import { recordedChildren } from "../resources/recorded-children";
import { earlierUserData, type UserData } from "../upgrade/user-data";
import type { Component, DeclaredTls, HandedLeaves } from "./declared-tls";

/* Most clouds replace a machine whose user data changes, so the state keeps each host's first. See docs/adr/0038. */

interface Sources extends Pick<DeclaredTls, "ca" | "leaves"> {
  identity: Identity;
  keys: Pick<EtcdHostsKeys, "rollout">;
}

interface DeclaredUserData {
  installScripts: pulumi.Output<Record<string, string>>;
  cloudInits: pulumi.Output<Record<string, string>>;
  /** They must be in the state before the members change, and stay there as long as the members exist. */
  resources: pulumi.Resource[];
}

interface Stashed {
  host: string;
  stash: pulumi.Stash;
  /** Whether only this update's Stash has the value, so that no machine may get it without that Stash. */
  isNew: Promise<boolean>;
  /** Not known in a preview that creates its certificates. Absent under Pulumi's mocks, or if `--target` skips those. */
  data: Promise<{ known: boolean; value?: UserData | undefined }>;
}

const STASH = "pulumi:index:Stash";

/** Stands for a new host's user data in a preview. One unknown entry would make `apply` hide those of all hosts. */
const NOT_KNOWN_YET: UserData = {
  script: "#!/bin/sh\n# Not known until the update.\n",
  cloudInit: "#cloud-config\n# Not known until the update.\n",
};

/** Declares a Stash for each host. Pulumi deletes it only after an update has removed the host. */
export function declareUserData(
  component: Component,
  hosts: ReadArgs<ParsedHosts>,
  sources: Sources,
): DeclaredUserData {
  const { name, parent } = component;
  const { identity, keys } = sources;
  const { members, user } = hosts.withPlaceholders.spec.hosts!;
  const names = members.map((each) => each.name);
  const stored = requireState(identity).then(() => Promise.all(names.map((host) => storedUserData(parent, host))));
  const rollCall = ifPresent(pulumi.output(mapInput(hosts.resolved, (each) => each.rollCall)));
  const earlier = Promise.all([stored, rollCall]).then(([all, chosen]) => {
    const others = names.filter((_, ordinal) => !all[ordinal]);
    return earlierUserData(parent, others, { rollCall: chosen ?? hosts.withPlaceholders.rollCall, user });
  });
  const replaced = ifPresent(pulumi.output(keys.rollout)).then((rollout) => withoutToken(rollout?.replace ?? ""));
  // A resource that `--target` skips must follow those that it depends on in the state, or Pulumi takes them for duplicates.
  const issued = knownOf(pulumi.output([sources.ca, sources.leaves]));
  const all = names.map((host, ordinal): Stashed => {
    const given = Promise.all([stored, earlier]).then(([own, others]) => own[ordinal] ?? others.get(host));
    // Pulumi reads the input again if it replaces the Stash. That may cost the machine, so the member must be replaced too.
    const kept = Promise.all([given, stored, replaced, issued]).then(([data, own, member]) =>
      own[ordinal] && member === host ? undefined : data,
    );
    const input = pulumi.secret(
      kept.then((data) => data ?? render(hosts, ordinal, sources)),
    ) as pulumi.Output<UserData>;
    const opts = afterOrigins(ownChild({ parent, dependsOn: [identity], ignoreChanges: ["input"] }));
    const stash = new pulumi.Stash(`${name}${suffixOf(host)}`, { input }, opts);
    // A Stash has no output under Pulumi's mocks, or if `--target` skips its creation.
    const stashed = ifPresent(stash.output as pulumi.Output<UserData>).then((data) =>
      data ? { known: true, value: data } : knownOf(input),
    );
    return { host, stash, isNew: given.then((data) => !data), data: stashed };
  });
  return {
    installScripts: outputOf(all, "script"),
    cloudInits: outputOf(all, "cloudInit"),
    resources: all.map(({ stash }) => stash),
  };
}

function suffixOf(host: string): string {
  return `-user-data-${host}`;
}

async function storedUserData(component: pulumi.Resource, host: string): Promise<UserData | undefined> {
  const suffix = RegExp(`^${RegExp.escape(suffixOf(host))}$`);
  const [stash] = await recordedChildren<{ output: UserData }>(component, STASH, suffix);
  return stash?.output;
}

/** Fails the program if the state cannot be read. */
export async function requireState(identity: Pick<Identity, "rollCall">): Promise<void> {
  await readState(async (failure) => {
    // Only the real provider sets this output, and a test's mocks need not answer for the state.
    if ((await ifPresent(identity.rollCall)) === undefined) return {};
    throw runError(
      withCode(
        "ETCD_STATE_UNREADABLE",
        `the stack's state has the hosts' user data, but it could not be read (${failure}), and other user data would replace machines. Check the access to the backend, and run the command again`,
      ),
    );
  });
}

/** The user data for the current config. */
function render(
  { resolved }: ReadArgs<ParsedHosts>,
  ordinal: number,
  { identity, ca, leaves }: Sources,
): pulumi.Output<UserData | undefined> {
  type Resolved = [ParsedHosts, string | undefined, HandedLeaves, string];
  const all = pulumi.all([resolved, ca, leaves, identity.owner]) as pulumi.Output<Resolved>;
  return all.apply(([{ spec, rollCall }, pem, material, owner]) => {
    if (!Object.values(material).every(({ certificate }) => certificate)) return undefined;
    const tls = pem === undefined ? undefined : { ca: pem, leaves: material };
    const script = firstBootScript(spec, ordinal, tls, owner, rollCall);
    return { script, cloudInit: smallCloudInit(script) };
  });
}

/**
 * Depends on no resource once it is stored. Pulumi would otherwise delete the machines along with that resource, for
 * example before it replaces a certificate.
 */
function outputOf(all: Stashed[], field: keyof UserData): pulumi.Output<Record<string, string>> {
  const collect = async (): Promise<unknown> => {
    const found = await Promise.all(all.map(({ data }) => data));
    if (!found.some(({ known }) => known)) return all[0]!.stash.output;
    const entries = found.flatMap(({ known, value = known ? undefined : NOT_KNOWN_YET }, ordinal) =>
      value ? [[all[ordinal]!.host, value[field]]] : [],
    );
    const areNew = await Promise.all(all.map(({ isNew }) => isNew));
    const needed = all.filter((_, ordinal) => areNew[ordinal]).map(({ stash }) => stash);
    return dependingOn(Object.fromEntries(entries), needed);
  };
  return pulumi.secret(collect()) as pulumi.Output<Record<string, string>>;
}
