import { isDeepStrictEqual } from "node:util";
import { Operator } from "../operator";
import { attemptAdoption, mustPass } from "./attempt";
import { accessAfterAdoption } from "./clients";
import { Cluster } from "./cluster";
import type { Installation } from "./installation";
import { lostFlags, type State, stateOf } from "./state";

/** An order to the operator, at the start of a sentence or clause after the first. */
const REMEDY =
  /acceptChanges|[.,:;] (or |then |first )?(add|change|choose|copy|create|delete|give|install|leave|make|move|name|omit|pass|put|remove|rename|replace|restart|restore|run|set|start|stop|take|use|write)\b/i;

/** Throws unless the installation is adopted as it is, or refused and left alone. Returns which, in one line. */
export async function checkAdoption(installation: Installation, setsUpOnly: boolean): Promise<string> {
  const cluster = new Cluster(installation);
  const operator = new Operator(cluster);
  try {
    await cluster.start();
    const before = await stateOf(cluster);
    expectAsGenerated(cluster, before);
    if (setsUpOnly) return "set up";

    await mustPass(operator, ["stack", "init", "production"]);
    const { blocks, refusal } = await attemptAdoption(cluster, operator);
    const after = await stateOf(cluster);
    const faults = differences(before.kept, after.kept);
    const { strange } = installation;
    if (strange && !refusal?.some((error) => error.includes(strange.name))) faults.push(`${strange.name} is not named`);
    if (after.fileLimits.some((limit, index) => limit < before.fileLimits[index]!))
      faults.push(`the limits of open files fall from ${before.fileLimits} to ${after.fileLimits}`);
    if (refusal) {
      faults.push(...differences(before.access, after.access), ...differences({ hosts: before.hosts }, after));
      if (!refusal.some((error) => REMEDY.test(error))) faults.push("no remedy is named");
      // Only the errors of an invalid or crashed program have no code, and it has nothing but the guide and blocks.
      if (!refusal.some((error) => /^ETCD_[A-Z_]+: /.test(error))) faults.push("the program is not valid");
    } else {
      faults.push(...differences(accessAfterAdoption(cluster, before.access), after.access));
      faults.push(...lostFlags(cluster).map((flag) => `${flag} is lost`));
      await mustPass(operator, ["preview", "--expect-no-changes"]).catch((error) => faults.push(error.message));
    }
    if (secretsOf(cluster).some((secret) => operator.printed.includes(secret))) faults.push("a secret was printed");

    const result = refusal ? `refused (blocks: ${blocks}): ${refusal.join(" | ")}` : `adopted (blocks: ${blocks})`;
    if (faults.length > 0) throw new Error(`${result}, but ${faults[0]}\n${faults.slice(1).join("\n")}`);
    return result;
  } finally {
    await cluster.remove();
    operator.remove();
  }
}

/** Probes that tell no clients apart would find no difference either. */
function expectAsGenerated({ installation, machines }: Cluster, { kept, access }: State): void {
  const { tls, hosts, logFile } = installation;
  const verdict = (isAdmitted: unknown) => (isAdmitted ? "admitted" : "refused");
  const admitsAll = tls?.clientCertificates === "not asked for";
  for (const [index, { name, address }] of machines.entries()) {
    const at = (client: string) => access[`${name} at ${address}: ${client}`];
    expect([at("no TLS"), at("app")]).toEqual([verdict(!tls), verdict(tls)]);
    for (const client of ["no certificate", "stranger-client", "sibling-client", "root-client", "peer-client"].filter(
      at,
    ))
      expect(`${client}: ${at(client)}`).toBe(`${client}: ${verdict(admitsAll)}`);
    if (hosts[index]!.trustsPartner) expect(at("partner-client")).toBe("admitted");
  }
  expect(Object.entries(access).filter(([, result]) => !/^(admitted|refused|open|closed)$/.test(result))).toEqual([]);
  expect(kept["failures of the follower"]).toEqual([]);
  expect(kept["log file"]).toHaveLength(logFile ? machines.length : 0);
  expect(kept.owners.filter((line) => line.includes("stat:"))).toEqual([]);
}

/** One line for each key of `expected` that differs. Of lists, it has only the items that differ. */
function differences(expected: object, found: object): string[] {
  return Object.entries(expected).flatMap(([key, was]) => {
    const is = found[key];
    if (isDeepStrictEqual(was, is)) return [];
    const only = (one, other) =>
      Array.isArray(one) ? `[${one.filter((item) => !other.includes(item)).join(", ")}]` : one;
    return [`${key}: ${only(was, is)} => ${only(is, was)}`];
  });
}

/** Each line of the secret variable, and one line of each private key that the program or a host has. */
function secretsOf({ installation: { secret, tls }, machines, pki }: Cluster): string[] {
  const keys = tls ? ["ca", ...machines.map(({ name }) => name)] : [];
  return [...(secret?.value.split("\n") ?? []), ...keys.map((name) => pki.read(`${name}-key`).split("\n")[10]!)];
}
