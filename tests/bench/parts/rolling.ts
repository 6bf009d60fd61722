import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { makeIssuer } from "../../e2e/harness/certificates/issuers";
import { isUp } from "../../e2e/harness/evidence/timeline";
import { CredentialMirror } from "../../e2e/harness/load/credentials";
import { Clients, RETRIES } from "../../e2e/harness/load/writers";
import type { Scenario } from "../../e2e/harness/scenario";
import { CHANGES, type Change, SECOND_ISSUER } from "../changes";
import { harmOf } from "../harm";
import type { Lab } from "../lab";
import { applyPlainSet } from "../plain-set";
import type { WritesRow } from "../report/results";

/** A rolling update that is stuck never ends. */
const WATCHED_SECONDS = 30;

export async function rolling(lab: Lab): Promise<void> {
  for (const change of CHANGES) {
    const scenario = await lab.open(`roll-${change.name}`);
    await makeIssuer(scenario.kube, scenario.namespace, SECOND_ISSUER);
    await applyPlainSet(scenario, change.before);
    await scenario.membersUp();
    lab.record(await roll(scenario, change));
    await lab.close(scenario);
  }
}

/** Unlike `underLoad`, this needs no working cluster at the end. */
async function roll(scenario: Scenario, change: Change): Promise<WritesRow> {
  const { folder, members, endpoints } = scenario;
  const mirror = new CredentialMirror(scenario, join(folder, "credentials"));
  const settings = {
    members,
    endpoints,
    credentials: mirror.files,
    start: change.from,
    destination: change.to,
    retry: RETRIES,
  };
  const clients = new Clients(scenario, settings, folder, "bench/");
  try {
    await mirror.start();
    await clients.start();
    const old = (await scenario.pods()).map(({ uid }) => uid);
    await applyPlainSet(scenario, change.after);
    await sleep(WATCHED_SECONDS * 1000);
    const replaced = (await scenario.pods()).filter(({ uid }) => !old.includes(uid));
    const seen = await clients.stop();
    const progress = `${replaced.length} of ${members.length} pods replaced, ${replaced.filter(isUp).length} of them ready`;
    return {
      what: `${change.title}: rolling update`,
      outcome: `after ${WATCHED_SECONDS} s: ${progress}`,
      harm: harmOf(seen),
    };
  } finally {
    await mirror.stop();
    await clients.abandon();
  }
}
