import { ConfigError, type ConfigProblem, type EtcdSpec, joinPath, parseHosts } from "../../config";
import type { AdoptionProblem, ArgumentEdit, FoundHost, Member } from "../ports";
import * as addresses from "./addresses";
import { edited } from "./arguments-block";
import {
  argumentAt,
  type Candidate,
  type Comparison,
  type Difference,
  mismatch,
  type Program,
  placeOf,
} from "./difference";
import { flags, gatewayCertificate, impossibleMix } from "./flags";
import * as installation from "./installation";
import { strangers } from "./strangers";
import * as tls from "./tls";
import { unitSettings } from "./unit-settings";
import { variables } from "./variables";

/*
 * Decides about every difference between the running members and the program. It is one that the program asks for, one
 * that an argument prevents, one that `acceptChanges` names, or a reason to refuse.
 */

/** Each comparison sees the program with the arguments that the earlier ones have added, so one block is enough. */
const COMPARISONS: Comparison[] = [
  installation.version,
  installation.name,
  installation.dataDir,
  installation.binary,
  installation.user,
  installation.configFile,
  installation.unknownKeys,
  addresses.peerAddress,
  addresses.peerListener,
  addresses.clientAddress,
  addresses.clientListener,
  addresses.httpPort,
  addresses.sockets,
  tls.tls,
  tls.clientAuth,
  tls.plaintext,
  tls.lostCas,
  tls.addedCas,
  tls.peerCas,
  flags,
  gatewayCertificate,
  strangers,
  variables,
  unitSettings,
];

export interface Adoption {
  spec: EtcdSpec;
  /** One entry for each host. */
  found: FoundHost[];
  /** See `Candidate`. */
  program: Program | undefined;
  /** The `ca` argument, if it is known. */
  ca: string | undefined;
  hasCaKey: boolean;
  accepted: string[];
  /** The member list, if it could be read. */
  members: Member[] | undefined;
}

export interface Verdict {
  problems: AdoptionProblem[];
  /** One line for each difference that `acceptChanges` names. */
  accepted: string[];
  /** The entries of `acceptChanges` that name no difference. */
  unused: string[];
  /** The spec once the block is pasted. */
  spec: EtcdSpec;
}

interface Found {
  member: Candidate;
  difference: Difference;
}

/** `earlier`: edits that the block has for other reasons. */
export function compare(given: Adoption, earlier: ArgumentEdit[] = []): Verdict {
  const verdict: Verdict = { problems: [], accepted: [], unused: [], spec: given.spec };
  const fundamental = [installation.unsupported, addresses.ports].flatMap((each) => differences(given, each));
  if (fundamental.length > 0) return { ...verdict, problems: merged(fundamental, refusal) };
  const start = withEdits(given, earlier);
  let adoption = "spec" in start ? start : given;
  const [named, seen] = [new Set<string>(), new Set<string>()];
  const decide = (comparison: Comparison): Found[] => {
    const all = differences(adoption, comparison);
    for (const { difference } of all) seen.add(difference.name);
    const isAccepted = ({ difference }: Found): boolean =>
      !difference.mustStay && given.accepted.includes(difference.name);
    verdict.accepted.push(...merged(all.filter(isAccepted), refusal).map(({ rule }) => rule));
    return all.filter((each) => !isAccepted(each));
  };
  for (const comparison of COMPARISONS) {
    const open = decide(comparison);
    const kept = keepAll(adoption, open);
    adoption = kept.adoption;
    // An argument may keep only a part, such as one of two addresses.
    const isNew = ({ member, difference }: Found): boolean =>
      !difference.keep &&
      !open.some(
        (each) =>
          each.member.ordinal === member.ordinal && !each.difference.keep && each.difference.name === difference.name,
      );
    const rest = kept.problems.some(({ edits }) => edits) && adoption.program ? decide(comparison).filter(isNew) : [];
    verdict.problems.push(...kept.problems, ...merged(rest, refusal));
    for (const { difference } of adoption.program ? kept.refused : open) named.add(difference.name);
  }
  const left = decide(addresses.urls).filter(({ difference }) => !named.has(difference.name));
  verdict.problems.push(...merged(left, refusal));
  if (verdict.problems.length === 0) verdict.problems.push(...candidates(adoption).flatMap(impossibleMix));
  return { ...verdict, unused: given.accepted.filter((name) => !seen.has(name)), spec: adoption.spec };
}

function candidates({ spec, found, program, ca, hasCaKey, members }: Adoption): Candidate[] {
  const all = found.flatMap(({ etcd }) => etcd ?? []);
  const hasOwnCa = argumentAt(program, ["tls", "ca"]) != null;
  const given = { spec, all, program, ca: hasOwnCa ? undefined : ca, issues: hasOwnCa || hasCaKey };
  return found.flatMap(({ etcd }, ordinal) => {
    const listed = members?.filter(({ name }) => name === (etcd?.flags.name ?? "default"));
    return etcd
      ? [{ ...given, ordinal, etcd, registered: listed?.length === 1 ? listed[0]!.peerUrls : undefined }]
      : [];
  });
}

function differences(adoption: Adoption, comparison: Comparison): Found[] {
  return candidates(adoption).flatMap((member) =>
    [...comparison(member)].map((difference) => ({ member, difference })),
  );
}

/** Adds the arguments that prevent these differences, as far as they suit all hosts and make a valid program. */
function keepAll(
  adoption: Adoption,
  all: Found[],
): { adoption: Adoption; problems: AdoptionProblem[]; refused: Found[] } {
  const why = new Map(all.map((each) => [each, each.difference.keep ? unevenness(adoption, each) : ""]));
  for (;;) {
    const kept = all.filter((each) => why.get(each) === undefined);
    const next = withEdits(
      adoption,
      kept.flatMap(({ difference }) => difference.keep!.edits),
    );
    if ("spec" in next) {
      const refused = all.filter((each) => !kept.includes(each));
      const problems = [
        ...merged(kept, kept.length > 0 ? withBlock : refusal),
        ...merged(refused, (each) => refusal(each, why.get(each))),
      ];
      return { adoption: next, problems, refused };
    }
    const faultOf = ({ difference }: Found): ConfigProblem | undefined =>
      next.find(({ path }) => difference.keep!.edits.some(([keys]) => path.startsWith(`etcd:${pathOf(keys)}`)));
    const blamed = kept.some(faultOf) ? kept.filter(faultOf) : kept;
    for (const each of blamed)
      why.set(each, `. The argument cannot keep this, because it ${(faultOf(each) ?? next[0]!).rule}`);
  }
}

function pathOf(keys: ArgumentEdit[0]): string {
  const end = keys.findIndex((key) => typeof key === "object");
  return (end < 0 ? keys : keys.slice(0, end)).reduce<string>(
    (path, key) => joinPath(path, key as string | number),
    "",
  );
}

/** A block must not give one host's value to all. */
function unevenness(adoption: Adoption, { difference }: Found): string | undefined {
  const { presentOn } = difference.keep!;
  const values = presentOn
    ? candidates(adoption).map((each) => [placeOf(each).name, presentOn(each.etcd)] as const)
    : [];
  if (new Set(values.map(([, value]) => value)).size < 2) return undefined;
  return `. The argument applies to all hosts, but they differ (${values.map((each) => each.join(": ")).join(", ")})`;
}

/** The adoption with a changed program, or why that program would be invalid. */
function withEdits(adoption: Adoption, edits: ArgumentEdit[]): Adoption | ConfigProblem[] {
  if (edits.length === 0 || !adoption.program) return adoption;
  const { ca, caKey, certificates: _, rootPassword: __, ...program } = edited(adoption.program, edits);
  const hasCaKey = adoption.hasCaKey || caKey !== undefined;
  const provides = program.tls != null && !hasCaKey && argumentAt(program, ["tls", "ca"]) == null;
  // The stack may have other defaults than the package.
  const defaults = { version: adoption.spec.version, user: adoption.spec.hosts!.user };
  try {
    const { spec } = parseHosts({ ...defaults, ...program }, provides ? ["server"] : [], hasCaKey);
    return { ...adoption, spec, program, hasCaKey, ca: ca === undefined ? adoption.ca : undefined };
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
}

type Wording = Pick<AdoptionProblem, "rule" | "fix" | "edits">;

function withBlock({ difference: { what, keep } }: Found): Wording {
  return { rule: what, fix: keep!.fix, edits: keep!.edits };
}

function refusal({ difference: { name, what, byHand, mustStay } }: Found, why = ""): Wording {
  const accept = mustStay ? [] : [`To accept the change, add ${JSON.stringify(name)} to acceptChanges`];
  return { rule: what + why, fix: ["No block can fix this", ...(byHand ? [byHand] : []), ...accept].join(". ") };
}

/** One problem for each difference, or one for a difference that all members have. */
function merged(all: Found[], word: (found: Found) => Wording): AdoptionProblem[] {
  const lines = all.map((found) => ({ ...found, ...word(found) }));
  return lines.flatMap((line) => {
    const { member, difference, rule, fix, edits } = line;
    const same = lines.filter((each) => each.rule === rule && each.difference.path === difference.path);
    const isCommon = same.length > 1 && same.length === member.spec.replicas;
    if (isCommon && line !== same[0]) return [];
    const who = isCommon ? "every member" : placeOf(member).name;
    const problem = mismatch(difference.path, difference.value, `${who} ${rule}`, fix);
    return [{ ...problem, ...(edits && { edits }) }];
  });
}
