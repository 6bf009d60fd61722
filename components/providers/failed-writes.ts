import { same } from "../../config";
import { expected, tolerate } from "../../engine/ports";
import { fullName, type KubeObject } from "../../manifests";
import { type AlteredObject, differencesByName } from "../state/altered";
import { isReadOnlyPreview } from "./account";
import type { CommonInputs } from "./base";
import type { ProviderPorts } from "./ports";
import type { Session } from "./session";

/**
 * The IDs of the writes to these objects that Pulumi must repeat; undefined if there are none. The state does not tell
 * a program that a write has failed, so a dry run shows whether admission explains the object in the state.
 */
export async function findFailedWrites(
  ports: ProviderPorts,
  objects: KubeObject[],
  news: CommonInputs,
  session: Session,
): Promise<string[] | undefined> {
  const names = objects.map(fullName);
  const altered = (news.recorded?.altered ?? []).filter(({ sent }) => names.includes(fullName(sent)));
  const namespace = objects.find(({ metadata }) => metadata.namespace)?.metadata.namespace;
  if (altered.length === 0 || (await isReadOnlyPreview(ports, news, namespace!, session))) return undefined;
  const failed = await Promise.all(altered.map(async (each) => ((await hasFailed(ports, each)) ? [each.id] : [])));
  return failed.flat().length > 0 ? failed.flat() : undefined;
}

async function hasFailed({ kube }: ProviderPorts, { sent, uid, differences: found }: AlteredObject): Promise<boolean> {
  const { apiVersion, kind, metadata } = sent;
  const live = await kube.get(apiVersion, kind, metadata.namespace, metadata.name).catch(tolerate("forbidden"));
  // Another Kubernetes cluster of this stack may have an object with the same name.
  if (!live || (live.metadata as { uid?: string }).uid !== uid) return false;
  try {
    const ofAdmission = differencesByName(sent, await kube.apply(sent, { dryRun: true }));
    return !found.every((each) => ofAdmission.some((other) => same(each, other)));
  } catch (error) {
    // If the API server still rejects the write, Pulumi must send it again and report that.
    return expected(error, "invalid", "forbidden", "conflict", "other").rejection?.rule !== "no-dry-run";
  }
}
