import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  type Metadata,
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import { EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { type LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";

jest.setTimeout(60_000);

const ROOT = join(__dirname, "../../..");
const URN = "urn:pulumi:dev::shop::etcd:index:Rollout::größe";
const REPORT = `
  const report = new (require("./dist/components/providers/report").EngineReport)(${JSON.stringify(URN)});
  report.plan(["Plan: 2 rolling restarts", "Steps:"]);
  report.progress("waiting");
  report.warn("clients lose access");`;
/** It takes the message before it out of the resource's row. */
const CLEAR = { message: "", severity: LogSeverity.INFO, ephemeral: true };
const RECEIVED = [
  { message: "Plan: 2 rolling restarts\nSteps:", severity: LogSeverity.INFO, ephemeral: false },
  CLEAR,
  { message: "waiting", severity: LogSeverity.INFO, ephemeral: true },
  { message: "clients lose access", severity: LogSeverity.WARNING, ephemeral: false },
  CLEAR,
].map((line) => ({ ...line, urn: URN, streamid: 0 }));

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.forceShutdown();
});

type Answer = (done: sendUnaryData<Empty>, metadata: Metadata) => void;

/** An engine with the SDK's own definition of the service, so that a change of the protocol shows here. */
async function engine(answer: Answer = (done) => done(null, new Empty())) {
  const server = new Server();
  servers.push(server);
  const received: object[] = [];
  server.addService(EngineService, {
    log({ request, metadata }: ServerUnaryCall<LogRequest, Empty>, done: sendUnaryData<Empty>) {
      received.push(request.toObject());
      answer(done, metadata);
    },
  });
  const port = await new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );
  return { address: `127.0.0.1:${port}`, received, stop: () => server.forceShutdown() };
}

/** Runs a script with the arguments of a provider process; resolves to its stderr. */
async function provider(args: string[], script = REPORT, env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { cwd: ROOT, env: { ...process.env, ...env }, timeout: 30_000 };
  return (await promisify(execFile)(process.execPath, ["-e", script, "--", "script", ...args], options)).stderr;
}

const hiding = (pattern: RegExp): string => `
  require("node:module").registerHooks({
    resolve(name, context, next) {
      if (${pattern}.test(name)) throw new Error("Cannot find module " + name);
      return next(name, context);
    },
  });`;

const FLAGS = [
  "",
  "--logtostderr -v=3",
  "-v=9",
  "--tracing tcp://127.0.0.1:1",
  "--logtostderr --tracing 127.0.0.1:1",
].map((flags) => [flags, flags.split(" ").filter(Boolean)] as const);

describe.each(FLAGS)("with the flags [%s]", (_, flags) => {
  test("the engine gets every line, in order", async () => {
    const { address, received } = await engine();
    expect(await provider([...flags, address])).toBe("");
    expect(received).toEqual(RECEIVED);
  });
});

test("with flags, the process ends after its engine", async () => {
  const { address, stop } = await engine();
  stop();
  const script = `
    require("./dist/components/providers/engine-connection").endWithEngine(() => {
      console.error("ended");
      process.exit();
    });
    setTimeout(() => {}, 10_000);`;
  expect(await provider(["--logtostderr", "-v=3", address], script)).toBe("ended\n");
});

test("Pulumi's provider process ends after a killed CLI, although it still has lines for the closed stderr", async () => {
  const { address, stop } = await engine();
  stop();
  const script = `
    require("@pulumi/pulumi/cmd/dynamic-provider");
    require("./dist/components/providers/engine-connection").endWithEngine();
    ${REPORT}
    setInterval(() => report.plan(["the next step"]), 100);`;
  const options = { cwd: ROOT, timeout: 40_000, killSignal: "SIGKILL" } as const;
  const child = spawn(process.execPath, ["-e", script, "--", "script", address], options);
  child.stderr.destroy();
  expect(await once(child, "exit")).toEqual([1, null]);
});

test.each([
  ["without the SDK's stubs", hiding(/^@pulumi\/pulumi\/proto/), {}],
  ["past a proxy of the environment", "", { grpc_proxy: "http://127.0.0.1:1", no_proxy: "", no_grpc_proxy: "" }],
])("the engine gets every line %s", async (_, before, env) => {
  const { address, received } = await engine();
  expect(await provider([address], before + REPORT, env)).toBe("");
  expect(received).toEqual(RECEIVED);
});

describe("an engine that requires the token of its run, as with PULUMI_GRPC_AUTH=require", () => {
  const requiring: Answer = (done, metadata) =>
    metadata.get("authorization").join() === "Bearer of-this-run"
      ? done(null, new Empty())
      : done({ code: status.UNAUTHENTICATED, details: "invalid run token" });

  test("gets every line, and does not count as killed", async () => {
    const { address, received } = await engine(requiring);
    const script = `
      const { mock } = require("node:test");
      const timer = mock.method(globalThis, "setInterval", () => ({ unref() {} }), { times: 1 });
      require("./dist/components/providers/engine-connection").endWithEngine();
      const [look] = timer.mock.calls[0].arguments;
      Promise.all([look(), look(), look()]).then(() => { ${REPORT} });`;
    expect(await provider([address], script, { PULUMI_RPC_TOKEN: "of-this-run" })).toBe("");
    expect(received).toEqual(RECEIVED);
  });

  test("refuses another token, which stderr does not show with the lines", async () => {
    const { address } = await engine(requiring);
    const stderr = await provider([address], REPORT, { PULUMI_RPC_TOKEN: "of-another-run" });
    expect(stderr).toMatch(/UNAUTHENTICATED.*clients lose access/s);
    expect(stderr).not.toContain("of-another-run");
  });
});

describe("stderr, which the CLI shows, has the plan, the warnings and the reason", () => {
  const expectLines = (stderr: string, reason: RegExp): void => {
    const [note, ...lines] = stderr.trimEnd().split("\n");
    expect(note).toMatch(reason);
    expect(lines).toEqual(["größe: Plan: 2 rolling restarts", "größe: Steps:", "größe: warning: clients lose access"]);
  };

  test("if no argument is an address", async () => {
    expectLines(await provider(["--engine=elsewhere"]), /address/);
  });

  test("if nothing listens", async () => {
    const { address, stop } = await engine();
    stop();
    expectLines(await provider([address]), /UNAVAILABLE/);
  });

  test("if the engine does not know the call", async () => {
    const { address } = await engine((done) => done({ code: status.UNIMPLEMENTED, details: "no such method" }));
    expectLines(await provider([address]), /no such method/);
  });

  test("if the engine does not answer, after one wait for all lines", async () => {
    const { address, received } = await engine(() => {});
    expectLines(await provider([address]), /DEADLINE_EXCEEDED/);
    expect(received).toHaveLength(1);
  });

  test("if gRPC cannot be loaded", async () => {
    const { address } = await engine();
    const script = REPORT.replace("report.plan", `${hiding(/^@grpc/)} report.plan`);
    expectLines(await provider([address], script), /Cannot find module/);
  });

  test("if the process ends first", async () => {
    const { address } = await engine(() => {});
    expectLines(await provider([address], `${REPORT} process.exit();`), /ends/);
  });
});

test("after a failure, later lines go to the engine again", async () => {
  let calls = 0;
  const { address, received } = await engine((done) =>
    calls++ === 0 ? done({ code: status.INTERNAL, details: "once" }) : done(null, new Empty()),
  );
  const script = `${REPORT} require("./dist/components/providers/engine-log").logged().then(() => report.plan(["later"]));`;
  expect(await provider([address], script)).not.toContain("later");
  expect(received.at(-2)).toMatchObject({ message: "later" });
});

test("a check ends only when its lines are out, because the CLI then kills the process", async () => {
  const { address } = await engine(() => {});
  const script = `
    const methods = { check: async () => { ${REPORT} return {}; } };
    require("./dist/components/providers/base").provider(() => undefined, methods).check({}, { resourceUrn: "urn" })
      .then(() => process.kill(process.pid, "SIGKILL"));`;
  await expect(provider([address], script)).rejects.toMatchObject({ stderr: expect.stringContaining("lose access") });
});
