import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { spawnInBackground } from "./background.ts";
import { cachedFolder, hash, hashFolder } from "./cache.ts";
import { missingAbilities } from "./cluster/capabilities.ts";
import { repository } from "./cluster/clone.ts";
import { down } from "./cluster/down.ts";
import { type ClusterOptions, describeLacks, up } from "./cluster/up.ts";
import { environment, givenKubeconfig, runningCluster } from "./environment.ts";
import { UserError } from "./errors.ts";
import { buildEtcd3Image } from "./etcd3-image.ts";
import { kubernetesBinary } from "./kubernetes.ts";
import { machineImageFolder } from "./machine-image.ts";
import { selectRows } from "./pairs.ts";
import { elapsed, report } from "./progress.ts";
import { registerPlugins } from "./pulumi-plugins.ts";
import { systemdAnalyze } from "./systemd-analyze.ts";
import { failure, none, sum, summary, type Tally, tallyOfJest } from "./tally.ts";
import { testEnvironment } from "./test-environment.ts";
import { clusterTools, ensureTools, pulumiTools, testTools } from "./tools.ts";

/** Runs a command that counts as one test. */
async function check(title: string, command: string[]): Promise<Tally> {
  const started = Date.now();
  const status = await untilEnd(spawn(command[0] as string, command.slice(1), { cwd: repository, stdio: "inherit" }));
  report(`${title}: ${status === 0 ? "passed" : "FAILED"} (${elapsed(started)})`);
  return status === 0 ? { ...none, passed: 1 } : failure(title);
}

/** Waits for the exit code. After Ctrl-C it throws, so that what the tests needed is removed before this process ends. */
async function untilEnd(child: ChildProcess): Promise<number | null> {
  let signal: NodeJS.Signals | undefined;
  const stop = (received: NodeJS.Signals) => {
    signal = received;
    child.kill(received);
  };
  process.on("SIGINT", stop).on("SIGTERM", stop);
  const [status] = (await once(child, "close")) as [number | null];
  process.off("SIGINT", stop).off("SIGTERM", stop);
  if (signal) throw new Error(`the tests were stopped by ${signal}`);
  return status;
}

interface JestOptions {
  /** Prints the output only at the end, because another part runs at the same time. */
  aside?: boolean;
  /** A command that runs another one, such as `unshare --net`. */
  within?: string[];
  /** Other parts, which get the processor first. */
  behind?: Promise<unknown> | undefined;
}

/** Runs Jest and counts its tests. */
async function jest(
  title: string,
  args: string[],
  env: NodeJS.ProcessEnv,
  { behind, aside = behind !== undefined, within = [] }: JestOptions = {},
): Promise<Tally> {
  const started = Date.now();
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-test-"));
  const result = join(folder, "result.json");
  const node = [process.execPath, "--experimental-vm-modules", "--no-warnings=ExperimentalWarning"];
  const [program = "", ...command] = [...within, ...node, "node_modules/jest/bin/jest.js"];
  const output = aside ? "pipe" : "inherit";
  command.push("--json", `--outputFile=${result}`, ...args);
  const options: SpawnOptions = { cwd: repository, env, stdio: ["ignore", output, output] };
  const child = behind ? spawnInBackground([program, ...command], options, behind) : spawn(program, command, options);
  const printed: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk: Buffer) => printed.push(chunk));
  const status: number | null = behind ? (await once(child, "close"))[0] : await untilEnd(child);
  process.stderr.write(Buffer.concat(printed));
  const tally = tallyOfJest(title, result, status);
  rmSync(folder, { recursive: true });
  const { passed, failures, skipped } = tally;
  report(`${title}: ${passed} passed, ${failures.length} failed, ${skipped} skipped (${elapsed(started)})`);
  return tally;
}

/** Arguments that select projects of jest.config.js. */
const projects = (...names: string[]): string[] => ["--selectProjects", ...names];

/** At least two, because a test file on machines or on Kubernetes often waits. */
const filesAtOnce = `--maxWorkers=${Math.max(2, availableParallelism() >> 1)}`;

const parallel = "--maxWorkers=100%";

async function unit(): Promise<Tally> {
  await ensureTools(["etcd", ...testTools]);
  const env = { ...testEnvironment(), PULUMI_ETCD_SYSTEMD_ANALYZE: await systemdAnalyze() };
  const tally = await jest("unit tests", [...projects("unit", "slow", "programs"), parallel, "--silent"], env);
  return sum(tally, await jest("adapters", ["--runInBand", ...projects("adapters")], testEnvironment()));
}

/** Its time is virtual and it waits for nothing, so it can fill the moments in which other parts wait for members. */
function simulation(behind?: Promise<unknown>): Promise<Tally> {
  const limit = ["--env=./tests/processor-limit.js", "--testTimeout=1800000"];
  return jest("simulated world", [parallel, ...limit, ...projects("simulation")], process.env, { behind });
}

/** `isAside`: as a part of `make test`, which does not fetch again what this machine has fetched with the same code. */
async function emptyMachine(isAside = false): Promise<Tally> {
  const inputs = ["package.json", "package-lock.json", ".npmrc", "tests/tools/empty-machine.test.ts"];
  const files = inputs.map((file) => readFileSync(join(repository, file)));
  const passed = cachedFolder("fetched", hash(hashFolder(join(repository, "tools")), ...files));
  if (isAside && existsSync(passed)) {
    report("an empty machine: not repeated, since tools/ and the files for npm are as in its last run");
    return none;
  }
  const tally = await jest("an empty machine", projects("fetch"), process.env, { aside: isAside });
  if (tally.passed > 0 && tally.failures.length === 0) mkdirSync(passed, { recursive: true });
  return tally;
}

/** Runs them at the same time: one waits for the network, the other for members. */
async function fetchAndHosts(): Promise<Tally> {
  const tallies = await Promise.all([emptyMachine(true), attempt("hosts", hosts)]);
  return tallies.reduce(sum);
}

async function hosts(): Promise<Tally> {
  await ensureTools(["etcd", "etcd-3.5", "test-programs", "foreign-programs"]);
  const long = process.env.PULUMI_ETCD_E2E_FULL ? ["hosts-full"] : [];
  return jest("hosts", [filesAtOnce, ...projects("hosts", ...long)], testEnvironment());
}

/** Uses the Pulumi CLI, but no cluster. */
async function apiserver(): Promise<Tally> {
  await ensureTools(["kubernetes", ...pulumiTools]);
  const env = {
    ...process.env,
    ...(await environment()),
    PULUMI_ETCD_KUBE_APISERVER: kubernetesBinary("kube-apiserver"),
  };
  await registerPlugins(testEnvironment(env));
  return onMachines("kube-apiserver", ["--runInBand", ...projects("apiserver")], [], env);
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

/** A part whose tools cannot be built, or whose cluster does not start, counts as a failure. */
async function attempt(name: string, run: () => Promise<Tally>): Promise<Tally> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    report(`${name}: FAILED: ${error.message}`);
    return failure(name);
  }
}

/** Faults that hit every cluster of the machine, such as a stopped API server or cordoned nodes. */
const SHARED_FAULTS = "tests/e2e/faults/(api-server|certificates|issuers|starts)-full";
const OTHER_FAULTS = "tests/e2e/faults/(?!(api-server|certificates|issuers|starts)-full)";

/** Whether these end-to-end tests need storage with the API of S3. */
const usesBucket = (paths: string[]) =>
  process.env.PULUMI_ETCD_E2E_FULL !== undefined || paths.some((path) => /(restore|storage)-full/.test(path));

const endToEndArgs = (paths: string[]) => ["--config", "tests/e2e/jest.config.js", ...paths];

/**
 * Runs end-to-end tests on the cluster of PULUMI_ETCD_KUBECONFIG, or on the local cluster. The local cluster is removed
 * afterwards, unless it was running before. `alone`: files that run after the others, one at a time.
 */
async function endToEnd(paths: string[], alone: string[] = [], options: ClusterOptions = {}): Promise<Tally> {
  if (givenKubeconfig()) {
    await ensureTools([...pulumiTools, ...testTools]);
    return onCluster(paths, alone);
  }
  const lacks = missingAbilities();
  if (lacks.length > 0) return withoutCluster(describeLacks(lacks), [...paths, ...alone]);
  await ensureTools([...clusterTools, ...pulumiTools, ...testTools, ...(usesBucket(paths) ? ["rclone"] : [])]);
  const found = runningCluster() !== undefined;
  await up(options);
  try {
    return await onCluster(paths, alone);
  } finally {
    if (!found) await down();
  }
}

/** The long suites run one test file at a time. */
async function onCluster(paths: string[], alone: string[]): Promise<Tally> {
  const env = testEnvironment({ ...process.env, ...(await environment()) });
  await registerPlugins(env);
  const long = ["PULUMI_ETCD_E2E_FULL", "PULUMI_ETCD_E2E_WORKLOAD", "PULUMI_ETCD_E2E_STATES"];
  const workers = long.some((variable) => process.env[variable]) ? "--runInBand" : filesAtOnce;
  const together = await jest("end-to-end tests", [...endToEndArgs(paths), workers], env);
  if (alone.length === 0) return together;
  return sum(together, await jest("end-to-end tests, one by one", [...endToEndArgs(alone), "--runInBand"], env));
}

/** Changes of TLS, and the operations of day two. */
const ON_PETSETS = `tests/e2e/(${[
  "three-members",
  "volumes-full",
  "versions-full",
  "upkeep-full",
  "replace-member-full",
  "restore-full",
  "authentication-full",
].join("|")}).test.ts`;

/** Jest fails a file without tests, so only the files of the selected rows run. */
function pairs(): Promise<Tally> {
  const rows = selectRows(process.env.PULUMI_ETCD_E2E_ROWS ?? "");
  const paths = new Set(rows.map(({ workload }) => `tests/e2e/pairs/${workload.toLowerCase()}.test.ts`));
  return endToEnd([...paths], [], { petSets: true });
}

function applications(): Promise<Tally> {
  const all = ["restart", "plaintext", "pause"].map((name) => `tests/e2e/applications/${name}.test.ts`);
  return endToEnd(files.length > 0 ? files : all, [], { images: [buildEtcd3Image()] });
}

async function vault(): Promise<Tally> {
  if (givenKubeconfig()) throw new UserError("Vault runs only in the local cluster: leave out KUBECONFIG");
  // First, so that nobody waits for the builds only to hear that micromamba is missing.
  await ensureTools(["vault"]);
  return endToEnd(["tests/e2e/vault/guide.test.ts"], [], { vault: true });
}

/** Reports the cases as skipped. In CI that is a failure. */
async function withoutCluster(reason: string, paths: string[]): Promise<Tally> {
  report(`end-to-end tests skipped: ${reason}`);
  const env = { ...process.env, PULUMI_ETCD_E2E: `skip: ${reason}` };
  const skipped = await jest("end-to-end tests", endToEndArgs(paths), env);
  return process.env.CI ? sum(skipped, failure("in CI the end-to-end tests must not be skipped")) : skipped;
}

/** `node tools/test.ts [PART...] [FILE...]`: files of the end-to-end part, or of the faults on hosts. */
const words = process.argv.slice(2);
const files = words.filter((word) => word.includes("/"));
const names = words.filter((word) => !word.includes("/"));

const parts: Record<string, () => Promise<Tally>> = {
  lint: () => check("lint", ["npm", "run", "--silent", "lint"]),
  typecheck: () => check("type check", ["npm", "run", "--silent", "typecheck"]),
  unit,
  together: fetchAndHosts,
  e2e: () => endToEnd(files, [], { petSets: true }),
};

/** Parts that run only on demand. */
const onDemand: typeof parts = {
  hosts,
  systemd: () => onMachines("systemd", ["--runInBand", ...projects("systemd")]),
  "host-faults": () =>
    onMachines(
      "faults on hosts",
      ["--config", "tests/host-faults/jest.config.js", ...files, filesAtOnce],
      ["etcd-3.6"],
    ),
  apiserver,
  monitoring,
  fetch: () => emptyMachine(),
  install: () => jest("installations", ["--runInBand", "--verbose", ...projects("install")], process.env),
  faults: () => endToEnd([OTHER_FAULTS], [SHARED_FAULTS]),
  // A given cluster must enforce NetworkPolicies by itself.
  network: () => endToEnd(["tests/e2e/network/policies.test.ts"], [], { networkPolicies: true }),
  zones: () => endToEnd(files.length > 0 ? files : ["tests/e2e/zones/faults.test.ts"], [], { zones: true }),
  large: () => endToEnd(["tests/e2e/large/data.test.ts"], [], { volumesOnDisk: true }),
  petsets: () => endToEnd(files.length > 0 ? files : [ON_PETSETS], [], { petSets: true }),
  pairs,
  applications,
  vault,
  bench: () => endToEnd(["--testMatch=<rootDir>/tests/bench/run.ts"]),
  states: () => endToEnd(["tests/e2e/states/"]),
};

async function inTurn(chosen: [string, () => Promise<Tally>][]): Promise<Tally> {
  let tally = none;
  for (const [name, run] of chosen) tally = sum(tally, await attempt(name, run));
  return tally;
}

const known = [...Object.keys(parts), "simulation", ...Object.keys(onDemand)];
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  report(`"${unknown}" is not a part of the tests. Name the path of a file, or one of: ${known.join(", ")}`);
  process.exit(2);
}

const isChosen = (name: string): boolean => (names.length > 0 ? names.includes(name) : !(name in onDemand));
const chosen = Object.entries({ ...parts, ...onDemand }).filter(([name]) => isChosen(name));
const others = inTurn(chosen);
const simulated = isChosen("simulation") ? simulation(chosen.length > 0 ? others : undefined) : none;
const ran = sum(...(await Promise.all([others, simulated])));
const mustNotSkip = process.env.CI && names.length === 0;
const total = mustNotSkip && ran.skipped > 0 ? sum(ran, failure("in CI no test may be skipped")) : ran;
process.stdout.write(summary(total));
process.exitCode = total.failures.length > 0 || total.passed === 0 ? 1 : 0;
