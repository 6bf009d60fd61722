import type { Scheme } from "../../writer/config";
import { eventually } from "../eventually";
import type { Scenario } from "../scenario";

/** Name of a StatefulSet that somebody has written by hand, and of its Service. */
export const OLD = "legacy";

/** From now on, clients use these members. */
export function useMembers(scenario: Scenario, members: Scenario["members"]): void {
  scenario.members.splice(0, scenario.members.length, ...members);
}

export function oldMembers({ namespace, environment: { clusterDomain } }: Scenario): Scenario["members"] {
  return [0, 1, 2].map((ordinal) => {
    const name = `${OLD}-${ordinal}`;
    return { name, address: `${name}.${OLD}.${namespace}.svc.${clusterDomain}:2379` };
  });
}

const CERTIFICATES = "/etc/etcd/tls";

/** The flags of members that demand certificates from everybody. */
const SECURE = Object.fromEntries(
  ["", "peer-"].flatMap((plane) => [
    [`${plane}cert-file`, `${CERTIFICATES}/tls.crt`],
    [`${plane}key-file`, `${CERTIFICATES}/tls.key`],
    [`${plane}trusted-ca-file`, `${CERTIFICATES}/ca.crt`],
    [`${plane}client-cert-auth`, "true"],
  ]),
);

/** One certificate for all members, of the scenario's issuer. */
async function issueOld({ kube, namespace, environment, issuerName }: Scenario): Promise<void> {
  await kube.apply({
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: { name: OLD, namespace },
    spec: {
      secretName: OLD,
      dnsNames: [`*.${OLD}.${namespace}.svc.${environment.clusterDomain}`],
      usages: ["digital signature", "key encipherment", "server auth", "client auth"],
      issuerRef: { kind: "Issuer", name: issuerName },
    },
  });
}

/** Three members, as guides show them. */
export async function startOld(scenario: Scenario, scheme: Scheme = "http"): Promise<void> {
  const { kube, namespace, environment } = scenario;
  const isSecure = scheme === "https";
  if (isSecure) {
    await issueOld(scenario);
    scenario.previousClient = OLD;
  }
  const labels = { app: OLD };
  const metadata = { name: OLD, namespace, labels };
  const host = (pod: string) => `${pod}.${OLD}.${namespace}.svc.${environment.clusterDomain}`;
  const cluster = [0, 1, 2].map((ordinal) => `${OLD}-${ordinal}=${scheme}://${host(`${OLD}-${ordinal}`)}:2380`);
  const flags = {
    name: "$(POD_NAME)",
    "data-dir": "/var/run/etcd/default.etcd",
    "listen-peer-urls": `${scheme}://0.0.0.0:2380`,
    "listen-client-urls": `${scheme}://0.0.0.0:2379`,
    "initial-advertise-peer-urls": `${scheme}://${host("$(POD_NAME)")}:2380`,
    "advertise-client-urls": `${scheme}://${host("$(POD_NAME)")}:2379`,
    "initial-cluster": cluster.join(","),
    "initial-cluster-state": "new",
    "initial-cluster-token": OLD,
    ...(isSecure && SECURE),
  };
  const tcpSocket = { port: 2379 };
  const volumes = isSecure ? [{ name: "tls", secret: { secretName: OLD } }] : [];
  const container = {
    name: "etcd",
    image: environment.image ?? "quay.io/coreos/etcd:v3.7.5",
    command: ["/usr/local/bin/etcd", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)],
    env: [{ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
    resources: { requests: { cpu: "50m", memory: "64Mi" } },
    readinessProbe: {
      ...(isSecure ? { tcpSocket } : { httpGet: { path: "/readyz", ...tcpSocket } }),
      periodSeconds: 2,
    },
    volumeMounts: [
      { name: "datadir", mountPath: "/var/run/etcd" },
      ...(isSecure ? [{ name: "tls", mountPath: CERTIFICATES }] : []),
    ],
  };
  const claim = {
    metadata: { name: "datadir" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "256Mi" } } },
  };
  await kube.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: {
      clusterIP: "None",
      publishNotReadyAddresses: true,
      selector: labels,
      ports: [
        { name: "client", port: 2379 },
        { name: "peer", port: 2380 },
      ],
    },
  });
  await kube.apply({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata,
    spec: {
      replicas: 3,
      serviceName: OLD,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container], volumes } },
      volumeClaimTemplates: [claim],
    },
  });
  await eventually("the old members to be ready", 180_000, async () => {
    const live = (await kube.get("apps/v1", "StatefulSet", OLD, namespace)) as { status?: { readyReplicas?: number } };
    return live.status?.readyReplicas === 3;
  });
}
