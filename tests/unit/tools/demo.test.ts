import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const READY = {
  APIS: "cert-manager.io/v1",
  CLASSES: '{"metadata": {"annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}',
};

/** Stands in for kubectl and pulumi: it records its arguments, and answers from the environment. */
const PROGRAM = `#!/bin/sh
echo "$*" >> "$HOME/calls"
case "$*" in
*current-context) echo kind ;;
*api-versions) echo "$APIS" ;;
*"get storageclasses"*) echo "{\\"items\\": [$CLASSES]}" ;;
*"get namespace"*) echo "$NAMESPACE" ;;
esac`;

/** Runs the demo for an existing cluster, and expects that it changes nothing. */
function demo(action: string, answers: Record<string, string>, programs = ["kubectl", "pulumi"]) {
  const home = mkdtempSync(join(tmpdir(), "demo-"));
  try {
    for (const name of programs) writeFileSync(join(home, name), PROGRAM, { mode: 0o700 });
    for (const name of ["kubeconfig", "calls"]) writeFileSync(join(home, name), "");
    const env = { ...answers, HOME: home, PATH: home, PULUMI_ETCD_KUBECONFIG: join(home, "kubeconfig") };
    const run = spawnSync(process.execPath, [join(__dirname, "../../../tools/demo.ts"), action], {
      env,
      encoding: "utf8",
    });
    expect(readFileSync(join(home, "calls"), "utf8")).not.toMatch(/ (create|delete|up) /);
    return [run.status, run.stderr];
  } finally {
    rmSync(home, { recursive: true });
  }
}

test("the demo names all missing programs", () => {
  expect(demo("up", READY, [])).toEqual([1, expect.stringMatching(/pulumi is not on PATH.*\nkubectl is not on PATH/)]);
});

test("the demo names all that the cluster lacks", () => {
  const answers = { APIS: "acme.cert-manager.io/v1", CLASSES: '{"metadata": {}}' };
  expect(demo("up", answers)).toEqual([1, expect.stringMatching(/no cert-manager.*\n.*no default StorageClass/)]);
});

describe.each(["up", "down"])("demo %s", (action) => {
  test.each([{ "app.kubernetes.io/managed-by": "pulumi-etcd" }, { "pulumi-etcd-demo": "another-clone" }])(
    "leaves a namespace with the labels %j alone",
    (labels) => {
      const NAMESPACE = JSON.stringify({ metadata: { uid: "1", labels } });
      expect(demo(action, { ...READY, NAMESPACE })).toEqual([1, expect.stringContaining("it is left alone")]);
    },
  );
});

test("removing a demo that does not exist succeeds", () => {
  expect(demo("down", READY)).toEqual([0, expect.stringContaining("nothing to remove")]);
});
