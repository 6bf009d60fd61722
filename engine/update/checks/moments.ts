import type { EtcdSpec } from "../../../config";
import type { Part, Planning } from "../../action";
import type { LeafTerm } from "../../checks";
import type { Cluster } from "../../cluster";
import type { HostsWork } from "../../hosts";
import type { Ports } from "../../ports";
import type { ComingStop } from "../../scheduling";
import type { Trust } from "../../x509";

/**
 * The moments at which checks run, in their order, with what a check gets and returns there. A check changes nothing.
 * It refuses the update by calling `refuse`. Every update follows a preview of its own, so all moments but the last two
 * come before any change of their half.
 */
export interface Moments<P extends Ports = Ports> {
  /** On Kubernetes, also in a first preview that knows only the name, the namespace and the kind of workload. */
  "name known": (start: Start<P>) => Found<Notice[]>;
  /** Before the driver writes any object, such as a Service. */
  "before any write": (start: Start<P>) => Found<Notice[]>;
  "hosts read": (planning: Planning<P>, work: HostsWork) => Found<Part>;
  /** Before the cluster is read, which fails without the permissions. */
  "before first half": (subject: Subject<P>) => Found<Notice[]>;
  /** Only with TLS on Kubernetes is the first half planned by itself. The cluster may be new. */
  "first half begins": PlanCheck<P>;
  /** In either half. `finalCas`: the CAs at the end of the update, if a preview can know them. */
  "CAs known": PlanCheck<P, Trust | undefined>;
  /** Not in a repair, which must not wait. */
  "before trusting CAs": PlanCheck<P, Trust | undefined>;
  "first half planned": PlanCheck<P>;
  /** Like `before first half`. */
  "before second half": PlanCheck<P>;
  /** Only for a cluster that has members. */
  "second half begins": PlanCheck<P>;
  /** The plan has just got its first step that adds or removes a member. */
  "membership changes": PlanCheck<P>;
  /** The plan has all repairs, and the restarts for the new config come next. */
  "before restarts": PlanCheck<P, Trust | undefined>;
  "second half planned": PlanCheck<P>;
  /** On Kubernetes, instead of `second half begins` and what follows it. */
  "new cluster planned": PlanCheck<P>;
  /** The end of every plan for hosts, also of one that has ended early. */
  "hosts planned": (planning: Planning<P>, work: HostsWork) => Found<Part>;
  /** Instead of the moments of both halves, for an account that cannot query members or read Secrets. */
  "read-only preview": PlanCheck<P>;
  /** After the plan of every preview, and before an update that has nothing to do. */
  status: (status: Status<P>) => Found<Notice[]>;
  /** Right before each member stops for a restart. The update waits for as long as a check returns a reason. */
  "before a stop": (stop: ComingStop<P>) => Found<string>;
  /** The end of an update. Only outages count. */
  end: (status: Status<P>) => Found<Notice[]>;
}

export type Moment = keyof Moments;

/** The moments whose checks get the plan so far. */
export type PlanMoment = { [M in Moment]: Parameters<Moments[M]>[0] extends Planning ? M : never }[Moment];

/** A running cluster, before any step is planned. */
export const BEFORE_PLAN = ["first half begins", "second half begins"] as const;

/** Every finished plan, of a new or a running cluster. */
export const AFTER_PLAN = [
  "first half planned",
  "second half planned",
  "new cluster planned",
  "hosts planned",
] as const;

type Found<T> = Promise<T | undefined> | Promise<void>;

type PlanCheck<P extends Ports, In = void> = (planning: Planning<P>, input: In) => Found<Part>;

export interface Subject<P extends Ports = Ports> {
  /** The cluster, with the requested spec. */
  cluster: Cluster<P>;
  /** The spec of the last update; absent if the cluster is new, or the driver does not know it yet. */
  previous?: EtcdSpec | undefined;
}

/** The settings of the Services and the NetworkPolicy that decide who reaches the members. */
export type Reach = Pick<EtcdSpec, "service" | "networkPolicy">;

export interface Start<P extends Ports = Ports> extends Subject<P> {
  /** Whether the driver's state lacks the cluster. */
  isNew: boolean;
  /** As it was written last, from a driver that writes objects before it checks the first half. */
  reach?: Reach | undefined;
}

export interface Status<P extends Ports = Ports> extends Subject<P> {
  /** Whether the update changes the cluster or its config. */
  hasWork: boolean;
  isPreview?: boolean;
  /** Whether the account can neither query members nor read Secrets. */
  isReadOnly?: boolean | undefined;
  /** Whether the user's pipeline applies the objects. */
  hasPipeline?: boolean | undefined;
  /** The config that the members run, if there are any. */
  running: EtcdSpec | undefined;
  /** The lifetimes of the certificates that the update leaves as they are. */
  lifetimes: Promise<LeafTerm[]>;
}

/** A finding about the cluster that is not part of a plan. */
export interface Notice {
  /**
   * `drift`: the cluster differs from its unchanged config, so an update is due. `outage`: members or clients will be
   * cut off, and no update prevents it, so a scheduled update must fail.
   */
  level: "note" | "warning" | "drift" | "outage";
  text: string;
  /** Whether the plan has already warned of it. */
  isInPlan?: true;
}

export function noticesOf(level: Notice["level"], texts: (string | undefined)[]): Notice[] {
  return texts.flatMap((text) => (text === undefined ? [] : [{ level, text }]));
}

export function textsOf(notices: Notice[], level: Notice["level"]): string[] {
  return notices.filter((each) => each.level === level).map(({ text }) => text);
}
