import { output } from "../command.ts";
import { kubernetesBinary } from "../kubernetes.ts";
import { paths } from "./clone.ts";

export function kubectl(...args: string[]): Promise<string> {
  return output(kubernetesBinary("kubectl"), args, { env: environment() });
}

export function apply(...objects: object[]): Promise<string> {
  const list = { apiVersion: "v1", kind: "List", items: objects };
  return output(kubernetesBinary("kubectl"), ["apply", "--server-side", "-f", "-"], {
    env: environment(),
    input: JSON.stringify(list),
  });
}

function environment(): NodeJS.ProcessEnv {
  // kubectl caches discovery below HOME, by address. A later cluster with the same address must not find that cache.
  return { PATH: process.env.PATH, HOME: paths.cluster, KUBECONFIG: paths.kubeconfig };
}
