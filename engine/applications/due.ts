import { certificateOf, heldSecretName, type LeafAlias } from "../../config";
import { holdsServer } from "../../manifests";
import type { KubeCluster, KubeObservation } from "../cluster";
import { anchorsOf, certificatesBeyond, chainsTo } from "../x509";
import { type Files, isStampOf, outdatedPods, readFiles, stampOf } from "./loaded";
import {
  type Application,
  type ApplicationPod,
  createdAt,
  notRolledOut,
  readsOurFiles,
  whyNotRolling,
} from "./workloads";

/** What the update does to the CAs that applications depend on. */
export interface CaChanges {
  /** The final set of CAs (PEM). */
  finalCas: string;
  /** Whether members move to a server certificate from a different CA, or clients to a renewed certificate of that CA. */
  changesCa: boolean;
  /** Whether members stop trusting some CA. */
  drops: boolean;
  /** The clients whose old certificates members are about to refuse. */
  revokes?: LeafAlias[];
  /** When the CA rotation began, if it is being reverted. Processes older than that already have the right files. */
  revertsSince?: number | undefined;
}

/** `isReissued` is for previews only, and says that the spec's Secret has yet to get its new server certificate. */
export async function readCaChanges(
  { cluster, liveTls }: KubeObservation,
  { bundle, finalCas }: { bundle: string; finalCas: string },
  isReissued = false,
): Promise<CaChanges> {
  const { spec } = cluster;
  const [served = "", coming = ""] = await Promise.all(
    [liveTls ?? spec.tls, spec.tls].map(
      async (tls) => (await cluster.secret(certificateOf(tls, "server")!.secretName))?.certificate,
    ),
  );
  const staying = isReissued ? finalCas : anchorsOf(coming, finalCas).join("");
  const changesCa = certificatesBeyond(anchorsOf(served, bundle).join(""), staying).length > 0;
  const reverts = holdsServer(spec, liveTls) && !changesCa && chainsTo(served, finalCas);
  const held = reverts ? await cluster.get("v1", "Secret", heldSecretName(spec)) : undefined;
  const drops = certificatesBeyond(bundle, finalCas).length > 0;
  return { finalCas, changesCa, drops, revertsSince: held && createdAt(held) };
}

/** A workload with pods that need new files. */
export interface Restart {
  application: Application;
  files: Files;
  /** Whether some of its pods would lose access in this update without a restart. */
  isVital: boolean;
  /** Why its rollout was unfinished before this update, or cannot happen. Blocks an update only if `isVital` is set. */
  stuck: string | undefined;
  /** Whether an earlier update has already triggered this restart. */
  isBegun: boolean;
}

/** `getsNewFiles` is for previews only, and says that the update will change the application's files. */
export async function findRestart(
  cluster: KubeCluster,
  application: Application,
  caChanges: CaChanges,
  getsNewFiles = false,
): Promise<Restart | undefined> {
  if (!readsOurFiles(application)) return undefined;
  const { spec } = cluster;
  const files = await readFiles(cluster, application, caChanges.finalCas);
  const outdated = getsNewFiles ? application.pods : outdatedPods(spec, application.pods, files, caChanges.changesCa);
  const stamp = stampOf(spec, application.object.spec.template.metadata?.annotations);
  const isBegun = !getsNewFiles && isStampOf(stamp, files);
  const stuck = whyNotRolling(application) ?? notRolledOut(application);
  // With the Recreate strategy, or a single-pod StatefulSet, no old pod is left while the new ones fail.
  const isAwaited = caChanges.changesCa && isBegun && notRolledOut(application) !== undefined;
  if (outdated.length === 0 && !isAwaited) return undefined;
  const isAtRisk = endangered(application, outdated, caChanges).length > 0;
  // A pause locks nobody out. It gives time to restart a workload by hand, or to deploy a fix waiting on this update.
  const isLeftToPeople = whyNotRolling(application) !== undefined || (isBegun && stuck !== undefined);
  const isVital = spec.tls?.pauseCAChange ? isAtRisk && !isLeftToPeople : isAtRisk || isAwaited;
  return { application, files, stuck, isBegun, isVital };
}

/** The outdated pods that may lose access. */
export function endangered(
  { leaves }: Application,
  outdated: ApplicationPod[],
  { changesCa, drops, revertsSince = 0, revokes = [] }: CaChanges,
): ApplicationPod[] {
  if (leaves.some(({ alias }) => revokes.includes(alias))) return outdated;
  if (!changesCa && !drops) return [];
  return outdated.filter(({ starts }) => starts.length === 0 || !(Math.max(...starts) <= revertsSince));
}

/** Whether the update performs the restart. Otherwise it only warns. */
export function isActedOn({ application, isVital, isBegun, stuck }: Restart): boolean {
  return isVital || !((isBegun && stuck) || whyNotRolling(application));
}
