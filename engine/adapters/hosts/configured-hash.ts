import type { EtcdSpec } from "../../../config";
import {
  annotationsIn,
  environmentOf,
  type HostSet,
  isSameUnit,
  renderWorkload,
  revocationsOf,
  stageOf,
  TEMPLATE_HASH,
  TRUST_REVISION,
  withRevocations,
} from "../../../manifests";

/**
 * The hash that the config gives a member's unit file, or undefined if the config calls for a different file. The hash
 * in the file itself may come from a previous list of hosts, which is no reason for a restart.
 */
export function configuredHash(spec: EtcdSpec, member: string, unit: string): string | undefined {
  const annotations = annotationsIn(environmentOf(unit));
  const [stage, trustRevision] = [stageOf(annotations), annotations[TRUST_REVISION]];
  if (!stage || Boolean(spec.tls) !== Boolean(trustRevision)) return undefined;
  const tls = withRevocations(spec.tls, revocationsOf(annotations));
  const { metadata, units } = (renderWorkload({ ...spec, tls }, { stage, trustRevision }, {}) as HostSet).spec.template;
  return isSameUnit(unit.trim(), units[member]?.trim() ?? "") ? metadata.annotations[TEMPLATE_HASH] : undefined;
}
