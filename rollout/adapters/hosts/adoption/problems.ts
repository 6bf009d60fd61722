import {
  CLIENT_PORT,
  type CodedProblem,
  ConfigError,
  classify,
  codedProblem,
  type EtcdSpec,
  isEtcdFlag,
  PEER_PORT,
} from "../../../../config";
import { finalStage, hostFlags } from "../../../../manifests";
import { hostOf, type RunningEtcd, schemeOf, urlsOf } from "./running";
import { caFiles } from "./tls";
import { breakingSettings, lostSettings } from "./unit-settings";

/** A member that is to be taken over, and the spec for it. */
interface Candidate {
  spec: EtcdSpec;
  ordinal: number;
  etcd: RunningEtcd;
}

/** Flags that only a member without data reads. */
const BOOTSTRAP = /^(initial-|discovery)/;

/** Flags that this program sets by itself, or that have no effect without others. */
const OWN =
  /^(name|data-dir|(listen|advertise)-.*|(.*-)?(cert|key|trusted-ca)-file|(peer-)?client-cert-auth|(peer-)?auto-tls)$/;

/** Flags that a member cannot keep, and what to do first. */
const IMPOSSIBLE: [flag: string, fix: string][] = [
  ["config-file", "Write the settings of the file as flags into the service file, and restart the service"],
  ["wal-dir", "Stop etcd, move the folder to `member/wal` in the data directory, and start etcd without the flag"],
  ["auto-tls", "Give the members certificates of a CA first"],
  ["peer-auto-tls", "Give the members certificates of a CA first"],
];

/** Why a running member cannot be taken over as the spec describes it. */
export function problemsOf(member: Candidate): CodedProblem[] {
  const impossible = impossibleFlags(member);
  if (impossible.length > 0) return impossible;
  return [
    ...identity(member),
    ...ports(member),
    ...httpPort(member),
    ...addresses(member),
    ...tls(member),
    ...lostFlags(member),
    ...lostVariables(member),
    ...unit(member),
  ];
}

function nameOf({ spec, ordinal }: Candidate): string {
  return spec.hosts!.members[ordinal]!.name;
}

function impossibleFlags(member: Candidate): CodedProblem[] {
  const { flags } = member.etcd;
  const found = IMPOSSIBLE.filter(([flag]) => flags[flag] !== undefined && flags[flag] !== "false");
  return found.map(([flag, fix]) =>
    codedProblem(
      "ETCD_HOST_MISMATCH",
      "adopt",
      true,
      `${nameOf(member)} runs with --${flag}=${flags[flag]}, which cannot be taken over`,
      fix,
    ),
  );
}

function identity(member: Candidate): CodedProblem[] {
  const { spec, etcd } = member;
  const name = nameOf(member);
  const { name: found = "default", "data-dir": data = `${found}.etcd` } = etcd.flags;
  const problems: CodedProblem[] = [];
  if (found !== name) {
    const rule = `the member that runs on this host is called ${found}, and a member keeps its name`;
    problems.push(codedProblem("ETCD_HOST_MISMATCH", `hosts[${name}].name`, name, rule, `Set the name to ${found}`));
  }
  if (data.replace(/\/$/, "") !== spec.hosts!.dataDir) {
    const fix = data.startsWith("/")
      ? `Set dataDir to ${data}`
      : "Start etcd with an absolute path in --data-dir, and set dataDir to it";
    problems.push(
      codedProblem("ETCD_HOST_MISMATCH", "dataDir", spec.hosts!.dataDir, `the data of ${name} is in ${data}`, fix),
    );
  }
  return problems;
}

function ports(member: Candidate): CodedProblem[] {
  const { etcd } = member;
  const expected = [
    ["listen-client-urls", CLIENT_PORT],
    ["listen-peer-urls", PEER_PORT],
  ] as const;
  return expected.flatMap(([flag, port]) => {
    const other = urlsOf(etcd, flag).find((url) => url.port !== String(port));
    const rule = `${nameOf(member)} listens on ${other?.origin}, but members of pulumi-etcd use port ${port}`;
    return other
      ? [codedProblem("ETCD_HOST_MISMATCH", "adopt", true, rule, `Change --${flag} to port ${port} first`)]
      : [];
  });
}

function httpPort(member: Candidate): CodedProblem[] {
  const wanted = member.spec.settings?.httpPort;
  const found = [...new Set(urlsOf(member.etcd, "listen-client-http-urls").map(({ port }) => port))];
  if (found.every((port) => port === String(wanted))) return [];
  const rule = `${nameOf(member)} serves HTTP on port ${found.join(" and ")}, which its clients would lose`;
  const fix =
    found.length === 1 ? `Set it to ${found[0]}` : "Start etcd with one port in --listen-client-http-urls first";
  return [codedProblem("ETCD_HOST_MISMATCH", "settings.httpPort", wanted, rule, fix)];
}

function clientUrls(etcd: RunningEtcd): URL[] {
  return [...urlsOf(etcd, "listen-client-urls"), ...urlsOf(etcd, "listen-client-http-urls")];
}

/** Clients and members must find the member where it was. */
function addresses(member: Candidate): CodedProblem[] {
  const { spec, ordinal, etcd } = member;
  const name = nameOf(member);
  const { address } = spec.hosts!.members[ordinal]!;
  const next = { ...etcd, flags: hostFlags(spec, ordinal, { stage: finalStage(spec), trustRevision: undefined }) };
  const problems: CodedProblem[] = [];
  const advertised = urlsOf(etcd, "initial-advertise-peer-urls").map(hostOf);
  if (spec.replicas > 1 && !advertised.includes(address)) {
    const rule = `the other members know ${name} as ${advertised.join(", ")}`;
    problems.push(
      codedProblem(
        "ETCD_HOST_MISMATCH",
        `hosts[${name}].address`,
        address,
        rule,
        `Set the address to ${advertised[0]}`,
      ),
    );
  }
  const listens = urlsOf(next, "listen-client-urls").map(hostOf);
  const lost = clientUrls(etcd)
    .map(hostOf)
    .find((host) => !covers(listens, host));
  if (lost !== undefined) {
    const { listenAddress } = spec.hosts!.members[ordinal]!;
    const rule = `clients can reach ${name} at ${lost} now, and could not any more`;
    const fix = "Set listenAddress to 0.0.0.0, which means all addresses";
    problems.push(codedProblem("ETCD_HOST_MISMATCH", `hosts[${name}].listenAddress`, listenAddress, rule, fix));
  }
  return problems;
}

function covers(listens: string[], host: string): boolean {
  const [found, all] = [host === "localhost" ? "127.0.0.1" : host, ["0.0.0.0", "::"]];
  return listens.some((each) => each === found || all.includes(each));
}

function tls(member: Candidate): CodedProblem[] {
  const { spec, etcd } = member;
  const name = nameOf(member);
  const clients = clientUrls(etcd).map(schemeOf);
  const isEncrypted = [...clients, ...urlsOf(etcd, "listen-peer-urls").map(schemeOf)].includes("https");
  if (!isEncrypted) return [];
  if (!spec.tls) {
    const rule = `is required, because ${name} uses TLS`;
    return [codedProblem("ETCD_HOST_MISMATCH", "tls", undefined, rule, "Set tls. A later update can remove it")];
  }
  if (caFiles(etcd).length === 0) {
    const rule = `${name} uses TLS without --trusted-ca-file and --peer-trusted-ca-file, so its CA is not known`;
    return [
      codedProblem("ETCD_HOST_MISMATCH", "adopt", true, rule, "Start etcd with the CA in --peer-trusted-ca-file first"),
    ];
  }
  if (new Set(clients).size > 1 && !spec.tls.client.alsoPlaintext) {
    const rule = `must be true, because ${name} serves some clients without TLS`;
    const fix = "Set it, and remove it in a later update when all clients use TLS";
    return [codedProblem("ETCD_HOST_MISMATCH", "tls.client.alsoPlaintext", false, rule, fix)];
  }
  return [];
}

/** Settings of etcd do not change by accident: a smaller quota, for example, can end all writes. */
function lostFlags(member: Candidate): CodedProblem[] {
  const { spec, etcd } = member;
  const chosen = Object.entries(etcd.flags).filter(
    ([flag]) => isEtcdFlag(flag) && !BOOTSTRAP.test(flag) && !OWN.test(flag),
  );
  const next = hostFlags(spec, member.ordinal, { stage: finalStage(spec), trustRevision: undefined });
  const lost = chosen.filter(([flag]) => next[flag] === undefined);
  const problems = lost.map(([flag, value]) => {
    const path = { "tls-min-version": "tls.minVersion", "cipher-suites": "tls.cipherSuites" }[flag];
    const rule = `${nameOf(member)} runs with --${flag}=${value}, and would lose this setting`;
    return path === undefined
      ? codedProblem(
          "ETCD_HOST_MISMATCH",
          `extraArgs.${flag}`,
          undefined,
          rule,
          `Set it to "${value}", or set the key of \`settings\` for it`,
        )
      : codedProblem("ETCD_HOST_MISMATCH", path, undefined, rule, `Set it to ${value}`);
  });
  return [...problems, ...impossibleChange(spec, Object.fromEntries(chosen))];
}

/** While members are restarted, some have the former flags and some the new ones. */
function impossibleChange(spec: EtcdSpec, flags: Record<string, string>): CodedProblem[] {
  const { "tls-min-version": _, "cipher-suites": __, ...extraArgs } = flags;
  try {
    classify({ ...spec, settings: {}, extraArgs }, spec);
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.map((each) => ({ ...each, code: "ETCD_HOST_MISMATCH" }));
    throw error;
  }
}

/** The variables that Go programs read. */
function lostVariables(member: Candidate): CodedProblem[] {
  const { spec, etcd } = member;
  const lost = Object.entries(etcd.variables).filter(
    ([name]) =>
      /^GO[A-Z]+$/.test(name) && !spec.extraEnv.some((each) => each.name === name) && !etcd.dropIns.includes(name),
  );
  return lost.map(([name, value]) => {
    const rule = `${nameOf(member)} runs with ${name}=${value}, and would lose this variable`;
    return codedProblem(
      "ETCD_HOST_MISMATCH",
      "extraEnv",
      undefined,
      rule,
      `Add { name: "${name}", value: "${value}" }`,
    );
  });
}

function unit(member: Candidate): CodedProblem[] {
  const { service } = member.spec.hosts!;
  const { etcd } = member;
  const name = nameOf(member);
  const problems: CodedProblem[] = [];
  const lost = lostSettings(etcd.unit, etcd.dropIns);
  if (lost.length > 0) {
    const rule = `the service file on ${name} has settings that the new one does not have: ${lost.join("; ")}`;
    const fix = `Write them into a drop-in, which stays in force: \`systemctl edit ${service}\``;
    problems.push(codedProblem("ETCD_HOST_MISMATCH", "service", service, rule, fix));
  }
  const breaking = breakingSettings(etcd.dropIns);
  if (breaking.length > 0) {
    const rule = `a drop-in of the service on ${name} would also change the new service file: ${breaking.join("; ")}`;
    const fix = `Move these settings into ${etcd.unitPath}, remove the drop-in, and restart the service`;
    problems.push(codedProblem("ETCD_HOST_MISMATCH", "service", service, rule, fix));
  }
  return problems;
}
