import { ApiObject, type ApiObjectProps, App, Chart } from "cdk8s";
import type { EtcdSpec } from "../config";
import { withCommonMetadata } from "./common-metadata";
import type { KubeObject } from "./types";

/** Renders an object as plain JSON, without undefined values and with keys in a fixed order. */
export function synthesize(spec: Pick<EtcdSpec, "commonMetadata">, id: string, props: ApiObjectProps): KubeObject {
  const chart = new Chart(new App(), "etcd", { disableResourceNameHashes: true });
  return withCommonMetadata(new ApiObject(chart, id, props).toJson(), spec.commonMetadata);
}
