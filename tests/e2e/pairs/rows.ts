import { type Row, selectRows } from "../../../tools/pairs";
import { describeChange, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "../harness";
import { describeOperation } from "../harness/cases/change";
import { ALIASES, fingerprints, readSerials, readTrust } from "../harness/certificates/certificates";
import { inspect } from "../harness/evidence/aftermath";
import { etcdctl } from "../harness/load/etcdctl";
import { backUpOnRequest, takeSnapshot } from "../harness/operations/snapshots";
import {
  addUsers,
  BY_CERTIFICATE,
  eachMember,
  expectSignedTokens,
  expectUsers,
  signTokens,
} from "../harness/operations/users";
import { toVersion, V3_5, V3_6, V3_7, withoutImages } from "../harness/operations/versions";
import { CA_RESTARTS } from "../harness/program/step-pattern";
import {
  growOverOldVolumes,
  ORDER,
  recover,
  replace,
  restore,
  scale,
  shrinkWithClientsOfMember,
  shrinkWithClientsOfService,
} from "./operations";
import { SOURCES } from "./sources";

const VERSIONS: Record<Row["etcd"], string> = { "3.5": V3_5, "3.6": V3_6, "3.7": V3_7 };

/** The rows with `service.stablePeers`. Together they have every workload, release of etcd, kind of users and operation. */
const STABLE_PEERS = [3, 4, 5, 6];

/** The rows that end by shrinking to one member, one for each kind of client. */
const SHRINKS = { withClientsOfMember: 3, withClientsOfService: 4 };

const OPERATIONS = { scale, replace, restore, recover };
const OPERATION_MS = 20 * 60_000;

/** The selected rows of one workload. Each workload has a test file, so that two rows run side by side. */
export function describeRows(workload: Row["workload"]): void {
  const rows = selectRows(process.env.PULUMI_ETCD_E2E_ROWS ?? "").filter((row) => row.workload === workload);
  for (const row of rows) {
    const features = `${row.source}, ${row.auth}, etcd ${row.etcd}`;
    describeOnCluster(`row ${row.number}: ${features}, ${workload}`, () => describeRow(row, features), withoutImages);
  }
}

function describeRow(row: Row, title: string): void {
  const source = SOURCES[row.source];
  const petSet = row.workload === "PetSet";
  const { step, current } = onScenario(
    { name: `pairs-${row.number}`, title, replicas: row.replicas, issuerKind: "Issuer", petSet, restricted: true },
    (scenario) => configure(scenario, row),
  );

  step(
    "is created",
    async () => {
      const scenario = current();
      await scenario.stack.up({ skipPreview: true });
      await etcdctl(scenario, "https", "put", ORDER.key, ORDER.value);
      // Keys that an operation replaces must not leak either.
      await scenario.secrets();
    },
    OPERATION_MS,
  );

  row.operations.forEach((operation, index) => {
    const generation = row.operations.slice(0, index + 1).includes("new-CA") ? 2 : 1;
    const isLast = index === row.operations.length - 1;
    const goal = { to: "https", furtherObjects: source.objects(generation) } as const;
    if (operation === "new-CA") {
      describeChange(operation, step, current, {
        ...OVER_TLS,
        ...goal,
        name: "new CA",
        edit: (scenario) => source.use(scenario, generation),
        passes: 2,
        renewed: [...ALIASES],
        plans: [...source.plans, { kind: "await-serving" }, ...CA_RESTARTS],
      });
    } else if (isLast) {
      describeOperation(operation, step, current, goal, OPERATIONS[operation]);
    } else {
      // The last operation checks the state, the objects and the next preview.
      step(operation, () => OPERATIONS[operation](current()), OPERATION_MS);
    }

    describe(`after ${operation}, every member`, () => {
      step("has the data", () => expectData(current()));
      step("votes, and runs the version of the config", () => expectVoters(current(), row));
      if (isLast) {
        step("serves the certificates of the Secrets, and trusts only their CA", () =>
          expectTls(current(), row, generation),
        );
      }
      step("admits the users of the config", () => expectAccess(current(), row));
    });
  });

  if (row.operations.includes("new-CA"))
    step("a snapshot succeeds with the new CA", () => takeSnapshot(current(), "last"));

  if (row.number === SHRINKS.withClientsOfMember) {
    step(
      "shrinks to one member, whose clients notice nothing",
      () => shrinkWithClientsOfMember(current()),
      OPERATION_MS,
    );
    step(
      "grows again only after the old volumes were deleted",
      async () => {
        await growOverOldVolumes(current());
        await expectData(current());
        await expectVoters(current(), row);
      },
      OPERATION_MS,
    );
  }
  if (row.number === SHRINKS.withClientsOfService) {
    step(
      "shrinks to one member while clients of the Service write",
      () => shrinkWithClientsOfService(current()),
      OPERATION_MS,
    );
  }
}

async function configure(scenario: Scenario, { number, source, auth, etcd }: Row): Promise<void> {
  if (STABLE_PEERS.includes(number)) await scenario.stack.set({ "etcd:service.stablePeers": "true" });
  await SOURCES[source].use(scenario, 1);
  if (SOURCES[source].application)
    await scenario.stack.set({ "etcd:tls.clients[0].name": BY_CERTIFICATE, "etcd:tls.clients[0].reloads": "true" });
  if (auth !== "no-users") await addUsers(scenario);
  if (auth === "JWT") await signTokens(scenario);
  await toVersion(scenario, VERSIONS[etcd]);
  await backUpOnRequest(scenario);
}

async function expectData(scenario: Scenario): Promise<void> {
  const hashes = new Set<number>();
  for (const member of eachMember(scenario)) {
    expect(await etcdctl(member, "https", "get", ORDER.key, "--print-value-only")).toBe(`${ORDER.value}\n`);
    hashes.add(JSON.parse(await etcdctl(member, "https", "endpoint", "hashkv", "--write-out=json"))[0].HashKV.hash);
  }
  expect([...hashes]).toEqual([expect.any(Number)]);
}

async function expectVoters(scenario: Scenario, { etcd }: Row): Promise<void> {
  const answer = await etcdctl(scenario, "https", "endpoint", "status", "--write-out=json");
  const statuses = JSON.parse(answer) as { Status: { version: string; isLearner?: boolean; errors?: string[] } }[];
  const found = statuses.map(({ Status: { version, isLearner, errors } }) => ({ version, isLearner, errors }));
  expect(found).toEqual(Array(scenario.members.length).fill({ version: VERSIONS[etcd] }));
}

async function expectTls(scenario: Scenario, { source }: Row, generation: number): Promise<void> {
  const { server, peer } = await readSerials(scenario);
  expect([server, peer]).not.toContain(undefined);
  const { served } = await inspect(scenario, scenario.folder, "");
  expect(served.map(({ serial }) => serial)).toEqual(scenario.members.flatMap(() => [server, peer]));
  const ca = fingerprints(await SOURCES[source].ca(scenario, generation));
  expect(ca).toHaveLength(1);
  expect([...new Set((await readTrust(scenario)).map(String))]).toEqual(ca);
}

async function expectAccess(scenario: Scenario, { auth, source }: Row): Promise<void> {
  const { application } = SOURCES[source];
  if (auth === "JWT") await expectSignedTokens(scenario);
  if (auth !== "no-users") return expectUsers(scenario, application);
  for (const member of eachMember(scenario, application)) {
    expect(await etcdctl(member, "https", "user", "list")).toBe("");
    expect(await etcdctl(member, "https", "put", "anywhere", "1")).toBe("OK\n");
  }
}
