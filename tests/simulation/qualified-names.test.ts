import "./world/quick";
import { type EtcdSpec, ownCertificates } from "../../config";
import { plainSpec, Scenario, tlsSpec } from "./world";
import type { Habits } from "./world/habits";
import { Authority } from "./world/pki";
import { preview } from "./world/program";
import { ANY_NAME } from "./world/specs";

const DOMAIN = ".data.svc.cluster.local";
const ON = { qualifiedNamesOnly: true };
const from = (name: string, tls = {}, more = {}): EtcdSpec =>
  tlsSpec(3, {
    tls: { issuerRef: { name, kind: "Issuer" }, clients: [{ name: "orders", reloads: true }], ...ANY_NAME, ...tls },
    ...more,
  });

const role: Habits["denies"] = ({ commonName = "", dnsNames = [], ipAddresses = [] }) => {
  const name = [commonName, ...dnsNames, ...ipAddresses].find((each) => !each.endsWith(DOMAIN) || each.includes("*"));
  return name && `${name} not allowed by this role`;
};

async function withRole(spec: EtcdSpec, denies = role): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  scenario.world.certManager.addIssuer("Issuer", "ca-b", { type: "vault", habits: { denies } });
  return scenario;
}

test("a cluster that admits by name moves to a restricted issuer, scales, and moves back with a pause", async () => {
  const strict = { client: { allowedNames: [] }, peer: { membersOnly: true } };
  const scenario = await withRole(from("ca-a", strict));
  for (const replicas of [3, 5, 3]) {
    const spec = from("ca-b", { ...strict, ...ON }, { replicas });
    await scenario.once(spec);
    scenario.checkReached(spec);
  }
  await scenario.once(from("ca-a", { ...strict, pauseCAChange: true }));
  await scenario.once(from("ca-a", strict));
  scenario.checkReached(from("ca-a", strict));
  expect(scenario.world.certManager.failed).toBe(0);
  scenario.verify();
});

test("the refusal of one application comes before any restart, is quoted once, and names the key", async () => {
  const scenario = await withRole(from("ca-a"), ({ commonName }) =>
    commonName === "orders" ? "no orders" : undefined,
  );
  const { world } = scenario;
  const state = (): unknown => [world.workload?.applied, [...world.certManager.certificates.values()]];
  const before = state();
  const said = String(await scenario.once(from("ca-b")).catch((error: Error) => error));
  expect(said).toMatch(/Issuer ca-b .*tls\.clients\[orders\].*set etcd:tls\.qualifiedNamesOnly/);
  expect(said.match(/no orders/g)).toHaveLength(1);
  expect(state()).toEqual(before);
});

test("a rotation needs one probe", async () => {
  const scenario = await Scenario.settled(from("ca-a"));
  const { written } = scenario.world.certManager;
  const spec = from("ca-a", { rotate: "1" });
  await scenario.once(spec);
  expect(scenario.world.certManager.written - written).toBe(ownCertificates(spec.tls).length + 1);
});

test("the preview refuses names that the CA's constraints forbid", async () => {
  const { world, faults, state } = await Scenario.settled(plainSpec());
  world.certManager.addIssuer("Issuer", "ca-b", {
    authority: Authority.root("corp", { permits: { dnsNames: ["cluster.local"] } }),
  });
  const shown = (spec: EtcdSpec): Promise<unknown> => faults.run((ports) => preview(ports, spec, state));
  await expect(shown(from("ca-b"))).rejects.toThrow(
    /certificates\[server\].*localhost is not permitted.*qualifiedNamesOnly/s,
  );
  await shown(from("ca-b", ON));
});

test("full names have their users' roles before certificates have them, and go with these users", async () => {
  const auth = (users: object[]): object => ({ auth: { secretName: "root", enabled: true, users } });
  const orders = auth([{ name: "orders", permissions: [{ access: "read", prefix: "/" }] }]);
  const scenario = await Scenario.settled(from("ca-a"));
  const { secrets, accounts, certManager } = scenario.world;
  const data = { username: btoa("root"), password: btoa("secret") };
  secrets.set("root", { apiVersion: "v1", kind: "Secret", metadata: { name: "root" }, data });
  await scenario.once(from("ca-a", {}, orders));
  const apply = certManager.apply.bind(certManager);
  let then: unknown;
  certManager.apply = (object) => {
    if (object.metadata.name === "db-client-cert") then ??= structuredClone(accounts.known.users);
    apply(object);
  };
  const { notes } = (await scenario.once(from("ca-a", ON, orders))).preview;
  const listed = notes.flatMap((line) => /users: .*/.exec(line) ?? []);
  expect([listed.length, new Set(listed).size]).toEqual([4, 4]);
  expect(then).toEqual({
    root: ["root"],
    orders: ["orders"],
    [`root${DOMAIN}`]: ["root"],
    [`orders${DOMAIN}`]: ["orders"],
  });
  await scenario.once(from("ca-a", ON, auth([])));
  expect(Object.keys(accounts.known.users)).toEqual(["root", `root${DOMAIN}`]);
  accounts.change({ kind: "add-user", user: "orders" });
  await scenario.once(from("ca-a", ON, orders));
  expect(accounts.known.users).toEqual(then);
});

test("a denial that cert-manager counts again does not fail the update after it, but a new one does", async () => {
  const scenario = await Scenario.settled(from("ca-a"));
  const habits: Habits = { denies: ({ commonName }) => (commonName === "root" ? "no root" : undefined) };
  scenario.world.certManager.issuers.get("Issuer/ca-a")!.habits = habits;
  const spec = from("ca-a", { rotate: "1" });
  await expect(scenario.once(spec)).rejects.toThrow("no root");
  await expect(scenario.once(spec)).rejects.toThrow("no root");
  delete habits.denies;
  await scenario.once(spec);
  scenario.checkReached(spec);
});
