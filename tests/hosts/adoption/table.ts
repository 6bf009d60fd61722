import { describeWithMachines } from "../systemd/machine";
import { LAYOUTS } from "./layouts";
import { adoptAndChangeTls, STORY_MS, withLayout } from "./story";

/** A layout, whether its owner has the CA's key, and what the block has and lacks. */
const TABLE: [name: string, hasCaKey: boolean, has: string[], lacks: RegExp][] = [
  ["Debian's package", false, ['dataDir: "/var/lib/etcd/default"', 'binary: { path: "/usr/bin/etcd" }'], /tls|extra/],
  ["Kubernetes the Hard Way, one member", true, ['name: "controller"', '"kubernetes.default"'], /pause|extra/],
  ["Kubernetes the Hard Way, three members", false, ["pauseCAChange: true", '"10.32.0.1"'], /version|extra/],
  ["Percona's guide", false, ['version: "3.5.'], /tls|extra|dataDir/],
  ["Kubespray", true, ['"election-timeout": "5000"', '"etcd.kube-system.svc"', 'retention: "8"'], /proxy|max-|quota/],
  ["Autobase", true, ["configDir", 'auth: "verify"', '"initial-election-tick-advance": "false"'], /GOMAX|minVersion/],
  ["etcdadm", false, ['path: "/opt/bin/etcd"', '{ name: "GOMAXPROCS", value: "3" }'], /strict|configDir/],
  ["Pigsty", false, ["rootPassword", 'auth: "verify"', '"quota-backend-bytes": "8589934592"'], /heartbeat/],
];

/** The layout that CI runs. */
export const IN_CI = "Pigsty";

export function describeLayouts(isChosen: (name: string) => boolean): void {
  describeWithMachines("is adopted with the block of one preview, and changes its TLS while clients hold locks", () => {
    for (const [name, hasCaKey, has, lacks] of TABLE.filter(([each]) => isChosen(each)))
      test(
        name,
        withLayout(LAYOUTS[name]!, async (story) => {
          const block = await adoptAndChangeTls(story, hasCaKey);
          for (const text of has) expect(block).toContain(text);
          expect(block).not.toMatch(lacks);
        }),
        STORY_MS,
      );
  });
}
