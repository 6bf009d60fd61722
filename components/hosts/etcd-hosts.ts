import * as pulumi from "@pulumi/pulumi";
import { certificateOf, endpointsOf, httpEndpointsOf } from "../../config";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { mapInput } from "../arguments/inputs";
import { offeredVersion } from "../arguments/kept-defaults";
import { warningText } from "../arguments/key-prefix";
import { assertShape } from "../arguments/limits";
import { takeArguments } from "../arguments/origins";
import { readHosts } from "../arguments/read-hosts";
import type { Inferring, TlsOutput } from "../arguments/tls-types";
import { componentOptions } from "../options/component-options";
import { protectOf } from "../options/protect-option";
import { dependingOn } from "../resources/depending-on";
import { HostRollout, Identity } from "../resources/dynamic";
import { failIfOutageIsNear } from "../resources/near-outages";
import { findOwner } from "../resources/own-state";
import { declarePrerequisites } from "../resources/prerequisites";
import { lastOperation } from "../resources/rollout-outputs";
import { stackName } from "../resources/stack-name";
import type { Condition, LastOperation, Member } from "../state/outputs";
import { HOSTS_ALIAS } from "../upgrade/aliases";
import { keptChildren, settledMark } from "../upgrade/protect";
import { handedApplications, lastOfHosts } from "./applications";
import { type ClientSources, clientOf, type EtcdHostsClient } from "./clients";
import { declarePreviousCas, declareTls, type GivenTls, serverOfOwnCa } from "./declared-tls";
import { handedPassword } from "./handed-password";
import { findMachines, machineInputs } from "./machine-inputs";
import { refuseRename } from "./renamed-hosts";
import { requireHostRollout } from "./skipped-rollout";
import { unchosenAdmission } from "./unchosen-admission";
import { declareUserData } from "./user-data";

export type { HostCertificate } from "./declared-tls";

/**
 * The keys of `hostsSchema()`, plus the secret arguments. With `tls.ca`, or with `ca` and `caKey`, the program issues
 * the certificates. Otherwise `tls` requires `certificates` and `ca`, and each certificate must contain the names of
 * every host (see `hostSans`).
 */
export interface EtcdHostsArgs extends EtcdHostsKeys, GivenTls {
  /**
   * The password of etcd's `root` user. Updates and snapshots log in with it if authentication is on. It is stored as a
   * Pulumi secret. Only a restore sets this password in etcd.
   */
  rootPassword?: pulumi.Input<string> | undefined;
}

/** Kept outside the class, because a program that exports the component would export all of its fields. */
const clientSources = new WeakMap<pulumi.Resource, ClientSources>();

/**
 * An etcd cluster on hosts without Kubernetes: each host runs a member as a systemd service. TLS can be added, changed
 * and removed while the cluster runs.
 *
 * Updates connect to the hosts over SSH, with keys from an SSH agent or a file. Use `installScripts` or `cloudInits` to
 * install the members without SSH.
 */
export class EtcdHosts<Given = EtcdHostsArgs> extends pulumi.ComponentResource {
  /** The client URL of each host. */
  readonly endpoints: pulumi.Output<string[]>;
  /** The URLs for clients that use HTTP instead of gRPC. Same as `endpoints` unless `settings.httpPort` is set. */
  readonly httpEndpoints: pulumi.Output<string[]>;
  readonly members: pulumi.Output<Member[]>;
  /** The CA certificates that members accept after the update, PEM. Undefined without TLS. */
  readonly caBundle: TlsOutput<Given>;
  /**
   * Shell scripts that install the members, by member name. A host's script never changes while the host is in `hosts`.
   * They are secret, because with TLS they contain private keys.
   */
  readonly installScripts: pulumi.Output<Record<string, string>>;
  /** cloud-init user data that installs the members, by member name. Constant and secret, like `installScripts`. */
  readonly cloudInits: pulumi.Output<Record<string, string>>;
  readonly conditions: pulumi.Output<Condition[]>;
  readonly lastOperation: pulumi.Output<LastOperation>;

  /**
   * @throws RunError listing every invalid key, before any resource is declared. Outputs are validated once they are
   * known.
   */
  constructor(name: string, args: Inferring<Given, EtcdHostsArgs>, opts?: pulumi.ComponentResourceOptions) {
    const aliases = [...(opts?.aliases ?? []), HOSTS_ALIAS];
    super("etcd:index:EtcdHosts", name, {}, componentOptions(name, { ...opts, aliases }));
    assertShape(name, args);
    const { certificates, ca: _, caKey, rootPassword, ...others } = args;
    // The certificates can keep their dependencies, because they only reach HostRollout, which is never replaced.
    const keys = takeArguments(this, others);
    const hosts = readHosts(name, keys, { certificates, caKey }, opts, (problem) =>
      pulumi.log.warn(warningText(problem), this),
    );
    const spec = mapInput(hosts.resolved, (resolved) => resolved.spec);
    const access = mapInput(hosts.resolved, (resolved) => resolved.access);
    const knownAs = keys.adopt ? pulumi.output(keys.adopt).apply((id) => findOwner(String(id))) : undefined;
    const component = { name, parent: this };
    // No child may be created under a new name: it would take the place of the one that an alias brings back.
    const isItself = refuseRename(component, hosts.resolved);
    const identity = new Identity(
      name,
      { stack: stackName(), knownAs, unchosen: unchosenAdmission(keys, hosts.withPlaceholders) },
      { parent: this, dependsOn: isItself.then<pulumi.Resource[], never>(() => []) },
    );
    const { owner } = identity;
    const previous = hosts.withPlaceholders.spec.tls?.pauseCAChange
      ? declarePreviousCas(component, hosts, owner)
      : undefined;
    const { ca, leaves, issued, ownCaKey } = declareTls(component, args, hosts, previous ?? isItself);
    const userData = declareUserData(component, hosts, { identity, ca, leaves, keys });
    const formerLeaves = previous && pulumi.secret(previous);
    const ownServer = hosts.withPlaceholders.own && mapInput(hosts.resolved, serverOfOwnCa);
    const { protect } = hosts.withPlaceholders.access;
    const argument = keys.protect == null ? undefined : Boolean(protect);
    const protection = (protectOf(this, argument) ?? protect) && { protect: true };
    const machines = findMachines(args.hosts, opts?.dependsOn);
    const adopting = {
      program: keys,
      hasCaKey: caKey != null,
      ownClientName: mapInput(hosts.resolved, ({ own }) => certificateOf(own, "client")?.commonName),
    };
    const awaited = declarePrerequisites(
      name,
      { awaits: hosts.awaits, spec, access },
      { parent: this, dependsOn: [identity] },
    );
    const rollout = new HostRollout(
      name,
      {
        spec,
        access,
        owner,
        awaits: hosts.awaits,
        leaves,
        formerLeaves,
        applications: handedApplications(issued, hosts.withPlaceholders.own),
        last: lastOfHosts(this),
        ownServer,
        ownCaKey,
        issuedWith: hosts.withPlaceholders.own && (hosts.withPlaceholders.own.ca ? "tls.ca" : "caKey"),
        rootPassword: handedPassword(name, rootPassword),
        adopting: keys.adopt ? mapInput(access, ({ adopt }) => (adopt === true ? adopting : undefined)) : undefined,
        ca,
        hasDefaultUser: keys.user == null || mapInput(keys.user, (user) => user == null),
        defaultVersion: offeredVersion(keys),
        ...machineInputs(machines, hosts.withPlaceholders.spec.replicas),
      },
      {
        parent: this,
        additionalSecretOutputs: [
          "__leaves",
          ...(previous ? ["__formerLeaves"] : []),
          ...(rootPassword == null ? [] : ["__rootPassword"]),
        ],
        dependsOn: [...keptChildren(this), ...userData.resources, ...awaited],
        ...protection,
      },
    );
    failIfOutageIsNear(rollout);
    this.endpoints = dependingOn(
      mapInput(hosts.resolved, (resolved) => endpointsOf(resolved.spec)),
      [rollout],
    );
    this.httpEndpoints = dependingOn(mapInput(spec, httpEndpointsOf), [rollout]);
    const included = machines && requireHostRollout(rollout, hosts.resolved, machines);
    this.members = included ? pulumi.all([rollout.members, included]).apply(([members]) => members) : rollout.members;
    this.caBundle = (previous ? rollout.caBundle : pulumi.output(ca)) as TlsOutput<Given>;
    const { endpoints, httpEndpoints, caBundle } = this;
    clientSources.set(this, { name, leaves: issued, caBundle, rollout, endpoints, httpEndpoints });
    this.conditions = rollout.conditions;
    this.lastOperation = lastOperation(rollout);
    this.installScripts = userData.installScripts;
    this.cloudInits = userData.cloudInits;
    this.registerOutputs({
      endpoints: this.endpoints,
      members: this.members,
      conditions: this.conditions,
      ...settledMark(this),
    });
  }

  /** Returns what an application needs to connect. `name` is the application's name in `tls.clients`. */
  client(name: string): EtcdHostsClient {
    return clientOf(name, clientSources.get(this)!);
  }
}
