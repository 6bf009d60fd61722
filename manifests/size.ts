import { type CodedProblem, codedProblem, jsonSize, sizeText } from "../config";
import { objectKey } from "./object-names";
import type { KubeObject } from "./types";

/** What Kubernetes stores at most in the annotations of an object, and in the data of a ConfigMap or Secret. */
const ANNOTATIONS_SIZE = 256 * 1024;
export const DATA_SIZE = 1024 * 1024;

/** etcd takes 1.5 MiB by default, and the API server adds a list of all fields, which may be longer than they are. */
const SPEC_SIZE = 512 * 1024;

/** For the annotations that controllers and the lock file add. */
const SPARE = 2048;

/** Where `kubectl apply` and Argo CD keep a copy of an object, unless they apply on the server's side. */
export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** The config key that makes an object large, and how to make it smaller. */
export interface SizeCause {
  key: string;
  fix: string;
}

/** Why Kubernetes would not store the object. `copying`: the workload, if the user's pipeline writes `LAST_APPLIED`. */
export function sizeProblems(object: KubeObject, { key, fix }: SizeCause, copying?: KubeObject): CodedProblem[] {
  const { metadata, spec = {}, data = {}, binaryData = {} } = object;
  const { template, secretTemplate } = spec as { template?: KubeObject; secretTemplate?: KubeObject["metadata"] };
  const annotations = [metadata, template?.metadata, secretTemplate].map((each) => textSize(each?.annotations) + SPARE);
  const parts: [part: string, size: number, limit: number, fix: string][] = [
    ["data", textSize(data) + (textSize(binaryData) * 3) / 4, DATA_SIZE, fix],
    ["annotations", Math.max(...annotations), ANNOTATIONS_SIZE, fix],
    ["fields", jsonSize(spec), SPEC_SIZE, fix],
  ];
  if (copying) {
    const part = "annotations, where your pipeline keeps a copy of it";
    parts.push([part, annotations[0]! + copySize(object), ANNOTATIONS_SIZE, `${fix}. Or ${serverSide(copying)}`]);
  }
  const found = parts.find(([, size, limit]) => size > limit);
  if (!found) return [];
  const rule = `${objectKey(object)} would have ${sizeText(found[1])} of ${found[0]}, but the limit is ${sizeText(found[2])}`;
  return [codedProblem("ETCD_TOO_LARGE", key, undefined, rule, found[3])];
}

function textSize(map: unknown = {}): number {
  return Buffer.byteLength(
    Object.entries(map as object)
      .flat()
      .join(""),
  );
}

/** Go writes each of these characters as six. */
function copySize(object: KubeObject): number {
  return Buffer.byteLength(JSON.stringify(object).replace(/[<>&]/g, "\\u0000"));
}

function serverSide({ kind, metadata }: KubeObject): string {
  const removal = `kubectl -n ${metadata.namespace} annotate ${kind.toLowerCase()} ${metadata.name} ${LAST_APPLIED}-`;
  return `switch the pipeline to \`kubectl apply --server-side --force-conflicts\` (Argo CD: ServerSideApply=true), run it once, and then run \`${removal}\``;
}
