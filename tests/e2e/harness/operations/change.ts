import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RetryPolicy, Scheme } from "../../writer/config";
import { type Alias, fingerprints, readSerials, readTrust, type Serials } from "../certificates/certificates";
import { type Aftermath, lookAfterwards } from "../evidence/aftermath";
import { type Recorded, recordedBetween, recordsIn } from "../evidence/record";
import type { Known } from "../known-options";
import type { Admission } from "../load/etcd-writer";
import { type CountedStep, type Progress, plannedSteps, shownProgress } from "../program/step-log";
import type { StepPattern } from "../program/step-pattern";
import { messageLines } from "../program/terminal-lines";
import { documentPreview } from "../reports/previews";
import type { Scenario } from "../scenario";
import { LOAD_OPTIONS, type Load, type Observed, reportUpdate, underLoad } from "./under-load";

/** A change of a running cluster, carried out while clients write, and its expected outcome. */
export interface Change extends Pick<Load, "onlyGo" | "keepsStreams"> {
  /** Short name for folders and the report, such as `add`. */
  name: string;
  /** Scheme that clients use before and after. */
  from: Scheme;
  to: Scheme;
  edit: (scenario: Scenario) => Promise<void>;
  /** Runs the update, for a case that observes more. */
  around?: (scenario: Scenario, update: () => Promise<void>) => Promise<void>;
  retry?: Partial<RetryPolicy>;
  /** File below docs/ for the preview, written if UPDATE_DOCS is set. */
  document?: string;
  /** How often every member restarts. Default: twice; once if there is only one member. */
  passes?: number;
  /** Certificates that are reissued; all others must stay as they are. Default: not checked. */
  renewed?: Alias[];
  /** Access that differs from what the scheme `to` implies. */
  admits?: Partial<Record<keyof Omit<Admission, "member">, boolean>>;
  /** Steps that the preview cannot print, because they depend on a CA that is known only when the issuer signs. */
  unforeseen?: RegExp;
  /** Steps that the preview must have, in any order. */
  plans?: StepPattern[];
  /** What it must print besides its steps, such as warnings. */
  says?: (string | RegExp)[];
  /** What `pulumi preview --diff` must print. */
  differs?: string[];
  /** The CA certificates, PEM, that the trust bundle must hold afterwards. */
  trusts?: (scenario: Scenario) => Promise<string>;
  /** Names of certificate Secrets that differ from the default. */
  secretNames?: Partial<Record<Alias, string>>;
  /** Certificates and Secrets besides those of the three aliases, such as `Secret etcd-issuer-ca-1`. */
  furtherObjects?: string[];
}

export const CHANGE_OPTIONS: Known<Change> = {
  name: true,
  from: true,
  to: true,
  edit: true,
  around: true,
  retry: LOAD_OPTIONS.retry,
  document: true,
  passes: true,
  renewed: true,
  admits: { plaintext: true, anonymousTls: true, tls: true },
  unforeseen: true,
  plans: true,
  says: true,
  differs: true,
  trusts: true,
  secretNames: { server: true, peer: true, client: true },
  furtherObjects: true,
  onlyGo: true,
  keepsStreams: true,
};

/** For changes with TLS on before and after. */
export const OVER_TLS = { from: "https", to: "https" } as const;

/** Everything that was observed of a change. */
export interface Evidence extends Observed {
  startedAt: number;
  preview: string;
  /** The lines of its messages, as they were wrapped. */
  messages: string[];
  /** Output of `pulumi preview --diff`; undefined unless the change has `differs`. */
  differences: string | undefined;
  planned: CountedStep[];
  /** The steps that the update printed. */
  progress: Progress[];
  recorded: Recorded;
  /** Serial numbers of the leaves in the certificate Secrets. */
  serials: { before: Serials; after: Serials };
  /** Fingerprints of the CAs under each key of the trust bundle, and the expected ones. */
  trust: { found: string[][]; expected: string[] | undefined };
  aftermath: Aftermath;
}

export async function carryOut(scenario: Scenario, change: Change): Promise<Evidence> {
  const { stack } = scenario;
  // Secrets that this change replaces must not show up anywhere either.
  await scenario.secrets();
  const before = { serials: await readSerials(scenario), records: recordsIn(await stack.exportState()) };
  await change.edit(scenario);
  const previewed = await stack.preview();
  const { stdout: preview, asPrinted = "" } = previewed;
  const planned = plannedSteps(previewed);
  const differences = change.differs && (await stack.preview({ diff: true })).stdout;
  if (change.document && process.env.UPDATE_DOCS) documentPreview(scenario, change.document, asPrinted);

  const observed = await underLoad(scenario, change.name, change, async (folder) => {
    writeFileSync(join(folder, "preview.txt"), preview);
    const startedAt = Date.now();
    let progress: Progress[] = [];
    const update = async (): Promise<void> => {
      const result = await stack.up({ skipPreview: true });
      writeFileSync(join(folder, "up.txt"), result.stdout);
      progress = shownProgress(result);
    };
    await (change.around ? change.around(scenario, update) : update());
    // The clients keep writing: the next preview and idle updates must not disturb them.
    const aftermath = await lookAfterwards(scenario, scenario.options.idleUpdates ? 1 : 0);
    const recorded = recordedBetween(before.records, recordsIn(aftermath.state));
    return { startedAt, recorded, aftermath, progress };
  });
  const evidence = {
    ...observed,
    preview,
    messages: messageLines(asPrinted),
    differences,
    planned,
    serials: { before: before.serials, after: await readSerials(scenario) },
    trust: {
      found: await readTrust(scenario),
      expected: change.trusts && fingerprints(await change.trusts(scenario)),
    },
  };
  reportUpdate(scenario, change.name, evidence);
  return evidence;
}
