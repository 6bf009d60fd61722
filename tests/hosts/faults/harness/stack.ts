import { dirname, join } from "node:path";
import { findEtcd } from "../../../integration/adapters/etcd/etcd-process";
import { HostsStack } from "../../ssh/stack";
import { describeWithMachines, machines } from "../../systemd/machine";

/** Tests of a stack on machines with systemd. */
export function describeStack(name: string, body: (stack: HostsStack) => void, count = 3): void {
  jest.setTimeout(600_000);
  describeWithMachines(name, () => {
    const stack = new HostsStack(machines(count));
    for (const host of stack.hosts)
      for (const program of ["etcd", "etcdctl", "etcdutl"])
        host.install(`/usr/local/bin/${program}`, join(dirname(findEtcd()), program));
    beforeAll(() => stack.cluster.start());
    afterAll(() => stack.remove());
    body(stack);
  });
}
