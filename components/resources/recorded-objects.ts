import type { AddedMetadata } from "../../config";
import { fullName } from "../../manifests";
import type { RecordedState } from "../providers";
import { alteredObject } from "../state/altered";
import { type State, stateIfReadable } from "./own-state";

interface ObjectOutputs {
  kind: string;
  metadata: { name: string; namespace?: string; uid?: string };
  __inputs?: { metadata?: AddedMetadata };
}

/** The Kubernetes objects that this package's components have in the state; undefined if that cannot be read. */
export async function recordedObjects(): Promise<RecordedState | undefined> {
  const state = await stateIfReadable();
  if (!state) return undefined;
  const objects = Object.entries(state)
    .filter(
      ([urn, { type, outputs }]) => type.startsWith("kubernetes:") && /\betcd:index:/.test(urn) && outputs.metadata,
    )
    .map(([, { outputs }]) => outputs as unknown as ObjectOutputs);
  return {
    names: objects.map(fullName),
    uids: objects.map(({ metadata }) => metadata.uid ?? ""),
    isSpread: kubernetesClusters(state).size > 1,
    written: Object.fromEntries(objects.map((object) => [fullName(object), object.__inputs?.metadata ?? {}])),
    altered: objects.flatMap((object) => (object.__inputs && alteredObject(object.__inputs, { ...object })) ?? []),
  };
}

function kubernetesClusters(state: State): Set<string | undefined> {
  const first = Object.values(state).filter(({ type }) => /dynamic\/etcd:(Identity|IssuerSecret)$/.test(type));
  return new Set(first.map(({ outputs }) => (outputs.connection as { kubeSystem?: string })?.kubeSystem));
}
