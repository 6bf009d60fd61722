import { type Condition, ETCD_BUGS, type EtcdBug, NEWEST_PATCHES } from "../bugs/table";
import { isAtLeast, isNewerMinor, minorOf, OLDEST_VERSION } from "../versions";

const CONDITIONS: Record<Condition, string> = {
  members: "several members",
  auth: "authentication",
  tls: "TLS",
  defragment: "defragmentation",
  "http-port": "`settings.httpPort`",
  crl: "`client-crl-file`",
  "server-user": "a user of that name, which previews refuse",
  manual: "manual upgrades or recovery",
};

const INTRODUCTION = `# Known bugs of etcd

<!-- Generated from config/bugs/table.ts by \`make schema\`. -->

This page lists serious bugs in etcd from ${OLDEST_VERSION} up to ${NEWEST_PATCHES.join(", ")}. It does not cover bugs that
were fixed later, or advisories for Go or etcd's dependencies.

Every preview warns about listed bugs that affect your config and are fixed in a patch release. The warning does not block the update.
To clear it, [upgrade etcd](../changes.md#upgrade-etcd) to the release that it names.

| with | version checked |
|---|---|
| \`EtcdCluster\` | The version in the image tag. For an image with a digest or a non-version tag, the version that the members report, or \`version\` if the image changes. |
| \`EtcdHosts\` | The release that each member runs. If the update starts or restarts the member, the binary on its host, or \`binary.file\`. |
| [YAML and cdk8s](../gitops.md) | The version in the image tag, or else \`version\`. If neither is set, the version in the lock file. |

Without the \`auth\` key, a preview queries etcd to see whether authentication is on. It detects defragmentation only from \`maintenance\` and
\`settings.defragmentAtStart\`, so read those rows if you run \`etcdctl defrag\` yourself. If the hosts do not exist yet, or
an unknown Output keeps the preview from planning, only the update warns.

Each minor version's column shows the first release with the fix. A dash means that the minor version is not affected. Links
lead to the pull requests and advisories cited in etcd's changelog. For rows without a link, we found the fix in the source of the releases.
`;

const PARTITION = `## A member rejoins late after a network partition

In the affected releases, a member does not notice that its connections to the other members have stopped carrying data, until TCP times
out. After a 60 s partition, a 3.7.3 follower accepted writes again after 45 to 49 s, and a 3.7.5 follower within a second.

Meanwhile, the \`etcd_network_active_peers\` metric still counts these connections. If a network drops packets silently:

- The [alerts](alerts.md) \`etcdMembersDown\` and \`etcdInsufficientMembers\` fire several minutes late. \`etcdNoLeader\` does not depend on the
  metric, and reports a member that is cut off from the leader after a minute.
- For several minutes, an update cannot see that two followers are cut off from each other, and may transfer leadership to one of
  them. It stops a member only while all others follow the same leader, so quorum is not at risk.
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
  if (fix && !isAtLeast(newest, fix)) return `${fix} (not released)`;
  if (fix) return since && minorOf(since) === minor ? `${fix} (since ${since})` : fix;
  const isFixedLater = fixed.some((each) => isNewerMinor(minorOf(each), minor));
  return isFixedLater && (since === undefined || isAtLeast(newest, since)) ? "not fixed" : "-";
}

function line(cells: string[]): string {
  return `| ${cells.join(" | ")} |`;
}
