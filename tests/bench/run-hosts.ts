/** The parts of `make bench` that need machines instead of a cluster. */
import { describeWithMachines } from "../hosts/systemd/machine";
import { onHosts } from "./operations/on-hosts";
import { timeLargeOperations, timeOperations } from "./operations/story";
import { NO_LIMIT_MS, record } from "./recording";
import { WAYS } from "./report/operations";
import type { Row } from "./report/results";
import { isOnHosts, readSettings } from "./settings";

describeWithMachines("bench", () => {
  const { parts, runs } = readSettings(process.env);
  const keep = (row: Row): void => record(row, process.env);
  const measure = (part: string): Promise<void> =>
    part === "large-hosts"
      ? timeLargeOperations(WAYS.hosts, onHosts, keep)
      : timeOperations(WAYS.hosts, onHosts, runs, keep);
  test.each(parts.filter(isOnHosts))("%s", measure, NO_LIMIT_MS);
});
