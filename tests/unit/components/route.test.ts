import { isReconnected } from "../../../components/providers/connection";
import { checkRoute, claimPlace } from "../../../components/providers/preflight";
import { replacesObjects, routeOf } from "../../../components/providers/route";
import { Command } from "../../../components/providers/session";
import { renamedText } from "../../../components/state/renamed";
import { tlsSpec } from "../../simulation/world/specs";

const command = new Command();

const access = (server, token = "t", more = {}) => ({
  kubeconfig: JSON.stringify({
    "current-context": "c",
    contexts: [{ name: "c", context: { cluster: "k", user: "u" } }],
    clusters: [{ name: "k", cluster: { server } }],
    users: [{ name: "u", user: { token } }],
  }),
  ...more,
});
const named = (server, clusterIdentifier) => access(server, "t", { clusterIdentifier });

test.each([
  ["a new token", access("a"), access("a", "new"), false],
  ["another address", access("a"), access("b"), true],
  ["another address with a new identifier", access("a"), named("b", "x"), true],
  ["another address under the same identifier", named("a", "x"), named("b", "x"), false],
  ["another identifier", named("a", "x"), named("a", "y"), true],
  ["a kubeconfig in the place of the ambient one", {}, access("b"), false],
])("whether %s replaces the objects", (_, before, now, replaces) => {
  expect(replacesObjects(routeOf(before), routeOf(now))).toBe(replaces);
});

describe("an update", () => {
  const olds = { route: routeOf(access("a"), { urn: "k", id: "1" }) };
  const check = (last, server, via) =>
    checkRoute(last, { connection: access(server), via, dryRun: false }, async () => true, command);

  test("stops once after the revert of an address that never answered", async () => {
    const stopped = await check(olds, "a", { urn: "k", id: "3" });
    expect(stopped.stop).toContain("run the update again");
    expect((await check(stopped, "a", { urn: "k", id: "3" })).stop).toBeUndefined();
  });

  test("goes on with a renamed provider, unless that has another address", async () => {
    expect((await check(olds, "a", { urn: "other", id: "2" })).stop).toBeUndefined();
    await expect(check(olds, "b", { urn: "other", id: "2" })).rejects.toThrow("clusterIdentifier");
  });
});

test("a removed resource gets the new credentials of its own namespace, and of no other Kubernetes cluster", () => {
  const at = (kubeSystem, namespace, token) => ({ namespace, connection: access("a", token, { kubeSystem }) });
  for (const news of [at("east", "a", "for a"), at("east", "b", "for b")]) command.noteConnection(news);
  expect(isReconnected(at("east", "a", "old"), at("east", "a", "for a"))).toBe(true);
  expect(command.withCurrentConnection(at("east", "a", "old"))).toEqual(at("east", "a", "for a"));
  expect(command.withCurrentConnection(at("west", "a", "old"))).toEqual(at("west", "a", "old"));
});

describe("the same namespace and name in two Kubernetes clusters", () => {
  const at = (kubeSystem, resourceUrn = kubeSystem) => ({ spec: tlsSpec(), connection: { kubeSystem }, resourceUrn });

  test("have a plan each", () => {
    for (const region of ["east", "west"]) command.sessionOf(at(region)).firstHalf = { steps: [], notes: [region] };
    expect(command.sessionOf(at("east")).firstHalf.notes).toEqual(["east"]);
  });

  test("are refused if both providers lead to one", () => {
    for (const region of ["east", "west"]) claimPlace({ server: "proxy" }, tlsSpec(), at(region), command);
    expect(() => claimPlace({ server: "direct" }, tlsSpec(), at("east", "third"), command)).toThrow(
      "same Kubernetes cluster",
    );
  });
});

test.each([
  ["C$Identity::db", 'aliases: [{ name: "store" }]'],
  ["Team$C$Identity::store", 'aliases: ["urn:pulumi:" + pulumi.getStack() + "::shop::C::store"]'],
])("the aliases for %s", (now, aliases) => {
  expect(renamedText("urn:pulumi:dev::shop::C$Identity::store", `urn:pulumi:dev::shop::${now}`)).toContain(aliases);
});
