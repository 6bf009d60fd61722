import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { paths } from "./clone.ts";
import { issue } from "./worker-keys.ts";

const USER = "cert-manager-controller";
const RBAC = "rbac.authorization.k8s.io";

/** As an administrator, cert-manager would approve the requests to external issuers too, and no policy could deny one. */
export async function writeControllerKubeconfig(): Promise<void> {
  const file = (name: string): string => join(paths.cluster, "pki", name);
  const base64 = (name: string): string => readFileSync(file(name)).toString("base64");
  await issue(file(USER), `/CN=${USER}`);
  let kubeconfig = readFileSync(file("cert-manager.kubeconfig"), "utf8");
  for (const end of ["crt", "key"])
    kubeconfig = kubeconfig.replace(base64(`cert-manager.${end}`), base64(`${USER}.${end}`));
  writeFileSync(file(`${USER}.kubeconfig`), kubeconfig, { mode: 0o600 });
}

/** As in cert-manager's chart, it may approve requests to its own kinds of issuers only. */
export const controllerPermissions: object[] = [
  {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRole",
    metadata: { name: USER },
    rules: [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch", "create", "update", "patch", "delete"] },
      {
        apiGroups: ["cert-manager.io"],
        resources: ["signers"],
        verbs: ["approve"],
        resourceNames: ["issuers.cert-manager.io/*", "clusterissuers.cert-manager.io/*"],
      },
    ],
  },
  {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: USER },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: USER },
    subjects: [{ apiGroup: RBAC, kind: "User", name: USER }],
  },
];

/** For scripts that play an external issuer: the webhook lets nobody approve or deny a request to an unknown kind. */
export const externalIssuerDefinition: object = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "pkiissuers.pki.example.org" },
  spec: {
    group: "pki.example.org",
    scope: "Namespaced",
    names: { kind: "PkiIssuer", plural: "pkiissuers" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};
