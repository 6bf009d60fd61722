import * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import { runError } from "../arguments/run-error";

/** The declared clusters, by explicit provider, or else by run: with the Automation API, several runs share one process. */
const declared = new WeakMap<object, Set<string>>();
const WITHOUT_STACK = {};

/** Throws `RunError` if the program declares two clusters with one name and namespace, or two that create one namespace. */
export function declareOnce({ name, namespace, createNamespace }: EtcdSpec, provider?: pulumi.ProviderResource): void {
  const run = provider ?? pulumi.runtime.getStackResource() ?? WITHOUT_STACK;
  const known = declared.get(run) ?? new Set();
  declared.set(run, known);
  if (known.has(`${namespace}/${name}`)) {
    throw runError(
      `etcd:name = "${name}": this program declares two clusters with this name in namespace ${namespace}. Change the name or the namespace of one of them`,
    );
  }
  if (createNamespace && known.has(namespace)) {
    throw runError(
      `etcd:createNamespace = true: another cluster of this program creates the namespace ${namespace}. Give this one the other's output \`namespace\` as its namespace`,
    );
  }
  known.add(`${namespace}/${name}`);
  if (createNamespace) known.add(namespace);
}
