/** The component of a child, from the child's URN. `suffix`: what the child adds to the component's name. */
function componentOf(urn: string, suffix: string): { project: string; type: string; name: string } {
  const [, project = "", type = "", ...names] = urn.split("::");
  const name = names.join("::");
  return { project, type: type.slice(0, type.lastIndexOf("$")), name: name.slice(0, name.length - suffix.length) };
}

/** The error for a component that is in the state under another name or parent. Takes one child's old and new URNs. */
export function renamedText(previousUrn: string, urn: string, suffix = ""): string {
  const [previous, now] = [componentOf(previousUrn, suffix), componentOf(urn, suffix)];
  const alias =
    previous.type === now.type
      ? `{ name: ${JSON.stringify(previous.name)} }`
      : `"urn:pulumi:" + pulumi.getStack() + ${JSON.stringify(`::${previous.project}::${previous.type}::${previous.name}`)}`;
  return `the component ${now.name} has a new name or parent, and Pulumi would delete the resources created under the old one. Give it the resource option aliases: [${alias}], and do not set adopt. See docs/pulumi.md (Rename or move a component)`;
}
