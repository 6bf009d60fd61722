import { CodedError, headlessServiceName } from "../../config";
import { renderServices } from "../../manifests";
import { Cluster, deletedObjects, demandRightContext, early, tolerate } from "../../rollout";
import type { AwaitingInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

/** The check of a resource that restarts members, side by side with that of its surroundings, whose refusal counts first. */
export function withSurroundings<I extends AwaitingInputs>(
  methods: Methods<I, ProviderPorts>,
): Methods<I, ProviderPorts> {
  return {
    ...methods,
    async check(ports, olds, news, session) {
      const demanded = demandSurroundings(ports, olds, news);
      const found = early(methods.check(ports, olds, news, session));
      await demanded;
      return found;
    },
  };
}

/** The cluster of the state is here, and restarted members would find each other. */
async function demandSurroundings(
  ports: ProviderPorts,
  { spec }: Partial<AwaitingInputs>,
  { dryRun }: AwaitingInputs,
): Promise<void> {
  if (!spec) return;
  // A preview cannot tell whether Pulumi is about to create the Service again.
  const needed = dryRun
    ? []
    : renderServices(spec).filter(({ metadata }) => metadata.name === headlessServiceName(spec));
  const [, missing] = await Promise.all([
    demandRightContext(new Cluster(ports, spec)),
    deletedObjects(ports, needed).catch(tolerate("forbidden")),
  ]);
  if (missing?.length) throw new CodedError("ETCD_CHANGED_EXTERNALLY", missing.join("\n"));
}
