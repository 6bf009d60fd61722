import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, eventually, steps } from "./harness";
import { environment, repository, workFolder } from "./harness/cluster/environment";
import { inTurn } from "./harness/load/turn";
import { runCommand, tail } from "./harness/program/command";
import { type Block, firstMissing, readBlocks } from "./tutorial/page";
import { Terminal } from "./tutorial/terminal";

const BLOCK_MS = 10 * 60_000;
/** Includes the wait for other files whose clients write. */
const TURN_MS = 60 * 60_000;
const NAMESPACE = "etcd-tutorial";
const LOGS = join(workFolder, "tutorial");

const BLOCKS = readBlocks(readFileSync(join(repository, "docs/tutorial.md"), "utf8"));

interface StoredKey {
  key: string;
  create_revision: number;
}

async function kubectl(...args: string[]): Promise<string> {
  const options = { env: environment().variables, timeoutMs: BLOCK_MS };
  const { code, stdout, stderr } = await runCommand(["kubectl", "-n", NAMESPACE, ...args], options);
  if (code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with code ${code}: ${tail(stderr)}`);
  return stdout;
}

async function stored(scheme: "http" | "https", prefix: string): Promise<StoredKey[]> {
  const tls = "/var/run/etcd/tls";
  const files = [`--cacert=${tls}/ca/ca.crt`, `--cert=${tls}/peer/tls.crt`, `--key=${tls}/peer/tls.key`];
  const etcdctl = ["etcdctl", `--endpoints=${scheme}://etcd:2379`, ...(scheme === "https" ? files : [])];
  const answer = await kubectl("exec", "etcd-1", "-c", "etcd", "--", ...etcdctl, "get", "--prefix", prefix, "-w=json");
  return JSON.parse(answer).kvs ?? [];
}

/** What the page needs of a clone. Its stack config is written there, and not into the repository. */
function copyOfClone(): string {
  const clone = mkdtempSync(join(tmpdir(), "etcd-tutorial-"));
  for (const path of ["Pulumi.yaml", "index.ts", "package.json", "tsconfig.json", "dist", "examples", "stacks"])
    cpSync(join(repository, path), join(clone, path), { recursive: true });
  symlinkSync(join(repository, "node_modules"), join(clone, "node_modules"));
  return clone;
}

describeOnCluster("the tutorial", describeTutorial, () =>
  environment().variables.PULUMI_ETCD_LOCAL_STATE ? undefined : "its commands are those for the local cluster",
);

function describeTutorial(): void {
  const step = steps();
  const waiting = [...BLOCKS];
  // Reported at the end, so that one run finds all of them.
  const misquoted: string[] = [];
  const endings: string[] = [];
  let clone: string;
  let terminal: Terminal;
  let lock: StoredKey[];
  let ownsNamespace = false;

  beforeAll(async () => {
    if (await kubectl("get", "namespace", NAMESPACE, "--ignore-not-found"))
      throw new Error(`the namespace ${NAMESPACE} exists: clean up as docs/tutorial.md says`);
    ownsNamespace = true;
    clone = copyOfClone();
    mkdirSync(LOGS, { recursive: true });
    // The page has to set these itself.
    const isOfPage = /^(KUBE|NO_COLOR|CI$|MAKE|PULUMI_(?!ETCD_)|PULUMI_ETCD_LOCAL_)/;
    const variables = Object.entries(environment().variables).filter(([name]) => !isOfPage.test(name));
    terminal = new Terminal(LOGS, Object.fromEntries(variables));
  });

  afterAll(async () => {
    if (!ownsNamespace) return;
    terminal.close();
    // Only a failed run has left a stack.
    const options = { cwd: clone, env: environment().variables, timeoutMs: BLOCK_MS };
    await runCommand(["sh", "-c", "pulumi cancel --yes; pulumi stack rm --yes --force"], options);
    await kubectl("delete", "namespace", NAMESPACE, "--ignore-not-found");
    rmSync(clone, { recursive: true });
  }, BLOCK_MS);

  /** Presses the keys at the line that the page shows before the first Ctrl-C. */
  async function interrupt({ shown }: Block): Promise<void> {
    const firstPress = shown.findIndex((line) => line.startsWith("^C"));
    const before = shown.slice(0, firstPress);
    await eventually(`"${before.at(-1)}"`, BLOCK_MS, () => !firstMissing(before, terminal.output));
    terminal.pressCtrlC();
    await sleep(1000);
    terminal.pressCtrlC();
  }

  async function run(block: Block): Promise<void> {
    // The local cluster belongs to the real clone.
    const command = terminal.start(block.commands, block.commands.startsWith("make ") ? repository : clone);
    if (block.isInterrupted) await interrupt(block);
    const code = await command.end(BLOCK_MS);
    const failure = (what: string): Error => new Error(`${block.commands}\n${what}:\n${tail(terminal.output, 80)}`);
    if ((code !== 0) !== block.isInterrupted) throw failure(`ended with code ${code}`);
    if (/^pulumi up/m.test(block.commands))
      endings.push(terminal.output.slice(terminal.output.lastIndexOf("Diagnostics:")));
    const missing = firstMissing(block.shown, terminal.output);
    if (missing) misquoted.push(failure(`did not print "${missing}"`).message);
  }

  async function follow(heading: RegExp): Promise<string> {
    expect(waiting[0]?.heading).toMatch(heading);
    let printed = "";
    while (waiting[0] && heading.test(waiting[0].heading)) {
      await run(waiting.shift()!);
      printed += terminal.output;
    }
    return printed;
  }

  step(
    "sets up the shell, and starts etcd",
    async () => {
      await follow(/local cluster|Start etcd/);
    },
    2 * BLOCK_MS,
  );

  step(
    "adds TLS under the application, interrupts a change of the CA halfway, and finishes it",
    () =>
      inTurn(async () => {
        await follow(/Start the application/);
        lock = await stored("http", "lock");
        expect(await follow(/Add TLS/)).toMatch(/EtcdCluster .* etcd-\d 3\/3, 2nd/);
        await expect(stored("http", "lock")).rejects.toThrow("deadline exceeded");
        await follow(/interrupt the update/);
        const revisions = await kubectl("get", "pods", "-o=jsonpath={..labels.controller-revision-hash}");
        expect(new Set(revisions.split(" ")).size).toBe(2);
        expect(await follow(/Finish the update/)).toMatch(/costs: [45] member restarts/);
        const bundle = await kubectl("get", "configmap", "etcd-trust-bundle", "-o=jsonpath={.data.ca\\.crt}");
        expect(bundle.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
      }),
    TURN_MS,
  );

  step("shows the reader two equal numbers", async () => {
    await follow(/Check the lock/);
    const [, last, count] = /orders\/(\d+)\s+"Count" : (\d+)/.exec(terminal.output)!;
    expect(Number(count)).toBe(Number(last));
  });

  step("the lock still has its first revision and lease", async () => {
    expect(lock).toEqual([expect.objectContaining({ lease: expect.any(Number) })]);
    expect(await stored("https", "lock")).toEqual(lock);
  });

  step("etcd has every acknowledged write, and no pause was as long as the lease", async () => {
    const log = await kubectl("logs", "orders", "--timestamps");
    writeFileSync(join(LOGS, "orders.log"), log);
    const writes = [...log.matchAll(/^(\S+) wrote (\S+)/gm)].map(([, at, key]) => ({ at: Date.parse(at), key }));
    const keys = new Set((await stored("https", "orders/")).map(({ key }) => atob(key)));
    expect(writes.length).toBeGreaterThan(100);
    expect(writes.filter(({ key }) => !keys.has(key))).toEqual([]);
    expect(Math.max(...writes.slice(1).map(({ at }, index) => at - writes[index].at))).toBeLessThan(10_000);
  });

  step("the diagram names objects that exist", async () => {
    const diagram = readFileSync(join(repository, "docs/images/cluster.svg"), "utf8");
    const named = [...diagram.matchAll(/data-kind="([^"]+)"[^>]*>([^<]+)/g)].map(([, kind, name]) => `${kind}/${name}`);
    const existing = await kubectl("get", "pods,services,secrets,configmaps,issuers", "-o=name");
    expect(named).toContain("pod/orders");
    // The diagram shows the first CA.
    const current = named.map((name) => name.replace("-ca-1", "-ca-2"));
    expect(existing.split("\n")).toEqual(expect.arrayContaining(current));
  });

  step("cleans up, and no block is left", async () => {
    await follow(/Clean up/);
    expect(waiting).toEqual([]);
    expect(readdirSync(join(clone, "stacks"))).toEqual(readdirSync(join(repository, "stacks")));
  });

  step("from its diagnostics on, every update fits the terminal", () => {
    const rows = (text) =>
      text
        .trimEnd()
        .split("\n")
        .reduce((all, line) => all + Math.ceil(line.length / 120 || 1), 0);
    expect(endings).toEqual(Array(5).fill(expect.stringMatching(/^Diagnostics:/)));
    expect(endings.filter((text) => rows(text) > 50)).toEqual([]);
  });

  step("the commands have printed what the page shows", () => expect(misquoted).toEqual([]));
}
