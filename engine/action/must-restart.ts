import type { Part, Planning } from "./action";

/** Predicts that every current pod must restart, as `endingWatches` records it. */
export async function restartingAll(planning: Planning): Promise<Pick<Part, "after">> {
  const { observation } = await planning.look();
  return { after: { observation: { ...observation, mustRestart: observation.pods.map(({ uid }) => uid) } } };
}
