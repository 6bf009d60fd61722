import { issuerName, ownIssuerOf } from "../../../config";
import { renderIssuer } from "../../../manifests";
import { givenSpec, ownCaSpec, ownIssuerSpec, plainSpec, tlsSpec } from "./specs";

/** The specs before and after each change. */
export function ownIssuerChanges(replicas) {
  const own = ownIssuerSpec(replicas);
  const named = ownIssuerSpec(replicas, { client: { allowedNames: ["web.example.org"] } });
  const billing = { name: "billing" };
  return {
    "own-issuer: add": [plainSpec(replicas), own],
    "own-issuer: remove": [own, plainSpec(replicas, { acceptChanges: ["client/orders"] })],
    "own-issuer: next generation": [own, ownIssuerSpec(replicas, { issuer: { generation: 2 } })],
    "own-issuer: rotate": [own, ownIssuerSpec(replicas, { rotate: "1" })],
    "own-issuer: another application": [own, ownIssuerSpec(replicas, { clients: [{ name: "orders" }, billing] })],
    "own-issuer: replaced application": [own, ownIssuerSpec(replicas, { clients: [billing] })],
    "own-issuer: allowed names": [own, named],
    "own-issuer: all names": [named, own],
    "issuer to own-issuer": [tlsSpec(replicas), own],
    "own-issuer to issuer": [own, tlsSpec(replicas)],
    "own-ca to own-issuer": [ownCaSpec(replicas, { clients: [{ name: "orders" }] }), own],
    "own-issuer to own-ca": [own, ownCaSpec(replicas, { clients: [{ name: "orders", reloads: true }] })],
    "secrets to own-issuer": [givenSpec(replicas), own],
    "own-issuer to secrets": [own, givenSpec(replicas)],
  };
}

/** Declares the issuer of `tls.issuer`. `known`: the names of the issuers in Pulumi's state. */
export async function declareIssuer(run, ports, spec, known) {
  const issuer = ownIssuerOf(spec);
  if (!issuer) return;
  const name = issuerName(issuer);
  const secret = { namespace: spec.namespace, secretName: name, certificateName: name };
  await run.declare("issuerSecret", { ...secret, issuer, path: "tls.issuer" }, name);
  if (run.dryRun || known.get(name) === "created") return;
  known.set(name, "creating");
  // The world has no self-signed issuers: the CA's name comes with its Issuer.
  await ports.kube.apply({ ...renderIssuer(issuer).at(-1), commonName: issuer.commonName });
  known.set(name, "created");
}

export async function dropIssuers(ports, spec, known, former) {
  const kept = [spec.tls, former].map((tls) => tls?.issuerRef?.name);
  for (const name of [...known.keys()].filter((each) => !kept.includes(each))) {
    known.set(name, "deleting");
    await ports.kube.delete("cert-manager.io/v1", "Issuer", spec.namespace, name);
    known.delete(name);
  }
}
