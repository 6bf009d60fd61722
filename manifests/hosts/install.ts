import { type EtcdSpec, type HostsSpec, memberName } from "../../config";
import { openBootstrap } from "../bootstrap";
import { finalStage } from "../stages";
import { memberBundleKey, normalizeTrust, TRUST_BUNDLE_KEY, trustRevision } from "../trust-bundle";
import { foundingFiles, foundingService } from "./founding";
import { type HostSet, renderHostSet } from "./host-set";
import {
  bootstrapFile,
  foldersOf,
  type HostFile,
  layoutOf,
  leafFiles,
  leafFolder,
  rootFile,
  trustFiles,
} from "./layout";
import { makeFolder, makeUser, PUT, putFile, quote, shellScript } from "./script";

/** The certificates and CAs to install with a member, PEM. */
export interface HostMaterial {
  /** The CA certificates that members accept. */
  ca: string;
  /** By directory on the host: `server`, and `peer` and `client` if they have separate certificates. */
  leaves: Record<string, { certificate: string; key: string }>;
}

/** The members of a new cluster: they start on the final stage. */
export function renderInstalled(spec: EtcdSpec, ca: string | undefined, owner?: string): HostSet {
  const revision = spec.tls && ca !== undefined ? trustRevision(ca) : undefined;
  return renderHostSet(spec, { stage: finalStage(spec), trustRevision: revision }, { owner });
}

/** All files of a member, in the order in which they must be written. */
export function filesOf(
  spec: EtcdSpec,
  ordinal: number,
  material: HostMaterial | undefined,
  owner?: string,
): HostFile[] {
  const hosts = spec.hosts!;
  const { nextUnit, record, unit } = layoutOf(hosts);
  const set = renderInstalled(spec, material?.ca, owner);
  const text = set.spec.template.units[memberName(spec, ordinal)]!;
  return [
    ...(spec.tls && material ? materialFiles(spec, material) : []),
    rootFile(record, JSON.stringify(set.metadata.annotations)),
    rootFile(nextUnit, text),
    rootFile(unit, text),
  ];
}

function materialFiles(spec: EtcdSpec, { ca, leaves }: HostMaterial): HostFile[] {
  const pem = normalizeTrust(ca);
  const data = { [TRUST_BUNDLE_KEY]: pem, [memberBundleKey(trustRevision(ca))]: pem };
  const used = [...new Set(spec.tls?.certificates.map(({ secretName }) => secretName))];
  const files = used.flatMap((name) => (leaves[name] ? leafFiles(spec.hosts!, name, leaves[name]) : []));
  return [...trustFiles(spec.hosts!, data), ...files];
}

/**
 * A shell script that installs a member on a new host. A machine keeps it as user data for good, so it may run when its
 * settings and certificates are long out of date. It therefore changes nothing on a host whose member was set up before.
 *
 * With TLS the script contains private keys.
 *
 * @param rollCall whether the member starts without data only if no cluster exists
 */
export function firstBootScript(
  spec: EtcdSpec,
  ordinal: number,
  material?: HostMaterial,
  owner?: string,
  rollCall = true,
): string {
  const hosts = spec.hosts!;
  const done = `${memberName(spec, ordinal)} is already installed: change it with pulumi up`;
  return shellScript([
    ...beginning(spec, ordinal),
    `if [ -e ${quote(layoutOf(hosts).bootstrap)} ]; then echo ${quote(done)}; exit 0; fi`,
    ...installFiles(spec, ordinal, material, owner),
    ...(rollCall
      ? startFounding(spec, ordinal, material, true)
      : [...putBootstrap(spec), ...start(`${hosts.service}.service`)]),
  ]);
}

/**
 * The script of releases up to 0.7.0, whose stacks did not store it. Their machines have it as user data, so a change of
 * its text replaces them.
 *
 * @param rollCall whether the member starts without data only if all other hosts confirm that they have none
 * @param enablesFirst whether a single member is enabled before the reload. Scripts of 0.3.0 and earlier do it afterwards.
 */
export function installScript(
  spec: EtcdSpec,
  ordinal: number,
  material?: HostMaterial,
  owner?: string,
  rollCall = true,
  enablesFirst = false,
): string {
  const service = `${spec.hosts!.service}.service`;
  return shellScript([
    ...beginning(spec, ordinal),
    ...installFiles(spec, ordinal, material, owner),
    ...(rollCall && spec.replicas > 1
      ? startAfterRollCall(spec, ordinal, material)
      : [...putBootstrap(spec), ...(spec.replicas === 1 ? restart(service, enablesFirst) : start(service))]),
  ]);
}

/** Matches a whole script. The scripts that it writes to the host end in the same way, but within a here-document. */
const SCRIPT =
  /#!\/bin\/sh\nset -eu\numask 077\nmain\(\) \{\n# Installs the etcd member (\S+) of .*?\n\}\nmain <\/dev\/null\n(?!PULUMI_ETCD_END)/gs;

/** The install scripts that are part of a text. */
export function installScriptsIn(text: string): { member: string; script: string }[] {
  return [...text.matchAll(SCRIPT)].map(([script, member]) => ({ member: member!, script }));
}

function beginning(spec: EtcdSpec, ordinal: number): string[] {
  return [
    `# Installs the etcd member ${memberName(spec, ordinal)} of ${spec.name} as the systemd service ${spec.hosts!.service}.service.`,
    ...PUT,
    'stop() { echo "$1" >&2; exit 1; }',
    '[ "$(id -u)" = 0 ] || stop "must run as root"',
  ];
}

function installFiles(spec: EtcdSpec, ordinal: number, material?: HostMaterial, owner?: string): string[] {
  const hosts = spec.hosts!;
  const files = filesOf(spec, ordinal, material, owner);
  const folders = [...new Set(spec.tls?.certificates.map(({ secretName }) => secretName))];
  return [
    `[ -x ${quote(hosts.binary)} ] || stop ${quote(`etcd is not installed at ${hosts.binary}: install it there first`)}`,
    refuseForeignService(hosts),
    ...refuseOtherSettings(spec, ordinal, files),
    ...makeUser(hosts),
    ...foldersOf(hosts).flatMap(makeFolder),
    ...folders.flatMap((name) => makeFolder(leafFolder(hosts, name))),
    ...files.flatMap(putFile),
  ];
}

/** The first member starts only when a quorum runs, so the script must not wait for it. */
function start(service: string, verb = "start"): string[] {
  return [
    "systemctl daemon-reload",
    `systemctl enable ${quote(service)}`,
    `systemctl ${verb} --no-block ${quote(service)}`,
  ];
}

/** Between the reload and the restart, systemd may start a failed member from the new unit, which the restart then stops again. */
function restart(service: string, enablesFirst: boolean): string[] {
  if (!enablesFirst) return start(service, "restart");
  return [
    `systemctl enable --no-reload ${quote(service)}`,
    "systemctl daemon-reload",
    `systemctl restart --no-block ${quote(service)}`,
  ];
}

function startAfterRollCall(spec: EtcdSpec, ordinal: number, material: HostMaterial | undefined): string[] {
  const hosts = spec.hosts!;
  return [
    `if [ -e ${quote(layoutOf(hosts).bootstrap)} ]; then`,
    ...start(`${hosts.service}.service`),
    "else",
    ...startFounding(spec, ordinal, material, false),
    "fi",
  ];
}

function startFounding(
  spec: EtcdSpec,
  ordinal: number,
  material: HostMaterial | undefined,
  listens: boolean,
): string[] {
  const service = foundingService(spec.hosts!);
  return [
    ...foundingFiles(spec, ordinal, material && trustRevision(material.ca), listens).flatMap(putFile),
    ...start(service),
    `echo ${quote(`the member starts when all hosts have run their scripts, unless one has data: journalctl -u ${service}`)}`,
  ];
}

/** Never overwrites the file: in an existing cluster the first update has closed the bootstrap. */
function putBootstrap(spec: EtcdSpec): string[] {
  const file = bootstrapFile(spec.hosts!, openBootstrap(spec, finalStage(spec).peer));
  const [command, text] = putFile(file);
  return [`[ -e ${quote(file.path)} ] || ${command}`, text!];
}

/** A host with the workload's annotations has been installed by the script or by an update. */
function refuseForeignService(hosts: HostsSpec): string {
  const { service } = hosts;
  const refusal = `the service ${service} exists, but was not created by pulumi-etcd: remove it, or set another name in \`service\``;
  const isFree = `systemctl show ${quote(`${service}.service`)} --property=LoadState | grep -qx LoadState=not-found`;
  return `[ -e ${quote(layoutOf(hosts).record)} ] || ${isFree} || stop ${quote(refusal)}`;
}

/** A single member may be restarted with new settings, because there is no quorum to lose. */
function refuseOtherSettings(spec: EtcdSpec, ordinal: number, files: HostFile[]): string[] {
  if (spec.replicas === 1) return [];
  const { unit } = layoutOf(spec.hosts!);
  const text = files.find(({ path }) => path === unit)!.content;
  const hash = /^Environment="(PULUMI_ETCD_TEMPLATE_HASH=.*)"$/m.exec(text)?.[1] ?? "";
  const refusal = `${memberName(spec, ordinal)} is installed with other settings: change them with pulumi up, which restarts the members one at a time`;
  return [`[ ! -e ${unit} ] || grep -qF ${quote(hash)} ${unit} || stop ${quote(refusal)}`];
}
