import { appendFileSync } from "node:fs";
import { resolve } from "node:path";
import { ConfigError, type ConfigProblem, orFault, PemError, problem, readCas, shapeProblems } from "../config";
import { type LockedRendering, renderLocked, SOURCES_FILE } from "./locked-cluster";

/** The props that are not keys of the stack config. */
interface Props {
  lock?: string | undefined;
  ca?: string | undefined;
  new?: boolean | undefined;
  validate?: boolean | undefined;
}

const LOCK_REQUIRED = problem(
  "lock",
  undefined,
  "is required, because applying changed props at once can stop a running cluster",
  'For a new cluster, write `lock: "etcd.lock.json", new: true`. For a running one, write `lock: "etcd.lock.json"` without `new`, and run `npx pulumi-etcd-update --write-lock`: see docs/gitops.md#move-a-running-cluster-to-a-lock-file',
);

interface RenderedProps extends LockedRendering {
  /** Empty under `pulumi-etcd-update`, which prints the warnings itself. */
  toPrint: ConfigProblem[];
}

/** Renders the construct's props. Its warnings include the notices. */
export function renderProps(props: Props, chartNamespace: string | undefined): RenderedProps {
  const shape = shapeProblems(props);
  if (shape.length > 0) throw new ConfigError(shape);
  const { ca, new: isNew = false, validate = true, lock, ...config } = props;
  // In JavaScript, the string "false" is truthy, and would let members without data form a new cluster.
  if (typeof isNew !== "boolean")
    throw new ConfigError([problem("new", isNew, "must be true or false", "Write it without quotes")]);
  const pem = ca === undefined ? undefined : orFault(() => readCas(ca));
  if (pem instanceof PemError)
    throw new ConfigError([problem("ca", undefined, "must contain CA certificates", `It ${pem.message}`)]);
  if (lock === undefined) throw new ConfigError([LOCK_REQUIRED]);
  if (typeof lock !== "string" || lock === "")
    throw new ConfigError([problem("lock", lock, "must be the path of a file", 'Write `lock: "etcd.lock.json"`')]);
  const source = { lock: resolve(lock), config, ca: pem, chartNamespace, validate };
  const asked = process.env[SOURCES_FILE];
  if (asked) appendFileSync(asked, `${JSON.stringify(source)}\n`);
  // If `pulumi-etcd-update` is only collecting the props, create no lock file and do not tell the user to run it.
  const rendered = renderLocked(source, isNew && !asked);
  if (asked) return { ...rendered, toPrint: [] };
  const warnings = [...rendered.warnings, ...rendered.notices];
  return { ...rendered, warnings, toPrint: warnings };
}
