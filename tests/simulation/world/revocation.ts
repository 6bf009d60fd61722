import { X509Certificate } from "node:crypto";
import { fromBER } from "asn1js";
import { acceptsClient } from "./leaves";
import type { EtcdProcess } from "./raft";
import type { World } from "./world";

const LISTS = new Map<string, bigint[] | undefined>();
const SERIALS = new Map<string, bigint[]>();

/** The serial numbers in a list; undefined if it is none. The fifth field of its content has the entries. */
function listed(crl: string): bigint[] | undefined {
  if (!LISTS.has(crl)) {
    const fields = fromBER(Buffer.from(crl, "base64")).result.valueBlock.value?.[0]?.valueBlock.value;
    const entries = fields && (fields[4]?.valueBlock.value ?? []);
    LISTS.set(
      crl,
      entries?.map((entry) => entry.valueBlock.value[0].toBigInt()),
    );
  }
  return LISTS.get(crl);
}

function serialsIn(chain: string): bigint[] {
  const pems = () => chain.match(/-----BEGIN[^-]*-----[^-]*-----END[^-]*-----/g) ?? [];
  if (!SERIALS.has(chain))
    SERIALS.set(
      chain,
      pems().map((pem) => BigInt(`0x${new X509Certificate(pem).serialNumber}`)),
    );
  return SERIALS.get(chain)!;
}

/** As etcd does it at every handshake: by the serial number of any certificate sent. Without a list, it refuses all. */
export function isRevoked(process: EtcdProcess, chain = ""): boolean {
  if (!process.flags?.some((flag) => flag.startsWith("--client-crl-file="))) return false;
  const serials = listed(process.crl?.() ?? "");
  return !serials || serialsIn(chain).some((serial) => serials.includes(serial));
}

/** Somebody with a copy of a key, who opens a watch on every member that lets them. A watch lasts as long as its member. */
export class Thief {
  private readonly watches = new Set<EtcdProcess>();
  private wasShutOut = false;
  /** Whether a member has let them in after all had shut them out. */
  cameBack = false;

  constructor(
    private readonly world: World,
    readonly certificate: string,
  ) {
    const keepTrying = () => {
      this.connect();
      world.timeline.after(100, keepTrying);
    };
    keepTrying();
  }

  private connect(): void {
    for (const process of this.running) {
      if (!acceptsClient(process.trust, this.certificate, this.world.now()) || isRevoked(process, this.certificate))
        continue;
      this.watches.add(process);
      this.cameBack ||= this.wasShutOut;
    }
  }

  private get running(): EtcdProcess[] {
    return this.world.raft.members.flatMap(({ process }) => process ?? []);
  }

  get reads(): boolean {
    this.connect();
    return this.running.some((process) => this.watches.has(process));
  }

  expectShutOut(): void {
    expect({ members: this.running.length > 0, reads: this.reads, cameBack: this.cameBack }).toEqual({
      members: true,
      reads: false,
      cameBack: false,
    });
    this.wasShutOut = true;
  }
}
