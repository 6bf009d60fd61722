import { globSync } from "node:fs";
import { join } from "node:path";
import { argoCdPrefix } from "../argocd.ts";
import { fetchClientLibraries } from "../clients/libraries.ts";
import { fetchPatroni } from "../clients/patroni.ts";
import { repository } from "../cluster/clone.ts";
import { asSeenInside } from "../cluster/inside.ts";
import type { ClusterOptions } from "../cluster/up.ts";
import { environment, givenKubeconfig } from "../environment.ts";
import { UserError } from "../errors.ts";
import { buildEtcd3Image } from "../etcd3-image.ts";
import { kubernetesBinary } from "../kubernetes.ts";
import { machineImageFolder } from "../machine-image.ts";
import { selectRows } from "../pairs.ts";
import { none, sum, type Tally } from "../tally.ts";
import { testEnvironment } from "../test-environment.ts";
import { ensureTools, pulumiTools } from "../tools.ts";
import { endToEnd } from "./end-to-end.ts";
import { check, jest, projects } from "./jest.ts";
import { adapters, hosts, programs, quickUnit, simulation, slowUnit } from "./projects.ts";
import type { Suite } from "./suite.ts";

const filesOf = (pattern: string): string[] => globSync(`tests/${pattern}.test.ts`, { cwd: repository }).sort();

function onKubernetes(pattern: string, options?: ClusterOptions): Suite {
  return { files: filesOf(`e2e/${pattern}`), run: (files) => endToEnd(files, options) };
}

/** Every test belongs to one of them. A release runs them in this order. */
export const SUITES: Record<string, Suite> = {
  lint: { run: () => check("lint", ["npm", "run", "--silent", "lint"]) },
  typecheck: { run: () => check("type check", ["npm", "run", "--silent", "typecheck"]) },
  unit: { run: unit },
  simulation: simulation("sample", "simulation", "searches"),
  main: onKubernetes("{,faults/}!(*-full)"),
  operations: onKubernetes("*-full"),
  faults: onKubernetes("faults/*-full"),
  pairs: { files: filesOf("e2e/pairs/*"), run: pairs },
  petsets: { files: filesOf("e2e/{volumes,removed-keys,first-install}-full"), run: onPetSets },
  applications: { files: filesOf("e2e/applications/*"), run: applications },
  vault: { files: filesOf("e2e/vault/*"), run: vault },
  gitops: { files: filesOf("e2e/gitops/*"), run: gitOps },
  // A given cluster must enforce NetworkPolicies by itself.
  network: onKubernetes("network/*", { networkPolicies: true }),
  zones: onKubernetes("zones/*", { zones: true }),
  large: onKubernetes("large/*", { volumesOnDisk: true }),
  hosts,
  systemd: { run: () => onMachines("systemd", ["--runInBand", ...projects("systemd")]) },
  // One file keeps two cores busy, so a second one beside it would save no time.
  "host-faults": {
    files: filesOf("hosts/faults/*"),
    run: (files) =>
      onMachines(
        "faults on hosts",
        ["--config", "tests/hosts/faults/jest.config.js", ...files, "--runInBand"],
        ["etcd-3.6"],
      ),
  },
  adoption: { files: filesOf("hosts/adoption/**/*"), run: adoption },
  apiserver: { run: apiserver },
  monitoring: { run: monitoring },
  install: { run: () => jest("installations", ["--runInBand", "--verbose", ...projects("install")], process.env) },
  fetch: { run: () => jest("an empty machine", projects("fetch"), process.env) },
};

/** These use the harness of the tests to write figures and fixtures. */
export const RECORDERS: Record<string, Suite> = {
  bench: { run: bench },
  states: onKubernetes("states/*", {}),
};

async function bench(): Promise<Tally> {
  const parts = process.env.PULUMI_ETCD_BENCH_PARTS?.match(/[^\s,]+/g) ?? [];
  const onHosts = parts.filter((part) => part.endsWith("-hosts")).length;
  const needsCluster = onHosts === 0 || onHosts < parts.length;
  const tally = needsCluster ? await endToEnd(["--testMatch=<rootDir>/tests/bench/run.ts"], {}) : none;
  if (onHosts === 0) return tally;
  await ensureTools(pulumiTools);
  const args = ["--config", "tests/hosts/faults/jest.config.js", "--testMatch=<rootDir>/tests/bench/run-hosts.ts"];
  return sum(
    tally,
    await onMachines("bench", args, ["etcd-3.6", "etcd-3.5"], { ...process.env, ...(await environment()) }),
  );
}

async function unit(): Promise<Tally> {
  const first = sum(await slowUnit.run([]), await programs.run([]));
  // The adapters run one by one and mostly wait, so the other unit tests get what they leave of the CPU.
  const waiting = adapters.run([]);
  return sum(first, ...(await Promise.all([waiting, quickUnit.run([], waiting)])));
}

/** Uses the Pulumi CLI, but no cluster. */
async function apiserver(): Promise<Tally> {
  await ensureTools(["kubernetes", ...pulumiTools]);
  const env = {
    ...process.env,
    ...(await environment()),
    PULUMI_ETCD_KUBE_APISERVER: kubernetesBinary("kube-apiserver"),
  };
  return onMachines("kube-apiserver", ["--runInBand", ...projects("apiserver")], [], env);
}

/** The other suites that run file by file have this reporter in their own configs. */
const RECORDING = ["--reporters=default", "--reporters=./tests/release-reporter.js"];

/** Uses the Pulumi CLI, but no cluster. Clients hold locks, so one file runs at a time. */
export async function adoption(files: string[]): Promise<Tally> {
  await ensureTools(pulumiTools);
  const env = { ...process.env, ...(await environment()) };
  return onMachines(
    "adoption",
    [...files, "--runInBand", "--verbose", ...RECORDING, ...projects("adoption")],
    ["etcd-3.6", "etcd-3.5"],
    env,
  );
}

/** The machines and the tests have a network of their own, which ends with the tests. */
async function onMachines(title: string, args: string[], tools: string[] = [], env = process.env): Promise<Tally> {
  await ensureTools(["etcd", "machine-image", ...tools]);
  const image = { PULUMI_ETCD_MACHINE_IMAGE: join(machineImageFolder(), "root") };
  return jest(title, args, { ...testEnvironment(env), ...image }, { within: ["unshare", "--net"] });
}

/** Like the tests of hosts, these use fixed ports on loopback addresses. */
async function monitoring(): Promise<Tally> {
  await ensureTools(["etcd", "prometheus", "test-programs"]);
  return jest("monitoring", ["--runInBand", ...projects("monitoring")], testEnvironment());
}

/** Jest fails a file without tests, so only the files of the selected rows run. */
function pairs(files: string[]): Promise<Tally> {
  const rows = selectRows(process.env.PULUMI_ETCD_E2E_ROWS ?? "");
  const paths = new Set(rows.map(({ workload }) => `tests/e2e/pairs/${workload.toLowerCase()}.test.ts`));
  return endToEnd(files.filter((file) => paths.has(file)));
}

/** Fetches only the clients that these files run. */
async function applications(files: string[]): Promise<Tally> {
  const runs = (name: string): boolean => !givenKubeconfig() && files.some((file) => file.endsWith(`/${name}.test.ts`));
  if (runs("libraries")) process.env.PULUMI_ETCD_CLIENT_LIBRARIES = await fetchClientLibraries();
  if (runs("cut-off")) {
    await ensureTools(["etcd"]);
    process.env.ETCD_BINARY = testEnvironment().ETCD_BINARY;
  }
  if (runs("patroni")) process.env.PULUMI_ETCD_PATRONI_ROOT = asSeenInside(await fetchPatroni());
  return endToEnd(files, { images: [buildEtcd3Image()] });
}

async function vault(files: string[]): Promise<Tally> {
  if (givenKubeconfig()) throw new UserError("Vault runs only in the local cluster: leave out KUBECONFIG");
  // First, so that nobody waits for the builds only to hear that micromamba is missing.
  await ensureTools(["vault"]);
  return endToEnd(files, { vault: true });
}

async function gitOps(files: string[]): Promise<Tally> {
  if (givenKubeconfig()) throw new UserError("Argo CD runs only beside the local cluster: leave out KUBECONFIG");
  await ensureTools(["argocd"]);
  process.env.PULUMI_ETCD_ARGOCD = argoCdPrefix();
  return endToEnd(files);
}

async function onPetSets(files: string[]): Promise<Tally> {
  process.env.PULUMI_ETCD_E2E_WORKLOAD = "PetSet";
  return endToEnd(files).finally(() => delete process.env.PULUMI_ETCD_E2E_WORKLOAD);
}
