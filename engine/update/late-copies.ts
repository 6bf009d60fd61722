import { applicationOf, type EtcdSpec, keyName, type LeafAlias } from "../../config";
import { Cluster } from "../cluster";
import type { PlanStep } from "../plan";
import type { KubePorts } from "../ports";
import type { Findings } from "./findings";
import { assertAccepted, clientName } from "./lockout";
import { type Cause, cannotTell } from "./narrowing/cause";
import { isDeclared } from "./narrowing/known-clients";

/**
 * Throws `Refusal` if the plan changes the CA before the program can copy the new files of this client. The plan itself
 * has judged an entry with neither `restart` nor `reloads`.
 */
export async function assertCopiesKeepAccess(
  ports: KubePorts,
  { spec, previous, alias }: { spec: EtcdSpec; previous: EtcdSpec | undefined; alias: LeafAlias },
  { steps, isRepair }: Findings,
): Promise<void> {
  if (isRepair || !isDeclared(spec, alias) || !changesCaAtOnce(steps)) return;
  const fix = `set \`${keyName("tls.pauseCAChange")}: true\` for this update, and remove it in the next`;
  const cause: Cause = {
    kind: "ca",
    change: "the CA changes before the program copies the new files",
    victims: `applications with a copy of the files of ${applicationOf(alias)}`,
    fix,
    hits: cannotTell,
  };
  const loss = { cause, workloads: [], known: [clientName(alias)], fix };
  await assertAccepted({ cluster: new Cluster(ports, spec), previous, request: { spec } }, [loss]);
}

function changesCaAtOnce(steps: PlanStep[]): boolean {
  return (["trust-new-ca", "drop-old-ca"] as const).every((reason) =>
    steps.some((step) => step.during === "rolling-restart" && step.rolling.reason === reason),
  );
}
