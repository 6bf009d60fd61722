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
  const after = (last) => withinLimits("orders", more, async () => last);
  await expect(after(most)).rejects.toThrow("orders: etcd:auth.users: has 1001 users, but the limit is 1000");
  expect(await after(more)).toBe(more);
  // Without a state, only the engine can tell whether the cluster runs.
  expect(await after({})).toBe(more);
});
