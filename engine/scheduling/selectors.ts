export interface Requirement {
  key: string;
  operator: string;
  values?: string[];
}

export interface LabelSelector {
  matchLabels?: Record<string, string>;
  matchExpressions?: Requirement[];
}

export interface NodeSelector {
  nodeSelectorTerms?: { matchExpressions?: Requirement[]; matchFields?: Requirement[] }[];
}

/** An absent selector selects nothing, and an empty one everything. */
export function selects(selector: LabelSelector | undefined, labels: Record<string, string> = {}): boolean {
  if (!selector) return false;
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every((each) => meets(labels[each.key], each))
  );
}

/** An absent selector allows every node. */
export function allowsNode(
  selector: NodeSelector | undefined,
  { name, labels = {} }: { name: string; labels?: Record<string, string> | undefined },
): boolean {
  const fits = selector?.nodeSelectorTerms?.some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.every((each) => meets(labels[each.key], each)) && matchFields.every((each) => meets(name, each)),
  );
  return fits !== false;
}

export function meets(value: string | undefined, { operator, values = [] }: Omit<Requirement, "key">): boolean {
  const isAmong = value !== undefined && values.includes(value);
  const [number, bound] = [Number(value), Number(values[0])];
  const results: Record<string, boolean> = {
    In: isAmong,
    NotIn: !isAmong,
    Exists: value !== undefined,
    DoesNotExist: value === undefined,
    Gt: number > bound,
    Lt: number < bound,
  };
  return results[operator] ?? false;
}
