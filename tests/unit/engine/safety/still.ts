import { peerUrl } from "../../../../config";
import { Cluster } from "../../../../engine/cluster";
import { Failure } from "../../../../engine/ports";
import { memberSelector } from "../../../../manifests";
import { plainSpec } from "../../../simulation/world/specs";

export const BORN = Date.parse("2030-01-01T00:00:00Z");
export const dated = (ms = 0) => new Date(BORN + ms).toISOString();

/**
 * A healthy cluster as plain data, which changes only when a test edits it. `deeds` gets every call that would change it.
 * Unlike the simulated world, it can show moments that no story leads to, and it is quick enough for mutation testing.
 */
export class Still {
  deeds = [];
  calls = [];
  pods = [];
  members = [];
  claims = [];
  old = [];
  leader = "db-0";
  now = 0;
  ledger = { entries: [] };
  alarms = [];
  eviction = "evicted";
  /** By name: what a member answers differently. `null`: it does not answer this question. */
  status = {};
  publicStatus = {};
  /** The members that cannot forward renewals. */
  stalled = [];
  /** Stands in for the checks before a stop. */
  whyNotStop = async (_stop) => undefined;
  /** Called before each call. */
  onCall = (_name, _args) => {};

  constructor(replicas = 3, more = {}) {
    this.spec = plainSpec(replicas, { rollout: { stepTimeout: "10s", skipChecks: ["admission", "nodes"] }, ...more });
    const template = { metadata: {}, spec: { containers: [{ name: "etcd", volumeMounts: [{ name: "data" }] }] } };
    const metadata = { name: "db", namespace: "data", creationTimestamp: dated() };
    const object = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec: { template } };
    const seen = {
      generation: 1,
      observedGeneration: 1,
      updateRevision: "new",
      annotations: {},
      templateAnnotations: {},
    };
    this.workload = { kind: "StatefulSet", uid: "set", replicas, object, ...seen };
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      this.pods.push(this.add(`db-${ordinal}`, ordinal, peerUrl(this.spec, ordinal, "http")));
      this.claim(`data-db-${ordinal}`);
    }
  }

  private add(name, ordinal, url) {
    this.members.push({ id: `id-${name}`, name, peerUrls: [url], clientUrls: [url], isLearner: false });
    return { name, uid: `uid-${name}`, ordinal, ready: true, running: true, terminating: false, annotations: {} };
  }

  /** A bound claim as the controller makes it. */
  claim(name) {
    const annotations = { "volume.kubernetes.io/storage-provisioner": "disks" };
    const metadata = {
      name,
      uid: `uid-${name}`,
      labels: memberSelector(this.spec),
      annotations,
      creationTimestamp: dated(),
    };
    this.claims.push({ metadata, spec: { volumeName: "disk" }, status: { phase: "Bound" } });
    return this.claims.at(-1);
  }

  /** Adds the members of a StatefulSet that is being migrated. */
  withOld(count) {
    this.spec = { ...this.spec, migrate: { statefulSet: "old" } };
    this.old = [...Array(count).keys()].map((each) => this.add(`old-${each}`, each, `http://old-${each}.old:2380`));
    return this;
  }

  unitFaults = [];
  dependents = [];

  onHosts() {
    const members = this.pods.map(({ name, ordinal }) => ({ name, address: `10.0.0.${ordinal}` }));
    this.spec = { ...this.spec, hosts: { service: "etcd", members } };
    this.facts = members.map(({ name }) => ({ name, clusterId: "ours" }));
    for (const [ordinal, member] of this.members.entries()) member.peerUrls = [peerUrl(this.spec, ordinal, "http")];
    return this;
  }

  edit(ordinal, change) {
    this.pods = this.pods.map((pod) => (pod.ordinal === ordinal ? { ...pod, ...change } : pod));
    return this;
  }

  silence(name) {
    this.status[name] = this.publicStatus[name] = null;
    return this;
  }

  crash(ordinal) {
    return this.edit(ordinal, { ready: false, running: undefined }).silence(`db-${ordinal}`);
  }

  breakSidecar(...ordinals) {
    for (const ordinal of ordinals)
      this.edit(ordinal, { ready: false, failure: { kind: "crash", cause: "the agent ended", isSidecar: true } });
    return this;
  }

  get cluster() {
    const ports = { ...(this.facts ? this.hostPorts() : { kube: this.kube() }), etcd: this.etcd() };
    for (const port of Object.values(ports))
      for (const [name, method] of Object.entries(port))
        port[name] = async (...args) => {
          this.calls.push(name);
          this.onCall(name, args);
          return method(...args);
        };
    const sleep = async (ms) => {
      this.now += ms;
    };
    return new Cluster(
      {
        ...ports,
        clock: { now: () => BORN + this.now, monotonic: () => this.now, sleep },
        report: {},
        whyNotStop: this.whyNotStop,
      },
      this.spec,
    );
  }

  private recording(...names) {
    const record =
      (name) =>
      (...args) =>
        this.deeds.push([name, ...args]) && this.eviction;
    return Object.fromEntries(names.map((name) => [name, record(name)]));
  }

  private kube() {
    const isClaim = (apiVersion, kind) => `${apiVersion} ${kind}` === "v1 PersistentVolumeClaim";
    return {
      workload: () => this.workload,
      pods: ({ name }) => (name === "old" ? this.old : this.pods),
      get: (apiVersion, kind, _, name) =>
        isClaim(apiVersion, kind) ? this.claims.find(({ metadata }) => metadata.name === name) : undefined,
      list: () => [],
      missingPermissions: () => [],
      configMapData: () => ({ "ledger.json": JSON.stringify(this.ledger) }),
      ...this.recording("evict", "deletePod", "delete", "apply"),
    };
  }

  private hostPorts() {
    return {
      members: { workload: () => this.workload, pods: () => this.pods, ...this.recording("restart") },
      hosts: {
        survey: () => this.facts,
        unitFaults: () => this.unitFaults,
        dependents: () => this.dependents,
        previousDependents: () => this.dependents,
        ...this.recording("putBack", "retire", "uninstall", "release", "wipe"),
      },
      ledger: { read: () => ({ text: JSON.stringify(this.ledger) }) },
    };
  }

  private etcd() {
    const own = (answers, pod) => {
      if (answers[pod] === null) throw new Failure("no-answer", "no connection");
      return { id: `id-${pod}`, ...answers[pod] };
    };
    const usual = { term: 2n, raftIndex: 9n, appliedIndex: 9n, alarms: [], errors: [], version: "3.7.3" };
    return {
      status: ({ pod }) => ({ ...usual, leader: this.leader ? `id-${this.leader}` : "0", ...own(this.status, pod) }),
      publicStatus: ({ pod }) => ({
        leads: pod === this.leader,
        hasLeader: !!this.leader,
        applied: 9,
        ...own(this.publicStatus, pod),
      }),
      memberList: ({ pod }) => own(this.status, pod) && this.members,
      alarms: () => this.alarms,
      peers: () => [],
      forwards: ({ pod }) => !this.stalled.includes(pod),
      moveLeader: (_, id) => {
        this.leader = id.slice("id-".length);
        this.deeds.push(["moveLeader", this.leader]);
      },
    };
  }
}
