import type * as pulumi from "@pulumi/pulumi";
import type { IssuerSpec, TlsSpec } from "../../config";
import { OwnCa } from "../certificates/own-ca";
import { casUnder } from "../certificates/stored-cas";
import type { KeepIssuer } from "../issuer/shared";
import { hasProtectOption } from "../options/protect-option";
import { warnOfOption } from "../options/warn";
import type { Dependency } from "../resources/kubernetes-resource";
import { stateIfReadable } from "../resources/own-state";
import { recordedChildren } from "../resources/recorded-children";
import { urnsOf } from "../resources/urns";

/*
 * Up to release 0.4.0, every child inherited the `protect` option. Pulumi can unprotect and replace a resource in one
 * update, but it cannot unprotect and delete it. A program cannot read the flag from the state, so an output records
 * that it has been removed from the children, or was never set.
 */

export const PROTECTION = "etcd:index:Protection";

interface Mark {
  protectedByOption?: unknown;
}

/** The outputs that record this, for the component or its Protection. Register them only after all other children. */
export function settledMark(component: pulumi.Resource): Mark {
  return { protectedByOption: hasProtectOption(component) };
}

const kept = new WeakMap<pulumi.Resource, Promise<Dependency[]>[]>();

/**
 * Calls `declare` if all children may be protected in the state. Children that it redeclares are unprotected now, and
 * deleted by the next update.
 */
function keepIfProtected(component: pulumi.Resource, declare: () => Promise<Dependency[]>): void {
  const declared = mayProtectAll(component).then((may) => (may ? declare() : []));
  kept.set(component, [...(kept.get(component) ?? []), declared]);
}

/** `opts`: the options of the CA's resources. */
export function keepProtectedCas(
  name: string,
  component: pulumi.Resource,
  { ca, pauseCAChange }: Pick<TlsSpec, "ca" | "pauseCAChange">,
  opts: pulumi.CustomResourceOptions & { parent: pulumi.Resource },
): void {
  // A paused rotation already declares the old CAs.
  if (!ca || pauseCAChange) return;
  keepIfProtected(component, async () => {
    const [state = {}, ...parents] = await Promise.all([stateIfReadable(), urnsOf(opts.parent), urnsOf(component)]);
    return [...new Set(parents.flat())]
      .flatMap((urn) => casUnder(urn, state))
      .filter(({ generation }) => generation !== ca.generation)
      .map((previous) => OwnCa.alone(name, previous, opts));
  });
}

/** `parent`: the parent of the issuer's objects. */
export function keepProtectedGenerations(component: pulumi.Resource, parent: pulumi.Resource, keep: KeepIssuer): void {
  keepIfProtected(component, async () => {
    const type = "pulumi-nodejs:dynamic/etcd:IssuerSecret";
    const keys = await recordedChildren<{ issuer: IssuerSpec }>(parent, type, /^-\d+$/);
    return keys.flatMap(({ issuer }) => keep(issuer));
  });
}

/** The children that `keepIfProtected` declared, for the last child's `dependsOn`. Also warns about blocked deletions. */
export function keptChildren(component: pulumi.Resource): Dependency[] {
  // Keep `dependsOn` an array, because a transformation may extend it. Pulumi flattens nested arrays.
  return hasProtectOption(component) ? [announced(component) as Promise<never>] : [];
}

async function announced(component: pulumi.Resource): Promise<pulumi.Resource[]> {
  if (!(await mayProtectAll(component))) return [];
  const children = (await Promise.all(kept.get(component) ?? [])).flat();
  // A component has no outputs until its first update ends, and the state may be read during that update.
  const isNew = (await outputsOf(component)).every((outputs) => Object.keys(outputs).length === 0);
  if (isNew && children.length === 0) return [];
  const stays = children.length > 0 ? ". The previous CA's key therefore stays until the next update" : "";
  warnOfOption(component, {
    path: "option protect",
    value: true,
    rule: `if release 0.4.0 or earlier has applied this option, it protects every child until this update has ended${stays}`,
    fix: "If Pulumi refuses to delete a child, undo your other changes, run `pulumi up` once, and then make them again",
  });
  return Promise.all(children);
}

async function mayProtectAll(component: pulumi.Resource): Promise<boolean> {
  if (!hasProtectOption(component)) return false;
  const [own, protections] = await Promise.all([outputsOf(component), recordedChildren<Mark>(component, PROTECTION)]);
  return own.length > 0 && [...own, ...protections].every(({ protectedByOption }) => protectedByOption === undefined);
}

async function outputsOf(component: pulumi.Resource): Promise<Mark[]> {
  const [state = {}, urns] = await Promise.all([stateIfReadable(), urnsOf(component)]);
  return urns.flatMap<Mark>((urn) => state[urn]?.outputs ?? []);
}
