import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const ROOT = join(__dirname, "../../..");
const LIBRARIES = [
  "@grpc/grpc-js",
  "@peculiar/asn1-schema",
  "@peculiar/asn1-x509",
  "@peculiar/x509",
  "asn1js",
  "cdk8s",
  "constructs",
];

/** What the package does in a project, by the files of `own` and with the project's libraries. */
function probe(project: string, own: string): unknown {
  const script = join(project, "probe.js");
  cpSync(join(__dirname, "second-copies-probe.js"), script);
  return JSON.parse(execFileSync(process.execPath, [script, own], { encoding: "utf8", timeout: 60_000 }));
}

let project: string;
let withOneCopy: unknown;

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), "pulumi-etcd-copies-"));
  symlinkSync(join(ROOT, "node_modules"), join(project, "node_modules"));
  cpSync(join(ROOT, "dist"), join(project, "package/dist"), { recursive: true });
  cpSync(join(ROOT, "package.json"), join(project, "package/package.json"));
  withOneCopy = probe(project, join(project, "package"));
}, 90_000);

afterAll(() => rmSync(project, { recursive: true }));

test("with one copy of each library, the package logs, calls a member over TLS, reads certificates and renders", () => {
  expect(withOneCopy).toMatchObject({
    logged: "Plan: 2 rolling restarts",
    member: { version: "3.7.0", token: "secret" },
    profile: { dns: ["member"] },
    objects: expect.arrayContaining([expect.objectContaining({ kind: "StatefulSet" })]),
  });
});

// A package manager gives the package its own copy if the project has a version outside of the package's range.
test.each(LIBRARIES)(
  "it does the same with its own copy of %s",
  (library) => {
    const nested = join(project, "package/node_modules");
    rmSync(nested, { recursive: true, force: true });
    // A second asn1js can only come with a library that uses it.
    for (const name of library === "asn1js" ? [library, "@peculiar/asn1-x509"] : [library])
      cpSync(join(ROOT, "node_modules", name), join(nested, name), { recursive: true });
    expect(probe(project, join(project, "package"))).toEqual(withOneCopy);
  },
  90_000,
);
