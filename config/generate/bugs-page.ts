import { type Condition, ETCD_BUGS, type EtcdBug, NEWEST_PATCHES } from "../bugs/table";
import { STATELESS_VERSION } from "../spec";
import { isAtLeast, isNewerMinor, minorOf, OLDEST_VERSION } from "../versions";

const CONDITIONS: Record<Condition, string> = {
  members: "several members",
  auth: "authentication",
  tls: "TLS",
  defragment: "defragmentation",
  "http-port": "`settings.httpPort`",
  crl: "`client-crl-file`",
  manual: "manual upgrades or recovery",
};

const INTRODUCTION = `# Known bugs of etcd

<!-- Generated from config/bugs/table.ts by \`make schema\`. -->

This page lists the serious bugs of etcd from ${OLDEST_VERSION} up to the releases ${NEWEST_PATCHES.join(", ")}. It has no bugs that
were fixed later, and no advisories of Go or of etcd's libraries.

Every preview warns of the listed bugs that affect your config, and that a patch release fixes. The warning does not block the update.
To end it, [upgrade etcd](../changes.md#upgrade-etcd) to the release that it names.

| with | the warning is about |
|---|---|
| \`EtcdCluster\` | The version in the image's tag. For an image with a digest or another tag, what the members report, or \`version\` if the image changes. |
| \`EtcdHosts\` | The release that each member runs. If the update starts or restarts it, the binary on its host, or \`binary.file\`. |
| [YAML and cdk8s](../gitops.md) | The version in the image's tag, or else \`version\`. Without both keys, it is that of the lock file, and without a lock file always ${STATELESS_VERSION}. |

Without the key \`auth\`, a preview asks the members whether authentication is on. It knows of defragmentation only from \`maintenance\` and
\`settings.defragmentAtStart\`, so read those rows if you run \`etcdctl defrag\` yourself. While the hosts do not exist yet, or
an unknown Output keeps the preview from planning, only the update warns.

The columns of the minor releases show the first release with the fix. A dash means that the minor release does not have the bug. Links
lead to the pull requests and advisories that etcd's changelog names. For a row without one, we read the fix in the source of the releases.
`;

const PARTITION = `## A member rejoins late after a network partition

In the affected releases, a member does not notice that its connections to the other members have stopped carrying data, until TCP gives
them up. After a partition of 60 s, a follower of 3.7.3 took writes again after 45 to 49 s, and one of 3.7.5 within a second.

Meanwhile, the metric \`etcd_network_active_peers\` still counts these connections. If a network drops packets without an answer:

- The [alerts](alerts.md) \`etcdMembersDown\` and \`etcdInsufficientMembers\` fire some minutes late. \`etcdNoLeader\` does not depend on the
  metric, and reports a member that is cut off from the leader after a minute.
- An update does not see for some minutes that two followers are cut off from each other, and may transfer the leadership to one of
  them. It stops a member only while all others follow the same leader, so the quorum is not at risk.
`;

/** docs/reference/etcd-bugs.md */
export function bugsPage(): string {
  const header = ["bug", "only with", ...NEWEST_PATCHES.map(minorOf)];
  const tables = Object.entries(ETCD_BUGS).map(([kind, bugs]) =>
    [`## ${kind}`, "", line(header), `|${"---|".repeat(header.length)}`, ...bugs.map(row), ""].join("\n"),
  );
  return [INTRODUCTION, ...tables, PARTITION].join("\n");
}

function row(bug: EtcdBug): string {
  const { effect, when = [] } = bug;
  const links = linksOf(bug);
  const text = `${effect[0]!.toUpperCase()}${effect.slice(1)}${links && ` (${links})`}`;
  return line([
    text,
    when.map((each) => CONDITIONS[each]).join(" and "),
    ...NEWEST_PATCHES.map((each) => cell(bug, each)),
  ]);
}

function linksOf({ advisory, pulls = [] }: EtcdBug): string {
  const page = advisory?.startsWith("CVE")
    ? `https://www.cve.org/CVERecord?id=${advisory}`
    : `https://github.com/etcd-io/etcd/security/advisories/${advisory}`;
  const links = pulls.map((pull) => `[${pull}](https://github.com/etcd-io/etcd/pull/${pull})`);
  return [...(advisory ? [`[${advisory}](${page})`] : []), ...links].join(", ");
}

function cell({ since, fixed }: EtcdBug, newest: string): string {
  const minor = minorOf(newest);
  const fix = fixed.find((each) => minorOf(each) === minor);
  if (fix) return since && minorOf(since) === minor ? `${fix} (since ${since})` : fix;
  const isFixedLater = fixed.some((each) => isNewerMinor(minorOf(each), minor));
  return isFixedLater && (since === undefined || isAtLeast(newest, since)) ? "not fixed" : "-";
}

function line(cells: string[]): string {
  return `| ${cells.join(" | ")} |`;
}
