import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { isVersion1, type LeafAlias, type LeafSpec, orFault, PemError, readLeaf, type TlsSpec } from "../../config";
import { isDeferred } from "../arguments/inputs";
import { readingArgsOf, runError } from "../arguments/run-error";
import { type OwnLeaf, signLeaves } from "../certificates/own-ca";
import { ownChild } from "../resources/own-child";

interface GivenCa {
  ca: pulumi.Input<string> | undefined;
  caKey: pulumi.Input<string>;
}

/** The CA among the certificates of `ca` that `caKey` belongs to. */
interface Found {
  certificate: string;
  key: string;
  /** The chain to append to each issued certificate, for clients that trust only the root. */
  intermediates: string;
}

/** Declares certificates that an existing CA signs. Throws `RunError` as soon as its files are known to be unusable. */
export function signWithGivenCa(
  name: string,
  made: TlsSpec,
  { ca, caKey }: GivenCa,
  opts: pulumi.CustomResourceOptions,
  leaf: (alias: LeafAlias) => pulumi.Input<LeafSpec>,
): OwnLeaf[] {
  const find = ([cas, key]: (string | undefined)[]): Found => readingArgsOf(name, () => findCa(cas, key));
  const isLate = isDeferred(ca) || isDeferred(caKey);
  const found = pulumi.output(isLate ? pulumi.all([ca, caKey]).apply(find) : find([ca, caKey] as string[]));
  const signer = { certificate: pulumi.unsecret(found.certificate), key: pulumi.secret(found.key) };
  return signLeaves(name, made, signer, ownChild(opts), leaf).map((each) => ({
    ...each,
    certificate: pulumi
      .all([each.certificate, pulumi.unsecret(found.intermediates)])
      .apply(([own, intermediates]) => own && own + intermediates),
  }));
}

function findCa(cas: string | undefined, key = ""): Found {
  if (!cas) throw runError("ca: is required with caKey. Pass the certificate of that CA, in PEM");
  const read = orFault(() => readLeaf({ certificate: cas, key }));
  if (read instanceof PemError) throw runError(`${read.file === "key" ? "caKey" : "ca"}: ${read.message}`);
  const all = read.certificate.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
  const [signer] = all as [X509Certificate];
  // Go trusts a certificate of version 1 as a CA if it is in the bundle, as all of `ca` are.
  if (!signer.ca && !isVersion1(signer))
    throw runError(
      `caKey: belongs to ${signer.subject.replaceAll("\n", ", ")}, which is not a CA. Pass the key of the CA in \`ca\``,
    );
  const chain: X509Certificate[] = [];
  for (const each of all)
    if ((chain.at(-1)?.checkIssued(each) ?? true) && !each.checkIssued(each)) chain.push(each);
    else break;
  return { certificate: String(signer), key: read.key, intermediates: chain.join("") };
}
