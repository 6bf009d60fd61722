import { type EtcdSpec, ownIssuerOf } from "../../config";
import {
  finalStage,
  type KubeObject,
  offlinePodDefaults,
  renderCertificates,
  renderIssuer,
  renderWorkload,
  trustRevision,
} from "../../manifests";

/** The workload as it is after an update to this spec, without an owner. `bundle` is the trust bundle (PEM), if known. */
export function finalWorkload(spec: EtcdSpec, bundle: string | undefined): KubeObject {
  const revision = spec.tls && bundle !== undefined ? { trustRevision: trustRevision(bundle) } : {};
  const template = { stage: finalStage(spec), ...revision, defaults: offlinePodDefaults(spec) };
  return renderWorkload(spec, template, { intermediate: true });
}

/** The objects for `tls.issuer`, plus the Certificates. */
export function certManagerObjects(spec: EtcdSpec): KubeObject[] {
  return [...renderIssuer(ownIssuerOf(spec)), ...renderCertificates(spec)];
}
