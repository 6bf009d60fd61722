import type { EtcdSpec } from "../../config";
import { CALL_DEADLINE_MS, type Observation } from "../cluster";
import type { Lockout, PlanStep } from "../plan";
import { tolerate } from "../ports";
import { type TokenEvent, tokenEventOf, whileAuthenticating } from "./token-events";
import { type Holders, readHolders } from "./token-holders";
import { readSigning, signingOf } from "./token-signing";

const MAX_NAMES = 8;
const PAGE = "See docs/clients.md#passwords-and-tokens";

/** The effect of a list of steps on clients that use passwords. */
export interface TokenLoss {
  /** Absent if nobody loses a token. */
  lockout?: Lockout | undefined;
  /** The workloads of `tls.clients[].restart` whose tokens one of the steps invalidates. */
  hitBy(step: PlanStep): string[];
}

const NO_LOSS: TokenLoss = { hitBy: () => [] };

export async function findTokenLoss(
  observation: Observation,
  { spec, previous }: { spec: EtcdSpec; previous: EtcdSpec | undefined },
  planned: PlanStep[],
): Promise<TokenLoss> {
  const steps = whileAuthenticating(planned);
  const hasClients = observation.workload || spec.migrate;
  // Test the worst case first, so that most previews need no queries.
  if (!hasClients || !steps.some((step) => tokenEventOf(step, "changing"))) return NO_LOSS;
  const existing = await readUsers(observation, previous);
  if (!existing) return NO_LOSS;
  const deleted = steps.flatMap((step) => (step.kind === "delete-user" ? step.user : []));
  const staying = existing.filter((name) => !deleted.includes(name)).sort();
  const [signing, holders] = await Promise.all([
    readSigning(observation, spec, previous),
    readHolders(observation.cluster.withSpec(spec), staying, previous),
  ]);
  const eventsOf = (step: PlanStep): TokenEvent[] => {
    // If the signing method changes, users change either afterwards, or before restarts that void all tokens anyway.
    const event = tokenEventOf(step, step.during === "users" ? signingOf(spec) : signing);
    return event && steps.includes(step) ? [event] : [];
  };
  return {
    lockout: lockoutOf(steps.flatMap(eventsOf), holders),
    hitBy: (step) =>
      holders.workloads.filter(({ users }) => eventsOf(step).some((event) => hits(event, users))).map(({ ref }) => ref),
  };
}

/** Undefined while authentication is off. If no member answers, as before a recovery, the previous config is used. */
async function readUsers({ cluster, pods }: Observation, previous?: EtcdSpec): Promise<string[] | undefined> {
  const { etcd } = cluster.ports;
  const live = await cluster
    .askAny(pods, async (address) =>
      (await etcd.authentication(address, CALL_DEADLINE_MS)).on
        ? etcd.accounts(address, CALL_DEADLINE_MS)
        : { on: false, users: {} },
    )
    .catch(tolerate("no-answer"));
  if (live) return live.on ? Object.keys(live.users) : undefined;
  const auth = previous?.auth;
  return auth && auth.enabled !== false ? (auth.users ?? []).map(({ name }) => name) : undefined;
}

function hits({ user }: TokenEvent, users: string[]): boolean {
  return users.some((name) => user === undefined || name === user);
}

/**
 * The lockout names no workloads: a pod does not reveal whether its library signs in again, and a policy on
 * `cutsOff.workloads` would block every restart and every password change.
 */
function lockoutOf(events: TokenEvent[], { users, unlisted }: Holders): Lockout | undefined {
  const losing = users.filter((name) => events.some((event) => hits(event, [name])));
  if (losing.length === 0) return undefined;
  const { cause, hangs } =
    events.find((event) => event.hangs) ?? events.find(({ user }) => user === undefined) ?? events[0]!;
  const shown = losing
    .slice(0, MAX_NAMES)
    .map((name) => (unlisted.includes(name) ? `${name} (if it has a password)` : name));
  const names = shown.join(", ") + (losing.length > MAX_NAMES ? ` and ${losing.length - MAX_NAMES} more` : "");
  const loss = `${cause} invalidates the tokens of the user${losing.length > 1 ? "s" : ""} ${names}`;
  return {
    kind: "tokens",
    workloads: [],
    summary: `clients with a password must sign in again: ${names}`,
    // Most libraries sign in again after an error, but these requests get none.
    ...(hangs && {
      warning: `${loss}. Requests with an old token then time out, even for clients that sign in again after an error: restart these clients afterwards, or give them certificates instead of passwords. ${PAGE}`,
    }),
    outcome: `clients with a password had to sign in again: ${names}`,
    ...(!hangs && {
      advice: `${loss}. Restart clients that do not sign in again, or they lose their leases and watches. ${PAGE}`,
    }),
  };
}
