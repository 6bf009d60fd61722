import { CLIENT_PORT, canonicalIp, goBoolean, isSupported, METRICS_PORT, minorOf, PEER_PORT } from "../../../../config";
import type { AdoptionProblem } from "../../../ports";
import { type Candidate, hostOfCandidate, mismatch, nameOf, nextFlags } from "./candidate";
import { lostFlags, lostVariables } from "./lost-settings";
import { tlsProblems } from "./tls-problems";
import { unitProblems } from "./unit-settings";
import { clientUrls, hostOf, isLoopback, urlsOf } from "./urls";
import { userProblems } from "./user";

/** Why a running member cannot be adopted as the spec describes it. */
export function problemsOf(member: Candidate): AdoptionProblem[] {
  const impossible = impossibleFlags(member);
  if (impossible.length > 0) return impossible;
  const checks = [
    identity,
    program,
    ports,
    httpPort,
    addresses,
    tlsProblems,
    lostFlags,
    lostVariables,
    unitProblems,
    userProblems,
  ];
  return checks.flatMap((check) => [...check(member)]);
}

function impossibleFlags(member: Candidate): AdoptionProblem[] {
  const { flags } = member.etcd;
  const { "config-file": file, "wal-dir": wal, "data-dir": data } = flags;
  if (file !== undefined && Object.keys(flags).length <= 2) {
    const rule = `${nameOf(member)} runs with --config-file=${file}, in which no setting can be read`;
    return [mismatch("adopt", true, rule, "Restore the file with which etcd was started")];
  }
  // etcd generates its own certificates only for a port that has none.
  const isSelfSigned = (plane: string): boolean =>
    goBoolean(flags[`${plane}auto-tls`] ?? "") === true && flags[`${plane}cert-file`] === undefined;
  const found: [flag: string, applies: boolean, fix: string][] = [
    [
      "wal-dir",
      wal !== undefined && wal !== `${data}/member/wal`,
      "On one host at a time, stop etcd, move the directory to `member/wal` in the data directory, and start etcd without the flag",
    ],
    ["auto-tls", isSelfSigned(""), "Give the members CA-signed certificates first"],
    ["peer-auto-tls", isSelfSigned("peer-"), "Give the members CA-signed certificates first"],
    [
      "peer-client-cert-file",
      (flags["peer-client-cert-file"] ?? flags["peer-cert-file"]) !== flags["peer-cert-file"],
      "Give the members one peer certificate for both directions first",
    ],
  ];
  return found
    .filter(([, applies]) => applies)
    .map(([flag, , fix]) =>
      mismatch(
        "adopt",
        true,
        `${nameOf(member)} runs with --${flag}=${flags[flag]}, which adoption does not support`,
        fix,
      ),
    );
}

function* identity(member: Candidate): Iterable<AdoptionProblem> {
  const { spec, etcd, ordinal } = member;
  const name = nameOf(member);
  const { name: found = "default", "data-dir": data } = etcd.flags;
  const { dataDir } = spec.hosts!;
  if (found !== name) {
    const rule = `the member that runs on this host is called ${found}, and a member keeps its name`;
    yield mismatch(`hosts[${name}].name`, name, rule, `Set the name to ${found}`, [["hosts", ordinal, "name"], found]);
  }
  if (data !== dataDir)
    yield mismatch("dataDir", dataDir, `the data of ${name} is in ${data}`, `Set dataDir to ${data}`, [
      ["dataDir"],
      data,
    ]);
}

/** An upgrade must be a separate update, so that until then the user can go back to the old unit file. */
function program(member: Candidate): AdoptionProblem[] {
  const { spec, etcd, lacksBinary } = member;
  const { version, program: path } = etcd;
  const problems: AdoptionProblem[] = [];
  if (version !== undefined && isSupported(version) && minorOf(version) !== minorOf(spec.version)) {
    const rule = `${nameOf(member)} runs etcd ${version}, and members must be adopted at their current version`;
    const fix = `Set version to ${version}, and change it in a later update`;
    problems.push(mismatch("version", spec.version, rule, fix, [["version"], version]));
  }
  if (lacksBinary) {
    const rule = `etcd is not at this path on ${nameOf(member)}, which runs ${path}`;
    problems.push(mismatch("binary.path", spec.hosts!.binary, rule, `Set it to ${path}`, [["binary", "path"], path]));
  }
  return problems;
}

function ports(member: Candidate): AdoptionProblem[] {
  const expected = [
    ["listen-client-urls", CLIENT_PORT],
    ["listen-peer-urls", PEER_PORT],
  ] as const;
  return expected.flatMap(([flag, port]) => {
    const other = urlsOf(member.etcd, flag).find((url) => url.port !== String(port));
    const rule = `${nameOf(member)} listens on ${other?.href.replace(/\/$/, "")}, but members of pulumi-etcd use port ${port}`;
    return other ? [mismatch("adopt", true, rule, `Change --${flag} to port ${port} first`)] : [];
  });
}

function httpPort(member: Candidate): AdoptionProblem[] {
  const wanted = member.spec.settings?.httpPort;
  const found = [...new Set(urlsOf(member.etcd, "listen-client-http-urls").map(({ port }) => port))];
  if (found.every((port) => port === String(wanted))) return [];
  const rule = `${nameOf(member)} serves HTTP on port ${found.join(" and ")}, which its clients would lose`;
  const path = "settings.httpPort";
  if (found.length > 1 || found[0] === String(METRICS_PORT))
    return [
      mismatch(
        path,
        wanted,
        rule,
        `Start etcd with one port in --listen-client-http-urls first, other than ${METRICS_PORT}`,
      ),
    ];
  return [mismatch(path, wanted, rule, `Set it to ${found[0]}`, [["settings", "httpPort"], Number(found[0])])];
}

/** Clients and peers must still reach the member at its current addresses. */
function addresses(member: Candidate): AdoptionProblem[] {
  const { spec, ordinal, etcd } = member;
  const { name, address } = hostOfCandidate(member);
  const advertised = urlsOf(etcd, "initial-advertise-peer-urls").map(hostOf);
  if (spec.replicas === 1 || advertised.includes(address))
    return listeners(member, hostOfCandidate(member).listenAddress);
  const [known = address] = advertised;
  const rule = `the other members know ${name} as ${advertised.join(", ")}`;
  const wrong = mismatch(
    `hosts[${name}].address`,
    address,
    rule,
    `Set the address to ${known}`,
    [["hosts", ordinal, "address"], known],
    // SSH works with the configured address, so keep using it.
    [["hosts", ordinal, "ssh", "host"], address, "unless set"],
  );
  const { listenAddress } = hostOfCandidate(member);
  const isDerived = listenAddress === (canonicalIp(address) ?? "0.0.0.0");
  return [wrong, ...listeners(member, isDerived ? (canonicalIp(known) ?? "0.0.0.0") : listenAddress)];
}

const ALL = ["0.0.0.0", "::"];

function listeners(member: Candidate, listenAddress: string): AdoptionProblem[] {
  const name = nameOf(member);
  const found = clientUrls(member.etcd).map(hostOf);
  const lost = found.filter((host) => ![listenAddress, "127.0.0.1", "localhost"].includes(host));
  if (lost.length === 0 || ALL.includes(listenAddress)) return [];
  const rule = `clients can reach ${name} at ${lost[0]} now, and would lose that access`;
  const fix = "Set listenAddress to 0.0.0.0, which means all addresses";
  const path = ["hosts", member.ordinal, "listenAddress"];
  return [mismatch(`hosts[${name}].listenAddress`, listenAddress, rule, fix, [path, "0.0.0.0"])];
}

/** Warns about listener changes that no argument can prevent. */
export function listenerWarnings(member: Candidate): string[] {
  const { etcd } = member;
  const { listenAddress } = hostOfCandidate(member);
  const next = { ...etcd, flags: nextFlags(member) };
  const kept = urlsOf(next, "listen-metrics-urls").map(({ origin }) => origin);
  const metrics = urlsOf(etcd, "listen-metrics-urls").filter(
    ({ origin }) => !kept.includes(origin.replace("localhost", "127.0.0.1")),
  );
  const found = clientUrls(etcd).map(hostOf);
  const isNew = !isLoopback(listenAddress) && !found.some((host) => host === listenAddress || ALL.includes(host));
  const peers = urlsOf(etcd, "listen-peer-urls").map(hostOf);
  const opensPeerPort = ALL.includes(listenAddress) && !peers.some((host) => ALL.includes(host));
  return [
    ...(opensPeerPort ? [`begins to listen for peers on all addresses, because both ports use listenAddress`] : []),
    ...metrics.map(
      ({ origin }) =>
        `stops serving metrics at ${origin}. Scrape /metrics on the client port, or ${kept[0]} from the host itself`,
    ),
    ...(isNew
      ? [
          `begins to serve clients at ${listenAddress}, where it does not listen now. To keep them out, use a firewall or set hosts[].listenAddress`,
        ]
      : []),
  ];
}
