import { certificateOf, heldSecretName } from "../../config";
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
  /** The CAs that stay, PEM. */
  settled: string;
  /** Whether members go on to a server certificate of another CA, or clients to another certificate of the same CA. */
  changesCa: boolean;
  /** Whether members stop trusting some CA. */
  drops: boolean;
  /** If a change of the CA is reverted: when it began. Processes that are older have the files of the CA that stays. */
  revertsSince?: number | undefined;
}

/** `isReissued`: only in a preview, whether the Secret of the spec is yet to get its server certificate. */
export async function readCaChanges(
  { cluster, liveTls }: KubeObservation,
  { bundle, settled }: { bundle: string; settled: string },
  isReissued = false,
): Promise<CaChanges> {
  const { spec } = cluster;
  const [served = "", coming = ""] = await Promise.all(
    [liveTls ?? spec.tls, spec.tls].map(
      async (tls) => (await cluster.secret(certificateOf(tls, "server")!.secretName))?.certificate,
    ),
  );
  const staying = isReissued ? settled : anchorsOf(coming, settled).join("");
  const changesCa = certificatesBeyond(anchorsOf(served, bundle).join(""), staying).length > 0;
  const reverts = holdsServer(spec, liveTls) && !changesCa && chainsTo(served, settled);
  const held = reverts ? await cluster.get("v1", "Secret", heldSecretName(spec)) : undefined;
  const drops = certificatesBeyond(bundle, settled).length > 0;
  return { settled, changesCa, drops, revertsSince: held && createdAt(held) };
}

/** A workload with pods that need new files. */
export interface Restart {
  application: Application;
  files: Files;
  /** Whether some of them would lose their access in this update. */
  isVital: boolean;
  /** Why it was not rolled out before this update, or cannot be. Unless the restart is vital, that stops no update. */
  stuck: string | undefined;
  /** Whether an earlier update has asked its controller already. */
  isBegun: boolean;
}

/** `getsNewFiles`: only in a preview, whether the update will have changed its files. */
export async function findRestart(
  cluster: KubeCluster,
  application: Application,
  caChanges: CaChanges,
  getsNewFiles = false,
): Promise<Restart | undefined> {
  if (!readsOurFiles(application)) return undefined;
  const { spec } = cluster;
  const files = await readFiles(cluster, application, caChanges.settled);
  const outdated = getsNewFiles ? application.pods : outdatedPods(spec, application.pods, files, caChanges.changesCa);
  const stamp = stampOf(spec, application.object.spec.template.metadata?.annotations);
  const isBegun = !getsNewFiles && isStampOf(stamp, files);
  const stuck = whyNotRolling(application) ?? notRolledOut(application);
  // With the strategy Recreate, or a single pod of a StatefulSet, no old pod is left while the new ones fail.
  const isAwaited = caChanges.changesCa && isBegun && notRolledOut(application) !== undefined;
  if (outdated.length === 0 && !isAwaited) return undefined;
  const isAtRisk = endangered(outdated, caChanges).length > 0;
  // A pause cuts nobody off. It is the time to restart a workload by hand, or to bring it a fix that waits for this update.
  const isLeftToPeople = whyNotRolling(application) !== undefined || (isBegun && stuck !== undefined);
  const isVital = spec.tls?.pauseCAChange ? isAtRisk && !isLeftToPeople : isAtRisk || isAwaited;
  return { application, files, stuck, isBegun, isVital };
}

/** Those of the outdated pods that may lose their access. */
export function endangered(
  outdated: ApplicationPod[],
  { changesCa, drops, revertsSince = 0 }: CaChanges,
): ApplicationPod[] {
  if (!changesCa && !drops) return [];
  return outdated.filter(({ starts }) => starts.length === 0 || !(Math.max(...starts) <= revertsSince));
}

/** Whether the update acts on it. Otherwise it only warns. */
export function isActedOn({ application, isVital, isBegun, stuck }: Restart): boolean {
  return isVital || !((isBegun && stuck) || whyNotRolling(application));
}
