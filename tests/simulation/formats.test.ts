import "./world/hosts/commands";
import "./world/quick";
import { FORMAT } from "../../config";
import { readReplacement, writeReplacement } from "../../engine/cluster";
import { layoutOf } from "../../manifests";
import { CommandDriver, HostsDriver, PulumiDriver } from "./world/drivers";
import { Deployment } from "./world/pulumi";

const REQUEST = { maintenance: { defragment: "1" } };
const CLIENT = { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, clients: [{ name: "app" }] } };
const CHANGE = { settings: { quota: "1Gi" } };
const REFUSAL = RegExp(`has format ${FORMAT + 1}, .* Upgrade the package`);

const withFormat = (text: string, format: number | undefined) => JSON.stringify({ ...JSON.parse(text), format });
const podsOf = ({ world }) => world.pods.map(({ uid }) => uid);

/** Each gives access to the text of one record. */
const inConfigMap =
  (name: string, key: string) =>
  ({ world: { configMaps } }) => ({
    read: () => configMaps.get(name).data[key],
    write(text: string) {
      const old = configMaps.get(name);
      configMaps.set(name, { ...old, data: { ...old.data, [key]: text } });
    },
  });
const onLastHost = ({ world }) => {
  const [{ files }, { notes }] = [world.machines.at(-1), layoutOf(world.spec.hosts)];
  return { read: () => files.get(notes), write: (text: string) => files.set(notes, text) };
};

test.each([
  ["the ledger, under Pulumi", PulumiDriver, REQUEST, inConfigMap("db-ledger", "ledger.json")],
  ["the ledger, with a lock file", CommandDriver, REQUEST, inConfigMap("db-ledger", "ledger.json")],
  ["the record of client certificates", PulumiDriver, CLIENT, inConfigMap("db-issued", "issued.json")],
  ["the command's record", CommandDriver, REQUEST, inConfigMap("db-lock", "record.json")],
  ["the notes of a host", HostsDriver, REQUEST, onLastHost],
])("%s: has a format, is refused with a later one, and needs none", async (_, Driver, config, recordOf) => {
  const driver = await new Driver().begin();
  expect(await driver.job(config)).toMatchObject({ exit: 0 });
  const record = recordOf(driver);
  const written = record.read();
  expect(JSON.parse(written).format).toBe(FORMAT);

  const [later, pods] = [withFormat(written, FORMAT + 1), podsOf(driver)];
  record.write(later);
  for (const isPreview of [true, false]) {
    const { exit, errors } = await driver.job({ ...config, ...CHANGE }, { isPreview });
    expect([exit, errors.join("\n")]).toEqual(["ETCD_STATE_UNREADABLE", expect.stringMatching(REFUSAL)]);
  }
  expect([record.read(), podsOf(driver)]).toEqual([later, pods]);

  record.write(withFormat(written, undefined));
  expect(await driver.job(config, { isPreview: true })).toMatchObject({ exit: 0, hasChanges: false });
  expect(await driver.job({ ...config, ...CHANGE })).toMatchObject({ exit: 0 });
  expect(podsOf(driver)).not.toEqual(pods);
});

test("a destroy leaves hosts alone whose notes have a later format", async () => {
  const driver = await new HostsDriver().begin();
  const { spec } = driver.state.outputs("hosts");
  const pods = podsOf(driver);
  onLastHost(driver).write(JSON.stringify({ format: FORMAT + 1 }));
  const destroy = driver.scenario.faults.run(spec, spec, (ports) =>
    new Deployment(ports, driver.state, false).deleteOthers(),
  );
  await expect(destroy).rejects.toThrow(REFUSAL);
  expect(podsOf(driver)).toEqual(pods);
});

test("the record of a replacement has a format, too", async () => {
  const record = { replacing: { token: "db-1" } };
  const annotations = {};
  await writeReplacement({ hosts: { annotate: (written) => Object.assign(annotations, written) } }, {}, record);
  const [[name, text]] = Object.entries<string>(annotations);
  expect(JSON.parse(text).format).toBe(FORMAT);
  const read = (format?: number) => readReplacement({ annotations: { [name]: withFormat(text, format) } });
  expect([read(FORMAT), read()]).toEqual([record, record]);
  expect(() => read(FORMAT + 1)).toThrow(REFUSAL);
});
