import { type CodedProblem, codedProblem } from "../../config";
import { isUnknown } from "../state/wire";

/* What providers do about facts that earlier formats lack, and that `upgrade` cannot fill in. */

interface Stored {
  resourceUrn: string;
  [field: string]: unknown;
}

/**
 * Whether Pulumi is about to delete a resource that an argument comes from, and would delete this component with it. Up
 * to release 0.4.0, the inputs kept the dependencies of all arguments. Pulumi uses those in the state, and calls `diff`
 * before the program can declare new ones. `stored`: the last inputs, with unknown values from the deleted resource.
 */
export function dependsOnArgument({ resourceUrn, place, spec, issuer, stack, owner }: Stored): boolean {
  if (resourceUrn.includes("etcd:Identity::")) return isUnknown(place);
  if (resourceUrn.includes("etcd:IssuerSecret::")) return stack !== undefined && isUnknown(issuer);
  // A failed update may have rewritten only the first resources. If the owner is unknown too, the cause is Identity.
  return /etcd:(Host)?Rollout::/.test(resourceUrn) && isUnknown(spec) && !isUnknown(owner);
}

/** Why the deletion must not go ahead, on Kubernetes. On hosts, the guard for the machines decides. */
export function dependencyProblem(outputs: Stored, stored: Stored): CodedProblem | undefined {
  const { name, hosts } = (outputs.place ?? outputs.issuer ?? outputs.spec ?? {}) as { name?: string; hosts?: object };
  if (hosts || !dependsOnArgument(stored)) return undefined;
  const rule =
    "has an argument from a resource that this update deletes and creates again. The state is that of an earlier release of pulumi-etcd, so Pulumi would delete this component's objects, too";
  const fix =
    "Run pulumi up once without that change, and then make it. See docs/pulumi.md (Outputs of other resources)";
  return codedProblem(null, "name", name, rule, fix);
}

/** Up to release 0.7.0, Membership did not store the owner, so the names of the project and the stack must do. */
export function isOwnerByName(live: string, resourceUrn: string): boolean {
  const [, stack, project] = /^urn:pulumi:(.*?)::(.*?)::/.exec(resourceUrn) ?? [];
  return live.split(" ")[0]!.endsWith(`/${project}/${stack}`);
}

/** A migration without marks is from a release in which no protected resource was deleted before Membership. */
export const UNMARKED_MIGRATION: CodedProblem = codedProblem(
  "ETCD_MIGRATION_BLOCKED",
  "protect",
  true,
  "the migration is protected",
  "To abort it, set this to false",
);

/** The outputs of Identity that select the install script of releases up to 0.7.0. See `installScript`. */
export interface ScriptEdition {
  rollCall?: boolean;
  enablesFirst?: true | undefined;
}

/** A stack keeps its edition, because a change of user data may replace machines. */
export function scriptEdition(olds: ScriptEdition & { ownerId?: string }): ScriptEdition {
  const { ownerId, rollCall = false, enablesFirst } = olds;
  return ownerId === undefined ? { rollCall: true, enablesFirst: true } : { rollCall, enablesFirst };
}
