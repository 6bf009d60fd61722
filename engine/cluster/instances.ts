import { randomUUID } from "node:crypto";
import type { KubePorts } from "../ports";

/** Annotation that records which instance of a Pulumi resource manages the object. */
const INSTANCE = "pulumi-etcd/instance";

/** The annotation needs its own field manager. Otherwise any other apply of the object would remove it by omitting it. */
const INSTANCE_MANAGER = "pulumi-etcd-instance";

/** An object that a Pulumi resource manages. */
export interface MarkedObject {
  kind: "Secret" | "ConfigMap";
  namespace: string;
  name: string;
}

/**
 * Marks an existing object with the instance that manages it. If Pulumi replaces a resource (`--replace`, `state
 * taint`), it creates the new instance first and deletes the old one afterwards. Both instances manage the same object.
 */
export async function markInstance(
  { kube }: KubePorts,
  { kind, namespace, name }: MarkedObject,
  instance: string = randomUUID(),
): Promise<string> {
  const metadata = { name, namespace, annotations: { [INSTANCE]: instance } };
  await kube.apply({ apiVersion: "v1", kind, metadata }, { fieldManager: INSTANCE_MANAGER });
  return instance;
}

/** The instance that currently manages an object, according to its annotations. */
export function instanceOf(annotations: Record<string, string>): { instance?: string } {
  const instance = annotations[INSTANCE];
  return instance === undefined ? {} : { instance };
}

/** Whether another instance currently manages the object. False for an unmarked object. */
export async function belongsToOtherInstance(
  { kube }: KubePorts,
  { kind, namespace, name }: MarkedObject,
  instance: string | undefined,
) {
  const mark = (await kube.get("v1", kind, namespace, name))?.metadata.annotations?.[INSTANCE];
  return mark !== undefined && mark !== instance;
}
