import * as fc from "fast-check";
import { endpointsOf, hostSans, parseHosts } from "../../../config";
import {
  bootstrapIn,
  bootstrapText,
  closedBootstrap,
  closedMembers,
  dropInOf,
  environmentOf,
  flagsIn,
  listenersIn,
  placeIn,
  renderInstalled,
} from "../../../manifests";

const specOf = (more: object, host: object = {}) =>
  parseHosts({ hosts: [{ name: "one", address: "10.0.0.1", ...host }], ...more }, more.tls ? ["server"] : []).spec;
const unitOf = (spec) => Object.values(renderInstalled(spec, undefined).spec.template.units)[0];
const texts = fc.string({ unit: fc.constantFrom(..."\n\r\t\\\"'$%#; nx=`ü".split("")), minLength: 1 });

test("a value stays one value of the unit", async () => {
  const lines = unitOf(
    specOf({ extraEnv: [{ name: "NOTE", value: "x" }], extraArgs: { "client-crl-file": "x" } }),
  ).split(/[\r\n]/).length;
  const property = fc.property(texts, (value) => {
    const unit = unitOf(specOf({ extraEnv: [{ name: "NOTE", value }], extraArgs: { "client-crl-file": value } }));
    expect(unit.split(/[\r\n]/)).toHaveLength(lines);
    expect([environmentOf(unit)[0], flagsIn(unit)["client-crl-file"]]).toEqual([`NOTE=${value}`, value]);
  });
  await fc.assert(property, { seed: 7, numRuns: 60 });
});

test("a NUL character is refused", () => {
  expect(() => specOf({ extraEnv: [{ name: "NOTE", value: "a\0" }] })).toThrow(
    "extraEnv[0].value: must not contain a NUL",
  );
});

test.each(["etcd_1", "Etcd-A", "etcd-10.0.0.13", "member one", 'a"b\\c$d`e'])(
  "the name %s is read back from the files",
  (name) => {
    const spec = specOf({}, { name });
    expect(placeIn(unitOf(spec))).toMatchObject({ name: "etcd", member: name });
    expect(closedMembers(bootstrapIn(bootstrapText(closedBootstrap(spec))))).toEqual([name]);
  },
);

test.each(["a,b", "a=b", "a/b", "a\nb", " a", ""])("the name %j is refused", (name) => {
  expect(() => specOf({}, { name })).toThrow("hosts[0].name");
});

test("a name that no certificate can have gives way to the address", () => {
  const spec = specOf({}, { name: "etcd_1" });
  expect(hostSans(spec.hosts)).toEqual({ dnsNames: ["localhost"], ipAddresses: ["10.0.0.1", "127.0.0.1", "::1"] });
});

test("clients and peers have their own addresses", () => {
  const spec = specOf({}, { clientAddress: "192.168.0.1" });
  expect(flagsIn(unitOf(spec))).toMatchObject({
    "listen-peer-urls": "http://10.0.0.1:2380",
    "initial-advertise-peer-urls": "http://10.0.0.1:2380",
    "listen-client-urls": "http://192.168.0.1:2379,http://127.0.0.1:2379",
    "advertise-client-urls": "http://192.168.0.1:2379",
  });
  expect(listenersIn(unitOf(specOf({}, { clientAddress: "fd00::1" })))).toEqual({
    listenAddress: "10.0.0.1",
    clientListenAddresses: ["fd00::1"],
  });
  expect(endpointsOf(spec)).toEqual(["http://192.168.0.1:2379"]);
  expect(hostSans(spec.hosts).ipAddresses).toContain("192.168.0.1");
});

test("the drop-in makes the data and the logs writable", () => {
  const spec = specOf({
    dataDir: "/usr/local/etcd",
    extraArgs: { "log-outputs": "stderr,/etc/my logs/100%/etcd.log" },
  });
  expect(dropInOf(spec.hosts, unitOf(spec)).match(/^ReadWritePaths=.*/gm)).toEqual([
    'ReadWritePaths="-/usr/local/etcd"',
    'ReadWritePaths="-/etc/my logs/100%%"',
  ]);
});
