import { chosenFlags, type EtcdSpec, JWT_KEY } from "../../config";
import { createdAt, type PodSpec, readPods } from "../applications";
import { hasKubernetes, type KubeObservation, type Observation } from "../cluster";
import type { ManagedFields } from "../ports";

const FLAG = "auth-token";

/** `changing` means that newly started members sign tokens differently from some that are still running. */
export type Signing = "simple" | "jwt" | "changing";

export function signingOf(spec: EtcdSpec): Signing {
  return signerOf(spec) === undefined ? "simple" : "jwt";
}

/** Compares both the previous spec and the live template: the state may be lost, or the template may already be set. */
export async function readSigning(observation: Observation, spec: EtcdSpec, previous = spec): Promise<Signing> {
  const wanted = signerOf(spec);
  if (signerOf(previous) !== wanted) return "changing";
  if (!hasKubernetes(observation) || !observation.workload) return signingOf(spec);
  const { template } = observation.workload.object.spec as { template: { spec: PodSpec } };
  return signerIn(template.spec) !== wanted || (await hasNewerKey(observation, spec)) ? "changing" : signingOf(spec);
}

function signerOf(spec: EtcdSpec): string | undefined {
  return signer(chosenFlags(spec)[FLAG], spec.auth?.jwt?.secretName, spec.auth?.jwt?.key);
}

function signerIn({ containers = [], volumes = [] }: PodSpec): string | undefined {
  const { args = [], volumeMounts = [] } = containers.find(({ name }) => name === "etcd") ?? {};
  const prefix = `--${FLAG}=`;
  const options = args.find((arg) => arg.startsWith(prefix))?.slice(prefix.length);
  const mount = volumeMounts.find(({ mountPath }) => mountPath === JWT_KEY.folder);
  const secret = volumes.find(({ name }) => name === mount?.name)?.secret;
  return signer(options, secret?.secretName, secret?.items?.[0]?.key);
}

/** The settings that determine whether a member accepts a JWT; undefined for simple tokens. The TTL is in the token. */
function signer(options = "", secretName?: string, key?: string): string | undefined {
  const [type, ...settings] = options.split(",");
  if (type !== "jwt") return undefined;
  return [...settings.filter((each) => !each.startsWith("ttl=")).sort(), secretName, key].join();
}

/** Members read the key only when they start. */
async function hasNewerKey({ cluster, pods }: KubeObservation, { auth }: EtcdSpec): Promise<boolean> {
  if (!auth?.jwt) return false;
  const { secretName, key } = auth.jwt;
  const [secret, all] = await Promise.all([cluster.get("v1", "Secret", secretName), readPods(cluster)]);
  const { managedFields = [] } = (secret?.metadata ?? {}) as { managedFields?: (ManagedFields & { time?: string })[] };
  const writes = managedFields.flatMap(({ fieldsV1, time }) => (fieldsV1["f:data"]?.[`f:${key}`] && time) || []);
  const members = all.filter(({ metadata }) => pods.some(({ name }) => name === metadata.name));
  return members.some((pod) => writes.some((time) => Date.parse(time) > createdAt(pod)));
}
