import { repository } from "../cluster/clone.ts";
import { output } from "../command.ts";
import { measuredCommit } from "../commit.ts";
import { runningCluster } from "../environment.ts";
import { UserError } from "../errors.ts";
import { report } from "../progress.ts";
import { none, sum, type Tally } from "../tally.ts";
import { currentRelease, hasPassed, isCurrent, lastResults, record, recordFailureOfRun } from "./results.ts";
import type { Suite } from "./suite.ts";

/** These read the docs and all tests, so no earlier result holds for them. */
const ALWAYS = ["lint", "typecheck", "unit"];

/** Runs what has not passed on this code yet, and records each result at once. */
export async function release(name: string, { files, run }: Suite, behind?: Promise<unknown>): Promise<Tally> {
  const earlier = ALWAYS.includes(name) ? [] : lastResults(repository, name, files);
  const done = earlier.filter((result) => hasPassed(result) && isCurrent(repository, result));
  const kept = { ...none, passed: done.reduce((all, { passed }) => all + passed, 0) };
  if (done.length > 0) report(`${name}: ${kept.passed} tests have already passed on this code`);
  if (done.length === (files?.length ?? 1)) return kept;

  if (await output("git", ["status", "--porcelain", "--", ":(exclude)docs", ":(exclude)*.md"], { cwd: repository }))
    throw new UserError("a result must name its commit: commit your changes first");
  if (files?.[0]?.startsWith("tests/e2e/") && runningCluster())
    throw new UserError("each suite of a release starts its own cluster: run make cluster-down first");

  const subject = { suite: name, commit: measuredCommit(repository), release: currentRelease(repository) };
  if (!files) {
    const started = Date.now();
    const tally = await run([], behind);
    const seconds = Math.round((Date.now() - started) / 1000);
    const { passed, failures, skipped } = tally;
    const error = failures[0] ?? (skipped > 0 ? "tests were skipped" : undefined);
    record({ ...subject, seconds, passed, failed: failures.length + skipped, error });
    return tally;
  }
  // With the first variable, tests/release-reporter.js records each file.
  const variables = {
    PULUMI_ETCD_RELEASE: JSON.stringify(subject),
    ...(name === "main" && { PULUMI_ETCD_KUBERNETES: "source" }),
  };
  const due = files.filter((file) => !done.some((result) => result.file === file));
  const startedAt = new Date().toISOString();
  const tally = await withVariables(variables, () => run(due));
  const ran = lastResults(repository, name, due).filter(({ endedAt }) => endedAt >= startedAt);
  if (tally.failures[0]) recordFailureOfRun(ran, tally.failures[0]);
  return sum(kept, tally);
}

async function withVariables<T>(variables: NodeJS.ProcessEnv, work: () => Promise<T>): Promise<T> {
  const before = { ...process.env };
  Object.assign(process.env, variables);
  try {
    return await work();
  } finally {
    for (const name of Object.keys(variables)) delete process.env[name];
    Object.assign(process.env, before);
  }
}
