import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";
import { withinLimits } from "../../../components/arguments/limits";
import { LIMITS, parseSpec } from "../../../config";

beforeAll(() => pulumi.runtime.setMocks({ newResource: ({ name }) => ({ id: name, state: {} }), call: () => ({}) }));

test.each([EtcdCluster, EtcdHosts, EtcdIssuer])("%p refuses arguments that contain themselves", (Component) => {
  const subject = { name: pulumi.output("a") };
  subject.inner = [subject];
  expect(() => new Component("orders", { subject })).toThrow(
    expect.objectContaining({
      __pulumiRunError: true,
      message: expect.stringMatching(/^orders: .*subject.inner\[0\]: contains itself/),
    }),
  );
});

test("before Pulumi changes anything, only growth beyond a limit is refused", async () => {
  const specOf = (length) => {
    const users = Array.from({ length }, (_, n) => ({ name: `user-${n}`, secretName: "password" }));
    return parseSpec({ auth: { secretName: "root", users } }).spec;
  };
  const [most, more] = [specOf(LIMITS.users), specOf(LIMITS.users + 1)];
  const after = (last, adopts = false) => withinLimits("orders", more, async () => last, adopts);
  await expect(after(most)).rejects.toThrow("orders: etcd:auth.users: has 1001 users, but the limit is 1000");
  expect(await after(more)).toBe(more);
  await expect(after({})).rejects.toThrow("has 1001 users");
  // Only the engine can tell what an adopted cluster has.
  expect(await after({}, true)).toBe(more);
});

test("a cluster that may be beyond a limit already gets its resources", async () => {
  const users = Array.from({ length: LIMITS.users + 1 }, (_, n) => ({ name: `user-${n}`, secretName: "password" }));
  const { endpoints } = new EtcdCluster("large", { adopt: "other", auth: { secretName: "root", users } });
  expect(await new Promise((resolve) => endpoints.apply(resolve))).toContainEqual(expect.stringContaining(":2379"));
});

test.each([EtcdCluster, EtcdHosts])("%p refuses far too many clients before it declares any", (Component) => {
  const clients = Array.from({ length: 5000 }, (_, n) => ({ name: `app-${n}` }));
  expect(() => new Component("many", { tls: { clients } })).toThrow("has 5000 clients, but the limit is 200");
});
