import { hasKubernetes } from "../cluster";
import { defaultClassNotes } from "../data";
import type { Part, Planning } from "./action";

/**
 * Records in `part` that it recreates the volumes of these ordinals. The first such part also gets the note about their
 * StorageClass.
 */
export async function withNewVolumes(planning: Planning, part: Part, ordinals: number[]): Promise<Part> {
  if (ordinals.length === 0) return part;
  const { newVolumes } = await planning.look();
  const { observation } = await planning.live();
  const notes =
    newVolumes || !hasKubernetes(observation) ? [] : await defaultClassNotes(observation, planning.request.spec);
  const after = { ...part.after, newVolumes: [...(newVolumes ?? []), ...ordinals] };
  return { ...part, notes: [...(part.notes ?? []), ...notes], after };
}

/** Predicts that every current pod must restart, as `endingWatches` records it. */
export async function restartingAll(planning: Planning): Promise<Pick<Part, "after">> {
  const { observation } = await planning.look();
  return { after: { observation: { ...observation, mustRestart: observation.pods.map(({ uid }) => uid) } } };
}
