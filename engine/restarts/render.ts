import type { EtcdSpec } from "../../config";
import {
  type KubeObject,
  type MemberSpec,
  type MemberTemplate,
  type MemberTls,
  type PodDefaults,
  renderTemplateHash,
  renderWorkload,
  type Stage,
  TEMPLATE_HASH,
} from "../../manifests";

/** Everything except the stage that a member template is rendered from. */
export interface Rendering {
  spec: EtcdSpec;
  owner: string;
  /** TLS settings for stages with certificates; absent if neither the spec nor the running workload has any. */
  tls?: MemberTls;
  /** Revision of the trust bundle; absent if it is not known yet. */
  trustRevision?: string;
  offered?: OfferedDefaults | undefined;
}

/** Defaults that do not justify a restart: a template gets them only if it is new to the members anyway. */
export interface OfferedDefaults {
  defaults: PodDefaults;
  /** Hashes of the templates that the workload and its pods have. */
  hashes: (string | undefined)[];
  /** Other defaults that these templates have. */
  present: (PodDefaults | undefined)[];
}

function withDefaults(spec: MemberSpec, template: MemberTemplate, offered?: OfferedDefaults): MemberTemplate {
  if (!offered) return template;
  const candidates = offered.present.map((defaults) => ({ ...template, defaults }));
  const kept = candidates.find((each) => offered.hashes.includes(renderTemplateHash(spec, each)));
  return kept ?? { ...template, defaults: offered.defaults };
}

function isPlain(stage: Stage): boolean {
  return stage.peer === "plain" && stage.client === "plain";
}

/** Renders the workload for one stage of an update. */
export function renderStage(rendering: Rendering, stage: Stage, intermediate: boolean): KubeObject {
  const { owner, trustRevision } = rendering;
  const template = { stage, ...(!isPlain(stage) && trustRevision && { trustRevision }) };
  // Pods serve TLS until they restart. Connecting to them needs the certificates, so the workload keeps their names.
  const formerTls = rendering.spec.tls ? undefined : rendering.tls;
  const options = { intermediate, owner, ...(formerTls && { formerTls }) };
  const spec = specFor(rendering, stage);
  return renderWorkload(spec, withDefaults(spec, template, rendering.offered), options);
}

/**
 * The spec for a stage. While TLS is being removed, the spec has no certificates, so those of the running members are
 * used.
 */
function specFor({ spec, tls }: Rendering, stage: Stage): MemberSpec {
  const { tls: _, ...rest } = spec;
  if (isPlain(stage)) return rest;
  if (!tls)
    throw new Error(`${spec.namespace}/${spec.name}: members need TLS for this step, but no certificates are known`);
  return { ...rest, tls };
}

/** Hash of the member template for a stage; `undefined` if the trust bundle is not known yet. */
export function hashOf(rendering: Rendering, stage: Stage): string | undefined {
  if (!isPlain(stage) && (!rendering.trustRevision || !rendering.tls)) return undefined;
  return templateHash(renderStage(rendering, stage, false));
}

/** Hash of the member template in a rendered workload. */
export function templateHash(manifest: KubeObject): string | undefined {
  const { template } = manifest.spec as { template: KubeObject };
  return template.metadata.annotations?.[TEMPLATE_HASH];
}
