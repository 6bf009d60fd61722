import { setTimeout as sleep } from "node:timers/promises";
import { failedDials, register } from "../../../../engine/members";
import { describeWithEtcd, RELEASES } from "./etcd-process";
import { freePort } from "./free-port";
import { PlainMembers } from "./plain-members";

/** What the trial needs of a cluster, with each member's address in the place of its pod. */
const clusterOf = ({ etcd }) => ({
  ports: { etcd, clock: { monotonic: () => performance.now(), sleep } },
  platform: { keepAlive: async () => {} },
  setPeerUrls: ([address], id, urls) => etcd.updatePeerUrls(address, id, urls, 3000),
  roundTrips: (address) => etcd.roundTrips(address, 3000),
});

for (const binary of RELEASES)
  describeWithEtcd(
    `dials between members of ${binary}`,
    () => {
      let started: PlainMembers;
      let leader = {};
      let followers = [];
      let nowhere = "";

      beforeAll(async () => {
        started = await PlainMembers.start(["--election-timeout", "2000"], binary);
        const voters = await Promise.all(
          started.addresses.map(async (pod, index) => {
            const { id, leader } = await started.etcd.status(pod, 3000);
            return { id, pod, leads: id === leader, port: started.members[index].peerPort };
          }),
        );
        leader = voters.find(({ leads }) => leads);
        followers = voters.filter(({ leads }) => !leads);
        nowhere = `http://127.0.0.1:${await freePort()}`;
      }, 60_000);
      afterAll(() => started?.stop());

      const set = (voter, ...urls) => register(clusterOf(started), [followers[0].pod], voter, urls);

      test("a follower that is connected to the leader forwards renewals only while it can dial it", async () => {
        const forwards = () => started.etcd.forwards(followers[0].pod, 3000);
        expect(await forwards()).toBe(true);
        await set(leader, nowhere);
        expect(await forwards()).toBe(false);
        await set(leader, `http://127.0.0.1:${leader.port}`);
        expect(await forwards()).toBe(true);
      }, 30_000);

      test("the trial tells a first URL that works from one that does not, although the second works", async () => {
        const [good, bad] = followers;
        const registered = [
          await set(good, `http://localhost:${good.port}`, `http://127.0.0.1:${good.port}`),
          await set(bad, nowhere, `http://127.0.0.1:${bad.port}`),
        ];
        const failed = await failedDials(clusterOf(started), [leader, ...followers], registered);
        expect(failed.map(({ from, to }) => [from.id, to.id])).toEqual([
          [leader.id, bad.id],
          [good.id, bad.id],
        ]);
      }, 30_000);
    },
    binary,
  );
