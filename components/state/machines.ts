/** A resource of the program whose deletion may take a host's machine with it. See docs/adr/0035. */
export interface Machine {
  urn: string;
  /** Absent for a component, and in a preview that creates or replaces the resource. */
  id?: string | undefined;
  /** The hosts that run on it. Empty if the program does not show which. */
  hosts: string[];
  /** Only in a preview: `replaced` if the resource is created or replaced, `changed` if only its address is unknown. */
  fate?: "replaced" | "changed" | undefined;
}

/** A component must declare its inputs before it knows the machines. Any extra machines share the last input. */
export function markerCount(hosts: number): number {
  return 4 * hosts + 4;
}

/** The input of HostRollout that depends on the machine with this index, and on nothing else. */
export function markerOf(index: number, hosts: number): string {
  return `machine${Math.min(index, markerCount(hosts) - 1)}`;
}

export function partsOf(urn: string): { type: string; name: string } {
  const [, , types = "", ...names] = urn.split("::");
  return { type: types.split("$").at(-1)!, name: names.join("::") };
}

/** Providers, stack references, keys and random values exist only in the state. */
export function holdsNoData(urn: string): boolean {
  return /^(pulumi|tls|random):/.test(partsOf(urn).type);
}

/** Guesses from the type, such as `aws:ec2/instance:Instance` or `hcloud:index/server:Server`. */
export function looksLikeMachine(urn: string): boolean {
  return /(instance(v\d|fromtemplate)?|server|machine|droplet|vm(qemu)?|:device|^libvirt:.*:domain)$/i.test(
    partsOf(urn).type,
  );
}
