import { environment } from "../cluster/environment";
import type { Scenario } from "../scenario";

export const [V3_5, V3_6, V3_7] = ["3.5.37", "3.6.18", "3.7.5"] as const;

/** The local cluster cannot pull images: it has older releases only if they were built. */
export function withoutImages(): string | undefined {
  const { image, variables } = environment();
  if (!image?.startsWith("localhost/")) return undefined;
  const present = (variables.PULUMI_ETCD_LOCAL_ETCD_OLDER ?? "").split(",");
  const missing = [V3_5, V3_6].filter((version) => !present.includes(`v${version}`));
  return missing.length > 0 ? `the cluster has no image of etcd ${missing.join(" and ")}` : undefined;
}

/** Sets the version, or an image of that version that the local cluster has. */
export async function toVersion({ stack, environment: { image } }: Scenario, version: string): Promise<void> {
  if (image) await stack.set({ "etcd:image": `${image.replace(/:[^:/]*$/, "")}:v${version}` });
  else await stack.set({ "etcd:version": version });
}
