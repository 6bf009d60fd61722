import type { Candidate, Difference, Keep } from "./difference";
import { stayingVariables } from "./unit-file";

/* Compares the variables that are not flags. */

/** Variables of Go and gRPC that hold no secret. The values of all others are never printed. */
const PUBLIC = /^(GO(GC|MAXPROCS|MEMLIMIT|DEBUG|TRACEBACK)|GRPC_GO_\w+|SSL_CERT_(FILE|DIR)|TZ)$/;

const HARMLESS = [
  // A shell or a login sets them. etcd starts no programs, and has no locale.
  /^(PATH|LANG(UAGE)?|LC_[A-Z]+|HOME|USER|LOGNAME|SHELL|SHLVL|(OLD)?PWD|TERM|_)$/,
  // systemd sets them at every start, from directives that are compared.
  /^(INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET|SYSTEMD_EXEC_PID|PIDFILE|WATCHDOG_(PID|USEC)|MEMORY_PRESSURE_(WATCH|WRITE))$/,
  /^(RUNTIME|STATE|CACHE|LOGS|CONFIGURATION|CREDENTIALS)_DIRECTORY$/,
  // Only etcdctl reads them.
  /^ETCDCTL_\w+$/,
  // Debian's unit puts it on the command line, which is compared.
  /^DAEMON_ARGS$/,
];

export function* variables({ spec, etcd }: Candidate): Iterable<Difference> {
  const staying = stayingVariables(etcd);
  for (const [name, value] of Object.entries(etcd.variables)) {
    // An environment file or a script may override a drop-in. Only systemd knows what escapes and specifiers stand for.
    const stays = staying.get(name) === value || /[\\%]/.test(staying.get(name) ?? "");
    const isDefault = value === "" || (name === "GOMAXPROCS" && value === etcd.cpus);
    const isAsked = spec.extraEnv.some((each) => each.name === name);
    if (stays || isDefault || isAsked || HARMLESS.some((pattern) => pattern.test(name))) continue;
    const keep: Keep = {
      fix: `Add { name: "${name}", value: ${JSON.stringify(value)} }`,
      edits: [[["extraEnv", { name }, "value"], value]],
      presentOn: (each) => each.variables[name] ?? "none",
    };
    const shown = PUBLIC.test(name) ? `${name}=${value}` : `the variable ${name}`;
    const dropIn = `To keep it, set it with \`Environment=\` in a drop-in of its own (\`systemctl edit ${spec.hosts!.service}\`)`;
    yield {
      name,
      path: "extraEnv",
      what: `runs with ${shown}, and would ${staying.has(name) ? "get the value of a drop-in" : "lose it"}`,
      keep: PUBLIC.test(name) && !staying.has(name) ? keep : undefined,
      // A drop-in with such a variable would be set aside.
      byHand: name.includes("ETCD_") ? "It is no flag of etcd. Check whether anything reads it" : dropIn,
    };
  }
}
