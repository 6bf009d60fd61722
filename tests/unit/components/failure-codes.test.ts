import "../../simulation/world/quick";
import { provider } from "../../../components/providers/base";
import { ConfigError, problem } from "../../../config";
import { EtcdError } from "../../../engine/adapters/etcd/error";
import { HostError, jointFailure } from "../../../engine/adapters/hosts/host-error";
import { Refusal } from "../../../engine/cluster";
import { Failure } from "../../../engine/ports";
import { Scenario, tlsSpec } from "../../simulation/world";
import { type Config, Stack, specOf } from "../../simulation/world/data/stack";
import { printed } from "../../simulation/world/failures";

jest.setTimeout(60_000);

const coded = (code: string, page = "recovery"): RegExp =>
  new RegExp(`^${code}: .* \\(see docs/${page}.md#${code.toLowerCase()}\\)$`, "s");

test.each<[string, Partial<Config>, (stack: Stack) => void]>([
  ["ETCD_QUORUM_AT_RISK", { tls: true }, (stack) => stack.harm("stalled", 1, 2)],
  ["ETCD_DATA_LOST", { tls: true }, (stack) => stack.harm("lost", 1)],
  ["ETCD_MEMBER_NOT_READY", { tls: true }, (stack) => stack.harm("damaged", 1)],
  ["ETCD_NO_ANSWER", { replicas: 5 }, (stack) => stack.harm("stalled", 1, 2)],
  ["ETCD_RESTORE_FAILED", { restore: "missing.db" }, () => {}],
])("an update fails with %s", async (code, change, harm) => {
  const stack = await Stack.running();
  harm(stack);
  expect(await stack.scenario.once(specOf({ ...stack.config, ...change })).catch(printed)).toMatch(coded(code));
});

test("an issuer that does not exist is a missing prerequisite", async () => {
  const spec = tlsSpec(3, { tls: { issuerRef: { name: "none" } } });
  expect(await new Scenario(spec).once(spec).catch(printed)).toMatch(coded("ETCD_PREREQUISITE_MISSING"));
});

test("the simulation reports a failure without a code of its own", async () => {
  const scenario = new Scenario(tlsSpec());
  jest.spyOn(scenario.faults, "run").mockRejectedValue(new Error("surprise"));
  await expect(scenario.once(tlsSpec())).rejects.toThrow("surprise");
  expect(() => scenario.verify()).toThrow("no code of its own");
});

const wrong = problem("replicas", 0, "is too low", "Raise it");
const unknownKey = new HostError("HostKey", "etcd-0", "unknown key");
const amended = new Refusal([{ ...wrong, code: "ETCD_NO_ANSWER" }]);
amended.message += "\nthe clock is wrong";

test.each<[string, Error, RegExp]>([
  ["a failed call", new Failure("forbidden", "no"), /^ETCD_KUBE_FORBIDDEN: no \(see \S+\)$/],
  [
    "an SSH error",
    jointFailure([{ status: "rejected", reason: unknownKey }], ["no"]),
    coded("ETCD_HOST_SSH_REFUSED", "hosts-recovery"),
  ],
  ["a refusal with a later hint", amended, /^ETCD_NO_ANSWER: .*#etcd_no_answer\)\nthe clock is wrong$/],
  [
    "a denial by etcd",
    new EtcdError({
      member: "etcd-0",
      call: "status",
      code: "",
      detail: "etcdserver: permission denied",
      deadlineMs: 1,
    }),
    coded("ETCD_AUTH_FAILED"),
  ],
  ["a config error", new ConfigError([wrong]), /^etcd:replicas = 0: is too low. Raise it$/],
  ["a bug", new TypeError("oops"), coded("ETCD_UNEXPECTED")],
])("every call of a provider prints %s alike", async (_, error, text) => {
  const fail = (): Promise<never> => Promise.reject(error);
  const failing = provider(() => undefined, {
    id: () => "",
    diff: () => true,
    check: fail,
    apply: fail,
    read: fail,
    delete: fail,
  });
  const { failures } = await failing.check({}, {});
  expect(failures.map(({ reason }) => reason).join("\n")).toMatch(text);
  await expect(failing.create({})).rejects.toThrow(text);
  await expect(failing.update("", {}, {})).rejects.toThrow(text);
  await expect(failing.read("", {})).rejects.toThrow(text);
  await expect(failing.delete("", {})).rejects.toThrow(text);
});
