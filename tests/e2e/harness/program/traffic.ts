import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PulumiStack } from "./pulumi";

/** What this package's providers send to the API server in a preview without changes. */
export async function previewTraffic(stack: PulumiStack): Promise<{ connections: number; requests: string[] }> {
  const folder = mkdtempSync(join(tmpdir(), "traffic-"));
  const file = join(folder, "lines");
  try {
    const env = { NODE_OPTIONS: `--require "${join(__dirname, "traffic-probe.js")}"`, PULUMI_ETCD_TRAFFIC: file };
    await stack.preview({ expectNoChanges: true, env });
    const lines = readFileSync(file, "utf8").trim().split("\n");
    const requests = lines.filter((line) => line !== "connection");
    return { connections: lines.length - requests.length, requests };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
