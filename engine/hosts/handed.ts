import { type CodedProblem, certificateOf, type EtcdSpec, keyName, type LeafSpec, ownMemberName } from "../../config";
import {
  connectionProblems,
  gatewayFault,
  type LeafFault,
  leafFault,
  rootWarnings,
  type TrustChange,
} from "../certificates";
import { type Cluster, readBundle, refuse } from "../cluster";
import { ANY_FAILURE, type HostsPorts, tolerate } from "../ports";
import { certificatesOf, coversName, namesAndKeyOf } from "../x509";
import type { HandedLeaf, HandedTls } from "./tls";

/** Problems of the certificates that the program passes. The messages never quote them. */
export async function handedProblems(ports: HostsPorts, { spec, ca, leaves }: HandedTls): Promise<CodedProblem[]> {
  if (!spec.tls) return [];
  if (!ca?.includes("BEGIN CERTIFICATE")) {
    return [
      {
        code: null,
        path: "ca",
        rule: `is required with ${keyName("tls")}, in PEM`,
        fix: "Pass the CA that signed the certificates",
      },
    ];
  }
  const now = ports.clock.now();
  const found = spec.tls.certificates
    .filter(({ alias, secretName }) => alias === secretName)
    .map(async (asked): Promise<CodedProblem[]> => {
      const path = `certificates.${asked.alias}`;
      const leaf = leaves[asked.alias];
      if (!leaf)
        return [
          {
            code: null,
            path,
            rule: `is required with ${keyName("tls")}`,
            fix: "Pass a certificate and its key, in PEM",
          },
        ];
      if (!leafProblem(spec, asked, leaf, ca, now))
        return asked.alias === "server" ? lostGateway(ports, spec, leaf) : [];
      // Only missing names can be tolerated. Later checks report hosts that do not answer.
      const isUnusable = leafProblem(spec, { ...asked, dnsNames: [], ipAddresses: [] }, leaf, ca, now);
      const current = isUnusable
        ? leaf
        : await ports.certificates.leaf(spec, asked.secretName).catch(tolerate(...ANY_FAILURE));
      const fault = leafProblem(spec, current ? namesInUse(spec, asked, current, leaf) : asked, leaf, ca, now);
      return fault ? [{ code: "ETCD_CERTIFICATE_UNUSABLE", path, ...fault }] : [];
    });
  return (await Promise.all(found)).flat();
}

/** A server certificate may lack client auth, unless it replaces one with which the gateway works. */
async function lostGateway(ports: HostsPorts, spec: EtcdSpec, next: HandedLeaf): Promise<CodedProblem[]> {
  const fault = gatewayFault(spec, next.certificate);
  const current = fault && (await ports.certificates.leaf(spec, "server").catch(tolerate(...ANY_FAILURE)));
  if (!fault || !current || namesOfLeaf(current).length === 0 || gatewayFault(spec, current.certificate)) return [];
  const rule = `the certificate ${fault.why}`;
  return [{ code: "ETCD_CERTIFICATE_UNUSABLE", path: "certificates.server", rule, fix: fault.fix }];
}

/**
 * The names required of the certificate that replaces a running member's: the names that members and snapshots connect
 * to, plus any other requested names that the current certificate has.
 */
export function namesInUse(spec: EtcdSpec, asked: LeafSpec, current: HandedLeaf, next: HandedLeaf): LeafSpec {
  const { tls, hosts, backup } = spec;
  const needed = [
    ...hosts!.members.flatMap(({ address, clientAddress = address }) => [address, clientAddress]),
    ...(tls!.peer || tls!.client.allowedNames ? [ownMemberName(spec)] : []),
    ...(backup ? ["127.0.0.1"] : []),
  ];
  const [before, after] = [namesOfLeaf(current), namesOfLeaf(next)];
  const isLacking = (name: string): boolean =>
    (needed.includes(name) || coversName(before, name)) && !coversName(after, name);
  return { ...asked, dnsNames: asked.dnsNames.filter(isLacking), ipAddresses: asked.ipAddresses.filter(isLacking) };
}

/** A damaged certificate has no names. */
export function namesOfLeaf({ certificate }: Pick<HandedLeaf, "certificate">): string[] {
  try {
    return certificatesOf(certificate)
      .slice(0, 1)
      .flatMap((leaf) => namesAndKeyOf(leaf).names);
  } catch {
    return [];
  }
}

/** Why members that trust `ca` cannot use this certificate. */
export function leafProblem(
  spec: EtcdSpec,
  asked: LeafSpec,
  leaf: HandedLeaf,
  ca: string,
  now: number,
): Pick<CodedProblem, "rule" | "fix"> | undefined {
  const fault = readableFault(spec, asked, leaf, ca, now);
  if (!fault) return undefined;
  const reissue = `Reissue it for the names of every host (hostSans), signed by the CA in \`ca\`. If that may not sign localhost and the loopback addresses, set ${keyName("tls.qualifiedNamesOnly")}`;
  const fix = ["names", "untrusted", "chain"].includes(fault.kind) ? reissue : fault.fix;
  return { rule: `the certificate ${fault.why}`, fix };
}

/**
 * Throws `Refusal` if the engine could not connect to the members while switching to these certificates. Returns warnings
 * about other clients.
 */
export async function checkGivenCertificates(
  cluster: Cluster<HostsPorts>,
  { spec, ca, leaves }: HandedTls,
  runs: boolean,
): Promise<string[]> {
  if (!spec.tls || ca === undefined) return [];
  const bundle = runs ? await readBundle(cluster) : undefined;
  const live = bundle ? { bundle, server: () => cluster.secret("server") } : undefined;
  const change: TrustChange = { casPath: "ca", finalCas: ca, leaves: {}, live };
  for (const side of ["server", "client"] as const) {
    const folder = certificateOf(spec.tls, side)!.secretName;
    change.leaves[side] = { path: `certificates.${folder}`, material: leaves[folder]! };
  }
  refuse(await connectionProblems(cluster.ports.tls, change));
  return rootWarnings({ ...change, casPath: "`ca`" });
}

function readableFault(...terms: Parameters<typeof leafFault>): LeafFault | undefined {
  try {
    return leafFault(...terms);
  } catch {
    // The error could quote the certificate or key.
    return { kind: "content", why: "or its private key is not readable", fix: "Pass both in PEM" };
  }
}
