import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { membership } from "../../../components/providers";
import { provider } from "../../../components/providers/base";
import { portsFor } from "../../../components/providers/ports";
import { fromWire, toWire } from "../../../components/state/wire";
import { DeadlineError } from "../../../engine/cluster";
import { expected } from "../../../engine/ports";
import { tlsSpec } from "../../simulation/world";
import { TestAuthority } from "../adapters/etcd/tls-material";

jest.setTimeout(30_000);

const authority = new TestAuthority("kubernetes");
const { certificate: cert, key } = authority.issue("127.0.0.1", ["IP:127.0.0.1"]);
const folder = mkdtempSync(join(tmpdir(), "outage-"));
let status = 0;
let skippedMs = 0;
const now = performance.now.bind(performance);
jest.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);

/** The next answer comes after the pause that the last one has asked for. */
function answerWith(next) {
  status = next;
  skippedMs += 601_000;
}

// With such a long Retry-After, the client gives up at once.
const server = createServer({ cert, key }, (_, response) =>
  response.writeHead(status, { "retry-after": "600" }).end("{}"),
);

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cluster = {
    server: `https://127.0.0.1:${server.address().port}`,
    "certificate-authority": authority.caFile,
  };
  const kubeconfig = {
    "current-context": "c",
    contexts: [{ name: "c", context: { cluster: "c", user: "c" } }],
    clusters: [{ name: "c", cluster }],
    users: [{ name: "c", user: { token: "expired" } }],
  };
  process.env.KUBECONFIG = join(folder, "config");
  writeFileSync(process.env.KUBECONFIG, JSON.stringify(kubeconfig));
});

afterAll(() => {
  server.close().closeAllConnections();
  authority.remove();
  rmSync(folder, { recursive: true });
});

const refresh = () => membership.read("data/db", toWire({ resourceUrn: "Membership::db", spec: tlsSpec() }));

const UNANSWERED = [401, 429, 500, 502, 503, 504];

test.each(UNANSWERED)("a refresh that gets status %i fails, so that the outputs stay", async (answer) => {
  answerWith(answer);
  await expect(refresh()).rejects.toThrow(
    new RegExp(
      `^ETCD_KUBE_${answer === 401 ? "LOGIN_FAILED" : "UNREACHABLE"}: Kubernetes API server .* \\(${answer}\\)`,
    ),
  );
});

test("a refresh with an expired token says so", async () => {
  answerWith(401);
  await expect(refresh()).rejects.toThrow(/^ETCD_KUBE_LOGIN_FAILED: Kubernetes API server .* Unauthorized/);
});

test("a failed refresh names the load balancer, and has no stack trace for Pulumi to print", async () => {
  answerWith(503);
  await expect(refresh()).rejects.toMatchObject({ message: expect.stringContaining("load balancer"), stack: "" });
});

test("a missing right is an answer, which the outputs name", async () => {
  answerWith(403);
  expect((await refresh()).props.trust).toEqual([expect.stringMatching(/^not known: .* Forbidden/)]);
});

describe("a check whose read fails", () => {
  /** The server gives one of `answers` to each look. */
  async function check(dryRun: boolean, answers: number[], wrap = (error: Error): Error => error) {
    const look = async ({ kube }) => {
      answerWith(answers.shift());
      const found = await kube.get("v1", "Secret", "data", "ca").then(
        () => "absent",
        (error) => expected(wrap(error), "forbidden").kind,
      );
      return { found };
    };
    const { inputs, failures } = await provider(portsFor, { check: look }).check(
      {},
      toWire({ resourceUrn: "x", dryRun }),
    );
    return failures.length > 0 ? failures[0].reason : fromWire(inputs).found;
  }

  test("fails in a preview", async () => {
    expect(await check(true, [503, 404])).toMatch(/^ETCD_KUBE_UNREACHABLE: Kubernetes API server .* \(503\)/);
  });

  test("looks again in an update", async () => {
    expect(await check(false, [503, 404])).toBe("absent");
  });

  test("fails in an update if the outage lasts", async () => {
    expect(await check(false, [503, 502, 404])).toMatch(/^ETCD_KUBE_UNREACHABLE: Kubernetes API server .* \(502\)/);
  });

  test("is believed if the right is missing", async () => {
    expect(await check(false, [403, 404])).toBe("forbidden");
  });

  test("does not wait for a deadline twice", async () => {
    const answers = [503, 404];
    const giveUp = (cause: Error): Error =>
      new DeadlineError("ETCD_KUBE_UNREACHABLE", "waited 300 s for the issuer", { cause });
    expect(await check(false, answers, giveUp)).toBe(
      "ETCD_KUBE_UNREACHABLE: waited 300 s for the issuer (see docs/recovery.md#etcd_kube_unreachable)",
    );
    expect(answers).toEqual([404]);
  });
});
