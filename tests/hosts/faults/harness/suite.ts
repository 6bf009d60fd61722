import { assertKnown } from "../../../e2e/harness/known-options";
import { describeWithMachines } from "../../systemd/machine";
import { causeFault, FAULT_OPTIONS, type HostFault } from "./fault";
import { FaultyHosts } from "./hosts";

const FAULT_TIMEOUT_MS = 15 * 60_000;

/**
 * Faults on the same three machines, one after the other. Each begins in the state that the one before has reached, or an
 * update without faults comes first. `prepare` changes the machines' disks before they start.
 */
export function describeHostFaults(faults: HostFault[], prepare: (cluster: FaultyHosts) => void = () => {}): void {
  for (const fault of faults) assertKnown(`the fault "${fault.fault}"`, fault, FAULT_OPTIONS);
  describeWithMachines("faults on hosts", () => {
    const cluster = new FaultyHosts();

    beforeAll(() => {
      prepare(cluster);
      return cluster.start();
    }, FAULT_TIMEOUT_MS);
    afterEach(() => cluster.close());
    afterAll(() => cluster.remove(), FAULT_TIMEOUT_MS);

    test.each(faults)("$during: $fault", (fault) => causeFault(cluster, fault), FAULT_TIMEOUT_MS);
  });
}
