import { type CodedProblem, certificateOf, type EtcdSpec, keyName, type LeafSpec, ownMemberName } from "../../config";
import { checkMaterial, connectionProblems, purposesIn, rootWarnings, type TrustChange } from "../certificates";
import { type Cluster, readBundle, refuse } from "../cluster";
import { ANY_FAILURE, type HostsPorts, tolerate } from "../ports";
import { certificatesOf, coversName, offerOf, unadmitted, unservableKey } from "../x509";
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
      if (!leafProblem(spec, asked, leaf, ca, now)) return [];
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

/**
 * The names required of the certificate that replaces a running member's: the names that members and snapshots connect
 * to, plus any other requested names that the current certificate has.
 */
export function namesInUse(spec: EtcdSpec, asked: LeafSpec, current: HandedLeaf, next: HandedLeaf): LeafSpec {
  const { tls, hosts, backup } = spec;
  const needed = [
    ...hosts!.members.map(({ address }) => address),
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
      .flatMap((leaf) => offerOf(leaf).names);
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
  const rule = wrongWith(leaf, asked, ca, now, purposesIn(spec, asked)) ?? unservableKey(spec, asked, leaf.certificate);
  const fix = `Reissue it for the names of every host (hostSans), signed by the CA in \`ca\`. If that may not sign localhost and the loopback addresses, set ${keyName("tls.qualifiedNamesOnly")}`;
  return rule === undefined ? unadmitted(spec, asked, leaf.certificate) : { rule, fix };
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
  const change: TrustChange = { casPath: "ca", settled: ca, leaves: {}, live };
  for (const side of ["server", "client"] as const) {
    const folder = certificateOf(spec.tls, side)!.secretName;
    change.leaves[side] = { path: `certificates.${folder}`, material: leaves[folder]! };
  }
  refuse(await connectionProblems(cluster.ports.tls, change));
  return rootWarnings({ ...change, casPath: "`ca`" });
}

type JudgedBy = Parameters<typeof checkMaterial> extends [unknown, ...infer Rest] ? Rest : never;

function wrongWith(leaf: HandedLeaf, ...terms: JudgedBy) {
  try {
    return checkMaterial(leaf, ...terms);
  } catch {
    // The error could quote the certificate or key.
    return "must have a readable certificate and private key, in PEM";
  }
}
