import { CLIENT_PORT, isLoopback } from "../../config";
import type { RunningEtcd } from "../ports";

type Flagged = Pick<RunningEtcd, "flags">;

/** etcd's defaults for the URL flags. */
const DEFAULT_URLS = {
  "listen-client-urls": "http://localhost:2379",
  "listen-client-http-urls": "",
  "advertise-client-urls": "http://localhost:2379",
  "listen-metrics-urls": "",
  "listen-peer-urls": "http://localhost:2380",
  "initial-advertise-peer-urls": "http://localhost:2380",
};

export function urlsOf({ flags }: Flagged, flag: keyof typeof DEFAULT_URLS): URL[] {
  return parseUrls((flags[flag] ?? DEFAULT_URLS[flag]).split(","));
}

/** The entries of each URL flag that `urlsOf` leaves out, such as Unix sockets. */
export function otherUrls({ flags }: Flagged): [flag: string, url: string][] {
  return Object.keys(DEFAULT_URLS).flatMap((flag) =>
    (flags[flag]?.split(",") ?? []).flatMap((url): [string, string][] =>
      parseUrls([url]).length === 0 ? [[flag, url.trim()]] : [],
    ),
  );
}

export function parseUrls(urls: string[]): URL[] {
  // Go takes a missing host for all addresses.
  const texts = urls.map((url) => url.trim().replace("://:", "://0.0.0.0:"));
  return texts.flatMap((url) => (/^https?:/i.test(url) && URL.canParse(url) ? [new URL(url)] : []));
}

/** `URL` omits the usual port of a scheme. */
export function portOf({ port, protocol }: URL): number {
  return Number(port || { "http:": 80, "https:": 443 }[protocol] || 0);
}

/** Host of a URL, without the brackets of an IPv6 address. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, "$1");
}

/** Where the host itself reaches the client port. `preferred`: the address that the member will have. */
export function clientPlace(etcd: RunningEtcd, preferred: string): Place {
  const urls = urlsOf(etcd, "listen-client-urls").filter(({ port }) => port === String(CLIENT_PORT));
  return placeOf(urls, preferred);
}

/** Like `clientPlace`, for the port that serves HTTP. */
export function httpPlace(etcd: RunningEtcd, preferred: string): Place & { port: number } {
  const urls = urlsOf(etcd, "listen-client-http-urls");
  if (urls.length === 0) return { ...clientPlace(etcd, preferred), port: CLIENT_PORT };
  const { port } = urls[0]!;
  return {
    ...placeOf(
      urls.filter((url) => url.port === port),
      preferred,
    ),
    port: Number(port),
  };
}

export function peerPlace(etcd: RunningEtcd, preferred: string): Place {
  return placeOf(urlsOf(etcd, "listen-peer-urls"), preferred);
}

interface Place {
  address: string;
  scheme: "http" | "https";
}

function placeOf(urls: URL[], preferred: string): Place {
  const url =
    urls.find((each) => hostOf(each) === preferred) ?? urls.find((each) => !isLoopback(hostOf(each))) ?? urls[0];
  const host = url ? hostOf(url) : preferred;
  return { address: /^(localhost|0\.0\.0\.0|::)$/.test(host) ? "127.0.0.1" : host, scheme: schemeOf(url) };
}

export function schemeOf(url: URL | undefined): "http" | "https" {
  return url?.protocol === "https:" ? "https" : "http";
}

export function clientUrls(etcd: Flagged): URL[] {
  return [...urlsOf(etcd, "listen-client-urls"), ...urlsOf(etcd, "listen-client-http-urls")];
}
