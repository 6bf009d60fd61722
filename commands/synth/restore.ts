import { randomBytes } from "node:crypto";
import { type EtcdSpec, keyName } from "../../config";
import { type KubeObject, renderRestoreByHand } from "../../manifests";
import { UserError } from "../shared";

/** Strict, because the name becomes part of a shell script. */
const SNAPSHOT = /^\w[\w.-]*\.db$/;

/** The objects of `--restore`. Throws `UserError`. */
export function restoreObjects(spec: EtcdSpec, snapshot: string): KubeObject[] {
  if (!SNAPSHOT.test(snapshot))
    throw new UserError(
      `--restore ${JSON.stringify(snapshot)}: must be the name of a snapshot, without a directory. Use a name such as ${spec.name}-20260101T030000Z.db`,
    );
  if (!spec.backup)
    throw new UserError(
      `--restore needs ${keyName("backup")}, which says where the snapshots are. Add it to the stack file`,
    );
  return renderRestoreByHand(spec, { snapshot, id: randomBytes(4).toString("hex") });
}

/** The objects for `--stopped`. A GitOps tool that corrects drift would undo `kubectl scale`. */
export function withoutMembers(objects: KubeObject[], { workload }: EtcdSpec): KubeObject[] {
  return objects.map((object) =>
    object.kind === workload.kind ? { ...object, spec: { ...(object.spec as object), replicas: 0 } } : object,
  );
}
