import * as providers from "../../../components/providers";
import { fromWire, toWire } from "../../../components/state/wire";
import { keepVersion } from "../../../engine/driver/hosts-kept";
import { finalStage, renderWorkload, TEMPLATE_HASH } from "../../../manifests";
import { type Declared, declaredFor, OWNER_ID, successorOf, withoutSecrets, withPodDefaults } from "./recorded-program";
import { type RecordedResource, type RecordedState, recordedStates, stackOf } from "./recorded-state";

type Properties = Record<string, unknown>;

interface Provider {
  diff(id: string, olds: object, news: object): Promise<{ changes?: boolean; replaces?: string[] }>;
  update(id: string, olds: object, news: object): Promise<{ outs: Properties }>;
}

jest.mock("../../../components/providers/ports", () => ({
  portsFor: async () => {
    throw new Error("the update would access the cluster");
  },
}));

jest.mock("../../../engine/adapters", () => ({
  openHosts: () => {
    throw new Error("the update would access the hosts");
  },
}));

// Some states are declared twice, and the mocks have no stack that would tell the runs apart.
jest.mock("../../../components/cluster/declared", () => ({ declareOnce: () => {} }));

// The members run the release of the last update.
jest.mock("../../../engine/restarts/running-version", () => ({
  reportedVersion: async ({ spec }) => spec.version,
}));

/** By type of the dynamic resource. */
const PROVIDERS: Record<string, Provider> = {
  TrustBundle: providers.trustBundle,
  CertificateSecret: providers.certificateSecret,
  IssuerSecret: providers.issuerSecret,
  LeafSecret: providers.leafSecret,
  CopiedSecret: providers.copiedSecret,
  Rollout: providers.rollout,
  Membership: providers.membership,
  Identity: providers.identity,
  Authentication: providers.authentication,
  HostRollout: providers.hosts,
};

/** The inputs that each provider's `check` adds if the cluster has not changed since the last update. */
const FOUND: Record<string, (outputs: Properties) => Properties> = {
  TrustBundle: ({ expected }) => ({ plan: [], present: true, unfinished: false, expected }),
  CertificateSecret: () => ({}),
  IssuerSecret: ({ existing }) => ({ existing }),
  LeafSecret: () => ({ intact: true }),
  CopiedSecret: ({ fingerprint }) => ({ current: true, fingerprint }),
  Rollout: () => ({ plan: [] }),
  Membership: () => ({ drift: [] }),
  Identity: () => ({}),
  Authentication: () => ({ plan: [] }),
  HostRollout: () => ({ plan: [] }),
};

const DYNAMIC = /^pulumi-nodejs:dynamic\/etcd:(\w+)$/;

/** The resources that the program declares. Pulumi itself adds the providers. */
const custom = ({ resources }: RecordedState) =>
  resources.filter(({ custom, type }) => custom && !type.startsWith("pulumi:providers:"));
const dynamic = (state: RecordedState) => custom(state).filter(({ type }) => DYNAMIC.test(type));
const others = (state: RecordedState) => custom(state).filter(({ type }) => !DYNAMIC.test(type));
const named = (resources: RecordedResource[]) =>
  resources.map((each) => [each.urn.split("$").at(-1)!, each] as [string, RecordedResource]);

/**
 * The diffs of a dynamic resource for these inputs, before and after the first update by this code. Pulumi passes the
 * last outputs as the old inputs. The update has no cluster, so any access to one would fail.
 */
async function diffs({ type, id, urn, outputs }: RecordedResource, inputs: Properties) {
  const kind = DYNAMIC.exec(type)![1]!;
  const olds = withoutSecrets(outputs!);
  const checked = withPodDefaults(withoutSecrets(inputs), olds);
  const kept = kind === "HostRollout" && (await keepVersion({ hosts: {} }, fromWire(olds), fromWire(checked)));
  const news = toWire({ ...fromWire(checked), ...kept, resourceUrn: urn, ...FOUND[kind]!(fromWire(olds)) });
  const provider = PROVIDERS[kind]!;
  const first = await provider.diff(id!, olds, news);
  const { outs } = first.changes ? await provider.update(id!, olds, news) : { outs: olds };
  return { first, second: await provider.diff(id!, outs, news) };
}

/** The fields that a program can set. */
function declarable(inputs: Properties | undefined): Properties {
  return Object.fromEntries(Object.entries(withoutSecrets(inputs ?? {})).filter(([key]) => !key.startsWith("__")));
}

/** An intended change applies only to the states from before the release that made it. */
function isOlder({ recordedWith }: RecordedState, release: string): boolean {
  return recordedWith.release!.localeCompare(release, "en", { numeric: true }) < 0;
}

/**
 * The recorded inputs with the intended changes. The workload's owner annotation now has the owner's ID, too: it is not in
 * the pod template, so no member restarts. Certificates have no labels any more: these are not in their spec, so none is
 * reissued. The last container of a backup has another script, and the first that connects waits longer. No member runs these.
 */
function taken({ type, inputs = {} }: RecordedResource, state: RecordedState): Properties {
  if (type.endsWith(":CronJob") && isOlder(state, "0.8.0")) {
    const cronJob = structuredClone(inputs);
    const {
      containers: [last],
      initContainers,
    } = cronJob.spec.jobTemplate.spec.template.spec;
    const connect = initContainers.find(({ name }) => name === "connect");
    connect.args = connect.args.flatMap((arg) =>
      arg === "--command-timeout=30s" ? ["--command-timeout=60s", "--dial-timeout=60s"] : arg,
    );
    Object.assign(last, { command: expect.any(Array), env: expect.arrayContaining(last.env) });
    return cronJob;
  }
  if (!isOlder(state, "0.6.0")) return inputs;
  if (type.endsWith(":Certificate")) {
    const { labels: _, ...metadata } = inputs.metadata as Properties;
    return { ...inputs, metadata };
  }
  if (!type.endsWith(":StatefulSet")) return inputs;
  const copy = structuredClone(inputs) as { metadata: { annotations: Record<string, string> } };
  const { project, stack } = stackOf(state);
  const { annotations } = copy.metadata;
  if (annotations["pulumi-etcd/owner"] === `organization/${project}/${stack}`)
    annotations["pulumi-etcd/owner"] += ` ${OWNER_ID}`;
  return copy;
}

/** Every object now has annotations for Argo CD, and so has the key of a CA. They are in no pod template. */
function unpruned({ metadata, spec, ...object }): Properties {
  const annotated = (fields) => ({
    ...fields,
    annotations: {
      ...fields.annotations,
      "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
      "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    },
  });
  const ofKey = spec?.isCA && { secretTemplate: annotated(spec.secretTemplate) };
  return { ...object, metadata: annotated(metadata), spec: spec && { ...spec, ...ofKey } };
}

/** cert-manager now keeps the requests of a client. It reissues no certificate for that field. */
function withHistory(object: Properties): Properties {
  const isOfClient = object.kind === "Certificate" && /^etcd-client(-|$)/.test(object.metadata.name);
  return isOfClient ? { ...object, spec: { ...object.spec, revisionHistoryLimit: 100 } } : object;
}

test("there are recorded states for every source of certificates", () => {
  const recorded = recordedStates().map(([path]) => path);
  expect(recorded).toEqual(
    expect.arrayContaining(["plain.json", "issuer.json", "own-ca.json", "given-secrets.json", "namespace.json"]),
  );
  expect(recorded).toEqual(expect.arrayContaining(["cb9b8f1/restored.json", "cb9b8f1/hosts.json"]));
  for (const release of ["608230b1/", "691e4637/", "0.3.0/", "0.4.0/", "0.5.0/"])
    expect(recorded.filter((path) => path.startsWith(release))).toHaveLength(7);
  for (const release of ["0.6.0/", "0.7.0/"])
    expect(recorded.filter((path) => path.startsWith(release))).toHaveLength(8);
});

test("members on the hosts of cb9b8f1 keep their units, which no state contains", () => {
  const { resources } = new Map(recordedStates()).get("cb9b8f1/hosts.json")!;
  const { spec, trustRevision } = fromWire(resources.find(({ type }) => type.endsWith(":HostRollout"))!.outputs!);
  const { template } = renderWorkload(spec, { stage: finalStage(spec), trustRevision }).spec;
  // As that release has rendered it.
  expect(template.metadata.annotations[TEMPLATE_HASH]).toBe("9b1733c56c3d8339");
});

describe.each(recordedStates())("%s", (_, state) => {
  let declared: Declared[];
  beforeAll(async () => {
    declared = await declaredFor(state);
  });
  const successor = (resource: RecordedResource) => successorOf(resource, declared);

  test.each(named(custom(state)))("%s is still declared, by its URN or by an alias", (_, resource) => {
    expect(successor(resource).urns).toContain(resource.urn);
  });

  test.each(named(dynamic(state)))(
    "%s: the recorded inputs replace nothing, and cause no change after the state is rewritten",
    async (_, resource) => {
      const { first, second } = await diffs(resource, resource.inputs!);
      expect(first.replaces).toBeUndefined();
      expect(second).toEqual({ changes: false });
    },
  );

  test.each(named(dynamic(state)))(
    "%s: the inputs of the present program replace nothing, and cause no change after the state is rewritten",
    async (_, resource) => {
      const { first, second } = await diffs(resource, successor(resource).inputs);
      expect(first.replaces).toBeUndefined();
      expect(second).toEqual({ changes: false });
    },
  );

  test.each(named(others(state)))("%s is declared with the same inputs", (_, resource) => {
    const { inputs, replacementTrigger, protect } = successor(resource);
    const before = taken({ ...resource, inputs: declarable(resource.inputs) }, state);
    expect(declarable(inputs)).toEqual(
      resource.type.startsWith("kubernetes:") ? withHistory(unpruned(before)) : before,
    );
    expect(replacementTrigger).toEqual(resource.replacementTrigger);
    // The headless Service now shares the protection of the workload.
    const model = resource.id.endsWith("-pods")
      ? others(state).find(({ type }) => type.endsWith(":StatefulSet"))
      : resource;
    expect(protect).toBe(model.protect ?? false);
  });
});

// The first release, and the last whose recorded stacks lack `defaults: 2`.
describe.each(recordedStates().filter(([path]) => /^(0\.5\.0\/)?[\w-]+\.json/.test(path)))(
  "%s moves to the defaults",
  (_, state) => {
    test("without losing or replacing a resource", async () => {
      const declared = await declaredFor(state, false);
      for (const resource of custom(state)) {
        const { inputs, replacementTrigger } = successorOf(resource, declared);
        expect(replacementTrigger).toEqual(resource.replacementTrigger);
        const provider = PROVIDERS[DYNAMIC.exec(resource.type)?.[1] ?? ""];
        const diff = await provider?.diff(resource.id!, withoutSecrets(resource.outputs!), inputs);
        expect(diff?.replaces).toBeUndefined();
      }
    });
  },
);
