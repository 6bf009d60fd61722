import { goBoolean, isAtLeast, isSupported, minorOf } from "../../config";
import type { InstalledEtcd } from "../ports";
import { movePeerUrl } from "./addresses";
import { type Candidate, type Difference, isSet, ONE_AT_A_TIME, placeOf, RESTART, setting } from "./difference";
import { clientUrls, schemeOf, urlsOf } from "./urls";

/* Compares what a member is, and where it is installed. */

/** Setups that the arguments cannot describe. The other comparisons would only mislead. */
export function* unsupported(member: Candidate): Iterable<Difference> {
  const { etcd } = member;
  const { flags } = etcd;
  const { "config-file": file, "wal-dir": wal, "data-dir": data } = flags;
  const refusal = (flag: string, byHand: string, why = "which adoption does not support"): Difference => ({
    name: flag,
    path: "adopt",
    what: `runs with --${flag}=${flags[flag]}, ${why}`,
    byHand,
    mustStay: true,
  });
  if (file !== undefined && Object.keys(flags).length <= 2)
    yield refusal("config-file", "Restore the file with which etcd was started", "in which no setting can be read");
  if (wal !== undefined && wal !== `${data}/member/wal`) {
    const move = `stop etcd, move the directory to ${data}/member/wal, and start etcd without the flag`;
    yield refusal("wal-dir", `${ONE_AT_A_TIME}, ${move}. Move its files: a disk mounted there would prevent restores`);
  }
  // etcd generates its own certificates only for a port that has none.
  const isSelfSigned = (plane: string, urls: URL[]): boolean =>
    goBoolean(flags[`${plane}auto-tls`] ?? "") === true &&
    flags[`${plane}cert-file`] === undefined &&
    urls.some((url) => schemeOf(url) === "https");
  if (isSelfSigned("", clientUrls(etcd))) {
    const files = "--cert-file and --key-file for a certificate from a CA, and --peer-trusted-ca-file for that CA";
    yield refusal("auto-tls", `${ONE_AT_A_TIME}, set ${files}, ${RESTART}`);
  }
  if (isSelfSigned("peer-", urlsOf(etcd, "listen-peer-urls"))) {
    const later = "Keep the flag. The peers then have no TLS until you adopt the cluster with `tls`";
    yield refusal("peer-auto-tls", `${movePeerUrl("http")}. ${later}`);
  }
  if ((flags["peer-client-cert-file"] ?? flags["peer-cert-file"]) !== flags["peer-cert-file"]) {
    const one = "give --peer-cert-file a certificate for server and client authentication";
    const remove = "remove --peer-client-cert-file and --peer-client-key-file";
    yield refusal("peer-client-cert-file", `${ONE_AT_A_TIME}, ${one}, ${remove}, ${RESTART}`);
  }
}

/** An upgrade must be a separate update, so that until then the member can go back to its previous unit. */
export function* version({ spec, etcd, all }: Candidate): Iterable<Difference> {
  const found = etcd.version;
  if (found === undefined || !isSupported(found) || minorOf(found) === minorOf(spec.version)) return;
  const oldest = all.flatMap((each) => each.version ?? []).reduce((a, b) => (isAtLeast(a, b) ? b : a));
  yield {
    name: "version",
    path: "version",
    value: spec.version,
    what: `runs etcd ${found}, and members must be adopted at their current version`,
    keep: {
      ...setting(["version"], oldest, (each) => minorOf(each.version ?? found)),
      fix: `Set version to ${oldest}, and change it in a later update`,
    },
    byHand: `${ONE_AT_A_TIME}, install the newest of these releases, ${RESTART}`,
    mustStay: true,
  };
}

export function* name(member: Candidate): Iterable<Difference> {
  const [wanted, found = "default"] = [placeOf(member).name, member.etcd.flags.name];
  if (found === wanted) return;
  yield {
    name: "name",
    path: `hosts[${wanted}].name`,
    value: wanted,
    what: `runs a member that is called ${found}, and a member keeps its name`,
    keep: setting(["hosts", member.ordinal, "name"], found),
    byHand: `${ONE_AT_A_TIME}, rename the member: set --name to its name in \`hosts\`, set --data-dir unless it is set, ${RESTART}`,
    mustStay: true,
  };
}

function isSameFile({ realPaths }: InstalledEtcd, one: string, other: string): boolean {
  return (realPaths[one] ?? one) === (realPaths[other] ?? other);
}

export function* dataDir({ spec, etcd }: Candidate): Iterable<Difference> {
  const dataOf = ({ flags }: InstalledEtcd): string => flags["data-dir"]!;
  if (isSameFile(etcd, dataOf(etcd), spec.hosts!.dataDir)) return;
  const link = `/var/lib/${spec.hosts!.service}-data`;
  yield {
    name: "dataDir",
    path: "dataDir",
    value: spec.hosts!.dataDir,
    what: `has its data in ${dataOf(etcd)}`,
    keep: setting(["dataDir"], dataOf(etcd), dataOf),
    byHand: `On every host, run \`ln -s DIRECTORY ${link}\` with the directory of its member, and set dataDir to ${link}`,
    mustStay: true,
  };
}

export function* binary(member: Candidate): Iterable<Difference> {
  const { spec, etcd } = member;
  const wanted = spec.hosts!.binary;
  const isAsked = isSet(member, "binary", "file") || (isSet(member, "binary", "path") && wanted in etcd.realPaths);
  if (isAsked || isSameFile(etcd, etcd.program, wanted)) return;
  const link = `/usr/local/bin/${spec.hosts!.service}-member`;
  yield {
    name: "binary",
    path: "binary.path",
    value: wanted,
    what: `runs ${etcd.program}`,
    keep: setting(["binary", "path"], etcd.program, ({ program }) => program),
    byHand: `On every host, run \`ln -s PROGRAM ${link}\` with the program of its member, and set binary.path to ${link}`,
    mustStay: true,
  };
}

export function* user(member: Candidate): Iterable<Difference> {
  const { spec, etcd } = member;
  const wanted = spec.hosts!.user;
  if (wanted === etcd.user) return;
  if (!isSet(member, "user"))
    return yield {
      name: "user",
      path: "user",
      what: `runs as ${etcd.user}, and would run as ${wanted}`,
      keep: setting(["user"], etcd.user, (each) => each.user),
      byHand: "Set it to the user for all members",
    };
  if (etcd.otherData.length === 0 || ["root", etcd.dataOwner].includes(wanted)) return;
  yield {
    name: "dataDir-owner",
    path: "user",
    value: wanted,
    what: `has other files in its data directory (${etcd.otherData.join(", ")}), and that directory would pass from ${etcd.dataOwner} to ${wanted}`,
    byHand: `Set user to ${etcd.user}`,
  };
}

/** The file tells how the member runs only if etcd has read this version of it. */
export function* configFile({ etcd }: Candidate): Iterable<Difference> {
  if (!etcd.hasNewerConfig) return;
  yield {
    name: "config-file",
    path: "adopt",
    what: `was started before the last change of ${etcd.flags["config-file"]}, and would get the settings that are in the file now`,
    byHand: `Check the file. ${ONE_AT_A_TIME}, ${RESTART}`,
  };
}

const ALLOWED_CN = "client-transport-security.allowed-cn";

/** Adopted members have no config file, so they lose what no flag can say. A value may be a secret, and is never quoted. */
export function* unknownKeys({ etcd }: Candidate): Iterable<Difference> {
  for (const name of etcd.unknownKeys ?? []) {
    const what = `has ${name} in ${etcd.flags["config-file"]}, and would lose it`;
    if (name === ALLOWED_CN)
      yield {
        name,
        path: "adopt",
        what: `${what}, because etcd has no flag for it. Every certificate of the CA could then read and change the data`,
        byHand: `Give the certificates of your clients, and of the members, a DNS name. ${ONE_AT_A_TIME}, replace the key with allowed-hostname and those names, ${RESTART}`,
        mustStay: true,
      };
    else
      yield {
        name,
        path: "adopt",
        what: `${what}: pulumi-etcd knows no flag for this key`,
        byHand: "Check whether your release of etcd reads it",
      };
  }
}
