import { type EtcdSpec, ownIssuerOf, revocationsName, same, trustBundleName } from "../../config";
import { isBootstrap } from "../../construct/lock";
import { networkObjects, outputsOf } from "../../construct/objects";
import type { Applier } from "../../engine/driver";
import {
  COMPONENT,
  type KubeObject,
  objectKey,
  renderBackup,
  renderBackupClaim,
  renderCertificates,
  renderDisruptionBudget,
  renderIssuer,
  renderMonitoring,
} from "../../manifests";
import { awaitBinding, neededBinding } from "./backup-volume";
import { asLocked, type Pipeline } from "./pipeline";
import { retainedClaim, retainedUid } from "./retained-claim";

/* The objects that the engine does not write itself, in the order in which a Pulumi program declares them. */

export function applierOf(spec: EtcdSpec, pipeline: Pipeline): Applier {
  return {
    get state() {
      return pipeline.record;
    },
    get hasApplied() {
      return pipeline.applies > 0;
    },
    note: (change) => pipeline.note(change),
    async applySupporting() {
      const uid = await retainedUid(pipeline.cluster, pipeline.objects);
      if (uid !== pipeline.record.retainedClaim) await pipeline.note({ retainedClaim: uid });
      const binding = await neededBinding(pipeline.cluster, pipeline.objects);
      await pipeline.put([...supportingObjects(spec), ...binding], "update the objects that the members need");
    },
    applyCertificates: () => pipeline.put(renderCertificates(spec), "update the Certificates"),
    async applyFinal(workload) {
      await awaitBinding(pipeline.cluster, pipeline.objects);
      await pipeline.finish(finalObjects(spec, pipeline.objects, workload), outputsOf(spec));
    },
  };
}

function supportingObjects(spec: EtcdSpec): KubeObject[] {
  const issuer = renderIssuer(ownIssuerOf(spec));
  return [...networkObjects(spec), renderDisruptionBudget(spec), ...renderBackupClaim(spec), ...issuer];
}

/** All objects after an update. Monitoring and backups connect to the members, so they change only at the end. */
function finalObjects(spec: EtcdSpec, current: KubeObject[], workload?: KubeObject): KubeObject[] {
  const supporting = supportingObjects(spec);
  const isKept = (object: KubeObject): boolean => {
    const { kind, metadata } = object;
    if (metadata.labels?.[COMPONENT] === "issuer")
      return spec.tls?.pauseCAChange === true && !supporting.some((each) => objectKey(each) === objectKey(object));
    if (kind === "ConfigMap" && metadata.name === revocationsName(spec)) return true;
    const isBundle = kind === "ConfigMap" && metadata.name === trustBundleName(spec);
    return object === retainedClaim(spec, current) || isBootstrap(object, spec) || (isBundle && spec.tls !== undefined);
  };
  return [
    ...supporting,
    ...current.filter(isKept),
    ...renderCertificates(spec),
    workload ?? current.find(({ kind }) => kind === spec.workload.kind)!,
    ...renderMonitoring(spec),
    ...renderBackup(spec),
  ];
}

/** The part of the plan with the changes to these objects; empty if there are none. */
export function objectLines(spec: EtcdSpec, current: KubeObject[]): string[] {
  const final = asLocked(finalObjects(spec, current), current);
  const among = (objects: KubeObject[], object: KubeObject): KubeObject | undefined =>
    objects.find((each) => objectKey(each) === objectKey(object));
  const changes = {
    add: final.filter((each) => !among(current, each)),
    change: final.filter((each) => !same(among(current, each) ?? each, each)),
    remove: current.filter((each) => !among(final, each)),
  };
  const lines = Object.entries(changes).flatMap(([verb, objects]) =>
    objects.length > 0 ? [`  ${verb} ${objects.map(objectKey).join(", ")}`] : [],
  );
  if (lines.length === 0) return [];
  const claim = retainedClaim(spec, current);
  return [
    "Objects:",
    ...lines,
    ...(claim ? [`  keep ${objectKey(claim)} with its snapshots, until you delete it`] : []),
  ];
}
