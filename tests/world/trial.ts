import type { EtcdPort, PodAddress } from "../../rollout/ports";
import type { World } from "./world";

/** The etcd that runs on a copy of the data, beside the members. */
export class TrialEtcd implements Partial<EtcdPort> {
  constructor(
    readonly pod: string,
    private readonly revision: bigint,
  ) {}

  async servedCertificate() {
    return "its own certificate";
  }

  async storage() {
    return { revision: this.revision, size: 20_480, sizeInUse: 20_480, defragmentations: 0 };
  }

  async alarms() {
    return [];
  }

  async accounts() {
    return { on: false, users: {}, roles: {} };
  }
}

/** The port that answers a call: that of the trial if the call goes to its pod. */
export function answering(world: World, port: object, [address]: unknown[]): object {
  const { trial } = world.jobs;
  return trial && (address as PodAddress | undefined)?.pod === trial.pod ? trial : port;
}
