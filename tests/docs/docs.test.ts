import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";

const ROOT = join(__dirname, "../..");
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

/** Messages in docs/recovery.md that Kubernetes, etcd or Pulumi print. */
const FOREIGN = [
  "ErrImagePull",
  "ImagePullBackOff",
  "Unschedulable",
  "CreateContainerConfigError",
  'configmap "etcd-trust-bundle" not found',
  'secret "etcd-server-cert" not found',
  "pvc data-etcd-1 is being deleted",
  "no space left on device",
  "cannot fetch cluster info from peer urls",
  "unmarshal should never fail",
  "invalid downgrade",
  "incompatible with current running cluster",
  "disallowed custom content in v2store",
  "disallowed v2 WAL",
  "NOSPACE",
  "CORRUPT",
  "the stack is currently locked",
];

/** The messages in the first column of the tables. */
function quotedMessages(): string[] {
  const rows = read("docs/recovery.md").matchAll(/^\| (.*?) \|/gm);
  return [...rows].flatMap(([, cell]) => [...cell!.matchAll(/`([^`]+)`/g)].map(([, message]) => message!));
}

describe("docs/recovery.md", () => {
  const files = globSync("{config,manifests,rollout,components,construct,synth}/**/*.ts", { cwd: ROOT });
  const comments = /^\s*(\/?\*|\/\/).*$/gm;
  const sources = files.map((file) => read(file).replace(comments, "")).join("\n");
  const own = quotedMessages().filter((message) => !FOREIGN.includes(message));

  test("has messages of this program", () => expect(own.length).toBeGreaterThan(10));

  test.each(own)("quotes a message that the code prints: %s", (message) => expect(sources).toContain(message));
});

/** The anchor that GitHub gives a heading. */
function anchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(" ", "-");
}

/** Links of a page that lead to a file or heading that does not exist. */
function brokenLinks(page: string): string[] {
  const text = read(page).replace(/^ *```.*?^ *```/gms, "");
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link]) => link!);
  return links.filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [path, fragment] = link.split("#");
    const file = path ? relative(ROOT, resolve(ROOT, dirname(page), path)) : page;
    if (!existsSync(join(ROOT, file))) return true;
    const headings = fragment ? [...read(file).matchAll(/^#+ (.*)$/gm)].map(([, heading]) => anchor(heading!)) : [];
    return fragment !== undefined && !headings.includes(fragment);
  });
}

const PAGES = [...globSync("*.md", { cwd: ROOT }), ...globSync("{docs,examples,tests}/**/*.md", { cwd: ROOT })];

test.each(PAGES)("%s has no broken links", (page) => expect(brokenLinks(page)).toEqual([]));
