import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { type HostsAccess, type HostsSpec, keyName } from "../../../config";
import { type HostFile, readerUnit, SNAPSHOT_SECONDS, type Tool, trialFiles, trialPlace } from "../../../manifests";
import type { HostTrial, ProgramExit, SnapshotsPort } from "../../ports";
import { lastError, programExit } from "../exit-reason";
import { expandHome } from "../home";
import {
  endTrialScript,
  listScript,
  readerScript,
  saveDataScript,
  scheduleScript,
  toolsScript,
  trialExitScript,
  trialScript,
  writeDataScript,
} from "./data-scripts";
import type { Host } from "./host";
import { HostError } from "./host-error";
import { linesOf } from "./host-state";
import { sectionsOf } from "./scripts";

const TOOL_TIMEOUT_MS = SNAPSHOT_SECONDS * 1000;
const BOTH: Tool[] = ["etcdctl", "etcdutl"];

export function trialPodOn(host: string): string {
  return `${host}/trial`;
}

/** Takes snapshots and restores data with etcd's tools on the hosts. No data passes through this machine. */
export class HostSnapshots implements SnapshotsPort {
  constructor(
    private readonly hosts: Host[],
    private readonly spec: HostsSpec,
    private readonly upload: HostsAccess["upload"],
  ) {}

  async missingTools(tools: Tool[]): Promise<string[]> {
    if (this.upload)
      return tools
        .map((tool) => this.local(tool))
        .flatMap((file) => (existsSync(file) ? [] : `there is no ${file} next to ${keyName("binary.file")}`));
    const found = this.hosts.map(async ({ name, ssh }) =>
      linesOf(await ssh.run(toolsScript(this.spec, tools))).map((path) => `${name} has no ${path}`),
    );
    return (await Promise.all(found)).flat();
  }

  async list(directory: string): Promise<Record<string, string[]>> {
    const found = this.hosts.map(async ({ name, ssh }) => [name, linesOf(await ssh.run(listScript(directory)))]);
    return Object.fromEntries(await Promise.all(found));
  }

  async take(name: string, script: string): Promise<void> {
    await (await this.having(name, BOTH)).ssh.run(script, TOOL_TIMEOUT_MS);
  }

  async schedule(name: string, files: HostFile[]): Promise<void> {
    await (await this.having(name, files.length > 0 ? BOTH : [])).ssh.run(scheduleScript(this.spec, files));
  }

  async startTrial({ host: name, from, into, clientCa }: HostTrial): Promise<ProgramExit | undefined> {
    const host = await this.having(name, ["etcdutl"]);
    if (this.upload) await host.upload(this.upload);
    const place = trialPlace(this.spec, host.place, into);
    const script = trialScript(this.spec, from, place, trialFiles(this.spec, place, clientCa));
    return exitIn(await host.ssh.run(script, TOOL_TIMEOUT_MS));
  }

  async startReader(name: string): Promise<void> {
    const host = await this.having(name, []);
    if (this.upload) await host.upload(this.upload);
    await host.ssh.run(readerScript(this.spec, readerUnit(this.spec, host.place)), TOOL_TIMEOUT_MS);
  }

  async saveData(name: string, directory: string, snapshot: string): Promise<void> {
    const { ssh } = await this.having(name, ["etcdutl"]);
    await ssh.run(saveDataScript(this.spec, directory, snapshot), TOOL_TIMEOUT_MS);
  }

  trialPod(name: string): string {
    return trialPodOn(name);
  }

  async trialExit(name: string): Promise<ProgramExit | undefined> {
    return exitIn(await (await this.having(name, [])).ssh.run(trialExitScript(this.spec)));
  }

  async endTrials(copies: string[]): Promise<void> {
    await Promise.all(this.hosts.map(({ ssh }) => ssh.run(endTrialScript(this.spec, copies), TOOL_TIMEOUT_MS)));
  }

  async write(name: string, copy: string, flags: string[]): Promise<void> {
    const { ssh } = await this.having(name, ["etcdutl"]);
    const exit = exitIn(await ssh.run(writeDataScript(this.spec, copy, flags), TOOL_TIMEOUT_MS));
    if (exit) throw new HostError("Command", name, exit.reason);
  }

  /** Returns the host, after uploading these tools if etcd is copied from this machine. */
  private async having(name: string, tools: Tool[]): Promise<Host> {
    const host = this.hosts.find((each) => each.name === name);
    if (!host) throw new Error(`${name}: no such host`);
    for (const tool of this.upload ? tools : []) await host.uploadTool(tool, this.local(tool));
    return host;
  }

  private local(tool: Tool): string {
    return join(dirname(expandHome(this.upload!.file)), tool);
  }
}

function exitIn(output: string): ProgramExit | undefined {
  const { code, reason = "" } = sectionsOf(output);
  if (code === undefined) return undefined;
  const silent = `${Number(code) >= 126 ? "it was killed, or could not start" : "it gave no reason"} (exit code ${Number(code)})`;
  return programExit(Number(code), lastError(reason) ?? linesOf(reason).at(-1) ?? silent);
}
