import type { KubeObject } from "../../../manifests";
import { frozen } from "./frozen";
import type { World } from "./world";

/* Owner references of Secrets, and Kubernetes' garbage collector. */

/** Server-side apply merges the list by uid, so cert-manager's own reference stays. */
export function addOwners({ certManager: { secrets } }: World, { metadata }: KubeObject): void {
  const secret = secrets.get(metadata.name)!;
  const own = (secret.object.metadata.ownerReferences ?? []).filter(({ kind }) => kind === "Certificate");
  const ownerReferences = [...own, ...metadata.ownerReferences];
  const object = frozen({ ...secret.object, metadata: { ...secret.object.metadata, ownerReferences } });
  secrets.set(metadata.name, { ...secret, object });
}

/** The Secrets whose owners are all gone. */
export function garbage({ certManager, configMaps, workload }: World): string[] {
  const exists = ({ kind, name, uid }): boolean => {
    if (kind === "Certificate") return certManager.certificates.has(name);
    return uid === (kind === "ConfigMap" ? configMaps.get(name)?.metadata.uid : workload?.live().uid);
  };
  return [...certManager.secrets].flatMap(([name, { object }]) => {
    const owners = object.metadata.ownerReferences ?? [];
    return owners.length > 0 && !owners.some(exists) ? [name] : [];
  });
}
