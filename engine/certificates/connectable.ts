import { type CodedProblem, keyName, pathName } from "../../config";
import type { SecretMaterial, TlsPort } from "../ports";
import {
  anchorsOf,
  certificatesBeyond,
  certificatesOf,
  hasRootOf,
  inOneLine,
  MAX_CA_NAMES_BYTES,
  oversizedCaNames,
  sameSubjectCas,
  union,
} from "../x509";

/** The certificates for the engine's connections, as far as they are known, each with the config key it comes from. */
export type ComingLeaves = { [Side in "server" | "client"]?: ComingLeaf };

interface ComingLeaf {
  path: string;
  material: SecretMaterial;
  /** Set if the config determines it. */
  commonName?: string;
}

export interface TrustChange {
  /** The config key for adding CAs. */
  casPath: string;
  /** The final trust bundle (PEM). */
  finalCas: string;
  leaves: ComingLeaves;
  /** Absent if no member has TLS yet. */
  live?: { bundle: string; server(): Promise<SecretMaterial | undefined> } | undefined;
}

/**
 * Why the engine could not connect to the members during or after a change. An existing fault is no reason to refuse
 * the change that fixes it.
 */
export async function connectionProblems(tls: TlsPort | undefined, change: TrustChange): Promise<CodedProblem[]> {
  const { casPath, finalCas, leaves, live } = change;
  const adds = certificatesBeyond(finalCas, live?.bundle).length > 0;
  const mixed = union(finalCas, live?.bundle);
  const bytes = adds && oversizedCaNames(mixed);
  if (bytes) return [tooManyCas(casPath, mixed, bytes)];
  if (!tls) return [];
  const atEnd = await handshakeProblems(tls, union(finalCas), leaves, "");
  if (atEnd.length > 0 || !live || (!adds && mixed === union(finalCas))) return atEnd;

  const material = await live.server();
  const current = material && { server: { path: leaves.server?.path ?? casPath, material } };
  const works = current && (await handshakeProblems(tls, live.bundle, current, "")).length === 0;
  const both = " while the old and the new CAs are trusted";
  return [
    ...(works || adds ? await handshakeProblems(tls, mixed, leaves, both) : []),
    ...(works && adds ? await handshakeProblems(tls, mixed, current, ` that members serve now${both}`) : []),
  ];
}

async function handshakeProblems(
  tls: TlsPort,
  caBundle: string,
  leaves: ComingLeaves,
  which: string,
): Promise<CodedProblem[]> {
  const { server, client } = leaves;
  if (!server && !client) return [];
  const fault = await tls.tryHandshake(server?.material, { ...client?.material, caBundle });
  if (!fault) return [];
  if (fault.of === "server" && server && isNamedAfterIssuer(server.material)) return [namedAfterIssuer(server)];
  const { path, material } = (leaves[fault.of] ?? server ?? client)!;
  const [namesake] = fault.of === "server" ? sameSubjectCas(caBundle, material.certificate) : [];
  const rule = `the update could not connect to the members, because OpenSSL refuses the ${fault.of} certificate${which}: ${fault.why}`;
  const fix = namesake
    ? `Two CAs have the subject ${inOneLine(namesake.subject)}, and no key identifier tells them apart. Use a CA with another subject, at least for one update in between`
    : `Reissue it or its CA, so that \`openssl verify -partial_chain -auth_level 2 -purpose ssl${fault.of}\` accepts the chain with the trusted CAs`;
  return [{ code: "ETCD_CERTIFICATE_UNUSABLE", path, rule, fix }];
}

/** In this case Go omits the authority key identifier, and without it OpenSSL does not look for another signer. */
function isNamedAfterIssuer({ certificate }: SecretMaterial): boolean {
  const [leaf] = certificatesOf(certificate);
  return leaf?.subject !== undefined && leaf.subject === leaf.issuer && !leaf.verify(leaf.publicKey);
}

function namedAfterIssuer({ path, material, commonName }: ComingLeaf): CodedProblem {
  const subject = inOneLine(certificatesOf(material.certificate)[0]!.subject);
  const rule = `the server certificate has the same subject as its CA, ${subject}, so OpenSSL treats it as self-signed, and neither the update nor clients that use OpenSSL could connect`;
  const code = "ETCD_CERTIFICATE_UNUSABLE";
  if (commonName === undefined)
    return { code, path, rule, fix: "Reissue it with a common name that differs from the CA's" };
  const other = commonName ? `server-${commonName}`.slice(0, 64) : "server";
  const fix = `Give it another common name: \`${keyName("tls.certificates")}: [{alias: server, commonName: ${other}}]\`, or set commonName in the entry for server if there is one`;
  return { code, path: "etcd:tls.certificates[server].commonName", value: commonName, rule, fix };
}

function tooManyCas(path: string, bundle: string, bytes: number): CodedProblem {
  return {
    code: "ETCD_CERTIFICATE_UNUSABLE",
    path,
    rule: `members would trust ${certificatesOf(bundle).length} CAs, whose subjects take ${bytes} bytes, but a TLS handshake allows only ${MAX_CA_NAMES_BYTES}`,
    fix: "List only the CAs that sign certificates of members and clients",
  };
}

/**
 * Warns if this change leaves the trust bundle without the root CA of the server certificate. `serverCas` gives its CAs
 * (PEM) if the certificate does not exist yet.
 */
export function rootWarnings({ casPath, finalCas, leaves, live }: TrustChange, serverCas = ""): string[] {
  const chains = leaves.server ? [leaves.server.material.certificate] : certificatesOf(serverCas).map(String);
  const rootless = (bundle: string): string | undefined =>
    chains.some((chain) => hasRootOf(chain, bundle))
      ? undefined
      : chains.flatMap((chain) => anchorsOf(chain, bundle))[0]?.subject;
  const subject = rootless(finalCas);
  if (!subject || (live && rootless(live.bundle))) return [];
  return [
    `the trust bundle has the intermediate CA ${inOneLine(subject)} without its root. etcd and Go clients accept that, but many that use OpenSSL, such as Node.js, do not. For these, add the root to ${pathName(casPath)}; members then accept every certificate below that root`,
  ];
}
