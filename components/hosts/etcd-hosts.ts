import * as pulumi from "@pulumi/pulumi";
import {
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  type LeafAlias,
  type LeafSpec,
  type ParsedHosts,
  type PemLeaf,
  parseHosts,
  type TrustedCa,
} from "../../config";
import { cloudInit, type HostMaterial, installScript, smallCloudInit } from "../../manifests";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { mapInput } from "../arguments/inputs";
import { offeredVersion } from "../arguments/kept-defaults";
import { warningText } from "../arguments/key-prefix";
import { takeArguments } from "../arguments/origins";
import type { ReadArgs } from "../arguments/read-args";
import { readHosts } from "../arguments/read-hosts";
import type { Inferring, TlsOutput } from "../arguments/tls-types";
import { casToKeep } from "../certificates/former-ca";
import { OwnCa } from "../certificates/own-ca";
import { keepProtectedCas } from "../certificates/protected-cas";
import { casOfHosts } from "../certificates/stored-cas";
import { componentOptions } from "../options/component-options";
import { keptChildren, settledMark } from "../options/formerly-protected";
import { protectOf } from "../options/protect-option";
import { dependingOn } from "../resources/depending-on";
import { HostRollout, Identity } from "../resources/dynamic";
import { findOwner, readLastUpdate } from "../resources/own-state";
import { lastOperation, stackName } from "../resources/rollout-outputs";
import type { Condition, LastOperation, Member } from "../state/outputs";
import { handedCa, handedLeaves } from "./handed-pem";
import { findMachines, machineInputs } from "./machine-inputs";
import { requireHostRollout } from "./skipped-rollout";

export interface HostCertificate {
  /** PEM, with the intermediate certificates in any order. */
  certificate: pulumi.Input<string>;
  /** PEM. */
  key: pulumi.Input<string>;
}

/**
 * The keys of `hostsSchema()`, and the certificates. With `tls.ca` the program creates the certificates. With `tls`
 * alone, `certificates` and `ca` are required, and each certificate must have the names of every host (`hostSans`).
 */
export interface EtcdHostsArgs extends EtcdHostsKeys {
  /** `peer` and `client` default to the server's certificate. Pulumi keeps them as secrets. */
  certificates?:
    | { server: HostCertificate; peer?: HostCertificate | undefined; client?: HostCertificate | undefined }
    | undefined;
  /** The CA certificates that members accept, PEM. Members trust a new CA before its certificates are served. */
  ca?: pulumi.Input<string> | undefined;
}

/**
 * An etcd cluster on hosts without Kubernetes: each host runs a member as a systemd service. Its TLS can be added,
 * changed and removed while the cluster runs.
 *
 * Updates connect to the hosts over SSH, with the keys of an SSH agent or of a file. `installScripts` and `cloudInits`
 * install the members without SSH.
 */
export class EtcdHosts<Given = EtcdHostsArgs> extends pulumi.ComponentResource {
  /** The client URL of each host. */
  readonly endpoints: pulumi.Output<string[]>;
  /** The same for clients that use HTTP instead of gRPC. They differ only with `settings.httpPort`. */
  readonly httpEndpoints: pulumi.Output<string[]>;
  readonly members: pulumi.Output<Member[]>;
  /** The CA certificates that members accept after the update, PEM. Undefined without TLS. */
  readonly caBundle: TlsOutput<Given>;
  /** Shell scripts that install the members, by member name. Secrets, because with TLS they contain private keys. */
  readonly installScripts: pulumi.Output<Record<string, string>>;
  /** User data for cloud-init that installs the members, by member name. Secrets, too. */
  readonly cloudInits: pulumi.Output<Record<string, string>>;
  readonly conditions: pulumi.Output<Condition[]>;
  readonly lastOperation: pulumi.Output<LastOperation>;

  /**
   * @throws RunError with every invalid key, before any resource is declared. Outputs are validated once they are known.
   */
  constructor(name: string, args: Inferring<Given, EtcdHostsArgs>, opts?: pulumi.ComponentResourceOptions) {
    // The type in releases before 0.1.0.
    const aliases = [...(opts?.aliases ?? []), { type: "etcd:index:EtcdHost" }];
    super("etcd:index:EtcdHosts", name, {}, componentOptions(name, { ...opts, aliases }));
    const { certificates, ca: _, ...others } = args;
    // The certificates reach only HostRollout, which is never replaced.
    const keys = takeArguments(this, others);
    const hosts = readHosts(name, keys, certificates, opts, (problem) => pulumi.log.warn(warningText(problem), this));
    const spec = mapInput(hosts.real, (real) => real.spec);
    const access = mapInput(hosts.real, (real) => real.access);
    const knownAs = keys.adopt ? pulumi.output(keys.adopt).apply((id) => findOwner(String(id))) : undefined;
    const identity = new Identity(name, { stack: stackName(), knownAs }, { parent: this });
    const { owner } = identity;
    const former = hosts.shape.spec.tls?.pauseCAChange ? this.declareFormerCas(name, hosts, owner) : undefined;
    const { ca, leaves } = this.declareTls(name, args, hosts, former);
    const formerLeaves = former && pulumi.secret(former);
    const ownServer = hosts.shape.own?.ca && mapInput(hosts.real, serverOfOwnCa);
    const { protect } = hosts.shape.access;
    const argument = keys.protect == null ? undefined : Boolean(protect);
    const protection = (protectOf(this, argument) ?? protect) && { protect: true };
    const machines = findMachines(args.hosts, opts?.dependsOn);
    const rollout = new HostRollout(
      name,
      {
        spec,
        access,
        owner,
        awaits: hosts.awaits,
        leaves,
        formerLeaves,
        ownServer,
        ca,
        defaultVersion: offeredVersion(keys),
        ...machineInputs(machines, hosts.shape.spec.replicas),
      },
      {
        parent: this,
        additionalSecretOutputs: ["__leaves", ...(former ? ["__formerLeaves"] : [])],
        dependsOn: keptChildren(this),
        ...protection,
      },
    );
    this.endpoints = dependingOn(
      mapInput(hosts.real, (real) => endpointsOf(real.spec)),
      [rollout],
    );
    this.httpEndpoints = dependingOn(mapInput(spec, httpEndpointsOf), [rollout]);
    const included = machines && requireHostRollout(rollout, hosts.real, machines);
    this.members = included ? pulumi.all([rollout.members, included]).apply(([members]) => members) : rollout.members;
    this.caBundle = (former ? rollout.caBundle : pulumi.output(ca)) as TlsOutput<Given>;
    this.conditions = rollout.conditions;
    this.lastOperation = lastOperation(rollout);
    const chosen = pulumi.output(mapInput(hosts.real, (real) => real.rollCall));
    const rollCall = pulumi.all([chosen, identity.rollCall]).apply(([set, usual]) => set ?? usual ?? false);
    this.installScripts = scripts(spec, ca, leaves, owner, rollCall, identity.enablesFirst);
    // Without a roll call the stack is one of an earlier release, whose user data must not change.
    this.cloudInits = pulumi
      .all([this.installScripts, rollCall])
      .apply(([all, isNew]) => mapValues(all, isNew ? smallCloudInit : cloudInit));
    this.registerOutputs({
      endpoints: this.endpoints,
      members: this.members,
      conditions: this.conditions,
      ...settledMark(this),
    });
  }

  /** Keeps the generations of `tls.ca` from before a paused change. Returns a server certificate of each. */
  private async declareFormerCas(
    name: string,
    { shape: { own }, real }: ReadArgs<ParsedHosts>,
    owner: pulumi.Output<string>,
  ): Promise<pulumi.Output<PemLeaf>[]> {
    const last = await readLastUpdate("HostRollout", { name, parent: this }, owner);
    const server = mapInput(real, serverOfOwnCa);
    return casToKeep(last ? casOfHosts(last) : [], own?.ca).map((ca) =>
      OwnCa.former(name, ca, { parent: this }, server, own?.rotate),
    );
  }

  /** The members' CA and certificates: those of the cluster's own CA, or those that the program provides. */
  private declareTls(
    name: string,
    { certificates, ca }: EtcdHostsArgs,
    { shape, real }: ReadArgs<ParsedHosts>,
    former?: Promise<unknown>,
  ): Tls {
    const { spec, own } = shape;
    if (!spec.tls) return { leaves: pulumi.secret<HandedLeaves>({}) };
    const leafOf = (alias: LeafAlias) => mapInput(real, (hosts) => certificateOf(hosts.own, alias)!);
    // A CA that the pause refuses must not take the place of the present one.
    const opts = { parent: this, dependsOn: former?.then(() => []) };
    const made = own?.ca && new OwnCa(name, own, own.ca, opts, leafOf);
    if (own) keepProtectedCas(name, this, own, opts);
    const leaves = pulumi.output(made ? byAlias(made) : handedLeaves(name, certificates));
    const trusted = mapInput(real, (hosts) => hosts.own?.trustedCAs ?? []);
    return {
      ca: made ? bundle(made.certificate, trusted) : handedCa(name, ca),
      leaves: pulumi.secret(leaves) as pulumi.Output<HandedLeaves>,
    };
  }
}

type HandedLeaves = HostMaterial["leaves"];

interface Tls {
  /** PEM. */
  ca?: pulumi.Input<string> | undefined;
  leaves: pulumi.Output<HandedLeaves>;
}

/** On hosts, trusted CAs are always given as PEM. */
function bundle(ca: pulumi.Output<string>, trusted: pulumi.Input<TrustedCa[]>): pulumi.Output<string> {
  const pems = (all: TrustedCa[]) => all.flatMap((each) => ("pem" in each ? each.pem : []));
  return pulumi.all([ca, trusted]).apply(([own, others]) => [own, ...pems(others as TrustedCa[])].join("\n"));
}

/** If the program provides the certificates now, it has the defaults of `tls.ca`. */
function serverOfOwnCa({ own, spec }: ParsedHosts): LeafSpec {
  const tls = own?.ca ? own : parseHosts({ name: spec.name, hosts: spec.hosts!.members, tls: { ca: {} } }, []).own;
  return certificateOf(tls, "server")!;
}

function byAlias({ leaves }: OwnCa): Record<string, HostCertificate> {
  return Object.fromEntries(leaves.map(({ alias, certificate, key }) => [alias, { certificate, key }]));
}

function scripts(
  spec: pulumi.Input<EtcdSpec>,
  ca: Tls["ca"],
  leaves: Tls["leaves"],
  owner: pulumi.Output<string>,
  rollCall: pulumi.Output<boolean>,
  enablesFirst: Promise<boolean | undefined>,
): pulumi.Output<Record<string, string>> {
  type Resolved = [EtcdSpec, string | undefined, HandedLeaves, string, boolean, boolean | undefined];
  const render = ([known, pem, material, by, calls, first]: Resolved) =>
    Object.fromEntries(
      // The CA has issued nothing under Pulumi's mocks, or if `--target` has left out its creation.
      (Object.values(material).every(({ certificate }) => certificate) ? known.hosts!.members : []).map(
        ({ name }, ordinal) => [
          name,
          installScript(
            known,
            ordinal,
            pem === undefined ? undefined : { ca: pem, leaves: material },
            by,
            calls,
            first,
          ),
        ],
      ),
    );
  return pulumi.secret(
    pulumi
      .all([pulumi.output(spec) as pulumi.Output<EtcdSpec>, pulumi.output(ca), leaves, owner, rollCall, enablesFirst])
      .apply(render),
  );
}

function mapValues(all: Record<string, string>, map: (value: string) => string): Record<string, string> {
  return Object.fromEntries(Object.entries(all).map(([key, value]) => [key, map(value)]));
}
