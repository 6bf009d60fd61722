import type { Cluster } from "../../cluster";

/**
 * A Lease annotation that lists the members defragmented for a token. Members cannot report that themselves, and hosts
 * have no other object that an update may annotate.
 */
const DEFRAGMENTED = "pulumi-etcd/defragmented";

/** The progress for one token. The history is compacted before the first member is defragmented. */
export interface Progress {
  token: string;
  members: string[];
}

/** The members that were defragmented for this token; undefined if nothing was done for it. */
export async function readProgress({ platform, spec }: Cluster, token: string): Promise<string[] | undefined> {
  const text = (await platform.lock.read(spec))?.metadata.annotations?.[DEFRAGMENTED];
  const progress = text === undefined ? undefined : (JSON.parse(text) as Progress);
  return progress?.token === token ? progress.members : undefined;
}

/** Without a Lease, nothing is stored, and an interrupted update starts from the beginning. */
export async function writeProgress({ platform: { lock }, spec }: Cluster, progress: Progress): Promise<void> {
  const lease = await lock.read(spec);
  if (!lease) return;
  const annotations = { ...lease.metadata.annotations, [DEFRAGMENTED]: JSON.stringify(progress) };
  await lock.replace({ ...lease, metadata: { ...lease.metadata, annotations } });
}
