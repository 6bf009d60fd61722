import { awaitCa } from "../../../../engine/driver/issuer";

/** The milliseconds that the wait takes if cert-manager writes the Secret at this time. */
async function waited(issuedAt: number): Promise<number> {
  let now = 0;
  const clock = {
    monotonic: () => now,
    sleep: async (ms: number) => {
      now += ms;
    },
  };
  const get = async (...key: string[]) => (now >= issuedAt && key.join() === "v1,Secret,data,db-ca-1" ? {} : undefined);
  await awaitCa({ kube: { get }, clock }, { namespace: "data", secretName: "db-ca-1" });
  return now;
}

test("the issuer waits for its CA's Secret", async () => {
  expect([await waited(0), await waited(2000)]).toEqual([0, 2000]);
});

test("a CA that is not issued is left to the cluster's check, which says why", async () => {
  expect(await waited(Number.POSITIVE_INFINITY)).toBe(30_000);
});
