import { describeWithMachines } from "../systemd/machine";
import { LAYOUTS } from "./layouts";
import { failFirst, overwriteUnits } from "./mishaps";
import { addTls, adopt, type Plot, rotateCa, STORY_MS, withLayout } from "./story";

interface Row extends Plot {
  /** What the block has and lacks. */
  has: string[];
  lacks: RegExp;
  /** The rest of the test's title. */
  title?: string;
}

/** Each kind of later update runs on only one layout. */
const TABLE: Record<string, Row> = {
  "Debian's package": {
    has: ['dataDir: "/var/lib/etcd/default"', 'binary: { path: "/usr/bin/etcd" }'],
    lacks: /tls|extra/,
    title: "then it gets TLS",
    after: addTls,
  },
  "Kubernetes the Hard Way, one member": {
    hasCaKey: true,
    has: ['name: "controller"', '"kubernetes.default"'],
    lacks: /pause|extra/,
    title: "then its CA is rotated with a pause",
    after: (story) => rotateCa(story, true),
  },
  "Kubernetes the Hard Way, three members": { has: ["pauseCAChange: true", '"10.32.0.1"'], lacks: /version|extra/ },
  "Percona's guide": {
    has: ['version: "3.5.'],
    lacks: /tls|extra|dataDir/,
    title: "after a unit that could not run has stopped the first update",
    before: failFirst,
  },
  Kubespray: {
    hasCaKey: true,
    has: ['"election-timeout": "5000"', '"etcd.kube-system.svc"', 'retention: "8"'],
    lacks: /proxy|max-|quota/,
    title: "then the units that the installer overwrites are put back, before and after a CA rotation",
    after: overwriteUnits,
  },
  Autobase: {
    hasCaKey: true,
    has: ["configDir", 'auth: "verify"', '"initial-election-tick-advance": "false"'],
    lacks: /GOMAX|minVersion/,
  },
  etcdadm: { has: ['path: "/opt/bin/etcd"', '{ name: "GOMAXPROCS", value: "3" }'], lacks: /strict|configDir/ },
  Pigsty: {
    has: ["rootPassword", 'auth: "verify"', '"quota-backend-bytes": "8589934592"'],
    lacks: /heartbeat/,
    title: "then the paused CA rotation is completed",
    after: (story) => rotateCa(story, false),
  },
};

/** The layout that CI runs. */
export const IN_CI = "Pigsty";

export function describeLayouts(isChosen: (name: string) => boolean): void {
  describeWithMachines("is adopted with the block of one preview while clients hold locks", () => {
    for (const [name, { title, has, lacks, ...plot }] of Object.entries(TABLE).filter(([each]) => isChosen(each)))
      test(
        title ? `${name}; ${title}` : name,
        withLayout(LAYOUTS[name]!, async (story) => {
          const block = await adopt(story, plot);
          for (const text of has) expect(block).toContain(text);
          expect(block).not.toMatch(lacks);
        }),
        STORY_MS,
      );
  });
}
