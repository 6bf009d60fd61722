import type { Duplex } from "node:stream";
import { CLIENT_PORT, type EtcdSpec, type HostsSpec, METRICS_PORT } from "../../../../config";
import {
  CLIENT_STAGE,
  FOREIGN_TEMPLATE,
  leafFiles,
  leafFolder,
  makeFolder,
  NO_OWNER,
  OWNER,
  PEER_STAGE,
  PUT,
  quote,
  shellScript,
  TEMPLATE_HASH,
  TLS_SETTINGS,
  TRUST_REVISION,
  trustRevision,
} from "../../../../manifests";
import type { LivePod, LiveWorkload, SecretMaterial } from "../../../ports";
import { handshake, tryGet } from "../../etcd";
import { SECTION, sectionsOf } from "../scripts";
import type { Ssh } from "../ssh";
import { nameIn } from "../verified-name";
import { clientPlace, httpPlace, type RunningEtcd } from "./running";
import { caFiles, leafOfRunning, stageOfRunning, tlsOfRunning } from "./tls";

const TIMEOUT_MS = 5000;

/** Each has a folder of this name. */
const ALIASES = ["server", "peer", "client"] as const;

/** A member that somebody else has set up, until its takeover. Its certificates are where its flags say. */
export class ForeignMember {
  #files: Promise<Record<string, string>> | undefined;

  constructor(
    private readonly ssh: Ssh,
    readonly etcd: RunningEtcd,
    /** The address that the member will listen on. */
    private readonly address: string,
  ) {}

  /** The member in the form of a pod. Its uid changes when the process does. */
  async pod(name: string, ordinal: number): Promise<LivePod> {
    return {
      name,
      uid: `process-${this.etcd.pid}`,
      ordinal,
      revision: FOREIGN_TEMPLATE,
      ready: await this.#isHealthy(),
      terminating: false,
      annotations: await this.#annotations(),
      ...nameIn((await this.leaf("server"))?.certificate, name),
    };
  }

  /** The annotations of the workload and of its template, as if this program had set the member up. */
  async template(spec: Pick<EtcdSpec, "tls">): Promise<Pick<LiveWorkload, "annotations" | "templateAnnotations">> {
    const tls = this.#hasTls() && { [TLS_SETTINGS]: JSON.stringify(tlsOfRunning(this.etcd, spec)) };
    return { annotations: { [OWNER]: NO_OWNER, ...tls }, templateAnnotations: await this.#annotations() };
  }

  async #annotations(): Promise<Record<string, string>> {
    const { peer, client } = stageOfRunning(this.etcd, this.address);
    const cas = this.#hasTls() ? await this.cas() : "";
    return {
      [PEER_STAGE]: peer,
      [CLIENT_STAGE]: client,
      ...(cas !== "" && { [TRUST_REVISION]: trustRevision(cas) }),
      [TEMPLATE_HASH]: FOREIGN_TEMPLATE,
    };
  }

  #hasTls(): boolean {
    const { peer, client } = stageOfRunning(this.etcd, this.address);
    return peer === "tls" || client === "tls";
  }

  /** The CA certificates that the member accepts, PEM; empty if it has none. */
  async cas(): Promise<string> {
    const files = await this.#read();
    const pem = caFiles(this.etcd)
      .map((path) => files[path] ?? "")
      .join("\n");
    return pem.includes("BEGIN CERTIFICATE") ? pem : "";
  }

  /** The certificate that will be in a folder, from the files that the member reads now. */
  async leaf(folder: string): Promise<SecretMaterial | undefined> {
    const alias = ALIASES.find((each) => each === folder);
    const paths = alias && this.#hasTls() ? leafOfRunning(this.etcd, alias) : undefined;
    if (!paths) return undefined;
    const { [paths.certificate]: certificate, [paths.key]: key } = await this.#read();
    return certificate && key ? { certificate, key } : undefined;
  }

  /** Copies the certificates to where the new service file expects them, until they are replaced there. */
  async copyLeaves(hosts: HostsSpec): Promise<void> {
    if (!this.#hasTls()) return;
    const lines = ALIASES.flatMap((alias) => {
      const leaf = leafOfRunning(this.etcd, alias);
      if (!leaf) return [];
      const copies = leafFiles(hosts, alias, leaf).map(
        ({ path, mode, owner, content: source }) => `put ${quote(path)} ${mode} ${quote(owner)} <${quote(source)}`,
      );
      return [...makeFolder(leafFolder(hosts, alias)), ...copies];
    });
    await this.ssh.run(shellScript([...PUT, ...lines]));
  }

  /** Opens a connection to a port. The port for HTTP answers what the metrics port of this program's members does. */
  async open(port: number): Promise<Duplex> {
    const { address } = clientPlace(this.etcd, this.address);
    if (port !== METRICS_PORT) return this.ssh.forward(port === CLIENT_PORT ? address : this.address, port);
    const http = httpPlace(this.etcd, this.address);
    const connection = await this.ssh.forward(http.address, http.port);
    if (http.scheme === "http") return connection;
    const credentials = { caBundle: await this.cas(), ...(await this.leaf("client")) };
    const result = await handshake(connection, "localhost", credentials, AbortSignal.timeout(TIMEOUT_MS));
    if (result.kind !== "done") throw new Error(result.why);
    return result.socket;
  }

  /** Releases before 3.5.11 have no /readyz. */
  async #isHealthy(): Promise<boolean> {
    const connection = await this.open(METRICS_PORT).catch(() => undefined);
    const answer = connection && (await tryGet(connection, this.address, "/health", TIMEOUT_MS));
    return answer?.status === 200;
  }

  /** The files that its flags name, by path. They are read once: every call looks the member up again. */
  #read(): Promise<Record<string, string>> {
    this.#files ??= this.#readFiles();
    return this.#files;
  }

  async #readFiles(): Promise<Record<string, string>> {
    const leaves = ALIASES.flatMap((alias) => Object.values(leafOfRunning(this.etcd, alias) ?? {}));
    const paths = [...new Set([...caFiles(this.etcd), ...leaves])];
    if (paths.length === 0) return {};
    const commands = paths.flatMap((path) => [`echo ${quote(SECTION + path)}`, `cat ${quote(path)} || true`, "echo"]);
    const sections = sectionsOf(await this.ssh.run(shellScript(commands)));
    // The next section begins on a new line, whatever a file ends with.
    return Object.fromEntries(Object.entries(sections).map(([path, text]) => [path, text.slice(0, -1)]));
  }
}
