import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

const ROOT = join(__dirname, "../../..");

/** These return the errors that they expect, and throw all others again. */
const SELECTS = /^(tolerate|expected|overdue|failedStep|reasonOf|blameLostData|unlessRefused|failWithCode)$/;

/** The names under which the engine has texts for people. */
const PROSE =
  /^(message|trouble|reason|silence|denied|detail|refusal|failure|error|errors|log|said|why|recordedText|recordedWords|displayText)$/;

/** The functions that may take any error, and why none gets lost there. */
const EXEMPT: Record<string, string> = {
  "components/providers/base.ts check": "shows every error as a failure of the check",
  "components/providers/engine-log.ts sendWaiting": "prints the error and the lines on stderr",
  "components/providers/ports.ts portsFor": "awaits the same promise",
  "engine/cluster/wait.ts early": "returns the same promise",
  "engine/sources/sync.ts reissueAll": "throws the first error when all calls have ended",
  "engine/update/read-ahead.ts readAhead": "only fills a cache, which keeps no failures",
  "engine/update/read-ahead.ts askMembers": "only fills a cache, which keeps no failures",
};

function nodesOf(node: ts.Node, all: ts.Node[] = []): ts.Node[] {
  all.push(node);
  node.forEachChild((child) => void nodesOf(child, all));
  return all;
}

function names(node: ts.Node | undefined, pattern: RegExp): boolean {
  return node !== undefined && nodesOf(node).some((each) => ts.isIdentifier(each) && pattern.test(each.text));
}

/** Whether a handler names what it expects, or ends by throwing. To throw only one class again is not enough. */
function selects(handler: ts.Node): boolean {
  if (names(handler, SELECTS)) return true;
  if (ts.isIdentifier(handler)) {
    const declarations = nodesOf(handler.getSourceFile()).filter(ts.isVariableDeclaration);
    return declarations.some(({ name, initializer }) => name.getText() === handler.text && names(initializer, SELECTS));
  }
  const statements = nodesOf(handler).find(ts.isBlock)?.statements ?? [];
  return statements.some((each) => ts.isThrowStatement(each) || /!\(\w+ instanceof .*\bthrow\b/s.test(each.getText()));
}

function faultOf(node: ts.Node): "swallows" | "matches prose" | undefined {
  // A block that awaits nothing calls no port.
  if (ts.isTryStatement(node) && node.catchClause && nodesOf(node.tryBlock).some(ts.isAwaitExpression))
    return selects(node.catchClause) ? undefined : "swallows";
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const [method, [first, second]] = [node.expression.name.text, node.arguments];
  const handler = method === "catch" ? first : method === "then" ? second : undefined;
  if (method === "allSettled" || (handler && !selects(handler))) return "swallows";
  if (/^(test|exec)$/.test(method) && names(first, PROSE)) return "matches prose";
  const searches = /^(includes|startsWith|endsWith|match|matchAll|search|indexOf)$/.test(method);
  return searches && names(node.expression.expression, PROSE) ? "matches prose" : undefined;
}

function faultsIn(file: string, text: string): string[] {
  const isNamed = (node: ts.Node): boolean =>
    ts.isFunctionDeclaration(node) ||
    ts.isMethodDeclaration(node) ||
    (ts.isVariableDeclaration(node) && node.initializer?.kind === ts.SyntaxKind.ArrowFunction);
  return nodesOf(ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)).flatMap((node) => {
    const fault = faultOf(node);
    return fault ? `${file} ${(ts.findAncestor(node, isNamed) as ts.NamedDeclaration)?.name?.getText()} ${fault}` : [];
  });
}

test("the engine and the providers swallow no error and match no prose", () => {
  const files = ["engine", "components/providers"]
    .flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true }).map((name) => `${folder}/${name}`))
    .filter((file) => file.endsWith(".ts") && !file.startsWith("engine/adapters/"));
  const faults = files.flatMap((file) => faultsIn(file, readFileSync(join(ROOT, file), "utf8")));
  expect(faults.sort()).toEqual(
    Object.keys(EXEMPT)
      .map((place) => `${place} swallows`)
      .sort(),
  );
}, 60_000);

test.each([
  ["read().catch(() => undefined)", "swallows"],
  ["read().then(use, (error) => error.message)", "swallows"],
  ["Promise.allSettled(reads)", "swallows"],
  ["try { await read() } catch (error) { if (error instanceof FatalError) throw error }", "swallows"],
  ["displayText(step).startsWith('restart')", "matches prose"],
  ["LOST.test(pod.trouble ?? '')", "matches prose"],
  ["pod.trouble?.includes('not found')", "matches prose"],
])("the check finds %s", (code, fault) => {
  expect(faultsIn("a.ts", `async function f() { ${code} }`)).toEqual([`a.ts f ${fault}`]);
});
