import type { Duplex } from "node:stream";
import { CLIENT_PORT, type EtcdSpec, type HostSpec, type HostsSpec, METRICS_PORT, PEER_PORT } from "../../../../config";
import {
  CLIENT_STAGE,
  dialledAddress,
  FOREIGN_TEMPLATE,
  layoutOf,
  leafFiles,
  leafFolder,
  makeFolder,
  NO_OWNER,
  OWNER,
  PEER_STAGE,
  PUT,
  putFile,
  quote,
  shellScript,
  TEMPLATE_HASH,
  TLS_SETTINGS,
  TRUST_REVISION,
  trustRevision,
} from "../../../../manifests";
import {
  adoptedDropIn,
  caFiles,
  clientAuthOf,
  clientPlace,
  httpPlace,
  type LeafPaths,
  leafOfRunning,
  peerPlace,
  stageOfRunning,
  tlsOfRunning,
  withConfigFile,
} from "../../../adoption";
import type { InstalledEtcd, LivePod, LiveWorkload, RunningEtcd, SecretMaterial } from "../../../ports";
import { chainFault, endOf, firstEnding, inOneLine, purposesOf } from "../../../x509";
import { handshake, tryGet } from "../../etcd";
import { linesOf } from "../host-state";
import { ANY_FOREIGN, otherData, SECTION, sectionsOf } from "../scripts";
import type { Ssh } from "../ssh";
import { nameIn } from "../verified-name";
import { listingOf } from "./previous-certificates";
import { readRunning, runningScript, section } from "./running";

const TIMEOUT_MS = 5000;

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

const SHOWN = ["server", "peer"] as const;

/** Each alias has a directory of the same name. */
const ALIASES = [...SHOWN, "client"] as const;

/** The start of a process is known only to the second. */
const CLOCK_STEP_MS = 2000;

/** Undefined if the service is not running etcd, or is running one that this program started. */
export async function findForeignMember(
  ssh: Ssh,
  hosts: HostsSpec,
  place: HostSpec,
  asksProgram: boolean,
): Promise<ForeignMember | undefined> {
  const etcd = readRunning(await ssh.run(runningScript(hosts.service, asksProgram)));
  const file = etcd?.flags["config-file"];
  if (!etcd || file === undefined) return etcd && new ForeignMember(ssh, etcd, hosts, place);
  const lines = [...section("changed", `stat -L -c %Y ${quote(file)}`), ...section("text", `cat ${quote(file)}`)];
  const { changed, text = "" } = sectionsOf(await ssh.run(shellScript(lines)));
  const hasNewerConfig = Number(changed) * 1000 > etcd.startedAt + CLOCK_STEP_MS;
  return new ForeignMember(ssh, { ...withConfigFile(etcd, text), hasNewerConfig }, hosts, place);
}

/** A member that somebody else set up, before it is adopted. Its flags give the location of its certificates. */
export class ForeignMember {
  #files: Promise<Record<string, string>> | undefined;
  /** The address at which the member will serve clients. */
  private readonly address: string;

  constructor(
    private readonly ssh: Ssh,
    readonly etcd: RunningEtcd,
    private readonly hosts: HostsSpec,
    private readonly place: HostSpec,
  ) {
    this.address = dialledAddress(place, CLIENT_PORT);
  }

  /** The member in the form of a pod. Its uid changes when the process does. */
  async pod(name: string, ordinal: number): Promise<LivePod> {
    const trouble = await this.#expiry();
    return {
      name,
      // Without a quorum, systemd keeps restarting the process.
      uid: trouble ? ANY_FOREIGN : `process-${this.etcd.pid}`,
      ordinal,
      revision: FOREIGN_TEMPLATE,
      ready: !trouble && (await this.#isHealthy()),
      ...(trouble && { stranded: "expired", trouble }),
      terminating: false,
      annotations: await this.#annotations(),
      clientCas: await this.#clientCas(),
      ...nameIn((await this.leaf("server"))?.certificate, name),
    };
  }

  /** Describes which of the member's certificates, or of their CAs, has expired. */
  async #expiry(): Promise<string | undefined> {
    const { now } = this.etcd;
    const [cas, ...leaves] = await Promise.all([this.cas(), this.leaf("server"), this.leaf("peer")]);
    const ended = leaves
      .flatMap((leaf) => (leaf ? [firstEnding(leaf.certificate, cas, now)] : []))
      .find((certificate) => endOf(certificate) < now);
    return (
      ended &&
      `${ended.ca ? "the CA" : "its certificate"} ${inOneLine(ended.subject ?? "")} expired on ${ended.validTo}`
    );
  }

  /** The member with all that an adoption compares. It has no private key. */
  async describe(): Promise<InstalledEtcd> {
    const { etcd, hosts } = this;
    const dataDir = etcd.flags["data-dir"]!;
    const paths = [...new Set([hosts.binary, hosts.dataDir, etcd.program, dataDir])];
    const script = shellScript([
      ...paths.flatMap((path) => section(path, `readlink -e ${quote(path)}`)),
      ...section("owner", `stat -L -c %U ${quote(dataDir)}`),
      ...section("others", otherData({ dataDir })),
    ]);
    const [output, files, refusesUpdates] = await Promise.all([
      this.ssh.run(script),
      this.#read(),
      this.#refusesUpdates(),
    ]);
    const { owner = "", others = "", ...real } = sectionsOf(output);
    const certificates = Object.entries(files).map(([path, text]) => [path, text.match(CERTIFICATE)?.join("\n") ?? ""]);
    return {
      ...etcd,
      certificates: Object.fromEntries(certificates),
      realPaths: Object.fromEntries(
        Object.entries(real).flatMap(([path, text]) => (text ? [[path, text.trim()]] : [])),
      ),
      dataOwner: owner.trim(),
      otherData: linesOf(others),
      refusesUpdates,
    };
  }

  /** The drop-in with the settings that the member keeps from its unit; undefined if there are none. */
  get dropIn(): string | undefined {
    return adoptedDropIn(this.etcd, this.hosts.user);
  }

  /**
   * A command that prints the paths of the member's certificates and of others in the same directories. Undefined
   * without TLS.
   */
  certificateListing(): string | undefined {
    const own = SHOWN.flatMap((alias) => leafOfRunning(this.etcd, alias)?.certificate ?? []);
    return this.#hasTls() ? listingOf(own) : undefined;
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
    return peer !== "plain" || client !== "plain";
  }

  /** The CA certificates that the member accepts, PEM; empty if it has none. */
  async cas(): Promise<string> {
    const files = await this.#read();
    const pem = caFiles(this.etcd)
      .map((path) => files[path] ?? "")
      .join("\n");
    return pem.includes("BEGIN CERTIFICATE") ? pem : "";
  }

  async #clientCas(): Promise<string> {
    const text = (await this.#read())[this.etcd.flags["trusted-ca-file"] ?? ""] ?? "";
    return text.match(CERTIFICATE)?.join("\n") ?? "";
  }

  /** The certificate that will go into a directory, taken from the files that the member currently reads. */
  async leaf(folder: string): Promise<SecretMaterial | undefined> {
    const alias = ALIASES.find((each) => each === folder);
    const paths = alias && this.#hasTls() ? await this.#pathsOf(alias) : undefined;
    if (!paths) return undefined;
    const { [paths.certificate]: certificate, [paths.key]: key } = await this.#read();
    return certificate && key ? { certificate, key } : undefined;
  }

  async #pathsOf(alias: (typeof ALIASES)[number]): Promise<LeafPaths | undefined> {
    return alias === "client"
      ? ((await this.#admittedLeaf()) ?? leafOfRunning(this.etcd, "peer"))
      : leafOfRunning(this.etcd, alias);
  }

  /**
   * One of the member's own certificates that its client port accepts. The server certificate may not be valid for
   * client auth, and the peer certificate may have a different CA.
   */
  async #admittedLeaf(): Promise<LeafPaths | undefined> {
    const files = await this.#read();
    const cas = files[this.etcd.flags["trusted-ca-file"] ?? ""] ?? "";
    const terms = { now: this.etcd.now, purposes: purposesOf("client") };
    return (["peer", "server"] as const)
      .map((alias) => leafOfRunning(this.etcd, alias))
      .find((paths) => paths && !chainFault(files[paths.certificate] ?? "", cas, terms));
  }

  /** Whether the client port requires a certificate, but accepts none of the member's own. */
  async #refusesUpdates(): Promise<boolean> {
    const asks = clientAuthOf(this.etcd) !== "none" && stageOfRunning(this.etcd, this.address).client === "tls";
    return asks && !(await this.#expiry()) && !(await this.#admittedLeaf());
  }

  /** Writes what the new unit file needs from the existing installation, whose own files are left unchanged. */
  async prepareAdoption(): Promise<void> {
    const { hosts } = this;
    const { adopted, formerFiles } = layoutOf(hosts);
    const [content, listing] = [this.dropIn, this.certificateListing()];
    const mode = content?.includes("Credential") ? "0600" : "0644";
    const lines = [
      ...(content === undefined ? [] : putFile({ path: adopted, mode, owner: "root:root", content })),
      ...(listing === undefined ? [] : [`${listing} | put ${quote(formerFiles)} 0644 root:root`]),
      // Do not copy expired certificates, because the update writes new ones instead.
      ...(listing === undefined || (await this.#expiry()) ? [] : await this.#copyLeaves(hosts)),
    ];
    if (lines.length > 0) await this.ssh.run(shellScript([...PUT, ...lines]));
  }

  /** The member keeps using its certificates until they are replaced in their new location. */
  async #copyLeaves(hosts: HostsSpec): Promise<string[]> {
    const sources = await Promise.all(ALIASES.map((alias) => this.#pathsOf(alias)));
    return ALIASES.flatMap((alias, index) => {
      const leaf = sources[index];
      if (!leaf) return [];
      const copies = leafFiles(hosts, alias, leaf).map(({ path, mode, owner, content: source }) => {
        // If one file holds both the certificate and the key, do not make the key world-readable.
        const read = path.endsWith(".crt") ? `sed '/BEGIN.*PRIVATE KEY/,/END.*PRIVATE KEY/d'` : "cat";
        return `pem=$(${read} <${quote(source)}); printf '%s\\n' "$pem" | put ${quote(path)} ${mode} ${quote(owner)}`;
      });
      return [...makeFolder(leafFolder(hosts, alias)), ...copies];
    });
  }

  /**
   * Opens a connection to a port. The member's HTTP port stands in for the metrics port that this program's members
   * have.
   */
  async open(port: number): Promise<Duplex> {
    if (port === PEER_PORT) return this.ssh.forward(peerPlace(this.etcd, this.place.listenAddress).address, port);
    if (port !== METRICS_PORT) return this.ssh.forward(clientPlace(this.etcd, this.address).address, port);
    const http = httpPlace(this.etcd, this.address);
    const connection = await this.ssh.forward(http.address, http.port);
    if (http.scheme === "http") return connection;
    const credentials = { caBundle: await this.cas(), ...(await this.leaf("client")) };
    const result = await handshake(connection, "localhost", credentials, AbortSignal.timeout(TIMEOUT_MS));
    if (result.kind !== "done") throw new Error(result.why);
    return result.socket;
  }

  /** Releases before 3.5.11 have no /readyz, which ignores a full database, too. */
  async #isHealthy(): Promise<boolean> {
    const connection = await this.open(METRICS_PORT).catch(() => undefined);
    const answer = connection && (await tryGet(connection, this.address, "/health?exclude=NOSPACE", TIMEOUT_MS));
    return answer?.status === 200;
  }

  /**
   * The files that the member's flags name, by path. Reading them once is safe, because every call looks the member up
   * again.
   */
  #read(): Promise<Record<string, string>> {
    this.#files ??= this.#readFiles();
    return this.#files;
  }

  async #readFiles(): Promise<Record<string, string>> {
    const leaves = SHOWN.flatMap((alias) => Object.values(leafOfRunning(this.etcd, alias) ?? {}));
    const paths = [...new Set([...caFiles(this.etcd), ...leaves])];
    if (paths.length === 0) return {};
    const commands = paths.flatMap((path) => [`echo ${quote(SECTION + path)}`, `cat ${quote(path)} || true`, "echo"]);
    const sections = sectionsOf(await this.ssh.run(shellScript(commands)));
    // The next section begins on a new line, whatever a file ends with.
    return Object.fromEntries(Object.entries(sections).map(([path, text]) => [path, text.slice(0, -1)]));
  }
}
