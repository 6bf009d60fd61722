import { type AddedMetadata, mergedMetadata } from "../../config";
import { FIELD_MANAGER, fullName } from "../../manifests";
import type { KubePort } from "../ports";
import { overriding } from "./overriding";

/** These say which stage an object is in, so only the renderer may set them. */
const OWN_KEY = /^pulumi(-etcd|\.com)\//;

/**
 * The engine applies the workload and Certificates under Pulumi's field manager, and would so remove what a transformation of the
 * program has added. This port keeps that. `written`: what Pulumi wrote last, by `fullName`. Pulumi's next apply removes old keys.
 */
export function keepingTransformations(kube: KubePort, written: Record<string, AddedMetadata>): KubePort {
  return overriding(kube, {
    apply(object, options) {
      const last = written[fullName(object)];
      if (!last || (options?.fieldManager ?? FIELD_MANAGER) !== FIELD_MANAGER) return kube.apply(object, options);
      const kept = { labels: foreign(last.labels), annotations: foreign(last.annotations) };
      const metadata = { ...object.metadata, ...mergedMetadata(kept, object.metadata) };
      return kube.apply({ ...object, metadata } as typeof object, options);
    },
  });
}

function foreign(all: Record<string, string> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !OWN_KEY.test(key)));
}
