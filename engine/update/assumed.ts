import { type EtcdSpec, memberName, ownIssuerOf } from "../../config";
import {
  finalStage,
  type KubeObject,
  offlinePodDefaults,
  renderCertificates,
  renderIssuer,
  renderTrustBundle,
  renderWorkload,
  TEMPLATE_HASH,
  trustRevision,
} from "../../manifests";
import type { State } from "../action";
import { Cluster } from "../cluster";
import type { EtcdPort, KubePort, KubePorts, LivePod, LiveWorkload } from "../ports";
import { runningRelease } from "../restarts";

/** The workload as it is after an update to this spec, without an owner. `bundle` is the trust bundle (PEM), if known. */
export function finalWorkload(spec: EtcdSpec, bundle: string | undefined): KubeObject {
  const revision = spec.tls && bundle !== undefined ? { trustRevision: trustRevision(bundle) } : {};
  const template = { stage: finalStage(spec), ...revision, defaults: offlinePodDefaults(spec) };
  return renderWorkload(spec, template, { intermediate: true });
}

/** The objects for `tls.issuer`, plus the Certificates. */
export function certManagerObjects(spec: EtcdSpec): KubeObject[] {
  return [...renderIssuer(ownIssuerOf(spec)), ...renderCertificates(spec)];
}

/** Leaves `migrate` out, because the progress of a migration can only be read from the live cluster. */
export function assumedSpec({ migrate: _, ...spec }: EtcdSpec): EtcdSpec {
  return spec;
}

/**
 * The state that a GitOps plan assumes, since it has no access to the cluster: every member is healthy and runs
 * `object`, the workload rendered from the `from` spec. The first member is the leader.
 */
export function assumedState(from: EtcdSpec, to: EtcdSpec, object: KubeObject, bundle: string | undefined): State {
  const { template } = object.spec as { template: { metadata: { annotations: Record<string, string> } } };
  const templateAnnotations = template.metadata.annotations;
  const revision = templateAnnotations[TEMPLATE_HASH]!;
  const workload: LiveWorkload = {
    kind: from.workload.kind,
    uid: "",
    generation: 1,
    observedGeneration: 1,
    replicas: from.replicas,
    updateRevision: revision,
    annotations: object.metadata.annotations ?? {},
    templateAnnotations,
    object,
  };
  const pods = Array.from({ length: from.replicas }, (_, ordinal): LivePod => {
    const name = memberName(from, ordinal);
    return {
      name,
      uid: name,
      ordinal,
      revision,
      createdAt: 0,
      ready: true,
      terminating: false,
      annotations: templateAnnotations,
    };
  });
  const data = bundle === undefined ? undefined : renderTrustBundle(from, bundle).data;
  const cluster = new Cluster(
    assumedPorts(data as Record<string, string>),
    runningRelease(workload, to, from),
    from.tls,
  );
  const size = { members: from.replicas, pods: from.replicas };
  return {
    observation: { cluster, workload, size, pods, leader: pods[0]!.name, ...(from.tls && { liveTls: from.tls }) },
    bundle: bundle === undefined ? undefined : { pem: bundle },
  };
}

/** Stub ports for planning. They serve only the trust bundle; Secrets and other objects appear not to exist. */
function assumedPorts(trustBundle: Record<string, string> | undefined): KubePorts {
  const kube: Partial<KubePort> = {
    configMapData: async () => trustBundle,
    secretMaterial: async () => undefined,
    get: async () => undefined,
    list: async () => [],
  };
  const now = () => Date.now();
  return {
    kube: kube as KubePort,
    etcd: {} as EtcdPort,
    clock: { now, machine: now, monotonic: () => performance.now(), sleep: async () => {} },
    report: { step: () => {} },
  };
}
