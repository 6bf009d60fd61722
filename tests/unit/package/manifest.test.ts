import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "../../..");
const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const code = globSync(join(ROOT, "dist/**/*.js")).map((file) => readFileSync(file, "utf8"));
const imports = new Set(code.flatMap((text) => text.match(/(?<=\b(?:require|import)\(")(?!node:)[^."][^"]*/g) ?? []));

// Yarn and `--legacy-peer-deps` install no peers.
const x509 = JSON.parse(readFileSync(join(ROOT, "node_modules/@peculiar/asn1-x509/package.json"), "utf8"));

test("the dependencies are the packages that the code loads, and the peers that it needs", () => {
  const packages = [...imports].map((path) => /^(@[^/]+\/)?[^/]+/.exec(path)![0]);
  expect([...new Set([...packages, ...Object.keys(x509.peerDependencies)])].sort()).toEqual(
    Object.keys(dependencies).sort(),
  );
});

// docs/adr/0024-private-parts-of-libraries.md has the reasons.
test("only three dependencies are pinned, and the others have a range", () => {
  const pinned = Object.keys(dependencies).filter((name) => !/^\^\d+\.\d+\.\d+$/.test(dependencies[name]));
  expect(pinned).toEqual(["@kubernetes/client-node", "etcd3", "fflate"]);
  for (const name of pinned) expect(dependencies[name]).toMatch(/^\d+\.\d+\.\d+$/);
});

test("the code reaches into no other files of libraries than these", () => {
  const logins = ["exec", "file", "oidc"].map((name) => `@kubernetes/client-node/dist/${name}_auth.js`);
  const deep = [...imports].filter((path) => /^(@[^/]+\/)?[^/@]+\/./.test(path));
  expect(deep.sort()).toEqual(["@exodus/bytes/encoding-lite.js", ...logins]);
});

// Yarn and `--legacy-peer-deps` install no peers, and a Pulumi program has no reason to name these.
test("cdk8s and constructs are peers, and dependencies for projects without them", () => {
  expect(peerDependencies).toEqual({ cdk8s: dependencies.cdk8s, constructs: dependencies.constructs });
});
