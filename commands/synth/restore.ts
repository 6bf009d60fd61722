import { randomBytes } from "node:crypto";
import { type EtcdSpec, keyName, type Scheme, versionInTag } from "../../config";
import { type Lock, workloadOf } from "../../construct/lock";
import { type KubeObject, PLAIN, peerScheme, renderRestoreByHand, stageOf } from "../../manifests";
import { UserError } from "../shared";

/** Strict, because the name becomes part of a shell script. */
const SNAPSHOT = /^\w[\w.-]*\.db$/;

/** The objects of `--restore`. Throws `UserError`. */
export function restoreObjects(spec: EtcdSpec, snapshot: string, scheme?: Scheme): KubeObject[] {
  if (!SNAPSHOT.test(snapshot))
    throw new UserError(
      `--restore ${JSON.stringify(snapshot)}: must be the name of a snapshot, without a directory. Use a name such as ${spec.name}-20260101T030000Z.db`,
    );
  if (!spec.backup)
    throw new UserError(
      `--restore needs ${keyName("backup")}, which says where the snapshots are. Add it to the stack file`,
    );
  return renderRestoreByHand(spec, { snapshot, id: randomBytes(4).toString("hex"), ...(scheme && { scheme }) });
}

/** The restored data must fit the locked workload, which lags behind the lock's config during an update. */
export function lockedRestoreObjects(lock: Lock, snapshot: string): KubeObject[] {
  const { spec } = lock;
  if (!spec.backup)
    throw new UserError(
      `--restore needs ${keyName("backup")} in the lock file. Set ${keyName("backup.restore.snapshot")} instead, and run pulumi-etcd-update`,
    );
  const { replicas, template } = workloadOf(lock).spec as LockedWorkload;
  if (replicas === 0)
    throw new UserError("--restore cannot be used while pulumi-etcd-update has stopped the members. Run it again");
  const { image } = template.spec.containers.find(({ name }) => name === "etcd")!;
  const running = { ...spec, replicas, image, version: versionInTag(image) ?? spec.version };
  return restoreObjects(running, snapshot, peerScheme(stageOf(template.metadata.annotations) ?? PLAIN));
}

interface LockedWorkload {
  replicas: number;
  template: {
    metadata: { annotations: Record<string, string> };
    spec: { containers: { name: string; image: string }[] };
  };
}

/** The objects for `--stopped`. A GitOps tool that corrects drift would undo `kubectl scale`. */
export function withoutMembers(objects: KubeObject[], { workload }: EtcdSpec): KubeObject[] {
  return objects.map((object) =>
    object.kind === workload.kind ? { ...object, spec: { ...(object.spec as object), replicas: 0 } } : object,
  );
}
