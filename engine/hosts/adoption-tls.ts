import { canonicalIp, codedProblem, type EtcdSpec, hostSans, keyName } from "../../config";
import { Code, mismatch } from "../adoption";
import { type HostsCluster, readBundle } from "../cluster";
import type { AdoptionProblem, ArgumentEdit, LivePod } from "../ports";
import { certificatesOf, coversName, endOf, firstEndingCa, requestedNamesAndKey } from "../x509";
import type { HostsRequest } from "./actions";
import { handedProblems, namesOfLeaf } from "./handed";
import { serverLeaves } from "./pause";
import type { HandedLeaf } from "./tls";

const EXPIRED = "docs/hosts-expired.md";

/** The members' certificates. */
interface Present {
  leaves: HandedLeaf[];
  /** What has expired, if members reject new connections. */
  expired: "certificates" | "ca" | undefined;
}

/**
 * What the program lacks to adopt members with TLS: a certificate source, and the names in the current certificates.
 * `pasted`: the spec once the printed block is pasted, which may correct the names and addresses of the hosts.
 */
export async function sourceProblems(
  cluster: HostsCluster,
  request: HostsRequest,
  pasted: EtcdSpec,
  pods: LivePod[],
): Promise<AdoptionProblem[]> {
  const { ports, spec } = cluster;
  const [bundle, byHost] = await Promise.all([readBundle(cluster), serverLeaves(cluster)]);
  const leaves = [...byHost.values()];
  if (!bundle || leaves.length === 0) return [];
  const now = ports.clock.now();
  const isCaOver = leaves.some(({ certificate }) => {
    const ca = firstEndingCa(certificate, bundle, now);
    return ca !== undefined && endOf(ca) < now;
  });
  const isOver = pods.some(({ stranded }) => stranded === "expired");
  const current: Present = { leaves, expired: isOver ? (isCaOver ? "ca" : "certificates") : undefined };
  const lost = lostNames(request, current, pasted);
  if (!request.ownServer) {
    const [fault] = await handedProblems(ports, request);
    return !spec.tls || (fault && isNoNewCertificate(request, current))
      ? [noSource(current, request.leaves.server && fault, nameEdits(lost))]
      : pauseProblems(request, current);
  }
  return [
    ...pauseProblems(request, current),
    ...(request.hasCaKey ? [...expiredSigner(request, now), ...nameProblems(lost)] : []),
  ];
}

/** If the program passes a new certificate, the user must fix its faults. */
function isNoNewCertificate({ leaves: { server } }: HostsRequest, { leaves }: Present): boolean {
  const idOf = ({ certificate }: HandedLeaf): string | undefined => certificatesOf(certificate)[0]?.fingerprint256;
  return !server || leaves.some((leaf) => idOf(leaf) === idOf(server));
}

const WITH_KEY: ArgumentEdit[] = [
  [["ca"], new Code('readFileSync("ca.pem", "utf8")')],
  [["caKey"], new Code('pulumi.secret(readFileSync("ca-key.pem", "utf8"))')],
];

function noSource({ expired }: Present, fault: AdoptionProblem | undefined, names: ArgumentEdit[]): AdoptionProblem {
  const own: ArgumentEdit = [["tls", "ca"], {}];
  const [why, fix, edits]: [string, string, ArgumentEdit[]] =
    expired === "ca"
      ? [
          "their CA has expired",
          `Set tls.ca, and give clients new files. To keep the CA instead, see ${EXPIRED}`,
          [own],
        ]
      : expired
        ? [
            "theirs have expired",
            `Pass their CA as ca, and its private key as caKey. Without that key, see ${EXPIRED}`,
            WITH_KEY,
          ]
        : [
            fault ? `not all can use certificates.server (${fault.rule})` : "the program has none",
            "Set tls.ca and tls.pauseCAChange, with which each host keeps its own until the clients have moved to a new CA. To keep the CA instead, pass it as ca, and its private key as caKey",
            [own, [["tls", "pauseCAChange"], true]],
          ];
  const removed: ArgumentEdit[] = fault ? [[["certificates"], undefined]] : [];
  const problem = mismatch("tls", undefined, `the members need certificates, and ${why}`, fix);
  return { ...problem, edits: [[["tls"], {}, "unless set"], ...edits, ...removed, ...names] };
}

function pauseProblems({ spec }: HostsRequest, { expired }: Present): AdoptionProblem[] {
  if (!expired || !spec.tls?.pauseCAChange) return [];
  const rule = "cannot keep certificates that have expired";
  const fix = `Remove it. To keep the clients' files, sign with their CA instead (${EXPIRED})`;
  const problem = codedProblem("ETCD_CERTIFICATE_UNUSABLE", "tls.pauseCAChange", true, rule, fix);
  return [{ ...problem, edits: [[["tls", "pauseCAChange"], undefined]] }];
}

/** This can be detected before anything is signed. */
function expiredSigner({ ca = "" }: HostsRequest, now: number): AdoptionProblem[] {
  const cas = certificatesOf(ca);
  if (cas.length === 0 || cas.some((each) => endOf(each) > now)) return [];
  const fix = `Renew it with the same key, or set ${keyName("tls.ca")} instead of caKey (${EXPIRED})`;
  return [codedProblem("ETCD_CERTIFICATE_UNUSABLE", "ca", undefined, `expired on ${cas[0]!.validTo}`, fix)];
}

/** The names under which clients can currently reach a member, but that the issued certificate would lack. */
function lostNames({ spec, ownServer }: HostsRequest, { leaves }: Present, pasted: EtcdSpec): string[] {
  const ofHosts = ({ hosts, tls }: EtcdSpec): string[] => Object.values(hostSans(hosts!, tls)).flat();
  const further = ownServer
    ? requestedNamesAndKey(ownServer).names.filter((name) => !ofHosts(spec).includes(name))
    : [];
  const coming = [...ofHosts(pasted), ...further];
  const current = leaves.flatMap(namesOfLeaf).filter((name) => canonicalIp(name) ?? /^[*\w.-]+$/.test(name));
  return [...new Set(current)].filter((name) => !coversName(coming, name));
}

function nameEdits(names: string[]): ArgumentEdit[] {
  const byKey = {
    dnsNames: names.filter((name) => !canonicalIp(name)),
    ipAddresses: names.filter((name) => canonicalIp(name)),
  };
  return Object.entries(byKey)
    .filter(([, some]) => some.length > 0)
    .map(([key, some]) => [["tls", "certificates", { alias: "server" }, key], some]);
}

function nameProblems(lost: string[]): AdoptionProblem[] {
  if (lost.length === 0) return [];
  const rule = `lacks ${lost.join(", ")}, which the members' certificates have, and clients may connect to`;
  const fix = "Add these names. A later update can remove them";
  return [{ ...mismatch("tls.certificates[server]", undefined, rule, fix), edits: nameEdits(lost) }];
}
