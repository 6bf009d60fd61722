import { changeLines, classify, parseHosts } from "../../../../config";

const host = (i, last = i) => ({ name: `db-${i}`, address: `10.0.0.${last + 1}` });
const THREE = [host(0), host(1), host(2)];
const MOVED = [host(0), host(1, 7), host(2)];
const spec = (more = {}) => parseHosts({ hosts: THREE, tls: {}, ...more }, ["server"]).spec;
const restore = { schedule: "@daily", restore: { snapshot: "a.db" } };

test.each([
  ["a host in the middle is added", { hosts: [host(0), host(5), host(1), host(2)] }, "scale"],
  ["the first host is removed", { hosts: THREE.slice(1) }, "scale"],
  ["a member moves", { hosts: MOVED, rollout: { replace: "db-1" } }, "replace"],
  ["lost hosts move and leave in a recovery", { hosts: MOVED.slice(0, 2), rollout: { recover: "db-0" } }, "scale"],
  ["all hosts move in a restore", { hosts: [host(0, 5), host(1, 6), host(2, 7)], backup: restore }, "restore"],
  ["backups begin", { backup: { schedule: "@daily" } }, "none"],
])("%s, and no template changes", (_, change, kind) => {
  expect(classify(spec(), spec(change))).toMatchObject({ kind, templateChanged: false });
});

test.each([
  [
    {},
    { hosts: MOVED },
    /^etcd:hosts\[db-1\].address = "10.0.0.8": .* Set it back to "10.0.0.2".* etcd:rollout.replace/,
  ],
  [{}, { hosts: MOVED, rollout: { replace: "db-2" } }, /\(it names db-2 now\)/],
  [{ rollout: { replace: "db-1" } }, { hosts: MOVED, rollout: { replace: "db-1" } }, /with a new value/],
  [{}, { hosts: MOVED, rollout: { recover: "db-1" } }, /^etcd:hosts\[db-1\].address/],
  [{}, { hosts: [host(0), host(1), host(5, 2)] }, /belongs to member db-2/],
  [{}, { hosts: [host(0, 1), host(1, 0), host(2)], backup: restore }, /belongs to member db-1/],
  [{}, { hosts: [host(0), host(1), host(5)] }, /cannot remove db-2 and add db-5 in one update/],
  [
    {},
    { hosts: [host(1), host(0), host(2)] },
    /= \["db-1","db-0","db-2"\]: .*the order matters. Put the hosts back in the order db-0, db-1, db-2$/m,
  ],
  [{}, { hosts: [host(0)], tls: undefined }, /etcd:tls in another/],
  [{}, { hosts: [host(0)], binary: { path: "/opt/etcd" } }, /etcd:binary in another/],
  [{ version: "3.6.1" }, { hosts: [...THREE, host(3)], version: "3.6.1" }, /requires etcd 3.6.4/],
  [
    { tls: { peer: { membersOnly: true } } },
    { hosts: [host(1)], tls: { peer: { membersOnly: true } } },
    /must begin with db-0/,
  ],
])("from %j to %j is refused", (before, after, message) => {
  expect(() => classify(spec(before), spec(after))).toThrow(message);
});

test("the diff has one line for the hosts, and no key that they lack", () => {
  expect(changeLines(spec(), spec({ hosts: [host(0)] }))).toEqual(["hosts: remove db-1 (10.0.0.2), db-2 (10.0.0.3)"]);
  expect(changeLines(spec(), spec({ hosts: MOVED }))).toEqual(['hosts[db-1].address: "10.0.0.2" => "10.0.0.8"']);
});

test.each([
  [{ rollout: { replace: "db-7" } }, /must name a member of the cluster: db-0, db-1, db-2/],
  [{ rollout: { recover: "db-0" }, backup: restore }, /cannot be combined with etcd:backup.restore/],
  [{ backup: { schedule: "@daily", directory: "/var/lib/etcd/snapshots" } }, /must not be in etcd:dataDir/],
  [{ backup: { schedule: "@daily", directory: "/srv/$(id)" } }, /must be an absolute path/],
  [{ backup: { schedule: "@daily", retention: { count: 2, age: "2h" } } }, /cannot be combined/],
  [{ backup: { schedule: "@daily", s3: { bucket: "b" } } }, /backup.s3.* is not a known config key/],
])("%j is no valid config", (config, message) => {
  expect(() => spec(config)).toThrow(message);
});
