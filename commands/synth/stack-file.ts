import { Lexer, LineCounter, Parser, parse, YAMLError } from "yaml";
import { ConfigError, LIMITS, secretKeyProblems, shapeProblems } from "../../config";
import { readText, UserError } from "../shared";

const PREFIX = "etcd:";

/** The keys of a stack file, without their prefix. Throws `ConfigError` or `UserError`. */
export function rawConfig(path: string): Record<string, unknown> {
  const config = configOf(path);
  const keys = Object.keys(config).filter((key) => key.startsWith(PREFIX));
  const raw = Object.fromEntries(keys.map((key) => [key.slice(PREFIX.length), config[key]]));
  const shape = shapeProblems(raw);
  if (shape.length > 0) throw new ConfigError(shape);
  const secrets = secretKeyProblems(keys.filter((key) => hasSecret(config[key])));
  if (secrets.length > 0) throw new UserError(secrets.join("\n"));
  if (raw.hosts !== undefined) throw new ConfigError([ON_HOSTS]);
  return raw;
}

const ON_HOSTS = {
  path: "etcd:hosts",
  rule: "names hosts without Kubernetes, for which there are no Kubernetes objects",
  fix: "Declare these members with EtcdHosts in a Pulumi program (docs/hosts.md)",
};

function configOf(path: string): Record<string, unknown> {
  const file = parsed(path);
  const config = isMap(file) ? file.config : undefined;
  if (isMap(config) && Object.keys(config).some((key) => key.startsWith(PREFIX))) return config;
  throw new UserError(
    `${path}: has no key that begins with ${PREFIX} under \`config:\`. Name the config file of a stack, such as stacks/Pulumi.production.yaml`,
  );
}

function parsed(path: string): unknown {
  // YAML allows CR alone as the end of a line, and Pulumi reads it, but this parser does not.
  const text = readText(path, LIMITS.configSize).replace(/\r\n?/g, "\n");
  assertParsable(path, text);
  const lineCounter = new LineCounter();
  try {
    // The parser would quote the file in its errors and warnings, and a line may hold a credential.
    return parse(text, { lineCounter, prettyErrors: false, logLevel: "error" });
  } catch (error) {
    const [cause] = (error as Error).message.replace(/ !\S*/g, "").split(/: |(?<=^Invalid escape sequence)/);
    const place = error instanceof YAMLError ? lineCounter.linePos(error.pos[0]) : undefined;
    throw new UserError(
      `${path}: is not valid YAML: ${cause}${place ? ` at line ${place.line}, column ${place.col}` : ""}`,
    );
  }
}

/** Stops at the first place beyond a limit, where `parse` would go on for minutes. */
function assertParsable(path: string, text: string): void {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    const { stack, offset } = parser;
    // The stack also has the document, the map around `config`, and the current value.
    const isDeep = stack.length > LIMITS.depth + 3;
    if (!isDeep && !stack.some((each) => "items" in each && each.items.length > LIMITS.entries + 1)) continue;
    const rule = isDeep
      ? `is nested more than ${LIMITS.depth} levels deep. Flatten it`
      : `has a map or list with more than ${LIMITS.entries} entries. Shorten it`;
    throw new UserError(`${path}:${text.slice(0, offset).split("\n").length}: ${rule}`);
  }
}

/** Pulumi writes a secret as a map with a `secure` key, at any depth. */
function hasSecret(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasSecret);
  if (!isMap(value)) return false;
  return (typeof value.secure === "string" && Object.keys(value).length === 1) || Object.values(value).some(hasSecret);
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
