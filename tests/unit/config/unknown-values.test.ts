import { Testing } from "cdk8s";
import { ConfigError, parseHosts, parseIssuer, parseSpec } from "../../../config";
import { schemaOf, schemas } from "../../../config/input";
import { keyPath } from "../../../config/problems";
import { EtcdCluster } from "../../../construct";
import { filled, holesOf } from "../components/outputs/holes";
import { CLUSTERS, HOSTS } from "../components/outputs/samples";
import { newCluster } from "../construct/new-cluster";

const SECRET = "wJalrXUtnFEMI";

/** All that a refusal has to show; empty if the config is accepted. */
function shown(parse: () => unknown): string {
  try {
    parse();
    return "";
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigError);
    return `${error.message} ${JSON.stringify(error.problems)}`;
  }
}

/** The samples with the keys that they lack, each key once. */
function placesIn(samples: object[], schema) {
  const seen = new Set<string>();
  // Any name is valid among the resources.
  const isNew = (key: string) => !/resources\./.test(key) && !seen.has(key) && seen.add(key);
  return samples
    .map((args) => ({ args, paths: holesOf(args, schema).filter((path) => isNew(keyPath(path))) }))
    .filter(({ paths }) => paths.length > 0);
}

/** As a map, in a list, and as the JSON that Pulumi passes on, whole or not. */
const CARRIERS = [{ token: SECRET }, [[{ token: SECRET }]], `{"token": "${SECRET}"}`, `{"token":"${SECRET}"`];

describe.each([
  ["parseSpec", parseSpec, CLUSTERS, "clusterConfig"],
  ["parseHosts", parseHosts, HOSTS, "hostsConfig"],
  ["parseIssuer", (args) => parseIssuer("ca", args), [{ namespace: "a", subject: {}, privateKey: {} }], "issuerConfig"],
])("%s never shows", (_, parse, samples, schema) => {
  const places = placesIn(samples, schemaOf(schemas()[schema]));

  test("the value of an unknown key", () => {
    const isUnknown = (path) => path.at(-1) === "other";
    const texts = places.map(({ args, paths }) => shown(() => parse(filled(args, paths.filter(isUnknown), SECRET))));
    expect(texts.join()).toContain("etcd:other: is not a known config key");
    expect(texts.filter((text) => text.includes(SECRET))).toEqual([]);
  });

  test.each(CARRIERS.map((value) => [value]))("what is in %j in the place of a key", (value) => {
    const texts = places.map(({ args, paths }) => {
      const known = paths.filter((path) => path.at(-1) !== "other");
      // The unknown key ends the parsing before any text that is valid for its key is shown.
      return shown(() => parse({ ...filled(args, known, value), other: 1 }));
    });
    expect(texts.join()).toContain(": must be ");
    expect(texts.filter((text) => text.includes(SECRET))).toEqual([]);
  });
});

test.each([
  [{ backup: { schedule: "@daily", s3: { bucket: "etcd", secretAccessKey: SECRET } } }, "backup.s3.secretAccessKey"],
  [{ extraArgs: { "root-token": SECRET } }, "extraArgs.root-token"],
  [{ pod: { labels: { "not a name": SECRET } } }, "pod.labels.not a name"],
  [{ extraEnv: `TOKEN=${SECRET}` }, "extraEnv"],
  [{ pod: { sidecars: [{ name: "a", image: "a", token: SECRET }] } }, "pod.sidecars[0].token"],
  [{ pod: { sidecars: [{ name: "a", image: "a", env: { TOKEN: SECRET } }] } }, "pod.sidecars[0].env"],
])("the cdk8s construct names only the path of %j", (props, path) => {
  const text = shown(() => new EtcdCluster(Testing.chart(), "etcd", { ...props, ...newCluster() }));
  expect(text.startsWith(`${path}: `)).toBe(true);
  expect(text).not.toContain(SECRET);
});

test("a wrong value of a known key is shown", () => {
  expect(shown(() => parseSpec({ storage: "8Gi" }))).toContain('etcd:storage = "8Gi": must be a map');
});
