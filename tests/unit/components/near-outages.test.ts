import * as pulumi from "@pulumi/pulumi";
import type { Membership } from "../../../components/resources/dynamic";
import { failIfOutageIsNear } from "../../../components/resources/near-outages";

jest.mock("@pulumi/pulumi", () => ({
  log: { error: jest.fn() },
  runtime: { getStackResource: () => undefined, isDryRun: () => false },
}));

/** The errors and the exit code of a program whose Membership has found an outage at this time. */
async function endOf(at: number): Promise<[errors: string[], exitCode: unknown]> {
  const error = jest.mocked(pulumi.log.error).mockClear();
  const env = jest.replaceProperty(process, "env", { PULUMI_NODEJS_MONITOR: "127.0.0.1:1" });
  let done: unknown;
  const apply = (use: (found: object) => unknown): void => {
    done = use({ at, lines: ["the CA expires"] });
  };
  failIfOutageIsNear({ outages: { apply } } as unknown as Membership);
  await done;
  const { exitCode } = process;
  process.exitCode = undefined;
  env.restore();
  return [error.mock.calls.map(([text]) => text), exitCode];
}

test("an outage that this update has found ends the program with an error, but throws none", async () => {
  expect(await endOf(Date.now() + 1000)).toEqual([[expect.stringMatching(/^ETCD_OUTAGE_NEAR: the CA expires/)], 32]);
});

test("one from the state of an earlier update does not", async () => {
  expect(await endOf(Date.now() - 1000)).toEqual([[], undefined]);
});
