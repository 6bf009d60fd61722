import { once } from "node:events";
import { createServer } from "node:net";
import { describeWithEtcd } from "./etcd-process";
import { freePort } from "./free-port";
import { PlainMembers } from "./plain-members";

test("no port is given twice, and none that is in use", async () => {
  const range = { first: 9900, end: 9940 };
  const server = createServer().listen(range.first, "127.0.0.1");
  await once(server, "listening");
  const ports = [];
  for (let count = 0; count < 30; count++) ports.push(await freePort(range));
  server.close();
  expect(new Set(ports).size).toBe(30);
  expect(ports).not.toContain(range.first);
});

describeWithEtcd("members that do not start", () => {
  test("the error quotes them", async () => {
    await expect(PlainMembers.start(["--no-such-flag"], "etcd")).rejects.toThrow(/etcd-\d has ended.*no-such-flag/s);
  }, 60_000);
});
