import { systemdAnalyze } from "../systemd-analyze.ts";
import type { Tally } from "../tally.ts";
import { testEnvironment } from "../test-environment.ts";
import { ensureTools, hostTools, integrationTools } from "../tools.ts";
import { allCores, byProcessorTime, filesAtOnce, jest, projects, SIMULATION_HANGS_MS } from "./jest.ts";
import type { Suite } from "./suite.ts";

/* The projects of jest.config.js that need neither a cluster nor machines, and how each of them runs. */

function ofProjects(names: string[], run: (selection: string[], behind?: Promise<unknown>) => Promise<Tally>): Suite {
  return { projects: names, run: (_, behind) => run(projects(...names), behind) };
}

export const quickUnit: Suite = ofProjects(["unit"], (selection, behind) =>
  jest("unit tests", [...selection, "--silent", ...byProcessorTime(60_000)], process.env, { behind, esModules: false }),
);

export const slowUnit: Suite = ofProjects(["slow"], (selection) =>
  jest("slow unit tests", [...selection, "--silent", allCores], process.env, { esModules: false }),
);

/** These projects wait for nothing, so they can fill the moments in which other suites wait for members. */
export function inTheWaits(title: string, ...names: string[]): Suite {
  const options = ["--silent", ...byProcessorTime(SIMULATION_HANGS_MS)];
  const suite = ofProjects(names, (selection, behind) =>
    jest(title, [...selection, ...options], process.env, { behind, esModules: false }),
  );
  return { ...suite, fillsWaits: true };
}

export const simulation = (...names: string[]): Suite => inTheWaits("simulated world", ...names);

export const programs: Suite = ofProjects(["programs"], async (selection) => {
  await ensureTools(integrationTools);
  const env = { ...testEnvironment(), PULUMI_ETCD_SYSTEMD_ANALYZE: await systemdAnalyze() };
  return jest("programs", [...selection, "--silent", allCores], env);
});

export const adapters: Suite = ofProjects(["adapters"], async (selection) => {
  await ensureTools(integrationTools);
  return jest("adapters", [...selection, "--runInBand"], testEnvironment());
});

export const hosts: Suite = ofProjects(["hosts"], async (selection) => {
  await ensureTools(hostTools);
  const long = process.env.PULUMI_ETCD_E2E_FULL ? ["hosts-full"] : [];
  return jest("hosts", [filesAtOnce, ...selection, ...long], testEnvironment());
});
