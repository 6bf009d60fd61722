import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LeaseFile } from "../../../engine/adapters/hosts/lease-file";

test("replacing a Lease whose directory was removed is a conflict, and does not bring the directory back", async () => {
  const folder = mkdtempSync(join(tmpdir(), "lease-"));
  const state = join(folder, "etcd", "pulumi-etcd");
  const ssh = { run: async (input) => execFileSync("sh", { input, encoding: "utf8" }) };
  const lease = new LeaseFile({ name: "etcd-0", ssh, layout: () => ({ state }) });
  try {
    await expect(lease.replace({ metadata: { resourceVersion: "0a1b" } })).rejects.toThrow("has taken the Lease");
    expect(readdirSync(folder)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
