import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository } from "../../../e2e/harness/cluster/environment";

test("the end-to-end suite marks the rows whose tests failed, and no others", () => {
  const folder = mkdtempSync(join(tmpdir(), "etcd-verdicts-"));
  const { globalSetup: _needsCluster, ...suite } = require("../../../e2e/jest.config.js");
  const config = { ...suite, rootDir: repository, roots: [__dirname], testMatch: ["**/verdicts.fixture.ts"] };
  const { stdout } = spawnSync(
    process.execPath,
    [require.resolve("jest/bin/jest"), "--config", JSON.stringify(config)],
    {
      env: { PATH: process.env.PATH, PULUMI_ETCD_E2E_FOLDER: folder },
      encoding: "utf8",
    },
  );
  rmSync(folder, { recursive: true });
  expect(stdout).toContain("| d | killed | 6 (3 to 6) |");
  expect(stdout).toContain('| d | killed twice. **FAILED** "restarts few members" | 7 (3 to 6) |');
  expect(stdout).toContain("| size | grow |");
  expect(stdout).toContain('| size | shrink. **FAILED** "shrink without a restart" |');
});
