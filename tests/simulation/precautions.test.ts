import "./world/quick";
import * as fc from "fast-check";
import * as certificates from "../../engine/certificates/issued";
import * as placeholders from "../../engine/certificates/placeholders";
import * as serving from "../../engine/certificates/served";
import type { Cluster } from "../../engine/cluster/cluster";
import * as dials from "../../engine/members/dials";
import * as gates from "../../engine/members/health";
import * as links from "../../engine/members/links";
import * as stages from "../../engine/restarts/stages";
import * as turns from "../../engine/restarts/turns";
import * as bundles from "../../engine/x509/trust";
import { type Change, live, type Schedule, schedule } from "./world";

// As plain objects, so that one function of them can be taken out.
jest.mock("../../engine/restarts/stages", () => ({
  ...jest.requireActual("../../engine/restarts/stages"),
  __esModule: true,
}));
jest.mock("../../engine/members/dials", () => ({
  ...jest.requireActual("../../engine/members/dials"),
  __esModule: true,
}));
jest.mock("../../engine/members/health", () => ({
  ...jest.requireActual("../../engine/members/health"),
  __esModule: true,
}));
jest.mock("../../engine/members/links", () => ({
  ...jest.requireActual("../../engine/members/links"),
  __esModule: true,
}));
jest.mock("../../engine/restarts/turns", () => ({
  ...jest.requireActual("../../engine/restarts/turns"),
  __esModule: true,
}));
jest.mock("../../engine/certificates/placeholders", () => ({
  ...jest.requireActual("../../engine/certificates/placeholders"),
  __esModule: true,
}));
jest.mock("../../engine/certificates/served", () => ({
  ...jest.requireActual("../../engine/certificates/served"),
  __esModule: true,
}));
jest.mock("../../engine/certificates/issued", () => ({
  ...jest.requireActual("../../engine/certificates/issued"),
  __esModule: true,
}));
jest.mock("../../engine/x509/trust", () => ({
  ...jest.requireActual("../../engine/x509/trust"),
  __esModule: true,
}));

describe("the engine with one of its precautions taken out", () => {
  afterEach(() => jest.restoreAllMocks());

  const drawn = async (changes: Change[]) => await fc.sample(schedule(changes), { numRuns: 60, seed: 1 });

  /** Killed after its first change, its second, and so on; then every pod is replaced. */
  const replaced = (change: Change) =>
    Array.from({ length: 25 }, (_, at): Schedule => {
      const faults = (["kill-after", "pods-replaced"] as const).map((kind) => ({
        kind,
        change: at,
        call: 0,
        choice: 0,
      }));
      return { replicas: 3, change, revert: false, budget: true, durations: [], faults };
    });

  const undisturbed = (change: Change): Schedule => {
    return { replicas: 3, change, revert: false, budget: true, durations: [], faults: [] };
  };

  /** Killed after its first change, its second, and so on; then the old state is asked for. */
  function turnedBack(change: Change): Schedule[] {
    return Array.from({ length: 30 }, (_, at): Schedule => {
      return { ...undisturbed(change), revert: true, faults: [{ kind: "kill-after", change: at, call: 0, choice: 0 }] };
    });
  }

  /** Somebody writes the given Secrets anew after its first change, its second, and so on. */
  function rewritten(change: Change): Schedule[] {
    return Array.from({ length: 10 }, (_, at): Schedule => {
      return { ...undisturbed(change), faults: [{ kind: "secret-renewed", change: at, call: 0, choice: 0 }] };
    });
  }

  /** What breaks in these schedules, up to the first that breaks `promise`. */
  async function broken(schedules: Schedule[] | Promise<Schedule[]>, promise?: RegExp): Promise<string> {
    const lines: string[] = [];
    for (const one of await schedules) {
      lines.push(...(await live(one)).invariants.broken);
      if (promise?.test(lines.join())) break;
    }
    return lines.join("\n");
  }

  const skipDials = () => jest.spyOn(dials, "unableToDial").mockResolvedValue([]);

  test.each<[string, () => unknown, Schedule[] | Promise<Schedule[]>, RegExp]>([
    [
      "no bridge between plain and TLS",
      () => jest.spyOn(stages, "stagesBetween").mockImplementation((_, target) => [target]),
      drawn(["add", "remove"]),
      /on stages that cannot talk|on a stage that cannot talk/,
    ],
    [
      "no gate",
      () => jest.spyOn(gates, "readHealth").mockImplementation(openGate),
      drawn(["template"]),
      /is restarted while|was not reached/,
    ],
    [
      "no look at the connections of the next leader",
      () => [jest.spyOn(links, "missingLinksOf").mockResolvedValue(undefined), skipDials()],
      [{ ...undisturbed("template"), faults: [{ kind: "dns-cache", change: 0, call: 0 }] }],
      /is made the leader while .* are not connected/,
    ],
    [
      "no look at who can dial the next leader",
      () => [skipDials(), jest.spyOn(turns, "transferee").mockImplementation((members) => members[1])],
      [{ ...undisturbed("template"), faults: [{ kind: "dns-cache", change: 0, call: 0 }] }],
      /is made the leader while .* cannot renew leases/,
    ],
    [
      "no look at the connections of the members that remain",
      () => jest.spyOn(links, "missingLinksWithout").mockResolvedValue(undefined),
      [{ ...undisturbed("template"), replicas: 5, faults: [{ kind: "dns-cache", change: 0, call: 0 }] }],
      /is restarted while .* are not connected/,
    ],
    [
      "no registration before the template",
      () => jest.spyOn(turns, "toRegisterFirst").mockReturnValue([]),
      replaced("add"),
      /nothing can be written/,
    ],
    [
      "no widening of the trust before the certificates",
      () => jest.spyOn(bundles, "mergeTrust").mockImplementation((...parts) => parts.findLast((part) => part)),
      drawn(["reissue"]),
      /serves a leaf that clients do not trust|signed by unknown authority/,
    ],
    [
      "no placeholders in the Secrets to which members move",
      () => jest.spyOn(placeholders, "writePlaceholders").mockResolvedValue(),
      [undisturbed("issuer to own-ca"), undisturbed("own-ca to secrets")],
      /an update failed although nothing went wrong/,
    ],
    [
      "no check of the present leaves in the Secrets to which members move",
      () => jest.spyOn(placeholders, "canUsePlaceholders").mockResolvedValue(true),
      ["issuer to own-ca" as const, "own-ca to secrets" as const].flatMap(turnedBack),
      /holds a leaf that .* does not trust/,
    ],
    [
      "no deletion of unused placeholders",
      () => jest.spyOn(placeholders, "unusedSecrets").mockResolvedValue([]),
      turnedBack("issuer to own-ca"),
      /Certificates or Secrets are left/,
    ],
    [
      "no wait until new leaves are served",
      () => jest.spyOn(serving, "awaitServing").mockResolvedValue(),
      [undisturbed("own-ca: next generation"), undisturbed("secrets: another CA"), undisturbed("issuer to own-ca")],
      /serves a leaf that clients do not trust|signed by unknown authority/,
    ],
    [
      "no look at the CA of what was copied",
      () => jest.spyOn(certificates, "assertCertificates").mockResolvedValue(),
      ["secrets: others" as const, "secrets: another CA" as const].flatMap(rewritten),
      /cannot reach|was not reached/,
    ],
  ])(
    "%s is caught",
    async (_, takeOut, schedules, promise) => {
      expect(await broken(schedules)).toBe("");
      takeOut();
      expect(await broken(schedules, promise)).toMatch(promise);
    },
    60_000,
  );

  /** Lets everything pass that answers. */
  async function openGate(cluster: Cluster): Promise<gates.ClusterHealth> {
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    const members = await cluster.members(pods).catch(() => []);
    return { isHealthy: true, reasons: [], members, seen: { workload, pods } };
  }
});
