import { failureText } from "../../../engine/driver";
import { GitOpsStory } from "./gitops";

export const PASSWORD = "hush";

/** mTLS with the cluster's own CA, a user with a password, and snapshots in a bucket. */
export const PRODUCTION = {
  tls: { issuer: {}, clients: [{ name: "orders" }] },
  auth: { enabled: true, secretName: "admin" },
  backup: { schedule: "0 3 * * *", s3: { bucket: "etcd" } },
};

export const restoring = (config, snapshot, more = {}) => ({
  ...config,
  backup: { ...config.backup, restore: { snapshot, ...more } },
});

export const recovering = (config, recover) => ({ ...config, rollout: { stepTimeout: "2m", recover } });

export const refusal = (run) => run.then(() => "it has succeeded", failureText);

/** A running cluster, and the name of a snapshot of it. */
export async function withSnapshot(config = PRODUCTION, settings = {}) {
  const story = Object.assign(new GitOpsStory({}), settings);
  const { world } = story;
  world.data.matters = true;
  const data = { username: btoa("root"), password: btoa(PASSWORD) };
  world.secrets.set("admin", { kind: "Secret", type: "kubernetes.io/basic-auth", metadata: {}, data });
  await story.begin({});
  await story.update(config);
  return { story, snapshot: takeSnapshot(story) };
}

export function takeSnapshot({ world }) {
  world.timeline.advance(30_000);
  return world.snapshots.store(world.snapshots.take(), {});
}

/** Only the repository, the bucket, and the user's Secrets and issuers remain. The repository is then applied again. */
export function loseCluster(story) {
  const { world } = story;
  const { certManager } = world;
  for (const pod of world.pods) world.loseNode(pod);
  for (let ordinal = 0; ordinal < 12; ordinal++) world.volumes.delete(ordinal);
  Object.assign(world, { workload: undefined, pods: [], lease: undefined });
  world.founding.matters = true;
  for (const all of [world.configMaps, certManager.certificates, certManager.secrets]) all.clear();
  for (const key of story.kept.keys()) certManager.issuers.delete(key.replace(" ", "/"));
  story.kept.clear();
  world.timeline.advance(60_000);
  story.sync(story.rendered().objects);
}
