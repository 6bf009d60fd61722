import * as fc from "fast-check";
import type { Fault } from "../faults";
import { OLD } from "../old-set";
import { followAdvice } from "./advice";
import { beforeStop } from "./phases";
import { type Config, NO_REQUEST, Stack, specOf } from "./stack";

/** Commits. `choice`: which member, snapshot or size, right or wrong. Values repeat on purpose. */
const EDITS = {
  "scheduled update": ({ config }) => config,
  restore: (stack, choice) => restoring(stack, choice),
  "restore with discard": (stack, choice) => ({ ...restoring(stack, choice), discard: true }),
  recover: ({ config }, choice) => ({ ...config, ...NO_REQUEST, recover: memberValue(config, choice) }),
  replace: ({ config }, choice) => ({ ...config, replace: memberValue(config, choice) }),
  scale: ({ config }, choice) => ({ ...config, replicas: 1 + (choice % 4) }),
  defragment: ({ config }, choice) => ({ ...config, defragment: `d${choice % 3}` }),
  "requests removed": ({ config }) => ({ ...config, ...NO_REQUEST }),
  revert: ({ commits, config }, choice) => ({ ...(commits.at(-2 - (choice % 2)) ?? config), migrate: config.migrate }),
  "copied config": ({ config }, choice) => ({
    ...config,
    ...NO_REQUEST,
    replace: "db-0/theirs",
    ...(choice % 2 === 0 ? { restore: "db-20200101T000000Z.db" } : { recover: "db-0/theirs" }),
  }),
} satisfies Record<string, (stack: Stack, choice: number) => Config>;

const ACCIDENTS = {
  "volume lost": (stack, choice) => stack.harm("lost", choice % 3),
  "volume damaged": (stack, choice) => stack.harm("damaged", choice % 3),
  "member stalled": (stack, choice) => stack.harm("stalled", choice % 3),
  "quorum lost": (stack, choice) => {
    const ways = ["damaged", "stalled", "lost"] as const;
    stack.harm(ways[Math.floor(choice / 3) % 3]!, (choice + 1) % 3);
    stack.harm(ways[Math.floor(choice / 9) % 3]!, (choice + 2) % 3);
  },
  "members back": (stack) => stack.revive(),
  "snapshot damaged": ({ world: { snapshots }, story }, choice) => {
    const name = snapshots.ordinary.at(-1 - (choice % 2))!;
    story.push(`${name} is damaged`);
    snapshots.files.get(name)!.damaged = true;
  },
  "state lost": (stack) => stack.loseState(),
  "workload deleted": (stack) => {
    if (canBeRecreated(stack)) stack.deleteWorkload();
  },
} satisfies Record<string, (stack: Stack, choice: number) => void>;

/** Without any data, the next update rightly begins a new cluster. */
function canBeRecreated({ world }: Stack): boolean {
  const { raft, volumes, replicas } = world;
  if (replicas === 0 && raft.committed === 0) return true;
  return raft.voters.some(({ name }) => volumes.isOfMember(`data-${name}`));
}

function restoring({ config, world }: Stack, choice: number): Config {
  const names = [...world.snapshots.files.keys()];
  return { ...config, discard: undefined, recover: undefined, restore: names[choice % names.length] + tokenOf(choice) };
}

function memberValue({ replicas }: Config, choice: number): string {
  return `db-${choice % replicas}${tokenOf(choice)}`;
}

function tokenOf(choice: number): string {
  return choice < 18 ? "" : "/again";
}

/** Perhaps an accident, then a commit and its update. */
export interface Episode {
  accident?: [keyof typeof ACCIDENTS, number] | undefined;
  edit: [keyof typeof EDITS, number];
  /** After how many changes the update is killed. */
  kill?: number | undefined;
  /** How many seconds after its start the CronJob fires. */
  cron?: number | undefined;
  /** Whether stalled members run again after the update has decided to stop the members, and before it does. */
  back?: boolean | undefined;
}

export interface Story {
  replicas: number;
  tls?: boolean;
  /** Whether the cluster begins by joining the members of another StatefulSet. */
  migrates?: boolean;
  durations?: number[];
  episodes: Episode[];
}

const sometimes = <T>(drawn: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> => fc.oneof(fc.constant(undefined), drawn);

/** `often`: drawn twice as often. */
function oneOf<Key extends string>(all: Record<Key, unknown>, ...often: NoInfer<Key>[]): fc.Arbitrary<[Key, number]> {
  return fc.tuple(fc.constantFrom(...(Object.keys(all) as Key[]), ...often), fc.nat(26));
}

const timing = { kill: sometimes(fc.oneof(fc.nat(18), fc.nat(40))), cron: sometimes(fc.nat(20)), back: fc.boolean() };
const anything = fc.record({
  accident: sometimes(oneOf(ACCIDENTS)),
  edit: oneOf(EDITS, "restore", "revert"),
  ...timing,
});
/** Chance alone would seldom bring these together. */
const emergency = fc.record({
  accident: oneOf({ "quorum lost": true }),
  edit: oneOf({ recover: true, "restore with discard": true }, "recover"),
  ...timing,
});
const episode: fc.Arbitrary<Episode> = fc.oneof({ arbitrary: anything, weight: 4 }, emergency);

export const story: fc.Arbitrary<Story> = fc.noBias(
  fc.record({
    replicas: fc.constantFrom(3, 3, 3, 1),
    tls: fc.constantFrom(false, false, true),
    migrates: fc.constantFrom(false, false, false, false, true),
    durations: fc.array(fc.nat(60), { maxLength: 3 }),
    episodes: fc.array(episode, { minLength: 1, maxLength: 7 }),
  }),
);

/** Lives a story, and then follows the messages. Throws if a promise is broken. */
export async function liveStory({ replicas, tls, migrates, durations, episodes }: Story): Promise<Stack> {
  const stack = await Stack.running(
    // The old members keep all history, and the config must say so once `migrate` is removed.
    {
      replicas,
      tls,
      ...(migrates && { migrate: { statefulSet: OLD }, settings: { autoCompaction: { retention: "0" } } }),
    },
    { durations, ...(migrates && { old: 3, oldCa: tls ? "ca-a" : undefined }) },
  );
  for (const episode of episodes) {
    // The world has no volumes of the old members that an accident could hit.
    if (episode.accident) await endMigration(stack);
    await liveEpisode(stack, episode);
    stack.verify();
  }
  await endMigration(stack);
  await followAdvice(stack);
  await stack.verifyHealthy();
  return stack;
}

async function liveEpisode(stack: Stack, { accident, edit, kill, cron, back }: Episode): Promise<void> {
  if (accident) ACCIDENTS[accident[0]](stack, accident[1]);
  const config = EDITS[edit[0]](stack, edit[1]);
  if (config !== stack.config && isValid(config)) stack.commits.push(config);
  if (cron !== undefined) stack.schedule(cron * 1000);
  const faults: Fault[] = kill === undefined ? [] : [{ kind: "kill-before", change: kill, call: 0 }];
  if (back) beforeStop(stack, () => stack.revive());
  const { error } = await stack.up(undefined, faults);
  stack.scenario.faults.onCall = undefined;
  if (error !== undefined) stack.wait();
}

async function endMigration(stack: Stack): Promise<void> {
  if (!stack.config.migrate) return;
  stack.commits.push({ ...stack.config, migrate: { statefulSet: OLD, removeOld: true } });
  await followAdvice(stack);
  stack.commits.push({ ...stack.config, migrate: undefined });
}

function isValid(config: Config): boolean {
  try {
    specOf(config);
    return true;
  } catch {
    return false;
  }
}
