import { CLIENT_PORT, canonicalIp, clientListeners, inUrl, isLoopback, PEER_PORT } from "../../config";
import type { ArgumentEdit, InstalledEtcd } from "../ports";
import {
  type Candidate,
  type Difference,
  isSet,
  nextFlags,
  ONE_AT_A_TIME,
  placeOf,
  RESTART,
  setting,
} from "./difference";
import { hasTls } from "./running-tls";
import { clientUrls, hostOf, otherUrls, parseUrls, portOf, schemeOf, urlsOf } from "./urls";

/* Compares where a member listens, and where it tells others to connect. */

const ALL = "0.0.0.0";
const LOCAL = "127.0.0.1";

/** Go listens on IPv4 and IPv6 for both forms of "all addresses". */
function listener(host: string): string {
  return { localhost: LOCAL, "::": ALL }[canonicalIp(host) ?? host] ?? host;
}

function distinct(values: string[]): string[] {
  return [...new Set(values)];
}

/** The other members dial the registered URL, so it has to change together with the listener. */
export function movePeerUrl(scheme: string): string {
  const url = `${scheme}://ADDRESS:${PEER_PORT}`;
  const register = `run \`etcdctl member update ID --peer-urls=${url}\` with the ID and address of its member`;
  return `${ONE_AT_A_TIME}, ${register}, set --listen-peer-urls and --initial-advertise-peer-urls to that URL, ${RESTART}`;
}

function peerUrls({ etcd, registered }: Candidate): URL[] {
  return registered ? parseUrls(registered) : urlsOf(etcd, "initial-advertise-peer-urls");
}

export function* ports(member: Candidate): Iterable<Difference> {
  const { etcd, spec } = member;
  const clients = urlsOf(etcd, "listen-client-urls");
  if (!clients.some((url) => portOf(url) === CLIENT_PORT))
    yield {
      name: "listen-client-urls",
      path: "adopt",
      what: `serves clients on port ${clients.map(portOf).join(" and ")}, but members of pulumi-etcd use port ${CLIENT_PORT}`,
      byHand: `${ONE_AT_A_TIME}, add URLs with port ${CLIENT_PORT} to --listen-client-urls, change the port in --advertise-client-urls, ${RESTART}. Then move the clients to that port, and remove the old one in the same way`,
      mustStay: true,
    };
  const peers = spec.replicas === 1 ? [] : [...urlsOf(etcd, "listen-peer-urls"), ...peerUrls(member)];
  const other = peers.find((url) => portOf(url) !== PEER_PORT);
  if (other)
    yield {
      name: "listen-peer-urls",
      path: "adopt",
      what: `uses port ${portOf(other)} for its peers, but members of pulumi-etcd use port ${PEER_PORT}`,
      byHand: movePeerUrl(schemeOf(other)),
      mustStay: true,
    };
}

export function* httpPort({ etcd, spec }: Candidate): Iterable<Difference> {
  const portsOf = (each: InstalledEtcd): string =>
    distinct(urlsOf(each, "listen-client-http-urls").map((url) => String(portOf(url)))).join(" and ") || "none";
  const [wanted, found] = [spec.settings?.httpPort, portsOf(etcd)];
  if (found === "none" || found === String(wanted)) return;
  yield {
    name: "listen-client-http-urls",
    path: "settings.httpPort",
    value: wanted,
    what: `serves HTTP on port ${found}, which its clients would lose`,
    keep: /^\d+$/.test(found) ? setting(["settings", "httpPort"], Number(found), portsOf) : undefined,
    byHand: "Move these clients to one port that is the same on all hosts, and set the key to it",
  };
}

export function* sockets({ etcd }: Candidate): Iterable<Difference> {
  for (const [flag, url] of otherUrls(etcd))
    yield {
      name: flag,
      path: "adopt",
      what: `has ${url} in --${flag}, and would lose it`,
      byHand: "Move its clients to one of the member's other URLs",
    };
}

/** Nobody dials a single member, so it may be registered under another address. */
export function* peerAddress(member: Candidate): Iterable<Difference> {
  const { name, address } = placeOf(member);
  const known = distinct(peerUrls(member).map(hostOf));
  if (member.spec.replicas === 1 || known.every((each) => each === address)) return;
  const path = `hosts[${name}].address`;
  const what = `is known to the other members as ${known.join(" and ")}`;
  const difference = { name: "initial-advertise-peer-urls", path, value: address, what };
  if (known.includes(address)) return yield { ...difference, what: `${what}, and would keep only ${address}` };
  const keep = setting(["hosts", member.ordinal, "address"], known[0]);
  // SSH works with the configured address, so keep using it.
  const ssh: ArgumentEdit = [["hosts", member.ordinal, "ssh", "host"], address, "unless set"];
  const byHand = movePeerUrl(schemeOf(peerUrls(member)[0]));
  yield { ...difference, keep: { ...keep, edits: [...keep.edits, ssh] }, byHand, mustStay: true };
}

export function* peerListener(member: Candidate): Iterable<Difference> {
  const { name, listenAddress } = placeOf(member);
  const all = distinct(urlsOf(member.etcd, "listen-peer-urls").map(hostOf).map(listener));
  // No peer can use a loopback address beside another one.
  const found = all.every(isLoopback) ? all.slice(0, 1) : all.filter((host) => !isLoopback(host));
  const wanted = listener(listenAddress);
  const isGiven = isSet(member, "hosts", member.ordinal, "listenAddress");
  if (found.every((host) => host === wanted) || (isGiven && (wanted === ALL || found.length === 1))) return;
  yield {
    name: "listen-peer-urls",
    path: `hosts[${name}].listenAddress`,
    value: listenAddress,
    what: `listens for peers on ${found.join(" and ")}, and would listen on ${wanted}`,
    keep: found.includes(wanted) ? undefined : setting(["hosts", member.ordinal, "listenAddress"], found[0]),
  };
}

/** Clients such as Patroni connect to the URLs in the member list. */
export function* clientAddress(member: Candidate): Iterable<Difference> {
  const { name, address, clientAddress: wanted = address } = placeOf(member);
  const advertised = distinct(urlsOf(member.etcd, "advertise-client-urls").map(hostOf));
  if (advertised.includes(wanted) || isSet(member, "hosts", member.ordinal, "clientAddress")) return;
  const isLocal = clientUrls(member.etcd).map(hostOf).every(isLoopback);
  const found = advertised.find((host) => listener(host) !== ALL && isLoopback(host) === isLocal);
  if (found === undefined) return;
  yield {
    name: "advertise-client-urls",
    path: `hosts[${name}].clientAddress`,
    what: `tells clients to connect to ${found}, and would tell them ${wanted}`,
    keep: setting(["hosts", member.ordinal, "clientAddress"], found),
  };
}

function besidesLocal(hosts: string[]): string[] {
  return distinct(hosts.map(listener)).filter((host) => host !== LOCAL);
}

/** Whether the program chooses other addresses for clients. A `listenAddress` that only keeps the peers' does not count. */
function movesClients(member: Candidate): boolean {
  const { etcd, ordinal } = member;
  const place = placeOf(member);
  const widens =
    isSet(member, "hosts", ordinal, "listenAddress") &&
    clientListeners(place).map(listener).includes(ALL) &&
    !place.clientListenAddresses &&
    !urlsOf(etcd, "listen-peer-urls").some((url) => listener(hostOf(url)) === ALL);
  const differ =
    String(besidesLocal(clientUrls(etcd).map(hostOf)).sort()) !== String(besidesLocal(clientListeners(place)).sort());
  return differ && (widens || isSet(member, "hosts", ordinal, "clientListenAddresses"));
}

export function* clientListener(member: Candidate): Iterable<Difference> {
  const place = placeOf(member);
  const [found, wanted] = [besidesLocal(clientUrls(member.etcd).map(hostOf)), besidesLocal(clientListeners(place))];
  if (String(found.toSorted()) === String(wanted.toSorted()) || movesClients(member)) return;
  const kept = found.length > 0 ? found : [LOCAL];
  yield {
    name: "listen-client-urls",
    path: `hosts[${place.name}].clientListenAddresses`,
    what: `listens for clients on ${kept.join(" and ")}, and would listen on ${wanted.join(" and ") || LOCAL}`,
    keep: setting(["hosts", member.ordinal, "clientListenAddresses"], kept),
  };
}

/** What is left when the arguments keep all that they can: compares the URLs themselves. */
export function* urls(member: Candidate): Iterable<Difference> {
  const { etcd, ordinal } = member;
  const next = { flags: nextFlags(member) };
  // The program asks for other schemes if it turns TLS on, or allows plaintext that the member does not serve yet.
  const keepsSchemes = hasTls(etcd) && (hasPlaintext(clientUrls(etcd)) || !hasPlaintext(clientUrls(next)));
  const text = (url: URL, host: string): string =>
    `${keepsSchemes ? `${schemeOf(url)}://` : ""}${inUrl(host)}:${portOf(url)}`;
  const listened = (some: URL[]): string[] => some.map((url) => text(url, listener(hostOf(url))));

  const isUsable = (url: URL): boolean =>
    urlsOf(etcd, "listen-client-http-urls").every((each) => each.href !== url.href);
  const [before, after] = [listened(clientUrls(etcd).filter(isUsable)), listened(urlsOf(next, "listen-client-urls"))];
  const isCovered = (url: string): boolean => after.includes(url) || after.includes(url.replace(LOCAL, ALL));
  // TLS beside plaintext admits nobody new, and neither does the host's own loopback address.
  const isHarmless = (url: string): boolean =>
    before.includes(url.replace("https:", "http:")) || url.includes(`${LOCAL}:`);
  if (!movesClients(member))
    yield* changed("listen-client-urls", "serves clients at", {
      lost: before.filter((url) => !isCovered(url)),
      added: after.filter((url) => !before.includes(url) && !isHarmless(url)),
    });

  const http = listened(urlsOf(etcd, "listen-client-http-urls"));
  const nextHttp = listened(urlsOf(next, "listen-client-http-urls"));
  if (http.length > 0 && nextHttp.length > 0 && !movesClients(member))
    yield* changed("listen-client-http-urls", "serves HTTP at", {
      lost: http.filter((url) => !nextHttp.includes(url) && !nextHttp.includes(url.replace(LOCAL, ALL))),
      added: nextHttp.filter((url) => !http.includes(url) && !url.includes(`${LOCAL}:`)),
    });

  const advertised = (each: Pick<InstalledEtcd, "flags">): string[] =>
    urlsOf(each, "advertise-client-urls").map((url) => text(url, hostOf(url)));
  const [told, toTell] = [advertised(etcd), advertised(next)];
  const isMoved =
    isSet(member, "hosts", ordinal, "clientAddress") &&
    !urlsOf(etcd, "advertise-client-urls").some((url) => hostOf(url) === placeOf(member).clientAddress) &&
    placeOf(member).clientAddress !== undefined;
  if (!isMoved)
    yield* changed("advertise-client-urls", "tells clients to connect to", {
      lost: told.filter((url) => !toTell.includes(url)),
      added: toTell.filter((url) => !told.includes(url)),
    });

  const metrics = (each: Pick<InstalledEtcd, "flags">): string[] =>
    urlsOf(each, "listen-metrics-urls").map(
      (url) => `${schemeOf(url)}://${inUrl(listener(hostOf(url)))}:${portOf(url)}`,
    );
  const lost = metrics(etcd).filter((url) => !metrics(next).includes(url));
  for (const difference of changed("listen-metrics-urls", "serves metrics at", { lost, added: [] }))
    yield {
      ...difference,
      byHand: `Scrape /metrics on the client port instead, or ${metrics(next)[0]} from the host itself`,
    };
}

function hasPlaintext(some: URL[]): boolean {
  return some.some((url) => schemeOf(url) === "http");
}

function changed(flag: string, verb: string, { lost, added }: { lost: string[]; added: string[] }): Difference[] {
  const parts = [
    ...(lost.length > 0 ? [`no longer ${verb} ${distinct(lost).join(" and ")}`] : []),
    ...(added.length > 0 ? [`${lost.length > 0 ? "" : "also "}${verb} ${distinct(added).join(" and ")}`] : []),
  ];
  if (parts.length === 0) return [];
  return [{ name: flag, path: "adopt", what: `would get another --${flag}, with which it ${parts.join(", but ")}` }];
}
