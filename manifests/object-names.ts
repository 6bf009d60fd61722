interface Named {
  kind: string;
  metadata: { name: string; namespace?: string | undefined };
}

/** Identifies an object within its component. */
export function objectKey({ kind, metadata }: Named): string {
  return `${kind} ${metadata.name}`;
}

/** Identifies an object within the Kubernetes cluster. */
export function fullName(object: Named): string {
  return `${object.kind} ${pulumiId(object)}`;
}

/** The ID by which Pulumi imports an object. */
export function pulumiId({ metadata: { namespace, name } }: Pick<Named, "metadata">): string {
  return namespace ? `${namespace}/${name}` : name;
}
