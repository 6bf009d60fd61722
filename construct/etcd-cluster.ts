import type { Unwrap } from "@pulumi/pulumi";
import type { Construct } from "constructs";
import type { EtcdClusterArgs } from "../components/arguments/args";
import {
  bugWarning,
  ConfigError,
  type ConfigProblem,
  orFault,
  PemError,
  parseSpec,
  problem,
  readCas,
  withStatelessVersion,
} from "../config";
import { validateKubernetesFields } from "./kubernetes-fields";
import { foreignDataKey, trustOf } from "./objects";
import { type Settled, SettledCluster } from "./settled-cluster";

/** The keys of the stack config, and what the options of `pulumi-etcd-synth` say. */
export interface EtcdClusterProps extends Unwrap<Omit<EtcdClusterArgs, "protect" | "adopt">> {
  /** The CA certificates that members and clients trust, PEM. With `tls.issuer` they are needed only to change the CA. */
  ca?: string | undefined;
  /**
   * Lets members without data form a cluster. Remove it when all members run: it would also let members that have lost their
   * data begin empty. Default: false.
   */
  new?: boolean | undefined;
  /** Whether affinities, sidecars and other Kubernetes objects are checked against the schema of Kubernetes. Default: true. */
  validate?: boolean | undefined;
}

/**
 * An etcd cluster for a cdk8s app. It has the objects that `pulumi up` would leave, but nobody restarts its members or checks
 * them: see docs/gitops.md before you change a cluster that runs.
 */
export class EtcdCluster extends SettledCluster {
  /** Accepted settings that have a risk, and the known bugs of the etcd release. */
  readonly warnings: ConfigProblem[];

  /** @throws ConfigError with every invalid key. */
  constructor(scope: Construct, id: string, { ca, new: isNew = false, validate, ...config }: EtcdClusterProps = {}) {
    const { spec, warnings } = parseSpec(withStatelessVersion(config));
    if (validate !== false) validateKubernetesFields(spec);
    super(scope, id, settled(spec, ca, isNew));
    const bugs = bugWarning(spec);
    this.warnings = bugs ? [...warnings, bugs] : warnings;
  }
}

function settled(spec: Settled["spec"], ca: string | undefined, isNew: boolean): Settled {
  // From JavaScript, the text "false" would leave the bootstrap open.
  if (typeof isNew !== "boolean")
    throw new ConfigError([problem("new", isNew, "must be true or false", "Write it without quotes")]);
  const key = isNew ? foreignDataKey(spec) : undefined;
  if (key) {
    const rule = `cannot be combined with etcd:${key}: only \`pulumi up\` brings the data to the new members`;
    throw new ConfigError([problem("new", true, rule, "Leave that key out to begin without data")]);
  }
  const pem = ca === undefined ? undefined : orFault(() => readCas(ca));
  if (pem instanceof PemError)
    throw new ConfigError([problem("ca", undefined, "must contain CA certificates", `It ${pem.message}`)]);
  return { spec, trusted: trustOf(spec, pem), isNew };
}
