import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { PROGRAMS, wrap, wrapWarning } from "../../../config/wrap";

const ROOT = join(__dirname, "../../..");

/** These write scripts for hosts, Markdown with blocks of code, or source code. */
const NO_MESSAGES =
  /^engine\/adapters\/hosts\/(.*scripts|host|adoption\/running)\.ts$|^commands\/synth\/instructions|^config\/generate/;

/** A program followed by one of these words is the subject of a sentence, and a plain `pulumi up` is a name. */
const PROSE =
  "(?:and|or|with|next|knows|spells|settings|remote|options|supports|is|has|does)\\b|(?:up|destroy|preview|refresh)\\b(?! -)|stack output --json \\|";
const START = `(?<![\\w./-])(?:${PROGRAMS}) (?!${PROSE})`;
const DELIMITED = new RegExp(`\`((?:${PROGRAMS}) [^\`]*)\`|\\((${START}[^()]*)\\)`, "g");

/** The strings of a file, with VALUE for each expression in them. */
function textsOf(node: ts.Node, all: string[] = []): string[] {
  if (ts.isStringLiteralLike(node)) all.push(node.text);
  if (ts.isTemplateExpression(node))
    all.push([node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("VALUE"));
  node.forEachChild((child) => void textsOf(child, all));
  return all;
}

const commandsIn = (text: string): string[] => [...text.matchAll(DELIMITED)].map(([, one, other]) => one ?? other);

function faultsOf(text: string): string[] {
  const loose = text.replace(DELIMITED, "").match(new RegExp(`${START}.*`));
  const faults = commandsIn(text).flatMap((command) => {
    const unquoted = command.replace(/'[^']*'|"[^"]*"/g, "QUOTED");
    if (/[[\]*?<'"]|\.\.\.|, |[.,;:]$/.test(unquoted)) return [`a shell would not take it as it is meant: ${command}`];
    const isPlaced = /^kubectl (-n |uncordon |\w+ (node|storageclass|placementpolicies|pv|namespace)\b)/.test(command);
    return command.startsWith("kubectl ") && !isPlaced ? [`it lacks the namespace: ${command}`] : [];
  });
  return [...(loose ? [`it is not in backticks: ${loose[0]}`] : []), ...faults];
}

const messages = ["config", "engine", "components", "construct", "commands"]
  .flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true }).map((name) => `${folder}/${name}`))
  .filter((file) => file.endsWith(".ts") && !NO_MESSAGES.test(file))
  .flatMap((file) => {
    const source = readFileSync(join(ROOT, file), "utf8");
    if (!new RegExp(`(${PROGRAMS}) `).test(source)) return [];
    return textsOf(ts.createSourceFile(file, source, ts.ScriptTarget.Latest)).map((text) => ({ file, text }));
  });

test("every command in a message has a clear beginning and end, and is valid in a shell", () => {
  expect(messages.flatMap(({ file, text }) => faultsOf(text).map((fault) => `${file}: ${fault}`))).toEqual([]);
});

test.each([
  ["Run pulumi up --refresh, which creates it", "not in backticks"],
  ["If it is gone: kubectl -n VALUE delete pod VALUE", "not in backticks"],
  ["Fix them (systemctl status VALUE, journalctl -u VALUE)", "a shell"],
  ["Run `pulumi config set --path tls.clients[0].name a`", "a shell"],
  ["Run `pulumi config set name <name>`", "a shell"],
  ["See `kubectl describe pods`", "namespace"],
])("the check finds the fault of: %s", (text, fault) => {
  expect(faultsOf(text)).toEqual([expect.stringContaining(fault)]);
});

test.each([1, 20, 63])("every command stays on one line if names have %i characters", (length) => {
  const texts = messages.map(({ text }) => text.replaceAll("VALUE", "n".repeat(length)));
  const pairs = texts.flatMap((text) => commandsIn(text).map((command) => ({ text, command })));
  expect(pairs.length).toBeGreaterThan(50);
  const broken = pairs.filter(({ text, command }) =>
    [wrapWarning(text), wrap(`  ${text}`)].some((printed) => !printed.includes(command)),
  );
  expect(broken).toEqual([]);
});

test.each(["`%`.", "(%).", "(`%`),"])("a command that is longer than a line has one to itself: %s", (form) => {
  const command = `kubectl -n db annotate --overwrite statefulset,service -l ${"a=b,".repeat(20)}c=d keep=true`;
  const lines = wrapWarning(`Before you go on, run ${form.replace("%", command)} Then update`).split("\n");
  expect(lines).toEqual(["Before you go on, run", `    ${command}`, "    Then update"]);
});
