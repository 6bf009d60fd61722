import { findEtcd } from "../../rollout/adapters/etcd/etcd-process";
import { HostsStack } from "../../rollout/adapters/hosts/stack";
import { describeWithMachines, machines } from "../../systemd/machine";

/** Tests of a stack on three machines with systemd. */
export function describeStack(name: string, body: (stack: HostsStack) => void): void {
  jest.setTimeout(420_000);
  describeWithMachines(name, () => {
    const stack = new HostsStack(machines(3));
    for (const host of stack.hosts) host.install("/usr/local/bin/etcd", findEtcd());
    beforeAll(() => stack.cluster.start());
    afterAll(() => stack.remove());
    body(stack);
  });
}
