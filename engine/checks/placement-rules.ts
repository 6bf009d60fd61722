import { type EtcdSpec, keyName, type RuleAndFix } from "../../config";

/** An entry of a PlacementPolicy's `affinity.nodeAffinity`. A pod gets the first domain that existing pods have not filled. */
export interface NodeRule {
  topologyKey: string;
  whenUnsatisfiable?: string;
  domains: Domain[];
}

interface Domain {
  values: string[];
  /** A number, a CEL expression, or empty for any number. */
  replicas?: string;
}

export interface NodeAffinity {
  requiredDuringSchedulingIgnoredDuringExecution?: {
    nodeSelectorTerms?: { matchExpressions?: { key: string; operator: string; values?: string[] }[] }[];
  };
}

/** How an update uses a policy. */
export interface PolicyUse {
  spec: EtcdSpec;
  /** Whether the policy is new to the cluster. */
  isNew: boolean;
  makesPods: boolean;
  restores: boolean;
  /** The node affinity of each member's pod. */
  affinities: (NodeAffinity | undefined)[];
}

export interface PolicyFault extends RuleAndFix {
  /** Whether this update would cause the fault. */
  refuses: boolean;
}

const SPREAD_INSTEAD = "Name a policy without nodeAffinity, such as one with zoneSpreadConstraint";

/** The ways in which KubeDB's controller would harm the members by applying this rule. */
export function ruleFaults(rule: NodeRule, use: PolicyUse): PolicyFault[] {
  const fault =
    tooFewPlaces(rule, use) ?? unreadablePods(rule, use) ?? severalDomains(rule, use) ?? movedPods(rule, use);
  return [fault, strayVolume(rule, use)].filter((each) => each !== undefined);
}

function tooFewPlaces(
  { topologyKey, domains }: NodeRule,
  { spec, isNew, makesPods }: PolicyUse,
): PolicyFault | undefined {
  const places = domains.reduce((sum, domain) => sum + (placesIn(domain) ?? Infinity), 0);
  if (places >= spec.replicas) return undefined;
  return {
    rule: `its rule for ${topologyKey} allows only ${places} of the ${spec.replicas} members, and the others get no pod`,
    fix: 'Give the rule a single domain with replicas: ""',
    refuses: isNew || makesPods,
  };
}

/** To create a pod, the controller reads the node affinity of all other pods, without checking that they have one. */
function unreadablePods(rule: NodeRule, use: PolicyUse): PolicyFault | undefined {
  const isReadable = (affinity: NodeAffinity | undefined): boolean =>
    (isRequired(rule) ? affinity?.requiredDuringSchedulingIgnoredDuringExecution : affinity) !== undefined;
  if (Math.max(use.spec.replicas, use.affinities.length) === 1 || use.affinities.every(isReadable)) return undefined;
  return {
    rule: `it has a rule for ${rule.topologyKey}, but members run without such a node affinity. The PetSet controller then crashes when it has to make a pod`,
    fix: `${SPREAD_INSTEAD}, and choose the nodes with ${keyName("pod.affinity")}`,
    refuses: use.isNew || use.makesPods,
  };
}

/** Members start in parallel, so every domain is still empty when the controller creates their pods. */
function severalDomains(rule: NodeRule, { spec, isNew, makesPods, affinities }: PolicyUse): PolicyFault | undefined {
  const { topologyKey, domains } = rule;
  if (domains.length < 2 || (placesIn(domains[0]!) ?? 0) >= spec.replicas) return undefined;
  const isOverfull = (domain: Domain): boolean =>
    affinities.filter((each) => isConfined(each, topologyKey, domain)).length > (placesIn(domain) ?? Infinity);
  return {
    rule: `its rule for ${topologyKey} has several domains. Members that start together all get the first one, and a restart then sends a member to another, where its volume may not be`,
    fix: SPREAD_INSTEAD,
    refuses: isRequired(rule) && (isNew || (makesPods && domains.some(isOverfull))),
  };
}

function movedPods(rule: NodeRule, { spec, isNew, affinities }: PolicyUse): PolicyFault | undefined {
  const domain = rule.domains[0]!;
  if (!isRequired(rule) || staysAllowed(spec, rule)) return undefined;
  if (affinities.every((each) => isConfined(each, rule.topologyKey, domain))) return undefined;
  return {
    rule: `it requires ${requirementOf(rule)}, which the members were not started with. One whose volume is elsewhere stays Pending at its next restart`,
    fix: `${SPREAD_INSTEAD}, and see docs/zones.md (Move a member)`,
    refuses: isNew,
  };
}

/** The controller adds the rule only to the members' pods, and a new volume is provisioned where its first pod runs. */
function strayVolume(rule: NodeRule, { spec, restores }: PolicyUse): PolicyFault | undefined {
  if (!restores || !isRequired(rule) || staysAllowed(spec, rule)) return undefined;
  return {
    rule: `it requires ${requirementOf(rule)}, but not of the Jobs that restore the data. They could create the first volume where no member may run`,
    fix: `Require the same in ${keyName("pod.nodeSelector")} or ${keyName("pod.affinity.nodeAffinity")}, in this update`,
    refuses: true,
  };
}

/**
 * Whether a member may run wherever `pod` allows. The controller adds its rules to a required affinity as an alternative
 * term.
 */
function staysAllowed({ pod }: EtcdSpec, { topologyKey, domains }: NodeRule): boolean {
  const own = (pod?.affinity?.nodeAffinity as NodeAffinity | undefined)?.requiredDuringSchedulingIgnoredDuringExecution;
  return own !== undefined || (domains[0]?.values ?? []).some((value) => value === pod?.nodeSelector?.[topologyKey]);
}

function isConfined(affinity: NodeAffinity | undefined, topologyKey: string, domain: Domain): boolean {
  const terms = affinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const confines = terms?.every(({ matchExpressions = [] }) =>
    matchExpressions.some(
      ({ key, operator, values = [] }) =>
        key === topologyKey && operator === "In" && values.every((value) => domain.values.includes(value)),
    ),
  );
  return confines === true;
}

/** Undefined for a CEL expression. */
function placesIn({ replicas = "" }: Domain): number | undefined {
  if (replicas === "" || replicas === "-1") return Infinity;
  return /^\d+$/.test(replicas) ? Number(replicas) : undefined;
}

function isRequired({ whenUnsatisfiable = "DoNotSchedule" }: NodeRule): boolean {
  return whenUnsatisfiable === "DoNotSchedule";
}

function requirementOf({ topologyKey, domains }: NodeRule): string {
  return `${topologyKey} in (${domains[0]?.values.join(", ") ?? ""})`;
}
