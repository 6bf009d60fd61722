import { overTls, Writer } from "../../ssh/writer";
import { recordHostFault } from "./report";

/**
 * Runs an accident and its repair while a client writes, and adds a row to the report. `restarts`: on how many machines
 * another process serves afterwards. `pauses`: whether writes may fail.
 */
export async function whileWriting(stack, { during, fault, restarts, pauses = false }, story) {
  const processes = () =>
    stack.hosts.map((host) => (host.isOn ? host.inside("systemctl show etcd --value -p MainPID").trim() : "0"));
  const before = processes();
  const addresses = stack.hosts.map(({ address }) => address);
  const writer = new Writer(addresses, [overTls(stack.authority, stack.leaf)], `${Date.now()}/`).start(4);
  const failure = await story().then(
    () => undefined,
    (error) => error,
  );
  addresses.unshift(addresses[stack.listed[0]]);
  const tally = await writer.stop().catch((error) => Promise.reject(failure ?? error));
  if (failure) throw failure;
  const started = processes().filter((pid, i) => pid !== before[i] && stack.listed.includes(i)).length;
  const limits = {
    "loses no acknowledged write": tally.lost.length === 0,
    "fails no write": pauses || tally.failed.length === 0,
    "goes on writing": tally.acknowledged > 20,
    "restarts only members that are not up to date": started === restarts,
  };
  const missed = Object.keys(limits).filter((limit) => !limits[limit]);
  recordHostFault({
    ...{ during, fault, restarts: started, needed: [restarts, restarts], reached: "by the same update", missed },
    ...{ written: tally.acknowledged, lost: tally.lost.length, failed: tally.failed.length },
    ...{ longestMs: tally.longestMs, twoDown: pauses },
  });
  expect(missed).toEqual([]);
  await stack.expectWhole();
}
