import type * as z from "zod";
import { withoutUndefined } from "../absent";
import { fromJson } from "../from-json";
import { containsPrivateKey } from "../pem";
import { ConfigError, type ConfigProblem, keyPath, problem, withoutContents } from "../problems";
import { suggestion } from "../suggestion";
import { keyName, terms } from "../terms";
import { type SchemaNode, schemaOf } from "./json-schema";
import { NOT_RESERVED } from "./reserved-flags";

/** The fix for an unknown key that is no typo, but a field of KubeDB's ReconfigureTLS request or of a similar section. */
function misplaced(path: string): string | undefined {
  if (path === "tls.rotateCertificates")
    return `It is KubeDB's request to rotate. Remove it, and ${terms().setKey("tls.rotate", '"$(date +%F)"')}: each new value rotates once`;
  if (path === "tls.remove")
    return `It is KubeDB's request to remove TLS. Remove the whole section instead: ${terms().removeKey("tls")}. To keep TLS, remove only this key`;
  if (path !== "tls.issuer.name" && path !== "tls.issuer.kind") return undefined;
  return `${keyName("tls.issuer")} creates an issuer. To use an existing issuer, write ${keyName("tls.issuerRef")} instead`;
}

type Issue = z.core.$ZodIssue;

/**
 * The config with the schema's defaults filled in. Undefined keys count as absent, as do top-level null keys.
 *
 * @throws ConfigError with the problems of all keys
 */
export function readConfig<T extends z.ZodType>(schema: T, raw: Record<string, unknown>): z.output<T> {
  const current = Object.fromEntries(Object.entries(withoutUndefined(raw)).filter(([, value]) => value !== null));
  // A process reads few configs, so compiling a parser is not worth it.
  const parsed = schema.safeParse(current, { jitless: true });
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.flatMap((issue) => problemsOf(issue, current, schema));
  throw new ConfigError(problems.map(withoutContents).map(withoutSecret));
}

/** Without `--path`, Pulumi stores a whole path as one key. */
function forgottenPath(key: string, known: string[]): string | undefined {
  const [, section = ""] = /^(\w+)[.[][^'`]*$/.exec(key) ?? [];
  return known.includes(section) ? terms().nestKey(key) : undefined;
}

function problemsOf(issue: Issue, raw: unknown, schema: z.ZodType): ConfigProblem[] {
  if (issue.code === "invalid_key") {
    const found = issue.issues.flatMap((each) =>
      problemsOf({ ...each, path: [...issue.path, ...each.path] }, raw, schema),
    );
    // Show the value only for a reserved flag: any other rejected key is unknown, and could hold a credential.
    return found.map((each) => (each.rule === NOT_RESERVED.rule ? each : { ...each, value: undefined }));
  }
  if (issue.code === "unrecognized_keys") {
    const known = keysAt(schemaOf(schema), issue.path);
    return issue.keys.map((key) => {
      const path = [...issue.path, key];
      const withPath = issue.path.length === 0 ? forgottenPath(key, known) : undefined;
      const fix = misplaced(keyPath(path)) ?? withPath ?? suggestion(key, known);
      // Its value may be a credential, whatever its name is.
      return problem(keyPath(path), undefined, "is not a known config key", fix);
    });
  }
  const value = valueAt(raw, issue.path);
  const [rule, fix] = ruleAndFix(issue, value);
  return [problem(keyPath(issue.path), value, rule, fix)];
}

function ruleAndFix(issue: Issue, value: unknown): [rule: string, fix: string] {
  if (issue.code === "custom") return [issue.message, String(issue.params?.fix)];
  if (issue.code === "invalid_union") return [issue.message, "Write one of these, or leave the key out"];
  if (issue.code === "invalid_value") {
    const choices = issue.values.map(String);
    return [`must be one of ${choices.join(", ")}`, suggestion(String(value ?? ""), choices)];
  }
  const expected = issue.code === "invalid_type" ? issue.expected : "another value";
  const wanted = TYPES[expected] ?? expected;
  if (value === undefined) return ["is required", `Add the key; its value must be ${wanted}`];
  return [`must be ${wanted}`, `Write ${wanted}, or leave the key out to use the default`];
}

const TYPES: Record<string, string> = {
  string: "text",
  number: "a whole number",
  int: "a whole number",
  boolean: "true or false",
  object: "a map of keys and values",
  record: "a map of keys and values",
  array: "a list",
};

/** A private key or password in the wrong place must not also leak into logs. */
function withoutSecret(found: ConfigProblem): ConfigProblem {
  const text = `${found.path} ${JSON.stringify(found.value)}`;
  const isSecret = containsPrivateKey(found.value) || /pass(word|wd)?\b/i.test(text);
  return isSecret ? { ...found, value: undefined } : found;
}

/** The keys that a section may have. */
function keysAt(schema: SchemaNode, path: readonly PropertyKey[]): string[] {
  const inner = (node: SchemaNode, key: PropertyKey) =>
    (typeof key === "number" ? node.items : node.properties?.[String(key)]) ?? {};
  return Object.entries(path.reduce(inner, schema).properties ?? {}).flatMap(([key, node]) =>
    node.deprecated ? [] : key,
  );
}

/** The user's value at a path. For a short form such as `workload: PetSet`, the short form itself. */
function valueAt(raw: unknown, path: readonly PropertyKey[]): unknown {
  const found = fromJson(raw);
  const [key, ...rest] = path;
  if (key === undefined || typeof found === "string") return found;
  if (typeof found !== "object" || found === null || !Object.hasOwn(found, key)) return undefined;
  return valueAt((found as Record<PropertyKey, unknown>)[key], rest);
}
