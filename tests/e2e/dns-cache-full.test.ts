import { describeOnCluster, onScenario } from "./harness";
import { expectNoFailures } from "./harness/cases/clients";
import { setDnsCache } from "./harness/cluster/dns-cache";
import { updateUnderLoad } from "./harness/operations/recorded-update";

const UPDATE_MS = 15 * 60_000;
const PLAINTEXT = "etcd:tls.client.alsoPlaintext";

// It changes the DNS of the whole cluster, so no other file may run beside it.
describeOnCluster("a client of the Service without retries, while DNS keeps answers for 30 s", () => {
  beforeAll(() => setDnsCache(30));
  afterAll(() => setDnsCache());

  describe("three members of a PetSet, with users", () => {
    const [replicas, other] = [3, 5];
    const title = `${replicas} members with users, through the Service, DNS cache of 30 s`;
    const options = { name: `dns-${replicas}`, title, replicas, issuerKind: "Issuer", petSet: true };
    const { step, current } = onScenario(options, (scenario) => scenario.enableAuth());

    step("are created", () => current().stack.up({ skipPreview: true }), UPDATE_MS);

    const set = (settings) => () => current().stack.set(settings);
    const changes = [
      ["add TLS beside plaintext", "http", 2, set({ "etcd:tls.issuer.generation": "1", [PLAINTEXT]: "true" })],
      [`scale to ${other}`, "https", 0, set({ "etcd:replicas": String(other) }), other],
      [`scale to ${replicas}`, "https", 0, set({ "etcd:replicas": String(replicas) }), replicas],
      ["remove TLS", "http", 2, () => current().removeTls()],
    ];
    for (const [name, scheme, passes, edit, size] of changes) {
      const change = async () => {
        const scenario = current();
        await edit();
        const load = { from: scheme, to: scheme, throughService: true, keepsStreams: true };
        const seen = await updateUnderLoad(scenario, name, load);
        if (size) scenario.resize(size);
        expect(seen.inspection.members).toHaveLength(scenario.members.length);
        expect(seen.recorded.restarts).toHaveLength(passes * scenario.members.length);
        expect(seen.writers[0].acknowledged).toBeGreaterThan(100);
        expect(seen.lost).toEqual([]);
        expectNoFailures(seen);
      };
      step(`${name}: no request is lost, and none fails`, change, UPDATE_MS);
    }
  });
});
