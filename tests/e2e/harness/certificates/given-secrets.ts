import { eventually } from "../eventually";
import { CLUSTER, type Scenario } from "../scenario";
import { ALIASES } from "./certificates";
import { ANY_NAME } from "./issuers";

/**
 * Has an issuer fill Secrets that the stack does not manage, and returns the stack config for `tls.secrets`. A second
 * call with another issuer replaces the certificates in the same Secrets.
 */
export async function giveSecrets(scenario: Scenario, issuer: string): Promise<Record<string, string>> {
  const { kube, namespace } = scenario;
  for (const alias of ALIASES) {
    await kube.apply({
      apiVersion: "cert-manager.io/v1",
      kind: "Certificate",
      metadata: { name: given(alias), namespace },
      spec: {
        secretName: given(alias),
        issuerRef: { group: "cert-manager.io", kind: "Issuer", name: issuer },
        commonName: alias === "client" ? "root" : CLUSTER,
        dnsNames: names(scenario)[alias],
        usages: ["digital signature", "key encipherment", "server auth", "client auth"],
        privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Always" },
      },
    });
  }
  for (const alias of ALIASES) await signedBy(scenario, given(alias), issuer);
  return { ...Object.fromEntries(ALIASES.map((alias) => [`etcd:tls.secrets.${alias}`, given(alias)])), ...ANY_NAME };
}

/** Name of such a Secret, and of the Certificate that fills it. */
export function given(alias: (typeof ALIASES)[number]): string {
  return `given-${alias}`;
}

/** The server certificate has a wildcard instead of every member's name; peers need each name. */
function names({ members, namespace, environment }: Scenario): Record<(typeof ALIASES)[number], string[]> {
  const domain = `${namespace}.svc.${environment.clusterDomain}`;
  return {
    server: [`${CLUSTER}.${domain}`, `*.${CLUSTER}-pods.${domain}`],
    peer: [...members.map(({ address }) => address.replace(/:\d+$/, "")), `*.${CLUSTER}-pods.${domain}`],
    client: ["client.example.org"],
  };
}

async function signedBy({ kube, namespace }: Scenario, name: string, issuer: string): Promise<void> {
  await eventually(`a certificate of ${issuer} in Secret ${name}`, 60_000, async () => {
    const secret = await kube.get("v1", "Secret", name, namespace);
    return secret?.metadata.annotations?.["cert-manager.io/issuer-name"] === issuer;
  });
}
