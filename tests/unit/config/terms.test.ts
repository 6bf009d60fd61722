import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { CDK8S_TERMS, parseSpec, STACK_FILE_TERMS, terms, withTerms } from "../../../config";

const ROOT = join(__dirname, "../../..");

function nodesOf(node, all = []) {
  all.push(node);
  node.forEachChild((child) => void nodesOf(child, all));
  return all;
}

const nodes = globSync("{config,manifests,engine,components,construct,commands}/**/*.ts", { cwd: ROOT })
  .filter((file) => !/^config\/(terms\.ts|generate\/)|imports\/|kubernetes\/schema/.test(file))
  .flatMap((file) => {
    const source = ts.createSourceFile(file, readFileSync(join(ROOT, file), "utf8"), ts.ScriptTarget.Latest, true);
    return nodesOf(source).map((node) => ({ file, node }));
  });

const texts = nodes
  .filter(({ node }) => ts.isStringLiteralLike(node) || ts.isTemplateExpression(node))
  .map(({ file, node }) => ({ file, node, text: node.text ?? literalParts(node) }));

function literalParts({ head, templateSpans }) {
  return [head, ...templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("VALUE");
}

const listed = (found) => found.map(({ file, node }) => `${file}: ${node.getText()}`);

test("no sentence spells out the prefix of a config key", () => {
  const sentences = texts.filter(({ text }) => text.includes(" "));
  expect(sentences.length).toBeGreaterThan(1000);
  expect(listed(sentences.filter(({ text }) => /(?<![\w/.-])etcd:[a-zA-Z]/.test(text)))).toEqual([]);
});

test("no message or alert that the command can show tells its user to run Pulumi", () => {
  // The command refuses the keys that these need.
  const reachable = texts.filter(
    ({ file }) => /^(config|manifests|engine)/.test(file) && !/hosts|migrate\/|create\/seeded/.test(file),
  );
  const isDescription = (node) => /\.describe$/.test(node.parent.expression?.getText() ?? "");
  const advice = /\bpulumi (up|preview|refresh|config|destroy|state)\b|--refresh|--target/;
  expect(listed(reachable.filter(({ node, text }) => advice.test(text) && !isDescription(node)))).toEqual([]);
});

test("no module takes the terms when it is loaded, before a driver has chosen them", () => {
  const calls = nodes.filter(
    ({ node }) => ts.isCallExpression(node) && /^(terms|keyName|pathName)$/.test(node.expression.getText()),
  );
  expect(calls.length).toBeGreaterThan(300);
  expect(listed(calls.filter(({ node }) => !ts.findAncestor(node, ts.isFunctionLike)))).toEqual([]);
});

test.each([
  [terms(), "etcd:tls", "run `pulumi config set --path tls.issuer.generation 1`"],
  [STACK_FILE_TERMS, "etcd:tls", "set etcd:tls.issuer.generation to 1"],
  [CDK8S_TERMS, "tls", "set tls.issuer.generation to 1"],
])("a problem has the driver's words, and always the same path: %#", (chosen, path, fix) => {
  const parse = () => withTerms(chosen, () => parseSpec({ tls: {} }));
  expect(parse).toThrow(new RegExp(`^${path}: needs a source of certificates`));
  expect(parse).toThrow(fix);
  expect(parse).toThrow(expect.objectContaining({ problems: [expect.objectContaining({ path: "etcd:tls" })] }));
});

test("a value that looks like a key is shown as it was typed", () => {
  expect(() => withTerms(CDK8S_TERMS, () => parseSpec({ name: "run pulumi up etcd:tls" }))).toThrow(
    'name = "run pulumi up etcd:tls"',
  );
});
