import type { EtcdSpec } from "../../config";
import {
  FOR_PULUMI,
  finalStage,
  type KubeObject,
  OWNER,
  revocationsOf,
  stageOf,
  TEMPLATE_HASH,
  TLS_SETTINGS,
  TRUST_REVISION,
} from "../../manifests";
import type { LivePod, LiveWorkload } from "../ports";
import { hashOf, type Rendering, renderStage } from "./render";
import { sameStage } from "./stages";

/** What is known about the members' templates before a rolling restart. */
export interface History {
  rendering: Rendering;
  /** The spec of the last update. */
  previous: EtcdSpec | undefined;
  workload: LiveWorkload | undefined;
}

/** The workload with this pod's template, or undefined if that is unknown. `next` is the workload that replaced it. */
export function previousTemplate(history: History, pod: LivePod, next: KubeObject): KubeObject | undefined {
  return asItWas(history.workload, pod, next) ?? renderedAgain(history, pod);
}

/** Like `previousTemplate`, but with the trust bundle from `history.rendering`. */
export function previousSettings(history: History, pod: LivePod, next: KubeObject): KubeObject | undefined {
  const { trustRevision } = history.rendering;
  const { [TRUST_REVISION]: previous, [TEMPLATE_HASH]: hash } = pod.annotations;
  if (!trustRevision || !previous || !hash) return undefined;
  const rendered = renderedAgain(history, pod, { trustRevision });
  const live = asItWas(history.workload, pod, next);
  if (rendered || !live) return rendered;
  // No config renders the resulting template, so give it a hash that no config has.
  const spec = JSON.stringify(live.spec)
    .replaceAll(previous, trustRevision)
    .replaceAll(hash, `${hash}-${trustRevision}`);
  return { ...live, spec: JSON.parse(spec) };
}

const OWN_ANNOTATIONS = [...Object.keys(FOR_PULUMI), TLS_SETTINGS, OWNER];

/** The live template, including edits by people or admission policies, but without patches that will be reapplied. */
function asItWas(workload: LiveWorkload | undefined, pod: LivePod, next: KubeObject): KubeObject | undefined {
  const { template } = ((workload?.declared ?? workload?.object)?.spec ?? {}) as { template?: object };
  if (!template || workload?.updateRevision !== pod.revision) return undefined;
  const own = Object.entries(workload.annotations).filter(([name]) => OWN_ANNOTATIONS.includes(name));
  const metadata = { ...next.metadata, annotations: Object.fromEntries(own) };
  return { ...next, metadata, spec: { ...(next.spec as object), template } };
}

/** For hosts, and for a template that an interrupted update replaced. The result must match the pod's hash. */
function renderedAgain(
  { rendering, previous }: History,
  { annotations }: LivePod,
  change: Partial<Rendering> = {},
): KubeObject | undefined {
  const stage = stageOf(annotations);
  const { spec: current, owner, offered } = rendering;
  const { replicas, storage, hosts } = current;
  // A restart makes the current spec's user the owner of the data, so a previous spec with another user is unusable.
  const last = previous && previous.hosts?.user === hosts?.user ? [{ ...previous, replicas, storage }] : [];
  const { [TRUST_REVISION]: trustRevision, [TEMPLATE_HASH]: hash } = annotations;
  const candidates = [...last, current].flatMap((spec) =>
    [spec.tls, rendering.tls]
      .map((tls) => tls && { ...tls, revocations: revocationsOf(annotations) })
      .map(
        (tls): Rendering => ({ spec, owner, offered, ...(tls && { tls }), ...(trustRevision && { trustRevision }) }),
      ),
  );
  const found = stage && hash ? candidates.find((each) => hashOf(each, stage) === hash) : undefined;
  return stage && found && renderStage({ ...found, ...change }, stage, !sameStage(stage, finalStage(found.spec)));
}
