import type {
  AccountChange,
  Accounts,
  EtcdPort,
  MemberAddress,
  MemberStorage,
  PodAddress,
  PublicStatus,
} from "../../../engine/ports";
import { SimulatedAccounts } from "./accounts";
import type { Content } from "./data/content";
import type { World } from "./world";

/** The etcd that runs on a copy of the data, beside the members, and changes that copy. */
export class TrialEtcd implements Partial<EtcdPort> {
  private isCompacted = false;

  constructor(
    readonly pod: string,
    private readonly content: Content,
  ) {}

  async servedCertificate(): Promise<string> {
    return "its own certificate";
  }

  async storage(): Promise<MemberStorage> {
    const { revision, size, waste } = this.content;
    return { revision: BigInt(revision), size: size + waste, sizeInUse: size + waste, defragmentations: 0 };
  }

  async publicStatus(): Promise<PublicStatus> {
    const { revision, applied = 0 } = this.content;
    // The log begins with the members.
    return { id: "trial", leads: false, revision, applied: applied || 1, committed: applied || 1 };
  }

  async compact(): Promise<boolean> {
    this.isCompacted = true;
    return true;
  }

  async defragment(): Promise<void> {
    if (this.isCompacted) this.content.waste = 0;
  }

  async alarms(): Promise<string[]> {
    return this.content.alarms;
  }

  async disarm(_: MemberAddress, alarm: string): Promise<void> {
    this.content.alarms = this.content.alarms.filter((each) => each !== alarm);
  }

  async accounts(): Promise<Accounts> {
    return structuredClone(this.content.accounts);
  }

  async changeAccounts(_: MemberAddress, change: AccountChange): Promise<void> {
    const { content } = this;
    const accounts = new SimulatedAccounts();
    accounts.load(content);
    accounts.change(change);
    const on = change.kind === "enable" || (content.accounts.on && change.kind !== "disable");
    content.accounts = { on, ...accounts.known };
    content.passwords = accounts.passwords;
  }
}

/** The port that answers a call: that of the trial if the call goes to its pod. */
export function answering(world: World, port: object, [address]: unknown[]): object {
  const { trial, readers } = world.jobs;
  const { pod } = (address ?? {}) as Partial<PodAddress>;
  return trial && pod === trial.pod ? trial : (readers.get(pod!) ?? port);
}
