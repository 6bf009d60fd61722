import { isIPv4 } from "node:net";
import { type EtcdSpec, type HostSpec, type HostsSpec, PEER_PORT } from "../../config";
import { closedBootstrap, openBootstrap } from "../bootstrap";
import { finalStage } from "../stages";
import { bootstrapFile, type HostFile, layoutOf, rootFile } from "./layout";
import { PUT, putFileUntil, quote, shellScript } from "./script";
import { hostFlags } from "./unit";

/** The service that delays a member's first start until it is certain that the cluster does not exist yet. */
export function foundingService({ service }: HostsSpec): string {
  return `${service}-founding.service`;
}

/** `listens`: whether a call from a running cluster also prevents the founding. See `STRANGER`. */
export function foundingFiles(
  spec: EtcdSpec,
  ordinal: number,
  trustRevision: string | undefined,
  listens: boolean,
): HostFile[] {
  const hosts = spec.hosts!;
  const script = `${layoutOf(hosts).state}/founding.sh`;
  const unit = [
    "[Unit]",
    `Description=first start of ${hosts.service}.service`,
    "Wants=network-online.target",
    "After=network-online.target",
    `RequiresMountsFor=${hosts.dataDir}`,
    "[Service]",
    `ExecStart=/bin/sh ${script}`,
    "Restart=on-failure",
    "RestartSec=5",
    "[Install]",
    "WantedBy=multi-user.target",
  ];
  return [
    rootFile(script, foundingScript(spec, ordinal, trustRevision, listens)),
    rootFile(`/etc/systemd/system/${foundingService(hosts)}`, unit.join("\n")),
  ];
}

/**
 * The roll call is a separate etcd cluster that only hosts without data join. It lists enough nonexistent members that
 * a leader needs every host's vote. It uses only the member's own binary, port and certificate.
 */
function rollCall(spec: EtcdSpec, ordinal: number, trustRevision: string | undefined): string {
  const { binary, user } = spec.hosts!;
  const stage = finalStage(spec);
  const shared = Object.entries(hostFlags(spec, ordinal, { stage, trustRevision })).filter(([name]) =>
    /^(name|(listen|initial-advertise)-peer-urls|peer-.*|heartbeat-interval|election-timeout)$/.test(name),
  );
  const absent = Array.from({ length: spec.replicas - 1 }, (_, i) => `absent_${i}=http://127.0.0.1:${i + 1}`);
  const flags = Object.entries({
    ...Object.fromEntries(shared),
    "initial-cluster": [openBootstrap(spec, stage.peer).ETCD_INITIAL_CLUSTER, ...absent].join(","),
    "initial-cluster-token": `roll-call/${spec.name}`,
    "listen-client-urls": "http://127.0.0.1:0",
    "advertise-client-urls": "http://127.0.0.1:0",
  }).map(([name, value]) => `--${name}=${value}`);
  // Unlike su and runuser, chroot leaves no process between the script and etcd.
  return ["chroot", `--userspec=${user}:${user}`, "/", binary, ...flags].map(quote).join(" ");
}

/**
 * What the roll call logs if a member of another cluster calls it. Members call a lost peer several times a second, so
 * this reveals hosts that have joined since the script was made, and that it does not list.
 */
const STRANGER = "cluster ID mismatch|rejected connection.*(certificate|TLS handshake)";

/**
 * A shell function that lists the recent connections to the peer port. A plaintext port does not log callers that use TLS,
 * and a host that is alone expects no call at all. The kernel prints an IPv4 address in little-endian hexadecimal.
 */
function callers({ listenAddress }: HostSpec): string {
  const hex = (part: number | string, digits = 2): string => Number(part).toString(16).padStart(digits, "0");
  const isOne = isIPv4(listenAddress) && listenAddress !== "0.0.0.0";
  const address = isOne
    ? listenAddress
        .split(".")
        .reverse()
        .map((part) => hex(part))
        .join("")
    : "[0-9a-f]+";
  return `callers() { grep -ohsiE ': ${address}:${hex(PEER_PORT, 4)} [0-9a-f]+:[0-9a-f]+' /proc/net/tcp /proc/net/tcp6 | grep -v ':0000$' || true; }`;
}

const AWAIT_UPDATE = [
  'if [ "$strangers" != 0 ]; then',
  'echo "a member of a running cluster has called this host. Replace this member, or run pulumi up"',
  "while is_new; do sleep 1; done",
  "fi",
];

/** The wait also ends if an update or a person writes bootstrap.env. */
function foundingScript(spec: EtcdSpec, ordinal: number, trustRevision: string | undefined, listens: boolean): string {
  const hosts = spec.hosts!;
  const { bootstrap, log } = layoutOf(hosts);
  const service = quote(`${hosts.service}.service`);
  const closed = bootstrapFile(hosts, closedBootstrap(spec));
  // This script is a here-document itself.
  const write = (file: HostFile): string[] => putFileUntil("BOOTSTRAP_END", file);
  const orStranger = listens ? `|${STRANGER}` : "";
  // After the election, the hosts of this roll call start their members, which are strangers too.
  const heard = spec.replicas === 1 ? 'cat "$room/said"' : `sed '/elected leader/q' "$room/said"`;
  const watchesPort = listens && spec.replicas === 1 && !spec.tls;
  return shellScript([
    ...PUT,
    ...(watchesPort ? [callers(hosts.members[ordinal]!), "earlier=$(callers)"] : []),
    `has_data() { ls ${quote(log)}/*.wal >/dev/null 2>&1; }`,
    `is_new() { [ ! -e ${quote(bootstrap)} ] && ! has_data; }`,
    "close() {",
    `if grep -qsF ${quote(closed.content.split("\n")[0]!)} ${quote(bootstrap)}; then return 0; fi`,
    ...write({ ...closed, content: `# No update has seen this member yet.\n${closed.content}` }),
    "}",
    "if is_new; then",
    'echo "waiting until all hosts have run their scripts and have no data. If the cluster exists, replace this member"',
    "room=$(mktemp -d /var/tmp/etcd-roll-call.XXXXXX)",
    'chmod 0711 "$room"; mkfifo "$room/log"; mkdir "$room/data"',
    `chown ${quote(hosts.user)} "$room/data"`,
    `grep --line-buffered -E "elected leader|fatal${orStranger}" <"$room/log" >"$room/said" &`,
    `${rollCall(spec, ordinal, trustRevision)} --data-dir="$room/data" >"$room/log" 2>&1 &`,
    "call=$!",
    'end_call() { kill -9 "$call" 2>/dev/null || true; wait; rm -rf "$room"; }',
    "trap end_call EXIT; trap exit TERM",
    `while is_new && ! grep -qs${listens ? "E" : ""} "elected leader${orStranger}" "$room/said"; do`,
    '  kill -0 "$call" 2>/dev/null || { cat "$room/said" >&2; exit 1; }',
    "  sleep 1",
    "done",
    // Give the other hosts time to see the leader.
    "if is_new; then sleep 3; fi",
    ...(listens ? [`strangers=$(${heard} | grep -cE "${STRANGER}" || true)`] : []),
    ...(watchesPort ? ['if callers | grep -qvxF "$earlier"; then strangers=1; fi'] : []),
    "end_call; trap - EXIT TERM",
    ...(listens ? AWAIT_UPDATE : []),
    "fi",
    "if is_new; then",
    ...write(bootstrapFile(hosts, openBootstrap(spec, finalStage(spec).peer))),
    "fi",
    "if has_data; then close; fi",
    `systemctl enable ${service}`,
    `systemctl start --no-block ${service}`,
    "until has_data; do sleep 1; done",
    "close",
    `systemctl disable ${quote(foundingService(hosts))}`,
  ]);
}
