import { environment } from "../harness/cluster/environment";
import { ORIGIN } from "./origin";

/**
 * A cluster for each source of certificates, whose arguments come from the origin. The last cluster takes its namespace from the
 * Namespace itself. The variable PROTECT is "option" or "none"; the others override single values.
 */
export const program = (name: string): string => `${ORIGIN}
import * as k8s from "@pulumi/kubernetes";
import * as tls from "@pulumi/tls";
import { EtcdCluster, EtcdIssuer } from "pulumi-etcd";

const env = process.env;
const home = new k8s.core.v1.Namespace("home", { metadata: { name: "${name}" } }, { deleteBeforeReplace: !env.CREATES_FIRST, retainOnDelete: !env.DELETABLE });
const opts = { dependsOn: [home], protect: env.PROTECT === "option" };
const common = {
  replicas: 1,
  namespace: from("${name}"),
  clusterDomain: from("${environment().clusterDomain}"),
  image: from(${JSON.stringify(environment().image)}),
  storage: { size: from("256Mi") },
  resources: { requests: { cpu: from("10m"), memory: from("64Mi") } },
  service: { annotations: { team: from("shop") } },
};

new EtcdCluster("own", {
  ...common,
  name: "own",
  namespace: from(env.NAMESPACE ?? "${name}"),
  tls: { issuer: { duration: from("87600h") }, certificates: [{ alias: "client", secretName: from("own-root") }] },
  backup: { schedule: from("0 0 1 1 *"), volume: { size: from("256Mi"), class: from(env.CLASS!) } },
}, opts);

new EtcdCluster("ca", { ...common, name: "ca", tls: { ca: {}, certificates: [{ alias: "server", dnsNames: [from("db.test")] }] } }, opts);

const { privateKeyPem } = new tls.PrivateKey("given", { algorithm: "ECDSA", ecdsaCurve: "P256" });
const root = new tls.SelfSignedCert("given", {
  privateKeyPem, subject: { commonName: "given CA" }, isCaCertificate: true, allowedUses: ["cert_signing"], validityPeriodHours: 87600,
});
const key = new tls.PrivateKey("leaf", { algorithm: "ECDSA", ecdsaCurve: "P256" }).privateKeyPem;
const dnsNames = ["given", "given-0.given-pods", "*.given-pods"].map((host) => host + ".${name}.svc.${environment().clusterDomain}");
const leaf = new tls.LocallySignedCert("leaf", {
  certRequestPem: new tls.CertRequest("leaf", { privateKeyPem: key, subject: { commonName: "root" }, dnsNames }).certRequestPem,
  caPrivateKeyPem: privateKeyPem, caCertPem: root.certPem, validityPeriodHours: 8760,
  allowedUses: ["digital_signature", "server_auth", "client_auth"],
});
// The new content makes Pulumi delete this Secret, and create it again.
const secret = new k8s.core.v1.Secret("leaf", {
  metadata: { name: "leaf", namespace: home.metadata.name },
  stringData: { "tls.crt": leaf.certPem, "tls.key": key, "ca.crt": root.certPem, note: env.FATE ?? "" },
}).metadata.name;
new EtcdCluster("given", { ...common, name: "given", tls: { secrets: { server: secret, peer: secret, client: secret }, client: { allowedNames: "any" } } }, opts);

const { issuerRef } = new EtcdIssuer("shared", { namespace: common.namespace, commonName: from("Shared CA") }, opts);
new EtcdCluster("user", { ...common, name: "user", namespace: home.metadata.name, tls: { issuerRef } }, opts);

new EtcdIssuer("spare", {
  name: env.ISSUER_NAME, namespace: env.ISSUER_NAMESPACE ?? home.metadata.name, generation: Number(env.GENERATION ?? 1),
}, opts);
`;
