import * as pulumi from "@pulumi/pulumi";
import { OwnCa } from "../../../../components/certificates/own-ca";
import { certificateOf, type EtcdSpec, parseSpec } from "../../../../config";
import { firstObjects } from "../../../../construct/objects";
import { normalizeTrust } from "../../../../manifests";
import { CA_A } from "../../manifests/pem";

type Fields = Record<string, unknown>;

/** Objects by kind and name. They have the same names for every `name` of the cluster. */
export type Objects = Map<string, Fields>;

const declared: Objects = new Map();

/** Records the resources of @pulumi/tls. */
export async function recordTls(): Promise<void> {
  const newResource = ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    if (type.startsWith("tls:")) declared.set(`${type.split(":").at(-1)} ${name}`, inputs);
    return { id: name, state: { ...inputs, privateKeyPem: "key", certPem: "certificate", certRequestPem: "request" } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) });
}

/** The objects that an update declares for a config: those in Kubernetes, and those of the cluster's own CA. */
export async function objectsFor(config: Fields): Promise<Objects> {
  const { spec } = parseSpec(config);
  const further = (spec.tls?.trustedCAs ?? []).flatMap((ca) => ("pem" in ca ? [ca.pem] : []));
  const trusted = spec.tls && normalizeTrust([CA_A, ...further].join("\n"));
  const objects = firstObjects({ spec, trusted }).map(({ apiVersion: _, ...object }) => {
    const { kind, metadata } = object;
    return [`${kind} ${metadata.name.replace(spec.name, "etcd")}`, object] as const;
  });
  return new Map<string, Fields>([...objects, ...(await ownCa(spec))]);
}

async function ownCa({ tls }: EtcdSpec): Promise<Objects> {
  declared.clear();
  if (!tls?.ca) return declared;
  const parent = new pulumi.ComponentResource("test:Parent", "parent");
  const { leaves } = new OwnCa("etcd", tls, tls.ca, { parent }, (alias) => certificateOf(tls, alias)!);
  const done = pulumi.all(leaves.map(({ certificate }) => certificate));
  await new Promise((resolve) => done.apply(resolve));
  return declared;
}
