import { isDeepStrictEqual } from "node:util";
import { classify, type EtcdSpec, keyName } from "../../config";
import type { Action, Planned, State } from "../action";
import { Cluster, isMigrated } from "../cluster";
import type { Lockout } from "../plan";
import { Failure, type KubePorts } from "../ports";
import { NO_REQUESTS, type Review } from "../requests";
import { keepsOldServerCert, unlessHidden } from "../tls";
import type { PlanMoment } from "./checks/moments";
import { comingRevision, comingRevocations } from "./coming-revision";
import { withPlan } from "./findings";
import { findLosses, judgeLosses } from "./lockout";
import { afterCertificates, beforeCertificates } from "./order";
import { overriding } from "./overriding";
import { Planner } from "./planner";
import type { Preview, RolloutRequest } from "./rollout";

const NOT_CHECKED =
  "not checked, because this account is read-only: health, leader, certificates, users, one-time requests, and whether new pods can start";

const UNSEEN: Lockout = {
  kind: "unseen",
  workloads: [],
  summary: "this preview cannot tell whether every client keeps its access",
};

/**
 * Ports for a read-only account, which send no request that would be denied. Calls to members and dry runs fail
 * locally, and no permission is reported as missing. Secrets that the account cannot read appear not to exist.
 */
export function readOnlyPorts<P extends KubePorts>(ports: P): P {
  const { kube } = ports;
  const ifReadable = async <T>(namespace: string | undefined, verb: string, read: () => Promise<T>) => {
    const missing = await kube.missingPermissions([{ group: "", resource: "secrets", verb, namespace }]);
    return missing.length === 0 ? read() : undefined;
  };
  const silent = () => Promise.reject(new Failure("no-answer", "this account may not connect to the members"));
  return {
    ...ports,
    etcd: new Proxy(ports.etcd, { get: () => silent }),
    kube: overriding(kube, {
      missingPermissions: async () => [],
      apply: () => Promise.reject(new Failure("forbidden", "this account is read-only")),
      secretMaterial: (namespace, name) => ifReadable(namespace, "get", () => kube.secretMaterial(namespace, name)),
      get: (...call) =>
        call[1] === "Secret" ? ifReadable(call[2], "get", () => kube.get(...call)) : kube.get(...call),
      list: async (...call) =>
        call[1] === "Secret"
          ? ((await ifReadable(call[2], "list", () => kube.list(...call))) ?? [])
          : kube.list(...call),
    }),
  };
}

/**
 * Previews both halves of an update with `readOnlyPorts`. It starts from the live workload, pods and trust bundle, and
 * assumes that the members are healthy. `request.finalCas` is set if the CAs do not change. Throws `Refusal`.
 */
export async function previewReadOnly(
  ports: KubePorts,
  request: RolloutRequest,
  previous?: EtcdSpec,
): Promise<Preview> {
  const { spec } = request;
  const { kind } = classify(previous, spec);
  const reading = new ReadOnlyPlanner(new Cluster(ports, spec), { ...request, hidesSecrets: true }, previous);
  await reading.check("read-only preview");
  const { workload } = (await reading.live()).observation;
  const isPlannable = workload && previous && isMigrated(workload, spec);
  const lockouts = isPlannable ? await planAll(reading) : [];
  const { steps, notes, warnings = [] } = reading.findings;
  return withPlan({
    operation: kind === "none" && steps.length > 0 ? "template" : kind,
    steps,
    notes: [...notes, NOT_CHECKED],
    warnings: [...unplannedWarnings(previous, spec), ...warnings],
    // A summary must not say that nobody else loses access.
    lockouts: [...lockouts.map((each) => ({ ...each, summary: each.besideOthers ?? each.summary })), UNSEEN],
    isPartial: true,
    ...(isPlannable && (await comingRevision(reading))),
    ...(await comingRevocations(reading)),
    ...((await keepsOldServerCert(reading)) && { holdsServer: true as const }),
  });
}

async function planAll(reading: ReadOnlyPlanner): Promise<Lockout[]> {
  const { spec, finalCas, renewed } = reading.request as RolloutRequest;
  const cas = spec.tls && (await beforeCertificates(reading));
  const losses = await unlessHidden(findLosses(reading, cas));
  await afterCertificates(reading, finalCas === undefined ? cas : { pem: finalCas }, renewed);
  return (await judgeLosses(reading, losses ?? [])).lockouts ?? [];
}

/** Warns about config keys that can delete data. This preview cannot plan their steps, so they would look harmless. */
function unplannedWarnings(previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const keysOf = ({ backup, rollout, storage, migrate }: EtcdSpec): Record<string, unknown> => ({
    "backup.restore": backup?.restore,
    "rollout.recover": rollout.recover,
    "rollout.replace": rollout.replace,
    "storage.class": previous && storage.className,
    migrate,
  });
  const before = previous ? keysOf(previous) : {};
  return Object.entries(keysOf(spec))
    .filter(([key, value]) => value !== undefined && !isDeepStrictEqual(value, before[key]))
    .map(
      ([key]) =>
        `${keyName(key)} can replace members or their data, and a read-only account cannot plan its steps. Preview it with the account that runs the update`,
    );
}

/** Plans from the live Kubernetes objects alone. */
class ReadOnlyPlanner extends Planner {
  /** The members were never queried, so their silence is not a failure. */
  override async live(): Promise<State> {
    const state = await super.live();
    const { silence: _, ...observation } = state.observation;
    return { ...state, observation };
  }

  override async check(moment: PlanMoment): Promise<void> {
    if (moment === "read-only preview") await super.check(moment);
  }

  override async reviewRequests(): Promise<Review> {
    return NO_REQUESTS;
  }

  protected override async plan<In, Out>(action: Action<In, Out>, input: In): Promise<Planned<Out>> {
    const { readOnly } = action;
    if (readOnly === "skip") return {} as Planned<Out>;
    const plan = readOnly === "plan" ? action.plan : readOnly;
    const part = await plan(this, input);
    const observation = part.after?.observation;
    // An empty list would mean that no member is registered.
    if (observation?.members?.length === 0) delete observation.members;
    return part;
  }
}
