import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { APPLIED, isNeeded } from "../../../../commands/update/permissions";
import { parseSpec } from "../../../../config";
import { neededPermissions } from "../../../../engine/checks/permissions";

const guide = readFileSync(join(__dirname, "../../../../docs/gitops.md"), "utf8");

test("the apply command for Argo CD and Flux pushes although somebody else has pushed", () => {
  const [, command] = /--apply '(.*git push.*)'$/m.exec(guide);
  const folder = mkdtempSync(join(tmpdir(), "push-"));
  const script = `export GIT_{AUTHOR,COMMITTER}_NAME=test GIT_{AUTHOR,COMMITTER}_EMAIL=test@example.org ETCD_CHANGE=stage
    push() { echo "$2" > "$1"; git add -A; git commit -qm "$1"; git push -qu origin HEAD; }
    git init -q --bare -b main origin; git clone -q origin job; (cd job; push etcd.lock.json 1)
    git clone -q origin bot; (cd bot; push image.txt 2)
    cd job; echo 2 > etcd.lock.json; sh -c "npx() { :; }; $APPLY" >&2
    git -C ../origin show main:etcd.lock.json main:image.txt`;
  const env = { PATH: process.env.PATH, HOME: folder, APPLY: command };
  try {
    expect(execFileSync("bash", ["-ec", script], { cwd: folder, env, encoding: "utf8", stdio: "pipe" })).toBe("2\n2\n");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("the command asks for no write access to what the guide says that it only reads", () => {
  const readOnly = /only needs to read (.*?)\./s.exec(guide)[1].match(/(?<=`)[a-z]+(?=`)/g);
  expect(readOnly.toSorted()).toEqual(APPLIED.toSorted());
  const { spec } = parseSpec({
    tls: { issuer: {} },
    backup: { schedule: "@daily", restore: { snapshot: "a.db" } },
    monitoring: { podMonitor: {}, rules: {} },
    networkPolicy: {},
    rollout: { replace: "etcd-1" },
  });
  const asked = neededPermissions(spec).filter((each) => isNeeded(each, spec, parseSpec({}).spec));
  expect(asked.filter(({ resource, verb }) => readOnly.includes(resource) && verb !== "get")).toEqual([]);
  expect(asked.map(({ resource }) => resource)).not.toContain("namespaces");
  expect(asked).toContainEqual(expect.objectContaining({ resource: "certificates", verb: "create" }));
});
