import { credentials, Metadata } from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { wrap, wrapWarning } from "../../config";
import { plainText, type ReportPort, rollingLabel, type StepReport } from "../../rollout";
import { engineAddress } from "./engine-connection";

let client: EngineClient | undefined;

function engine(): EngineClient | undefined {
  const address = engineAddress();
  if (!client && address) client = new EngineClient(address, credentials.createInsecure());
  return client;
}

/** Sends one line at a time, because the engine prints lines in the order of their arrival. */
let queue: Promise<unknown> = Promise.resolve();

/** The labels of the rolling restarts that this update has begun, by cluster. */
const begun = new Map<string, string[]>();

/** Reports steps to the user, in the resource's row and in the log. Without a Pulumi engine it does nothing. */
export class EngineReport implements ReportPort {
  constructor(private readonly urn: string) {}

  step({ step, detail }: StepReport): void {
    this.log(wrap(this.numbered(detail ? `${step}: ${detail}` : step)));
  }

  restarting(label: string): void {
    begun.set(this.cluster, [...(begun.get(this.cluster) ?? []), label]);
  }

  /** Reports a plan in one message, so that no other lines appear in it. */
  plan(lines: string[]): void {
    if (lines.length > 0) this.log(lines.map((line) => wrap(line)).join("\n"));
  }

  /** For lines that need an action of the user. The CLI repeats warnings at the end. */
  warn(line: string): void {
    this.log(wrapWarning(line), { severity: LogSeverity.WARNING });
  }

  /** Shows a line only in the resource's row, until the next line. It is not wrapped: a row shows only one line. */
  progress(line: string): void {
    this.log(this.numbered(line), { ephemeral: true });
  }

  /** TrustBundle and Rollout of one cluster differ only in their type. */
  private get cluster(): string {
    return this.urn.replace(":TrustBundle::", ":Rollout::");
  }

  /** Without a total, which TrustBundle cannot know: Pulumi checks Rollout only afterwards. */
  private numbered(text: string): string {
    const label = rollingLabel(text);
    const labels = (label && begun.get(this.cluster)) || [];
    return (label && labels.at(-1) === label ? `rolling restart ${labels.length}: ` : "") + plainText(text);
  }

  private log(message: string, { ephemeral = false, severity = LogSeverity.INFO } = {}): void {
    const request = new LogRequest();
    request.setSeverity(severity);
    request.setEphemeral(ephemeral);
    request.setMessage(message);
    request.setUrn(this.urn);
    queue = queue.then(() => send(request));
  }
}

/** Never fails: a lost line must not stop the update. */
function send(request: LogRequest): Promise<void> {
  return new Promise((resolve) => {
    const client = engine();
    if (!client) return resolve();
    client.log(request, new Metadata(), { deadline: Date.now() + 5000 }, () => resolve());
  });
}
