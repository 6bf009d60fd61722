import { MISTAKES, needMemory } from "../world/mistakes";
import { ANY_NAME, givenSpec } from "../world/specs";
import { quota, raiseAlarm } from "./data";
import { ALL, type Edit, issuer, memory, type Operator, RESTART, type Stories } from "./operator";

const OWN_CA: Edit = { tls: { issuerRef: undefined, ca: {} } };

function issuerOf({ world }: Operator, name: string) {
  return world.certManager.issuers.get(`Issuer/${name}`);
}

const serving = ({ world }: Operator) => world.raft.members.filter((member) => world.available(member)).length;

/** The issuer has been broken for so long that all certificates have expired. */
async function expired(operator: Operator, config: Edit = {}): Promise<void> {
  await operator.begin({ ...issuer("ca-a"), ...config });
  issuerOf(operator, "ca-a").ready = false;
  const { certificates } = operator.world.certManager;
  const unrenewed = [...certificates];
  certificates.clear();
  operator.world.passTime(100);
  for (const [name, certificate] of unrenewed) certificates.set(name, certificate);
}

/** Nobody has written the given Secrets for so many days. */
async function unrenewed(operator: Operator, days: number): Promise<void> {
  await operator.begin({ tls: { issuerRef: undefined, secrets: givenSpec().tls.secrets, ...ANY_NAME } });
  const { secrets } = operator.world.certManager;
  const given = [...secrets].filter(([name]) => name.startsWith("given"));
  operator.world.passTime(days);
  for (const [name, secret] of given) secrets.set(name, secret);
}

/** cert-manager renews the certificates with a CA that no member trusts, and the members connect anew. */
function distrust(operator: Operator): void {
  const { certManager, kubelet, raft } = operator.world;
  certManager.rekey(issuerOf(operator, "ca-a"));
  for (const name of certManager.certificates.keys()) certManager.renew(name);
  kubelet.refreshAll();
  raft.changed();
  operator.wait();
}

export const CERTIFICATES: Stories = {
  ETCD_CERTIFICATE_NOT_ISSUED: {
    ...Object.fromEntries(
      Object.entries({ reverted: issuer("ca-a"), "replaced by tls.ca": OWN_CA, removed: { tls: undefined } }).map(
        ([how, edit]) => [
          `a new issuer stops once members trust it, and is ${how}`,
          async (operator: Operator) => {
            await operator.begin(issuer("ca-a"));
            operator.afterRestarts(1, () => Object.assign(issuerOf(operator, "ca-b"), { ready: false }));
            await operator.fails(issuer("ca-b"));
            await operator.succeeds(edit);
          },
        ],
      ),
    ),
    async "the issuer denies a name, which is removed"(operator) {
      await operator.begin(issuer("ca-a"));
      issuerOf(operator, "ca-a").habits = {
        denies: ({ dnsNames }) => dnsNames?.find((name) => name === "example.org"),
      };
      await operator.fails({ tls: { certificates: [{ alias: "server", dnsNames: ["example.org"] }] } });
      await operator.succeeds({ tls: { certificates: undefined } });
    },
    async "a rotation is denied, and another issuer takes its place"(operator) {
      await operator.begin(issuer("ca-a"));
      issuerOf(operator, "ca-a").habits = { denies: () => "no policy allows it" };
      await operator.fails({ tls: { rotate: "1" } });
      await operator.succeeds({ tls: { rotate: undefined, issuerRef: { name: "ca-b" } } });
    },
    ...Object.fromEntries(
      Object.entries({
        "another issuer": issuer("ca-b"),
        "tls.ca": OWN_CA,
        "no TLS": { tls: undefined },
        "given Secrets": { tls: { issuerRef: undefined, secrets: givenSpec().tls.secrets, ...ANY_NAME } },
      }).map(([how, edit]) => [
        `all certificates have expired, and the config changes to ${how}`,
        async (operator: Operator) => {
          await expired(operator);
          await operator.fails();
          await operator.succeeds(edit);
        },
      ]),
    ),
    async "all certificates have expired, all members are out of memory, and both keys are corrected"(operator) {
      await expired(operator, memory("1Gi"));
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails();
      await operator.succeeds({ ...issuer("ca-b"), ...memory("4Gi") });
    },
  },
  ETCD_CERTIFICATE_UNUSABLE: {
    async "an issuer gives no CA, and another is named"(operator) {
      await operator.begin({ tls: undefined });
      Object.assign(issuerOf(operator, "ca-b"), { type: "vault", habits: { gives: "no CA" } });
      await operator.fails({ tls: { ...issuer("ca-b").tls, ...ANY_NAME } });
      await operator.succeeds(issuer("ca-a"));
    },
    async "given certificates have expired, and tls.ca takes their place"(operator) {
      await unrenewed(operator, 100);
      await operator.fails();
      await operator.succeeds({ tls: { secrets: undefined, ca: {} } });
    },
  },
  ETCD_OUTAGE_NEAR: {
    async "nobody renews the given Secrets, and tls.ca takes their place"(operator) {
      await unrenewed(operator, 89);
      // The program fails with these after the update.
      const outages = () => operator.scenario.state.dynamic.outputs("membership").outages?.lines ?? [];
      await operator.succeeds();
      expect(outages()).not.toEqual([]);
      await operator.succeeds({ tls: { secrets: undefined, ca: {} } });
      expect(outages()).toEqual([]);
    },
  },
  ETCD_TRUST_BROKEN: {
    async "a member is out of memory, and the limit is raised"(operator) {
      await operator.begin({ ...issuer("ca-a"), ...memory("1Gi") });
      distrust(operator);
      needMemory(operator.world, ["db-1"], "2Gi");
      await operator.fails({}, "ETCD_MEMBER_NOT_READY");
      await operator.succeeds(memory("4Gi"));
    },
    async "all members are out of memory, and the limit is raised"(operator) {
      await operator.begin({ ...issuer("ca-a"), ...memory("1Gi") });
      distrust(operator);
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails({}, "ETCD_MEMBER_NOT_READY");
      await operator.succeeds(memory("4Gi"));
    },
    async "a wrong flag is in the config, and is removed"(operator) {
      await operator.begin(issuer("ca-a"));
      distrust(operator);
      await operator.fails({ extraArgs: { "snapshot-count": 13 } }, "ETCD_MEMBER_NOT_READY");
      expect(serving(operator)).toBe(3);
      await operator.succeeds({ extraArgs: undefined });
    },
    async "a wrong image is in the config, and is removed"(operator) {
      await operator.begin(issuer("ca-a"));
      distrust(operator);
      await operator.fails({ image: "example.org/typo:v3.7.3" }, "ETCD_MEMBER_NOT_READY");
      expect(serving(operator)).toBe(3);
      await operator.succeeds({ image: undefined });
    },
    async "no node takes the pods, whose settings are newer than the trust bundle, and the label is removed"(operator) {
      await operator.begin(issuer("ca-a"));
      await operator.succeeds(RESTART);
      distrust(operator);
      for (const _ of [1, 2]) {
        expect(await operator.fails(MISTAKES.node, "ETCD_MEMBER_NOT_READY")).toContain("all members serve");
        expect(serving(operator)).toBe(3);
      }
      await operator.succeeds({ pod: undefined });
    },
    async "members cannot pull the image of the template, which is removed"(operator) {
      await operator.begin(issuer("ca-a"));
      await operator.isKilled({ image: "example.org/typo:v3.7.3" }, 1);
      distrust(operator);
      await operator.fails({}, "ETCD_MEMBER_NOT_READY");
      await operator.succeeds({ image: undefined });
    },
    async "NOSPACE is raised, and a defragmentation is asked for"(operator) {
      await operator.begin({ ...issuer("ca-a"), ...quota("100Mi") });
      raiseAlarm(operator, "history");
      distrust(operator);
      await operator.fails(RESTART, "ETCD_DATABASE_FULL");
      await operator.succeeds({ maintenance: { defragment: "1" } });
    },
  },
};
