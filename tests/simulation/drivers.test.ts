import "./world/hosts/commands";
import "./world/quick";
import { CommandDriver, DAY_MS, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { asReader } from "./world/reader";
import { BEGINNING } from "./world/timeline";

jest.setTimeout(120_000);

const TLS = { tls: SUPPLIED };
const QUOTA = { settings: { quota: "1Gi" } };
const BACKUP = { backup: { schedule: "@daily", before: false } };
const ISSUED = { tls: { issuerRef: { name: "ca-a", kind: "Issuer" } } };
const APPS = {
  tls: { ...ISSUED.tls, clients: ["stuck", "fine"].map((name) => ({ name, restart: [`deployment/${name}`] })) },
};

/** A cluster that runs with supplied certificates. */
const supplied = (terms) => async (driver) => {
  driver.supply(terms);
  await driver.job(TLS);
};

const LATE = { age: 87 };

/**
 * `says`: what the job must print. `exit`: how it ends, by default with 0. `notOnHosts`: why hosts have no such case.
 * `isIdle`: whether the preview passes with `--expect-no-changes`.
 */
const SITUATIONS = {
  "nothing to do": { before: supplied({}), config: TLS, says: /stay trusted until 20\d\d/ },
  "a setting changes": { before: supplied({}), config: { ...TLS, ...QUOTA }, says: /Plan: 1 rolling restart/ },
  "TLS is added": { before: (driver) => driver.supply({}), config: TLS, says: /clients that use http:/ },
  "TLS is removed": { before: supplied({}), config: {}, says: /clients that use https:/ },
  "the CA is rotated": {
    before: (driver) => supplied({})(driver).then(() => driver.supply({ ca: "next" })),
    config: TLS,
    says: /Plan: 2 rolling restarts/,
  },
  "a value looks like a key": {
    config: { extraEnv: [{ name: "ROLE", value: "etcd:locks/ after pulumi up" }] },
    says: /etcd:locks\/ after pulumi up/,
  },
  "certificates expire in ten days, and can still be renewed in time": {
    before: supplied({ age: 10, lifetime: 20 }),
    config: TLS,
    says: /^(?!.*warning: ).* Run an update before that/s,
  },
  "certificates expire in three days": {
    before: supplied(LATE),
    config: TLS,
    says: /error: .*the certificate.* expires on/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "certificates expire in three days, in a preview": {
    before: supplied(LATE),
    config: TLS,
    options: { isPreview: true },
    says: /warning: .*the certificate.* expires on/,
  },
  "certificates expire in three days, and a setting changes": {
    before: supplied(LATE),
    config: { ...TLS, ...QUOTA },
    says: /Plan: 1 rolling restart.*error: .*the certificate.* expires on/s,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "certificates expire in three days, in the preview of another setting": {
    before: supplied(LATE),
    config: { ...TLS, ...QUOTA },
    options: { isPreview: true },
    says: /warning: .*the certificate.* expires on/,
  },
  "certificates that were never renewed expire in a day": {
    before: supplied({ age: 2, lifetime: 3 }),
    config: TLS,
    says: /error: .*the certificate.* expires on/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "late certificates have been renewed": {
    before: (driver) => supplied(LATE)(driver).then(() => driver.supply({})),
    config: TLS,
    says: /^(?!.*expires)/s,
  },
  "their renewal expires soon, too": {
    before: (driver) => supplied(LATE)(driver).then(() => driver.supply({ age: 85 })),
    config: TLS,
    says: /error: .*the certificate.* expires on/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "the CA expires in ten days": {
    before: supplied({ caAge: 355 }),
    config: TLS,
    says: /error: .*the CA of the certificates expires on/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "an intermediate CA expires in ten days": {
    before: supplied({ intermediateEnds: 10 }),
    config: TLS,
    says: /error: .*the intermediate CA CN=below expires on/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "a renewal lacks client auth": {
    before: (driver) => supplied({})(driver).then(() => driver.supply({ usages: ["serverAuth"] })),
    config: TLS,
    says: /error: .*client auth/,
    exit: "ETCD_CERTIFICATE_UNUSABLE",
  },
  "a restart, with a last snapshot of a month ago": {
    async before(driver) {
      await driver.job(BACKUP);
      driver.setLastSnapshot(BEGINNING - 30 * DAY_MS);
    },
    config: { ...BACKUP, ...QUOTA },
    options: { isPreview: true },
    says: /warning: the last good snapshot is 720h old/,
  },
  "a member is cut off for two seconds": {
    before({ world }) {
      const follower = world.raft.members.find((member) => member !== world.raft.leader);
      for (const { ordinal } of world.raft.members) world.network.cut(follower.ordinal, ordinal, 2000);
    },
    config: {},
    options: { isPreview: true },
    says: /^(?!.*db-\d)/s,
    isIdle: true,
  },
  "the issuer is down": {
    notOnHosts: "they have no issuer",
    async before(driver) {
      await driver.job(ISSUED);
      driver.world.certManager.issuers.get("Issuer/ca-a").ready = false;
    },
    config: ISSUED,
    says: /error: .*No certificate is renewed/,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "the issuer was deleted, in a preview": {
    notOnHosts: "they have no issuer",
    async before(driver) {
      await driver.job(ISSUED);
      driver.world.certManager.issuers.delete("Issuer/ca-a");
    },
    config: ISSUED,
    options: { isPreview: true },
    says: /warning: .*No certificate is renewed/,
  },
  "certificates can still be renewed in time, in a preview": {
    before: supplied({ age: 10, lifetime: 20 }),
    config: TLS,
    options: { isPreview: true },
    says: /^(?!.*warning: ).* Run an update before that/s,
    isIdle: true,
  },
  "an application cannot be restarted, and another one is due": {
    notOnHosts: "an update restarts no application there",
    async before(driver) {
      const { clients } = driver.world;
      await driver.job(APPS);
      for (const name of ["stuck", "fine"]) clients.deploy(name, "Deployment", `db-client-${name}-cert`);
      driver.world.timeline.advance(30_000);
      clients.applications[0].settings = { paused: true };
      driver.world.passTime(80);
    },
    config: APPS,
    says: /restarts deployment\/fine.*warning: .*deployment\/stuck has loaded expires on.*error: /s,
    exit: "ETCD_OUTAGE_NEAR",
  },
  "an account that may only read previews a CA rotation": {
    notOnHosts: "SSH has no such accounts",
    before: (driver) => driver.job(ISSUED),
    config: { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } },
    options: { isPreview: true, account: asReader },
    says: /not checked, because this account is read-only/,
  },
};

const without = (pattern) => (text) => text.replace(pattern, "");

/** Every intended difference from Pulumi on Kubernetes. `remove` is applied to the output of both drivers. */
const DIFFERENCES = [
  { of: "command", why: "Pulumi prints the name of the stack itself", remove: without(/^etcd cluster .*\n/gm) },
  { of: "command", why: "Pulumi lists the objects that change itself", remove: without(/^Objects:\n( {2}.*\n)*/gm) },
  {
    of: "hosts",
    why: "supplied certificates are in Secrets on Kubernetes, and are arguments for hosts",
    remove: without(
      /Secrets given.*?(?=;)|files on the hosts|^ {2}issuer .*\n|^Certificates: .*\n|(etcd:tls\.secrets|certificates)(?=\.\w+[: ])| = "given-\S+"| in Secret given-\S+|Secret \S+ contains a certificate that|(?<=: )the certificate(?= lacks)|(Put|Pass) a renewed.*?(?=, and run)/gm,
    ),
  },
  {
    of: "hosts",
    why: "the update itself writes the certificates to hosts, and waits for them in the same step",
    remove: without(/^ {2}(install the certificate|wait until every member serves) .*\n/gm),
  },
  {
    of: "hosts",
    why: "their preview already has renewed certificates, so it warns of what fails on Kubernetes only in the update",
    remove: (text) => text.replace(/^warning: (.*\n)/gm, (line, said) => (text.includes(`error: ${said}`) ? "" : line)),
  },
  {
    of: "hosts",
    why: "other commands show why snapshots fail",
    remove: without(/`(kubectl|journalctl) .* shows? why/g),
  },
  {
    of: "hosts",
    why: "their gateway may do without client auth, so the message says what is lost",
    remove: without(/, so the HTTP gateway fails|\. If all clients use gRPC.*/g),
  },
];

const used = new Set();

/** The leader and the time to the minute differ between worlds. Pulumi and the terminal print a warning once. */
function printed({ plan, warnings, errors }) {
  const unique = (kind, lines) => [...new Set(lines)].sort().map((line) => `${kind}: ${line}`);
  const lines = [...plan, ...unique("warning", warnings), ...unique("error", errors)];
  return lines
    .map((line) => `${line}\n`)
    .join("")
    .replace(/db-\d\b/g, "db-N")
    .replace(/(?<=\d)T\d\d:\d\d(:[\d.]+)?Z/g, "");
}

function withoutDifferences(driver, texts) {
  return DIFFERENCES.filter(({ of }) => of === driver).reduce((pair, difference) => {
    const next = pair.map(difference.remove);
    if (next.some((text, index) => text !== pair[index])) used.add(difference);
    return next;
  }, texts);
}

async function outcome(Driver, { before, config, options }) {
  const driver = await new Driver().begin();
  await before?.(driver);
  const seen = await driver.job(config, options);
  driver.scenario.verify();
  return { text: printed(seen), exit: seen.exit, hasChanges: seen.hasChanges };
}

describe.each(Object.entries(SITUATIONS))("%s", (_, situation) => {
  const { says, exit = 0, notOnHosts, options, isIdle } = situation;
  const expected = { text: expect.stringMatching(says), exit, hasChanges: options?.isPreview && !isIdle };
  let pulumi = {};
  beforeAll(async () => {
    pulumi = await outcome(PulumiDriver, situation);
  });

  test("Pulumi", () => expect(pulumi).toEqual(expected));

  test.each([["command", CommandDriver], ...(notOnHosts ? [] : [["hosts", HostsDriver]])])(
    "%s",
    async (name, Driver) => {
      const other = await outcome(Driver, situation);
      expect(other).toEqual(expected);
      const [wanted, actual] = withoutDifferences(name, [pulumi.text, other.text]);
      expect(actual).toBe(wanted);
    },
  );
});

test("every listed difference exists", () => {
  expect(DIFFERENCES.filter((each) => !used.has(each)).map(({ why }) => why)).toEqual([]);
});
