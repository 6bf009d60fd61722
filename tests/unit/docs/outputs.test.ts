import ts from "typescript";
import { schemaOf, schemas } from "../../../config/input";
import { read } from "./pages";

const parse = (file: string) => ts.createSourceFile(file, read(file), ts.ScriptTarget.Latest, true);

/** The second column of the table below a heading, by each name in the first. */
function table(page: string, heading: string): Record<string, string> {
  const sections = read(`docs/reference/${page}`).split(/^#+ /m);
  const rows = sections.find((text) => text.startsWith(`${heading}\n`)).matchAll(/^\| (`.*?) \| (.*?) \|/gm);
  return Object.fromEntries(
    [...rows].flatMap(([, names, cell]) => names.match(/[\w.]+/g).map((name) => [name, cell.replaceAll("`", "")])),
  );
}

/** The fields of a class or interface, with their types as the pages write them. */
function fields(file: string, name: string): Record<string, string> {
  const { members } = parse(`components/${file}.ts`)
    .statements.filter((node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node))
    .find((node) => node.name.text === name);
  const plain = (type: string) =>
    type
      .replace(/^pulumi\.Output<(.*)>$/, "$1")
      .replace(" | undefined", "")
      .replace(/^TlsOutput<Given>$|^[|"].*/s, "string");
  return Object.fromEntries(
    [...members]
      .filter((node) => ts.isPropertyDeclaration(node) || ts.isPropertySignature(node) || ts.isMethodSignature(node))
      .map((node) => [node.name.getText(), plain(node.type.getText())]),
  );
}

test.each([
  ["EtcdCluster", "cluster/etcd-cluster"],
  ["EtcdClient", "certificates/client-types"],
  ["EtcdClientOptions", "certificates/client-types"],
  ["EtcdHosts", "hosts/etcd-hosts"],
  ["Member", "state/outputs"],
  ["Condition", "state/outputs"],
  ["LastOperation", "state/outputs"],
  ["RestartRecord", "state/outputs"],
])("outputs.md has the fields of %s, with their types", (name, file) => {
  expect(table("outputs.md", name)).toEqual(fields(file, name));
});

test("outputs.md has the outputs of the stack", () => {
  const keysIn = (node: ts.Node): string[] =>
    ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)
      ? [node.name.getText()]
      : node.getChildren().flatMap(keysIn);
  const exported = parse("index.ts").statements.flatMap(keysIn);
  expect(Object.keys(table("outputs.md", "The stack")).sort()).toEqual(exported.sort());
});

test("issuer.md has the outputs of EtcdIssuer", () => {
  expect(table("issuer.md", "Outputs")).toEqual(fields("issuer/etcd-issuer", "EtcdIssuer"));
});

test("issuer.md has the arguments of EtcdIssuer, with their defaults", () => {
  const leaves = (schema, path: string[] = []) =>
    schema.properties
      ? Object.entries(schema.properties).flatMap(([key, inner]) => leaves(inner, [...path, key]))
      : [[path.join("."), /string|number/.test(typeof schema.default) ? `${schema.default}` : expect.any(String)]];
  expect(table("issuer.md", "Arguments")).toEqual(Object.fromEntries(leaves(schemaOf(schemas().issuerConfig))));
});
