import { randomUUID } from "node:crypto";
import { codedProblem, hostNames, keyName } from "../../../config";
import { hosts as engine, Refusal } from "../../../engine/driver";
import { ANY_FAILURE, expected } from "../../../engine/ports";
import { type Machine, partsOf } from "../../state/machines";
import { hostsIn, identitiesOf } from "./identities";
import { canSpareOne, type GuardedInputs, type GuardPorts } from "./inputs";

/** Together, these attempts last about as long as an election. */
const LOOKS = 3;
const PAUSE_MS = 1000;

/**
 * Decides whether Pulumi may delete machines before it creates their replacements. One command may delete the machine of one
 * member. A retry is a new command, so the other members must also be healthy.
 */
export class DeletionVeto {
  /** The host or resource whose deletion this command has already allowed, keyed by the cluster's owner and name. */
  readonly #released = new Map<string, string>();

  constructor(private readonly guardPorts: GuardPorts) {}

  /** `last`: the hosts as of the last update. `machines`: empty if the state does not show which resource is deleted. */
  async refusal(last: GuardedInputs, machines: Machine[]): Promise<Refusal | undefined> {
    const leaving = await this.#leaving(last, machines);
    if (leaving.length === 0) return undefined;
    const key = `${last.owner} ${last.spec.name}`;
    const rejection = await this.#objection(last, leaving, this.#released.get(key));
    if (!rejection) return void this.#released.set(key, leaving[0]!);
    const hosts = leaving.filter((each) => hostNames(last.spec).includes(each));
    const what = hosts.length > 0 ? `the machine of ${hosts.join(", ")}` : "a resource that may be a host's machine";
    const names = machines.map(({ urn }) => partsOf(urn).name).join(", ");
    const rule = `Pulumi would delete ${what}${names && ` (resource ${names})`} with the member's data before it creates the replacement, and the cluster would lose its quorum: ${rejection.why}`;
    const fix = machines.length > 0 ? rejection.fix : "Run pulumi up once without that change, and then make it";
    return new Refusal([codedProblem("ETCD_MACHINE_AT_RISK", "hosts", undefined, rule, fix)]);
  }

  /** The names of the hosts that lose their machines. Any other string stands for a host that cannot be identified. */
  async #leaving(last: GuardedInputs, machines: Machine[]): Promise<string[]> {
    const gone = last.access.hosts.filter((host) => host.gone).map(({ name }) => name);
    if (gone.length === last.spec.replicas) return [];
    if (machines.length === 0) return [randomUUID()];
    const { state, resolve } = this.guardPorts;
    const { entries = [] } = (await state(last.owner)) ?? {};
    const leaving = machines.map(async ({ urn, id, hosts }): Promise<string[]> => {
      const entry = entries.find((each) => each.urn === urn && !each.delete);
      // A previous update already deleted it. Pulumi asks again, and must be able to create the replacement.
      if (entry?.pendingReplacement) return [];
      const found = hosts.length > 0 ? hosts : hostsIn(await identitiesOf(last, resolve), entry);
      // A component may contain several machines, so count each call as a different machine.
      return found.length > 0 ? found : [id === undefined ? randomUUID() : urn];
    });
    return [...new Set((await Promise.all(leaving)).flat())].filter((name) => !gone.includes(name));
  }

  async #objection(last: GuardedInputs, leaving: string[], released?: string): Promise<DeletionProblem | undefined> {
    const [first] = leaving;
    if (!canSpareOne(last.spec))
      return {
        why: `it has only ${last.spec.replicas === 1 ? "one member" : "two members"}`,
        fix: "Revert that change. Add hosts until there are three, and then replace one machine per update",
      };
    if (leaving.length > 1)
      return {
        why: "the machines of several members would be deleted at once",
        fix: "Revert that change, and replace one machine per update",
      };
    if (released !== undefined && released !== first) {
      const isHost = hostNames(last.spec).includes(released);
      const other = isHost ? `the machine of ${released}` : "another machine";
      return {
        why: `this update replaces ${other}, too`,
        fix: `Revert the change for every machine but that one, and name ${isHost ? released : "its member"} in ${keyName("rollout.replace")}, with a new value`,
      };
    }
    const why = await this.#unhealthy(last, first!);
    if (why === undefined) return undefined;
    const fix = `Revert the change for this machine until the other members are healthy. If one of them has a new machine, name it in ${keyName("rollout.replace")}, with a new value`;
    return { why: `the other members are not all healthy (${why})`, fix };
  }

  /** Skips the machine that is being deleted, because it may be dead already. */
  async #unhealthy({ spec, access }: GuardedInputs, leaving: string): Promise<string | undefined> {
    const hosts = access.hosts.map((host) => (host.name === leaving ? { ...host, gone: true } : host));
    const ports = this.guardPorts.open(spec, { ...access, hosts });
    try {
      for (let look = 1; ; look++) {
        const why = await engine.whyNoQuorum(ports, spec, leaving);
        if (why === undefined || look === LOOKS) return why;
        await ports.clock.sleep(PAUSE_MS);
      }
    } catch (error) {
      return expected(error, ...ANY_FAILURE).message.replaceAll("\n", "; ");
    } finally {
      await ports.close();
    }
  }
}

interface DeletionProblem {
  why: string;
  fix: string;
}
