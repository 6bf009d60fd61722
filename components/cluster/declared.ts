import type * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, keyName } from "../../config";
import { thisRun } from "../arguments/key-prefix";
import { runError } from "../arguments/run-error";

/**
 * The clusters declared so far, keyed by explicit provider or else by run (the Automation API runs several programs in
 * one process).
 */
const declared = new WeakMap<object, Set<string>>();

/** Throws `RunError` if two clusters of the program have the same name and namespace, or both create the same namespace. */
export function declareOnce({ name, namespace, createNamespace }: EtcdSpec, provider?: pulumi.ProviderResource): void {
  const run = provider ?? thisRun();
  const known = declared.get(run) ?? new Set();
  declared.set(run, known);
  if (known.has(`${namespace}/${name}`)) {
    throw runError(
      `${keyName("name")} = "${name}": this program declares two clusters with this name in namespace ${namespace}. Change the name or the namespace of one of them`,
    );
  }
  if (createNamespace && known.has(namespace)) {
    throw runError(
      `${keyName("createNamespace")} = true: another cluster of this program creates the namespace ${namespace}. Pass that cluster's \`namespace\` output as this cluster's namespace`,
    );
  }
  known.add(`${namespace}/${name}`);
  if (createNamespace) known.add(namespace);
}
