import { type EtcdSpec, keyName, memberName, withoutToken } from "../../../config";
import { type KubeOperation, type Part, type Planning, withNewVolumes } from "../../action";
import { otherClassProblems } from "../../checks";
import { type KubeObservation, namedOrdinal, type Replacement } from "../../cluster";
import { hasOwnLabels, type MemberClaim, misplacedMembers, namesOf } from "../../data";
import type { KubePorts } from "../../ports";
import { planReplacements, replaceEach, replacementOf } from "../replace";

/** Moves members whose StorageClass differs from the spec to new volumes, one at a time. */
export const move: KubeOperation<Replacement[]> = {
  needsKubernetes: true,
  risksData: true,
  readOnly: "skip",

  async due(update) {
    const { spec } = update.request;
    const found = await update.whileAnswering((observation) => dueMoves(observation, spec, update.previous));
    const { newVolumes = [] } = await update.look();
    const moves = found.filter((each) => !newVolumes.includes(namedOrdinal(spec, each)));
    return moves.length > 0 ? moves : undefined;
  },

  problems: ({ cluster }) => otherClassProblems(cluster),

  async plan(planning, moves) {
    const { steps, warnings, after } = await planReplacements((await planning.look()).observation, moves);
    const notes = [movesNote(moves.map(({ token }) => withoutToken(token)))];
    const part: Part = { steps, notes, warnings, after, ...(steps.length > 0 && { kind: "replace", health: {} }) };
    const ordinals = moves.map((each) => namedOrdinal(planning.request.spec, each));
    return withNewVolumes(planning, part, ordinals);
  },

  run: (running, moves) => replaceEach(running, moves),
};

/**
 * A PVC that somebody else created may hold more than the member's data, so it moves only when the config's StorageClass
 * changes.
 */
function isSpared({ claim }: MemberClaim, spec: EtcdSpec, previous = spec): boolean {
  return !hasOwnLabels(claim, spec) && previous.storage.className === spec.storage.className;
}

export async function mentionSparedClaims(planning: Planning<KubePorts>): Promise<Part> {
  const {
    request: { spec },
    previous,
  } = planning;
  const { observation } = await planning.live();
  const { newVolumes = [] } = await planning.look();
  const spared = (await misplacedMembers(observation, spec)).filter(
    (each) => isSpared(each, spec, previous) && !newVolumes.includes(each.ordinal),
  );
  if (spared.length === 0) return {};
  return {
    warnings: [
      `the update keeps PersistentVolumeClaim ${namesOf(spared).join(", ")}, which this cluster did not create, although ${keyName("storage.class")} names another StorageClass. To move a member, and delete its PVC with all the data on it, name it in ${keyName("rollout.replace")}`,
    ],
  };
}

/** The leader comes last. */
async function dueMoves(
  observation: KubeObservation,
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): Promise<Replacement[]> {
  const { cluster, leader } = observation;
  const moving = (await misplacedMembers(observation, spec)).filter((each) => !isSpared(each, spec, previous));
  const names = moving.map(({ ordinal }) => memberName(cluster.spec, ordinal));
  const ordered = [...names.filter((name) => name !== leader), ...names.filter((name) => name === leader)];
  return Promise.all(
    ordered.map(async (name) => ({ ...(await replacementOf(observation, spec, name)), reason: "class" as const })),
  );
}

function movesNote(members: string[]): string {
  return `${members.join(", ")}: one at a time, each copies the data to a new volume, and its old volume is deleted. Meanwhile the cluster tolerates one failure fewer`;
}
