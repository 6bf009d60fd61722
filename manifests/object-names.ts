interface Named {
  kind: string;
  metadata: { name: string; namespace?: string | undefined };
}

/** Tells an object from the others of its component. */
export function objectKey({ kind, metadata }: Named): string {
  return `${kind} ${metadata.name}`;
}

/** Tells an object from all others in Kubernetes. */
export function fullName(object: Named): string {
  return `${object.kind} ${pulumiId(object)}`;
}

/** The ID by which Pulumi imports an object. */
export function pulumiId({ metadata: { namespace, name } }: Pick<Named, "metadata">): string {
  return namespace ? `${namespace}/${name}` : name;
}
