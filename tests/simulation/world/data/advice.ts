import { memberName } from "../../../../config";
import { deleteVolumes } from "../volumes";
import { foreignContent } from "./content";
import { type Config, NO_REQUEST, type Stack } from "./stack";

const ATTEMPTS = 10;

/** Somebody does what the messages and docs/recovery.md say, until an update succeeds and all members are ready. */
export async function followAdvice(stack: Stack): Promise<void> {
  stack.revive();
  let changes: Partial<Config> | undefined;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const { error } = await stack.up(changes);
    stack.wait();
    stack.verify();
    if (error === undefined && stack.isHealthy) return;
    changes = fromMessage(stack, error ?? "") ?? fromGuide(stack, error ?? "");
  }
  stack.fail("the messages do not lead to a healthy cluster");
}

function fromMessage({ world, config, scenario }: Stack, error: string): Partial<Config> | undefined {
  const [, recover, ordinal] = /Write (db-(\d)\S*) (?:instead|again)/.exec(error) ?? [];
  if (recover) return { ...NO_REQUEST, recover, replicas: Math.max(config.replicas, Number(ordinal) + 1) };
  const [, replicas] = /Set (?:it|etcd:replicas) to (\d)\b/.exec(error) ?? [];
  if (replicas) return { ...NO_REQUEST, replicas: Number(replicas) };
  if (/etcd:replicas = \d: must be changed in a separate update/.test(error))
    return { ...NO_REQUEST, replicas: scenario.state.spec.replicas };
  if (error.includes("Leave backup.restore out")) return NO_REQUEST;
  if (error.includes("members that have left") && deleteVolumes(world, error)) return {};
  const [, learner] = /remove it \(etcdctl member remove (\w+)\)/.exec(error) ?? [];
  if (learner) world.raft.remove(learner);
  return undefined;
}

/** With a quorum, replace. Without one, recover. If no volume is good, restore. */
function fromGuide({ world, config, commits }: Stack, error: string): Partial<Config> {
  const { raft, pods, volumes, snapshots, spec } = world;
  const token = `/try-${commits.length}`;
  const naming = (key: "replace" | "recover", ordinal: number): Partial<Config> => ({
    ...NO_REQUEST,
    [key]: `${memberName(spec, ordinal)}${token}`,
    replicas: Math.max(config.replicas, ordinal + 1),
  });
  const down = pods.find(({ ready }) => !ready);
  if (raft.hasQuorum()) return down ? naming("replace", down.ordinal) : NO_REQUEST;
  const offered = /volume is still there \((.*?)\)|No other member has any/.exec(error)?.[0];
  const good = [0, 1, 2, 3].find((ordinal) => {
    const name = memberName(spec, ordinal);
    const content = volumes.contents().get(`data-${name}`);
    return content && !content.damaged && (offered?.includes(name) ?? volumes.isOfMember(`data-${name}`));
  });
  if (good !== undefined) return naming("recover", good);
  snapshots.files.set("off-site.db", foreignContent());
  return { ...NO_REQUEST, restore: `off-site.db${token}`, discard: true };
}
