import { type EtcdSpec, revocationsName, trustBundleName } from "../../config";
import { annotated, NOT_PRUNED } from "../../construct/appliers";
import { isBootstrap, type Lock, scaledWorkload, workloadOf } from "../../construct/lock";
import { access, overriding, readReplacement } from "../../engine/driver";
import type { ApplyOptions, KubePort } from "../../engine/ports";
import {
  type Bootstrap,
  CLIENT_STAGE,
  closedMembers,
  FIELD_MANAGER,
  type KubeObject,
  OWNER,
  renderCertificateNamed,
} from "../../manifests";
import { isNeeded } from "./permissions";
import type { UpdateRecord } from "./record";

/** The engine requires an owner. It is not written to the YAML, so that no Pulumi stack offers to adopt the cluster. */
export const GITOPS = "gitops";

export interface LockedObjects {
  readonly lock: Lock;
  readonly record: UpdateRecord;
  put(objects: KubeObject[], change: string): Promise<void>;
  restore(certificate: KubeObject, change: string): Promise<void>;
  note(change: Partial<UpdateRecord>): Promise<void>;
}

/**
 * The engine's Kubernetes port. Writes to objects in the user's YAML go to the lock file instead of the cluster, so the
 * command needs no permission to write the workload.
 */
export function gitOpsPort(kube: KubePort, spec: EtcdSpec, locked: LockedObjects): KubePort {
  const patchWorkload = async (patch: KubeObject, options: ApplyOptions): Promise<unknown> => {
    const { replicas } = (patch.spec ?? {}) as { replicas?: number };
    if (replicas !== undefined) return locked.put([scaledWorkload(locked.lock, replicas)], scaleText(replicas));
    // The workload's own annotations override the record, so a replacement that is there must end there.
    const live = await kube.workload(spec);
    if (live && readReplacement(live).replacing) return kube.apply(patch, options);
    return locked.note({ annotations: patch.metadata.annotations });
  };

  const port = overriding(kube, {
    async apply(object, options = {}) {
      if ((options.fieldManager ?? FIELD_MANAGER) !== FIELD_MANAGER || object.kind === "Pod") {
        // Other field managers write single fields that are not in the YAML, which no pipeline reverts.
        if (object.kind !== spec.workload.kind || object.metadata.name !== spec.name)
          return kube.apply(object, options);
        if (!options.dryRun) await patchWorkload(object, options);
        return object;
      }
      const change = changeOf(object, spec);
      if (change === undefined) return kube.apply(annotated<KubeObject>(object, NOT_PRUNED), options);
      if (!options.dryRun)
        await (object.kind === "Certificate" ? locked.restore(object, change) : locked.put([object], change));
      return object;
    },

    create: (object) => kube.create(annotated(object, NOT_PRUNED)),

    // The engine rearranges field managers only for Pulumi's applies.
    setManagers: async () => {},

    async workload(place) {
      const live = await kube.workload(place);
      const annotations = { [OWNER]: GITOPS, ...locked.record.annotations, ...live?.annotations };
      return live && { ...live, annotations, declared: workloadOf(locked.lock) };
    },

    missingPermissions: (permissions) =>
      kube.missingPermissions(permissions.filter((permission) => isNeeded(permission, spec, locked.record.finished))),
  });
  return access.labellingPort(port, spec);
}

function bootstrapText(data: Bootstrap): string {
  if (closedMembers(data)) return "close the bootstrap settings";
  return data.ETCD_INITIAL_CLUSTER_STATE === "new" ? "let the members form a cluster" : "let a new member join";
}

function scaleText(replicas: number): string {
  return replicas === 0 ? "stop the members" : `run ${replicas === 1 ? "1 member" : `${replicas} members`}`;
}

/** What a write changes, for a commit message. Undefined for the engine's own objects, such as Jobs and test certificates. */
function changeOf(object: KubeObject, spec: EtcdSpec): string | undefined {
  const { kind, metadata } = object;
  if (kind === spec.workload.kind) {
    const { template } = object.spec as { template: KubeObject };
    const isBridge = template.metadata.annotations?.[CLIENT_STAGE] === "bridge";
    return `update the ${kind}${isBridge ? ", whose members accept both TLS and plaintext" : ""}`;
  }
  if (isBootstrap(object, spec)) return bootstrapText(object.data as Bootstrap);
  if (kind === "ConfigMap" && metadata.name === trustBundleName(spec)) return "update the trust bundle";
  if (kind === "ConfigMap" && metadata.name === revocationsName(spec)) return "update the revocation list";
  const isOwn = kind === "Certificate" && renderCertificateNamed(spec, metadata.name) !== undefined;
  return isOwn ? `restore the Certificate ${metadata.name}` : undefined;
}
