import type { core } from "@pulumi/kubernetes/types/input";
import {
  CLIENT_PORT,
  httpPorts,
  METRICS_PORT,
  METRICS_TLS_PORT,
  PEER_PORT,
  type PodSpec,
  podMetadata,
} from "../config";
import { templateAnnotations } from "./annotations";
import { bootstrapEnv } from "./bootstrap";
import { flags, servesMetricsOverTls } from "./flags";
import { labels, memberSelector } from "./labels";
import { podPlace } from "./place";
import { defaultsAnnotations, lifecycle } from "./pod-defaults";
import { probes } from "./probes";
import { CONTAINER_SECURITY, podSecurity } from "./security";
import { sorted } from "./sorted";
import type { MemberSpec, MemberTemplate } from "./types";
import { volumeMounts, volumes } from "./volumes";

/** Name of the port with metrics over TLS. */
export const METRICS_TLS = "metrics-tls";

/** Port name for `settings.httpPort`. A service mesh would treat a name that starts with `http` as plaintext. */
export const CLIENT_HTTP = "client-http";

const ETCD = "/usr/local/bin/etcd";

/** Open watches take a few seconds to close, and etcd may still have to transfer leadership. */
const TERMINATION_SECONDS = 60;

/** The template of a member's pod. All differences between two stages are in it. */
export function podTemplate(unsorted: MemberSpec, template: MemberTemplate) {
  const { pod = {}, resources } = sorted({ pod: unsorted.pod, resources: unsorted.resources });
  const spec = { ...unsorted, pod, resources };
  const added = sorted(podMetadata(spec));
  return {
    metadata: {
      labels: { ...added.labels, ...labels(spec, "member") },
      annotations: {
        ...defaultsAnnotations(template.defaults),
        ...added.annotations,
        ...templateAnnotations(spec, template),
      },
    },
    spec: {
      ...pod.spec,
      automountServiceAccountToken: pod.automountServiceAccountToken ?? false,
      // A Service named etcd would set the variable ETCD_PORT, which etcd would read as a flag.
      enableServiceLinks: false,
      terminationGracePeriodSeconds: TERMINATION_SECONDS,
      securityContext: podSecurity(spec.pod),
      affinity: { podAntiAffinity: apart(spec), ...pod.affinity },
      containers: [container(spec, template), ...containersOf(pod.sidecars)],
      volumes: allVolumes(spec, template),
      ...placement(spec),
      ...(template.defaults?.awaitsAddress && !pod.initContainers?.length && { initContainers: [awaitAddress(spec)] }),
    },
  } satisfies core.v1.PodTemplateSpec;
}

/** The config was validated, and the API server checks the rest. */
const containersOf = (containers: PodSpec["sidecars"] = []) => containers as unknown as core.v1.Container[];

function allVolumes(spec: MemberSpec, template: MemberTemplate): core.v1.Volume[] | undefined {
  const all = [...(volumes(spec, template) ?? []), ...((spec.pod?.volumes ?? []) as unknown as core.v1.Volume[])];
  return all.length > 0 ? all : undefined;
}

/** Fields that exist only if the user sets them. */
function placement(spec: MemberSpec) {
  const { nodeSelector, tolerations, priorityClassName, imagePullSecrets, serviceAccountName, ...pod } = spec.pod ?? {};
  const constraints = pod.topologySpreadConstraints?.map((constraint) => ({
    labelSelector: { matchLabels: memberSelector(spec) },
    ...constraint,
  }));
  return {
    ...{ nodeSelector, tolerations, priorityClassName, imagePullSecrets, serviceAccountName },
    topologySpreadConstraints: constraints as core.v1.TopologySpreadConstraint[] | undefined,
    initContainers: pod.initContainers && containersOf(pod.initContainers),
  } as Partial<core.v1.PodSpec>;
}

/** Prefers a separate node for each member. */
function apart(spec: MemberSpec) {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: memberSelector(spec) } };
  return {
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term }],
  } satisfies core.v1.PodAntiAffinity;
}

function container(spec: MemberSpec, template: MemberTemplate) {
  return {
    name: "etcd",
    image: spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    command: [ETCD],
    args: flags(spec, template.stage, podPlace(spec)),
    // Puts etcd's last log lines into the pod's status, so that an update can show why etcd exited.
    terminationMessagePolicy: "FallbackToLogsOnError",
    env: [podName(), ...bootstrapEnv(spec), ...spec.extraEnv],
    ports: [
      ...[port("client", CLIENT_PORT), port("peer", PEER_PORT), port("metrics", METRICS_PORT)],
      ...(servesMetricsOverTls(spec, template.stage) ? [port(METRICS_TLS, METRICS_TLS_PORT)] : []),
      ...httpPorts(spec).map((number) => port(CLIENT_HTTP, number)),
    ],
    resources: resources(spec),
    securityContext: CONTAINER_SECURITY,
    volumeMounts: volumeMounts(spec, template),
    ...probes(spec),
    lifecycle: lifecycle(spec, template.defaults),
  } satisfies core.v1.Container;
}

/**
 * The kubelet reports the address of a pod only after it has started the first container. If that is etcd, its peers resolve
 * the address too early when they verify its certificate, and reject it for as long as DNS caches the miss. Any init
 * container avoids this.
 */
function awaitAddress(spec: MemberSpec): core.v1.Container {
  return {
    name: "etcd-await-address",
    image: spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    command: [ETCD, "--version"],
    // The same resources as etcd, so that the pod's QoS class and quota usage do not change.
    resources: resources(spec),
    securityContext: CONTAINER_SECURITY,
  };
}

function resources({ resources: { requests, limits } }: MemberSpec) {
  const unlessEmpty = (amounts: Record<string, string>) => (Object.keys(amounts).length > 0 ? amounts : undefined);
  return { requests: unlessEmpty(requests), limits: unlessEmpty(limits) };
}

export function podName() {
  return { name: "POD_NAME", valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: "metadata.name" } } };
}

function port(name: string, containerPort: number) {
  return { name, containerPort, protocol: "TCP" };
}
