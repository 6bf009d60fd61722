import { CLIENT_PORT } from "../../../../config";
import { annotationsIn, quote, shellScript } from "../../../../manifests";
import { SECTION, sectionsOf } from "../scripts";

/** An etcd that runs as a systemd service, and was set up by hand or by a package. */
export interface RunningEtcd {
  pid: string;
  /** The values of its flags by name, also of those that its environment sets. */
  flags: Record<string, string>;
  /** The other variables of its environment. */
  variables: Record<string, string>;
  /** Path of its service file. */
  unitPath: string;
  /** Text of its service file. */
  unit: string;
  /** Text of the drop-ins, which systemd applies to every service file of this name. */
  dropIns: string;
}

/** The values of the flags that a URL is read from, if etcd was started without them. */
const DEFAULT_URLS = {
  "listen-client-urls": "http://localhost:2379",
  "listen-client-http-urls": "",
  "advertise-client-urls": "http://localhost:2379",
  "listen-peer-urls": "http://localhost:2380",
  "initial-advertise-peer-urls": "http://localhost:2380",
};

/** Prints what `readRunning` reads. */
export function runningScript(service: string): string {
  const unit = quote(`${service}.service`);
  const section = (name: string, command: string) => [`echo "${SECTION}${name}"`, `${command} 2>/dev/null || true`];
  return shellScript([
    `ask() { systemctl show ${unit} --property="$1" | sed -n "s/^$1=//p"; }`,
    "pid=$(ask MainPID)",
    "path=$(ask FragmentPath)",
    ...section("pid", 'echo "$pid"'),
    ...section("command", `tr "\\0" "\\n" <"/proc/$pid/cmdline"`),
    ...section("environment", `tr "\\0" "\\n" <"/proc/$pid/environ"`),
    ...section("program", 'readlink "/proc/$pid/exe"'),
    ...section("path", 'echo "$path"'),
    ...section("unit", 'cat "$path"'),
    ...section("drop-ins", "cat $(ask DropInPaths) </dev/null"),
  ]);
}

/** Undefined if no etcd runs, or if this program has started it. */
export function readRunning(output: string): RunningEtcd | undefined {
  const { pid = "", command = "", environment = "", path = "", ...texts } = sectionsOf(output);
  const lines = environment.split("\n");
  // Not a shell or a container runtime that starts etcd: their flags are others.
  const isEtcd = /\/etcd[^/]*$/.test((texts.program ?? "").trim());
  if (!isEtcd || Object.keys(annotationsIn(lines)).length > 0) return undefined;
  const variables = Object.fromEntries(
    lines.flatMap((line) =>
      line.includes("=") ? [[line.slice(0, line.indexOf("=")), line.replace(/^.*?=/, "")]] : [],
    ),
  );
  return {
    pid: pid.trim(),
    flags: { ...flagsInEnvironment(variables), ...flagsInCommand(command.split("\n").slice(1, -1)) },
    variables: Object.fromEntries(Object.entries(variables).filter(([name]) => !name.startsWith("ETCD_"))),
    unitPath: path.trim(),
    unit: texts.unit ?? "",
    dropIns: texts["drop-ins"] ?? "",
  };
}

/** As Go's package `flag` reads them: `--name=value`, `--name value`, or `--name` for `true`. */
function flagsInCommand(args: string[]): Record<string, string> {
  const flags: Record<string, string> = {};
  for (let i = 0; i < args.length; i++) {
    const [, name, , value] = /^--?([^=]+)(=(.*))?$/s.exec(args[i]!) ?? [];
    if (name === undefined) continue;
    const next = args[i + 1];
    const isApart = value === undefined && next !== undefined && !/^-\D/.test(next);
    flags[name] = isApart ? next : (value ?? "true");
    if (isApart) i += 1;
  }
  return flags;
}

/** etcd reads `ETCD_DATA_DIR` as `--data-dir`. Container images set variables that are no flags. */
function flagsInEnvironment(variables: Record<string, string>): Record<string, string> {
  const own = Object.entries(variables).filter(([name]) => /^ETCD_(?!UNSUPPORTED_ARCH$|VERSION$)/.test(name));
  return Object.fromEntries(own.map(([name, value]) => [name.slice(5).toLowerCase().replaceAll("_", "-"), value]));
}

export function urlsOf({ flags }: RunningEtcd, flag: keyof typeof DEFAULT_URLS): URL[] {
  const text = flags[flag] ?? DEFAULT_URLS[flag];
  return text.split(",").flatMap((url) => (URL.canParse(url.trim()) ? [new URL(url.trim())] : []));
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

/** The same for the port that serves HTTP. */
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

interface Place {
  address: string;
  scheme: "http" | "https";
}

function placeOf(urls: URL[], preferred: string): Place {
  const url = urls.find((each) => hostOf(each) === preferred) ?? urls[0];
  const host = url ? hostOf(url) : preferred;
  return { address: /^(localhost|0\.0\.0\.0|::)$/.test(host) ? "127.0.0.1" : host, scheme: schemeOf(url) };
}

export function schemeOf(url: URL | undefined): "http" | "https" {
  return url?.protocol === "https:" ? "https" : "http";
}
