import { provider, UNKNOWN } from "../../../components/providers/base";
import { hostRollout } from "../../../components/providers/hosts";
import { kubernetesProviders } from "../../../components/providers/kubernetes";
import { fromWire, toWire } from "../../../components/state/wire";
import { Refusal } from "../../../engine/cluster";
import type { Ports } from "../../../engine/ports";
import { frozen } from "./frozen";

type Providers = ReturnType<typeof kubernetesProviders>;
type Kind = keyof Providers;
// biome-ignore lint/suspicious/noExplicitAny: each resource has fields of its own
type Fields = Record<string, any>;

/** A dynamic resource as Pulumi's state has it. */
interface Recorded {
  kind: Kind;
  id: string;
  inputs: object;
  outputs: object;
}

/** What Pulumi remembers of dynamic resources. A step that fails, or is killed, leaves it as it was. */
export class DynamicState {
  readonly resources = new Map<string, Recorded>();
  /** Instances that were replaced, and are not deleted yet. */
  readonly replaced = new Set<Recorded>();

  record(key: string, { kind, id, inputs, outputs }: Recorded): void {
    this.resources.set(key, { kind, id, inputs: withSharedSpec(inputs), outputs: withSharedSpec(outputs) });
  }

  /** The outputs of a resource; undefined if there is none. */
  outputs(kind: Kind, name = ""): Fields | undefined {
    const recorded = this.resources.get(`${kind} ${name}`);
    return recorded && fromWire(recorded.outputs);
  }
}

/** One preview or one update of the dynamic resources, with the calls that Pulumi makes to their providers. */
export class Deployment {
  /** What the providers tell the user. */
  readonly lines: string[] = [];
  /** Those of the lines that are warnings. */
  readonly warnings: string[] = [];
  /** The resources that have changes, and their inputs or, after an update, their outputs. */
  readonly changed = new Map<Kind, Fields>();
  private readonly declared = new Set<string>();
  private readonly providers: Providers;

  constructor(
    ports: Ports,
    private readonly state: DynamicState,
    readonly dryRun: boolean,
  ) {
    const tell = (...lines: string[]) => void this.lines.push(...lines);
    const warn = (line: string) => {
      this.warnings.push(line);
      tell(line);
    };
    const step = ports.report.step.bind(ports.report);
    const report = { step, plan: (lines: string[]) => tell(...lines), inform: tell, warn, progress: () => {} };
    const connect = () => ({ ...ports, report });
    this.providers = "hosts" in ports ? { hosts: provider(connect, hostRollout) } : kubernetesProviders(connect);
  }

  /** Declares a resource. Returns its outputs; a preview does not know those of a resource that has changes. */
  async declare(kind: Kind, props: Fields, name = ""): Promise<Fields> {
    const key = `${kind} ${name}`;
    this.declared.add(key);
    const old = this.state.resources.get(key);
    const inputs = await this.check(kind, old, { ...props, resourceUrn: key, dryRun: this.dryRun });
    const { changes, replaces } = old
      ? await this.providers[kind].diff(old.id, old.outputs, inputs)
      : { changes: true, replaces: [] };
    if (old && !changes) {
      if (!this.dryRun) this.state.record(key, { ...old, inputs });
      return fromWire(old.outputs);
    }
    const replaced = old && replaces && replaces.length > 0;
    const outputs = this.dryRun ? beyondKnown(fromWire(inputs)) : await this.apply(key, kind, inputs, old, replaced);
    this.changed.set(kind, outputs);
    return outputs;
  }

  private async check(kind: Kind, old: Recorded | undefined, props: Fields): Promise<object> {
    const given = Object.entries(props).filter(([, value]) => value !== undefined);
    const news = withSharedSpec(toWire(Object.fromEntries(given)));
    const { inputs, failures } = await this.providers[kind].check(old?.inputs ?? {}, news);
    if (failures.length > 0) throw this.failed(failures.map(({ reason }) => reason).join("\n"));
    return withSharedSpec(inputs);
  }

  /**
   * Pulumi gets only the text of a refusal, which begins with a path of the config. After the preview, a check that fails
   * is no refusal any more, but an update that stops half-way.
   */
  private failed(printed: string): Error {
    const message = printed.replace(/^ETCD_\w+: | \(see \S+#etcd_\w+\)$/gm, "");
    return this.dryRun && message.startsWith("etcd:")
      ? Object.assign(new Refusal([]), { message, printed })
      : Object.assign(new Error(message), { printed });
  }

  private async apply(key: string, kind: Kind, inputs: object, old: Recorded | undefined, replaced = false) {
    const provider = this.providers[kind];
    const { id, outs } =
      old && !replaced
        ? { id: old.id, ...(await provider.update(old.id, old.outputs, inputs).catch(unwrap)) }
        : await provider.create(inputs).catch(unwrap);
    if (old && replaced) this.state.replaced.add(old);
    this.state.record(key, { kind, id, inputs, outputs: outs });
    return fromWire(outs);
  }

  /** `pulumi refresh`: the state gets what the providers read. */
  async refresh(): Promise<void> {
    for (const [key, old] of [...this.state.resources]) {
      const { id, props } = await this.providers[old.kind].read(old.id, old.outputs).catch(unwrap);
      const isChanged = !id || (await this.providers[old.kind].diff(id, props, old.inputs)).changes;
      if (isChanged) this.changed.set(old.kind, fromWire(props));
      if (id) this.state.record(key, { ...old, id, outputs: props });
      else this.state.resources.delete(key);
    }
  }

  /** The end of an update: deletes what was replaced, and what the program no longer declares, the newest first. */
  async deleteOthers(): Promise<void> {
    const { resources, replaced } = this.state;
    for (const old of replaced) {
      await this.providers[old.kind].delete(old.id, old.outputs).catch(unwrap);
      replaced.delete(old);
    }
    for (const [key, { kind, id, outputs }] of [...resources].reverse()) {
      if (this.declared.has(key)) continue;
      await this.providers[kind].delete(id, outputs).catch(unwrap);
      resources.delete(key);
    }
  }
}

/** Throws the engine's own error, whose class the scenarios need. */
function unwrap({ cause, message }: Error): never {
  throw Object.assign(cause as Error, { printed: message });
}

/** The inputs of a resource that has changes. Its other outputs are not known in a preview. */
function beyondKnown(inputs: Fields): Fields {
  return new Proxy(inputs, { get: (known, field: string) => (field in known ? known[field] : UNKNOWN) });
}

const specs = new Map<string, unknown>();

/** Equal specs become one frozen object, so that `memoized` need not compare their content. */
function withSharedSpec(fields: Fields): Fields {
  const { __spec: spec } = fields;
  if (!spec) return fields;
  const text = JSON.stringify(spec);
  if (!specs.has(text)) specs.set(text, frozen(JSON.parse(text)));
  return { ...fields, __spec: specs.get(text) };
}
