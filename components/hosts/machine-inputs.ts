import * as pulumi from "@pulumi/pulumi";
import { originsOf } from "../arguments/detached";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { deferredValues, isDeferred } from "../arguments/inputs";
import { dependingOn } from "../resources/depending-on";
import { ifPresent, knownOf } from "../resources/known";
import { holdsNoData, looksLikeMachine, type Machine, markerCount, markerOf, partsOf } from "../state/machines";

type Host = EtcdHostsKeys["hosts"][number];

export interface FoundMachine extends Machine {
  resource: pulumi.Resource;
}

/** The host fields, besides the address, that identify its machine. Login settings do not. */
const IDENTIFYING = /^(listenAddress|clientAddress|ssh|ssh\.(host|port|hostKey))$/;

/** The resources that represent the hosts' machines. Undefined if the arguments and options refer to no resource. */
export function findMachines(
  hosts: readonly Host[],
  dependsOn: pulumi.ResourceOptions["dependsOn"],
): Promise<FoundMachine[]> | undefined {
  if (deferredValues(hosts).length === 0 && dependsOn === undefined) return undefined;
  return Promise.all([ofArguments(hosts), ofOption(hosts, dependsOn)]).then((found) =>
    found.flat().filter(({ urn }, index, all) => all.findIndex((each) => each.urn === urn) === index),
  );
}

/**
 * The HostRollout inputs that list the machines. Each marker input keeps its dependency on one machine, so Pulumi calls
 * our provider before it deletes that machine in order to replace it.
 */
export function machineInputs(found: Promise<FoundMachine[]> | undefined, hosts: number): pulumi.Inputs {
  if (!found) return {};
  const markers = Array.from({ length: markerCount(hosts) }, (_, slot) => {
    const name = markerOf(slot, hosts);
    const marker = found.then((all) => {
      const resources = all.filter((_, index) => markerOf(index, hosts) === name).map(({ resource }) => resource);
      return resources.length > 0 ? dependingOn(true, resources as pulumi.CustomResource[]) : undefined;
    });
    return [name, marker];
  });
  const machines = found.then((all) => (all.length > 0 ? all.map(({ resource: _, ...rest }) => rest) : undefined));
  return { machines, ...Object.fromEntries(markers) };
}

async function ofArguments(hosts: readonly Host[]): Promise<FoundMachine[]> {
  const sources = await Promise.all(hosts.map(sourcesOf));
  const isShared = (resource: pulumi.Resource): boolean =>
    sources.filter(({ others }) => others.includes(resource)).length > 1;
  // A resource in the SSH settings of several hosts is not their machine, but a jump host, a key or similar.
  const own = sources.map(({ address, others }) => [...address, ...others.filter((each) => !isShared(each))]);
  const found = [...new Set(own.flat())].map(async (resource): Promise<FoundMachine> => {
    const machine = await describe(resource);
    const hidesAddress = sources.some(({ address, isKnown }) => !isKnown && address.includes(resource));
    return {
      ...machine,
      hosts: hosts.filter((_, index) => own[index]!.includes(resource)).map(({ name }) => name),
      fate: machine.fate ?? (hidesAddress ? "changed" : undefined),
    };
  });
  return (await Promise.all(found)).filter(({ urn }) => !holdsNoData(urn));
}

interface Sources {
  address: pulumi.Resource[];
  others: pulumi.Resource[];
  /** Whether the address is known. */
  isKnown: boolean;
}

async function sourcesOf(host: Host): Promise<Sources> {
  const identifying = deferredValues(host).flatMap(([path, value]) => (IDENTIFYING.test(path) ? [value] : []));
  const isKnown = !isDeferred(host.address) || (await knownOf(pulumi.output(host.address))).known;
  return { address: await originsOf(host.address), others: await originsOf(identifying), isKnown };
}

/** `dependsOn` may list anything, so only a resource's type or name can show that it is a machine. */
async function ofOption(
  hosts: readonly Host[],
  dependsOn: pulumi.ResourceOptions["dependsOn"],
): Promise<FoundMachine[]> {
  const listed = [(await ifPresent(pulumi.output(dependsOn))) ?? []].flat(2).filter(pulumi.Resource.isInstance);
  return (await Promise.all(listed.map(describe))).flatMap((machine) => {
    const { type, name } = partsOf(machine.urn);
    const named = hosts.map((host) => host.name).filter((host) => hasWord(name, host));
    const isNamed = named.length === 1 && !holdsNoData(machine.urn) && !type.startsWith("command:");
    return isNamed || looksLikeMachine(machine.urn) ? [{ ...machine, hosts: isNamed ? named : [] }] : [];
  });
}

function hasWord(text: string, word: string): boolean {
  const spaced = (each: string): string => ` ${each.toLowerCase().replace(/[^a-z\d]+/g, " ")} `;
  return spaced(text).includes(spaced(word));
}

async function describe(resource: pulumi.Resource): Promise<FoundMachine> {
  const [urn = "", id] = await Promise.all([ifPresent(resource.urn), knownOf((resource as pulumi.CustomResource).id)]);
  return { resource, urn, id: id.value, hosts: [], fate: id.known ? undefined : "replaced" };
}
