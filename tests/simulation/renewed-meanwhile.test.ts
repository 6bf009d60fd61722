import "./world/quick";
import { live } from "./world/run";

/** Ten months, in which cert-manager renews the CA with a new key, and then the certificates. */
const TEN_MONTHS = 9;

describe("an interrupted update resumes although members on bridge no longer trust the peer certificate", () => {
  test.each([
    ["add", 3, false, ["apply StatefulSet db", "apply StatefulSet db"]],
    ["add", 3, false, "pass 2/2: register the peer URL of db-1: https"],
    ["add", 3, false, "pass 2/2: register the peer URL of db-0: https"],
    ["add", 5, false, "pass 2/2: register the peer URL of db-2: https"],
    ["remove", 3, false, "pass 1/2: register the peer URL of db-1: http"],
    ["remove", 3, true, "pass 1/2: register the peer URLs of db-0: http and https"],
  ])("%s TLS, %i members, reverted: %s, after %j", async (change, replicas, revert, after) => {
    const faults = [{ kind: "time-passes", after, choice: TEN_MONTHS }];
    const scenario = await live({ replicas, change, revert, wavering: false, budget: false, durations: [], faults });
    scenario.verify();
    expect(scenario.failures).toEqual(["killed"]);
  });
});
