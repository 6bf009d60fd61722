import type { Kept } from "./regressions";

/** What went wrong when somebody edited or deleted objects during an update. */
export const BY_PEOPLE: Record<string, Kept> = {
  "a pod was deleted and recreated during a pass, and the pass restarted it again": {
    replicas: 3,
    change: "remove",
    faults: [{ kind: "pod-deleted", after: "pass 1/2: register the peer URL of db-2" }],
  },
  "a pod was deleted just before leadership moved, and the pass restarted it again": {
    replicas: 3,
    change: "remove",
    durations: [17],
    faults: [{ kind: "pod-deleted" }, { kind: "leader-change" }],
  },
  "a member was restarted from a template that somebody else had edited": {
    replicas: 3,
    change: "template",
    faults: [{ kind: "template-edit", after: "pass 1/1: restart db-2" }],
  },
  "an eviction was blocked, somebody else edited the template, and the member came back on it": {
    replicas: 3,
    change: "template",
    faults: [
      { kind: "evictions-blocked", after: "pass 1/1: restart db-2", choice: 10 },
      { kind: "template-edit", after: "evict" },
    ],
  },
  "upgrade: a member restarted after it had written its snapshot, and the update waited for another one": {
    replicas: 3,
    change: "etcd 3.6 to 3.7",
    faults: [{ kind: "pod-deleted", after: "setDowngrade 3.5" }],
    ending: "at once",
  },
  "downgrade: the only member was away, and came back on the older release without preparation": {
    replicas: 1,
    change: "etcd 3.6 to 3.5",
    faults: [{ kind: "pod-deleted", after: "Certificate db-client-cert is unchanged" }],
    ending: "at once",
  },
  "downgrade: a member was away, and nobody waited until its data had migrated": {
    replicas: 3,
    change: "etcd 3.7 to 3.6",
    durations: [100],
    faults: [{ kind: "pod-deleted", after: "setDowngrade 3.6", ms: 4000 }],
  },
  "upgrade: the update was refused half-way because the only member was away": {
    replicas: 1,
    change: "etcd 3.5 to 3.6",
    faults: [{ kind: "pod-deleted", after: "Certificate db-client-cert is unchanged" }],
    ending: "at once",
  },
  "the bootstrap ConfigMap was deleted during a restart, and the update waited for the member until its deadline": {
    replicas: 3,
    change: "template",
    faults: [{ kind: "object-deleted", at: "evict db-2", choice: 2 }],
    failures: 0,
  },
  "the trust bundle was deleted during a restart, and the update waited for the member until its deadline": {
    replicas: 3,
    change: "template",
    faults: [{ kind: "object-deleted", at: "evict db-2", choice: 1 }],
    failures: 0,
  },
  "a placeholder was deleted while members moved to it: certificates were issued before all members trusted their CA": {
    replicas: 5,
    change: "secrets to issuer",
    durations: [64, 26, 17, 49, 69, 89, 28, 18],
    faults: [{ kind: "object-deleted", after: "apply Secret db-peer-cert", choice: 52 }],
  },
  "the bootstrap ConfigMap was deleted: no member could start, and each further preview refused because of that": {
    replicas: 3,
    change: "own-ca: add",
    habits: { atMostHours: 24 },
    faults: [
      { kind: "ca-renewed", after: "update 1" },
      { kind: "template-rolled", after: "moveLeader a1", ms: 255 },
      { kind: "object-deleted" },
    ],
  },
  "the trust bundle was deleted during a move to an own CA: the restored one lacked the CA that members still served": {
    replicas: 3,
    change: "issuer to own-ca",
    faults: [
      { kind: "template-edit", after: "update 1" },
      {
        kind: "object-deleted",
        after: ["apply Secret db-client-own-cert", "apply Secret db-client-own-cert"],
        at: "apply Secret db-client-own-cert",
      },
    ],
  },
  "the trust bundle was deleted in an interrupted change of an own CA: further previews trusted only the new CA": {
    replicas: 5,
    change: "own-ca: next generation",
    faults: [
      { kind: "lost-answer", after: "update 1" },
      { kind: "kill-after", after: "apply StatefulSet db" },
      { kind: "object-deleted", after: "evict db-0", ms: 515, choice: 8 },
    ],
  },
  "the trust bundle was deleted after an own CA was added to it: further previews trusted only the new CA": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: false,
    wavering: false,
    learner: 0,
    budget: false,
    durations: [],
    faults: [
      { kind: "leader-at-eviction", at: "evict db-0", choice: 0 },
      { kind: "object-deleted", after: "apply ConfigMap db-trust-bundle", choice: 40 },
    ],
  },
  "the trust bundle was deleted: no member could start, and each further preview refused because of that": {
    replicas: 3,
    change: "secrets: remove",
    budget: true,
    habits: { atMostHours: 24 },
    durations: [50],
    faults: [
      { kind: "ca-renewed", after: "update 1" },
      { kind: "pod-deleted", after: "pass 1/2: register the peer URL of db-1: http", choice: 46 },
      { kind: "template-rolled", after: "evict db-0" },
      { kind: "object-deleted" },
    ],
  },
  "a Secret was deleted, and its issuer failed: members could restart only with certificates of the new issuer": {
    replicas: 3,
    change: "reissue",
    learner: 0,
    faults: [{ kind: "object-deleted", after: "update 1", choice: 2 }, { kind: "issuer-fails" }],
  },
  "a Secret was deleted, and its member was needed for the quorum: each further preview refused because of that": {
    replicas: 3,
    change: "secrets: add",
    learner: 0,
    faults: [{ kind: "object-deleted", after: "update 1", at: "apply StatefulSet db", choice: 5 }],
  },
  "a Secret was deleted in an interrupted move to it, and months passed: no member could start after the revert": {
    replicas: 3,
    change: "issuer to secrets",
    revert: true,
    faults: [
      { kind: "leader-at-eviction", after: "evict db-2", at: "evict db-2" },
      { kind: "object-deleted", choice: 9 },
      { kind: "time-passes", choice: 2 },
    ],
  },
  "a Secret was deleted before a change of the issuer: members got certificates of a CA that they did not trust": {
    replicas: 3,
    change: "reissue",
    faults: [
      { kind: "cert-manager-away", after: "update 1" },
      { kind: "object-deleted", at: "delete Secret db-probe-86be9751", choice: 36 },
    ],
  },
  "a Secret was deleted while TLS was removed, and no member could start: nothing said how to get out": {
    replicas: 3,
    change: "own-ca: remove",
    learner: 0,
    faults: [
      { kind: "rollout-restart", after: "update 1" },
      { kind: "object-deleted", after: "pass 1/2: register the peer URL of db-0: http", choice: 14 },
    ],
  },
  "an eviction was blocked, and the template edited meanwhile: the member restarted from it before the controller saw it":
    {
      replicas: 3,
      change: "reissue",
      durations: [52],
      habits: { atMostHours: 24 },
      faults: [
        { kind: "late-readiness", after: "update 1" },
        { kind: "evictions-blocked", at: "delete Secret db-probe-86be9751", choice: 2 },
        { kind: "template-edit", after: "evict db-1", ms: 255 },
      ],
    },
  "somebody deleted a pod right after the last restart: the update failed, although the pod came back by itself": {
    replicas: 3,
    change: "template",
    faults: [{ kind: "pod-deleted", after: ["update 1", "evict db-0"], ms: 840 }],
    failures: 0,
  },
  "the Secret that members were moving to was deleted, and its certificate renewed: members got one that they did not trust":
    {
      replicas: 3,
      change: "own-ca to secrets",
      faults: [
        { kind: "kill-before", after: "update 1" },
        { kind: "secret-renewed", at: "apply ConfigMap db-trust-bundle", choice: 33 },
        { kind: "object-deleted", after: "evict db-1", ms: 515, choice: 9 },
      ],
    },
  "somebody edited the image and had every pod made again, while members did not trust each other: the advice helps": {
    replicas: 3,
    change: "own-ca: next generation",
    revert: true,
    learner: 0,
    faults: [
      {
        kind: "object-deleted",
        after: ["apply ConfigMap db-trust-bundle", "apply ConfigMap db-trust-bundle"],
        at: "apply ConfigMap db-trust-bundle",
        choice: 50,
      },
      { kind: "template-rolled", after: "apply StatefulSet db" },
      { kind: "kill-after", after: "apply StatefulSet db" },
    ],
  },
};
