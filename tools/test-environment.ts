import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { onPath } from "./command.ts";
import { foreignFolder, prometheusFolder, testProgramsFolder } from "./debian.ts";
import { binary } from "./go-tools.ts";

/** Environment variables for tests, with the paths of the programs that they use and that exist. */
export function testEnvironment(variables: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  const programs = testProgramsFolder();
  return {
    ...variables,
    ...pathOf("ETCD_BINARY", binary("etcd")),
    ...pathOf("ETCD_BINARY_3_6", binary("etcd-3.6")),
    ...pathOf("ETCD_BINARY_3_5", binary("etcd-3.5")),
    ...pathOf("ETCD_BINARY_3_4", join(foreignFolder(), "usr/bin/etcd")),
    ...pathOf("PULUMI_ETCD_RCLONE", join(foreignFolder(), "usr/bin/rclone")),
    ...pathOf("PULUMI_ETCD_WRITER", binary("etcd-writer")),
    ...pathOf("PULUMI_ETCD_APPLICATION", binary("example-application")),
    ...pathOf("PULUMI_ETCD_PROMETHEUS", join(prometheusFolder(), "usr/bin/prometheus")),
    ...pathOf("PULUMI_ETCD_TEST_PROGRAMS", programs),
    // The machine's OpenSSL has priority.
    ...(onPath("openssl") ? {} : { PATH: [variables.PATH, join(programs, "bin")].join(delimiter) }),
  };
}

/** Keeps a path that the user has set. */
function pathOf(variable: string, path: string): NodeJS.ProcessEnv {
  return process.env[variable] || !existsSync(path) ? {} : { [variable]: path };
}
