import { BY_PEOPLE } from "./regressions-people";
import type { Schedule } from "./world";
import type { Ending } from "./world/tally";

/**
 * A schedule, and how it must end, or how many updates may fail, if that is what was wrong: the update itself broke no
 * promise, but failed.
 */
export type Kept = Schedule & { ending?: Ending; failures?: number };

/**
 * Schedules that once broke a promise. To keep another one, add what the failure printed, under a title that says what
 * went wrong. A fault whose moment never comes fails the test: find the moment that shows the same again.
 */
export const REGRESSIONS: Record<string, Kept> = {
  "a rotation is asked for again after TLS was removed in between: the advice to leave it out leads on": {
    replicas: 3,
    change: "own-issuer: rotate",
    revert: true,
    wavering: true,
    elsewhere: 0,
    learner: 0,
    budget: false,
    faults: [
      { kind: "kill-after", after: "update 1", choice: 0 },
      { kind: "container-crash", after: "update 2", choice: 0 },
      {
        kind: "time-passes",
        after: ["apply StatefulSet db", "apply StatefulSet db"],
        at: "apply StatefulSet db",
        choice: 0,
      },
    ],
  },
  "an eviction was blocked, and went on although another member had failed in the meantime": {
    replicas: 3,
    change: "add",
    durations: [100],
    faults: [
      { kind: "evictions-blocked", after: "pass 1/2: restart", choice: 7 },
      { kind: "container-crash", after: "evict", at: "evict", choice: 1 },
    ],
  },
  "one member, killed after its plain template was set: the client certificate was not found any more": {
    replicas: 1,
    change: "remove",
    faults: [{ kind: "kill-after", at: "apply StatefulSet" }],
  },
  "a container restarted, and read the newest trust bundle instead of the one of its pod": {
    replicas: 3,
    change: "reissue",
    revert: true,
    faults: [
      { kind: "kill-after", after: "wait until every member serves its new certificates", at: "apply ConfigMap" },
      { kind: "container-crash", after: "update 2" },
    ],
  },
  "the config was reverted after the first seed was written: the seed stayed": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: true,
    faults: [{ kind: "kill-after", at: "apply Secret db-server-own-cert" }],
  },
  "killed while Pulumi created a Secret for another source, and reverted: nobody knew of the Secret": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: true,
    faults: [{ kind: "kill-after", after: "apply Secret db-client-own-cert", at: "apply Secret db-server-own-cert" }],
  },
  "reverted after the old CA was dropped: members moved to its leaves before all of them trusted it again": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: true,
    faults: [{ kind: "kill-after", after: "settle: restart db-1", at: "evict" }],
  },
  "changed to a third CA after the old CA was dropped: members moved to leaves of the old CA": {
    replicas: 3,
    change: "own-ca to issuer",
    revert: true,
    elsewhere: 3,
    faults: [{ kind: "kill-before", after: "trust bundle: drop" }],
  },
  "a given Secret was rewritten while the trust was widened: the CA of the copied leaf was dropped": {
    replicas: 3,
    change: "secrets: others",
    faults: [{ kind: "secret-renewed", after: "trust bundle: add" }],
  },
  "upgrade: killed while the snapshot was written, reverted while no member answered: the downgrade stayed on": {
    replicas: 1,
    change: "etcd 3.6 to 3.7",
    revert: true,
    faults: [
      { kind: "kill-before", after: "setDowngrade 3.5" },
      { kind: "container-crash", after: "Certificate db-server-cert is unchanged" },
    ],
  },
  "killed on the way to seeds, resumed months later: healthy members were restarted without the gate": {
    replicas: 3,
    change: "issuer to own-ca",
    learner: 0,
    faults: [{ kind: "time-passes", after: "apply StatefulSet", choice: 2 }],
  },
  "killed on the way back from seeds, resumed months later: the seeds had expired, and no gate opened": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: true,
    faults: [
      { kind: "kill-after", after: "widen: restart db-2", at: "evict" },
      { kind: "time-passes", after: "apply StatefulSet", choice: 2 },
    ],
  },
  "the same, and changed to the seeds again: the spec named expired Secrets": {
    replicas: 3,
    change: "issuer to own-ca",
    revert: true,
    wavering: true,
    faults: [
      { kind: "kill-after", after: "widen: restart db-2", at: "evict" },
      { kind: "time-passes", after: "apply StatefulSet", choice: 2 },
    ],
  },
  "members mounted expired seeds, and the client certificate was one, too: no member answered": {
    replicas: 3,
    change: "secrets to issuer",
    revert: true,
    habits: { atLeastHours: 17520 },
    faults: [{ kind: "time-passes", after: "apply StatefulSet", choice: 2 }],
  },
  "a leaf outlived its CA: no member accepted it, and the update did not reissue it": {
    replicas: 5,
    change: "template",
    habits: { atLeastHours: 17520 },
    durations: [16, 7, 96],
    faults: [{ kind: "time-passes", after: "evict", choice: 28 }],
  },
  "one member crashed while its upgrade was reverted: the cluster had gone on to the newer release": {
    replicas: 1,
    change: "etcd 3.6 to 3.7",
    revert: true,
    durations: [2],
    faults: [
      { kind: "kill-after", at: "evict" },
      { kind: "container-crash", after: "Certificate db-server-cert is unchanged" },
    ],
  },
  "one member's node was drained while its upgrade was reverted: the cluster had gone on to the newer release": {
    replicas: 1,
    change: "etcd 3.6 to 3.7",
    revert: true,
    durations: [3],
    faults: [
      { kind: "kill-after", at: "evict" },
      { kind: "pods-replaced", after: "Certificate db-server-cert is unchanged" },
    ],
  },
  "the CA and its certificates were renewed in the last pass of adding TLS, and preview refused to continue": {
    replicas: 3,
    change: "add",
    faults: [
      { kind: "ca-renewed", after: "pass 2/2: restart db-1" },
      { kind: "leaves-renewed", choice: 21 },
    ],
  },
  "an update died on the way to other Secrets, months passed, and TLS could not be removed: the issuer had a new CA": {
    replicas: 3,
    change: "issuer to secrets",
    revert: true,
    elsewhere: 0,
    faults: [{ kind: "time-passes", after: "settle: set", choice: 17 }],
  },
  "one member lost its volume while the others did not trust their renewed certificates: it could not be replaced": {
    replicas: 3,
    change: "secrets to issuer",
    faults: [
      { kind: "ca-renewed", at: "delete" },
      { kind: "volume-lost", at: "apply Certificate" },
    ],
  },
  "the removal of TLS was interrupted, and more than a year later every CA of the trust bundle had expired": {
    replicas: 3,
    change: "remove",
    habits: { atLeastHours: 17520 },
    faults: [{ kind: "time-passes", after: "pass 1/2: register", choice: 13 }],
  },
  "an update died while Pulumi created the first Secret of a cluster without TLS, and the revert left the Secret": {
    replicas: 3,
    change: "own-ca: add",
    revert: true,
    faults: [{ kind: "time-passes", at: "apply Secret db-server-own-cert" }],
  },
  "an upgrade was interrupted, and the CA was renewed: no etcd:version let the members of two releases be repaired": {
    replicas: 3,
    change: "etcd 3.5 to 3.6",
    faults: [{ kind: "time-passes", after: "evict db-2", choice: 13 }],
    ending: "resumed after a kill",
  },
  "an upgrade was interrupted before the first restart, and the CA was renewed: no etcd:version let members be repaired":
    {
      replicas: 3,
      change: "etcd 3.5 to 3.6",
      faults: [{ kind: "time-passes", after: "apply StatefulSet db", choice: 39 }],
    },
  "changed to an own CA after the leaves had expired: they were renewed with a CA that clients no longer trusted": {
    replicas: 1,
    change: "own-ca to secrets",
    revert: true,
    elsewhere: 3,
    faults: [{ kind: "time-passes", after: "trust bundle: drop CN=db CA", choice: 7 }],
  },
  "a change of the issuer was reverted after months: the trust bundle lacked the new CA of certificates that members served":
    {
      replicas: 3,
      change: "reissue",
      revert: true,
      faults: [
        { kind: "cert-manager-away", after: "update 1" },
        { kind: "time-passes", at: "apply Certificate db-server-cert", choice: 23 },
        { kind: "leaves-renewed", at: "delete Secret db-probe-55ba0e3e", choice: 15 },
      ],
    },
  "somebody deleted a Secret, a slow issuer had not written it again, and members restarted without the gate": {
    replicas: 3,
    change: "reissue",
    budget: false,
    habits: { slowMs: 30_000 },
    durations: [4],
    faults: [
      { kind: "volume-lost", at: "delete Secret db-probe", choice: 52 },
      { kind: "object-deleted", at: "delete Secret db-probe", choice: 25 },
    ],
  },
  "a kubelet brings the peer certificate of a change that was reverted, after its CA was dropped": {
    replicas: 3,
    change: "secrets: another CA",
    revert: true,
    budget: false,
    faults: [
      {
        kind: "kubelet-lags",
        after: "apply Secret db-peer-copied-cert",
        at: "apply Secret db-peer-copied-cert",
        choice: 50,
      },
      { kind: "kill-before" },
    ],
  },
  "pods are still being replaced by hand when the next preview looks": {
    replicas: 3,
    change: "remove",
    budget: false,
    durations: [0, 88],
    faults: [
      { kind: "kill-before", after: "update 1" },
      { kind: "template-rolled", after: "delete Secret db-client-cert", choice: 30 },
    ],
  },
  "TLS is added while a member has yet to join: the preview asked the members with a certificate that was still to come":
    {
      replicas: 5,
      change: "own-ca: add",
      learner: 4,
      budget: false,
      habits: { atMostHours: 24 },
      faults: [
        { kind: "volume-lost", after: "update 1", choice: 0 },
        { kind: "lost-answer", choice: 0 },
      ],
    },
  "a Secret of the own CA is deleted as the move to it ends, and the next update goes back to the issuer": {
    replicas: 1,
    change: "issuer to own-ca",
    revert: true,
    budget: false,
    faults: [
      {
        kind: "object-deleted",
        after: [
          "apply ConfigMap db-trust-bundle",
          "apply ConfigMap db-trust-bundle",
          "apply ConfigMap db-trust-bundle",
        ],
        at: "apply ConfigMap db-trust-bundle",
        choice: 32,
      },
      { kind: "kill-after", after: "update 2", choice: 0 },
    ],
  },
  "a repair finds one member that has just started, and one that cannot": {
    replicas: 3,
    change: "secrets: add",
    budget: false,
    durations: [],
    faults: [
      { kind: "kubelet-lags", after: "trust bundle: add CN=given", choice: 6 },
      { kind: "pods-replaced", after: "apply ConfigMap db-trust-bundle", choice: 39 },
      { kind: "object-deleted", after: "apply StatefulSet db", choice: 12 },
    ],
  },
  "a Certificate is deleted just before it gets the token of a rotation": {
    replicas: 1,
    change: "rotate",
    budget: false,
    durations: [],
    faults: [
      { kind: "kubelet-lags", after: "update 1", choice: 0 },
      { kind: "object-deleted", at: "apply Certificate db-server-cert", choice: 56 },
    ],
  },
  ...BY_PEOPLE,
};
