import { setTimeout } from "node:timers/promises";
import { eventually } from "../../integration/adapters/etcd/etcd-process";
import { expectWritesKept, Writer } from "../ssh/writer";
import type { Machine } from "../systemd/machine";
import type { Installed } from "./installed";
import { type Layout, type Site, UNIT } from "./layouts";

export const SETTINGS = "/etc/default/etcd";

const variableOf = (flag: string) => `ETCD_${flag.toUpperCase().replaceAll("-", "_")}`;

interface Changes {
  hosts?: string[];
  hasTls?: boolean;
  /** Flags beside the usual ones. */
  flags?(site: Site): Record<string, unknown>;
  /** Lines for the unit's service section. */
  service?(site: Site): string[];
  files?(site: Site): Record<string, string>;
}

/** Members that run as root and read an environment file. With TLS, each has one certificate for both ports. */
export function byHand({ hosts = ["node1", "node2", "node3"], hasTls = false, ...more }: Changes): Layout {
  return {
    hosts,
    release: "3.6",
    hasTls,
    files(site) {
      const { pki, machine } = site;
      pki.issue(machine.name, { by: "ca", names: [machine.address, "127.0.0.1"] });
      const tls = (hasTls ? ["", "peer-"] : []).map((plane) => ({
        [`${plane}cert-file`]: "/pki/member.pem",
        [`${plane}key-file`]: "/pki/member-key.pem",
        [`${plane}trusted-ca-file`]: "/pki/ca.pem",
        [`${plane}client-cert-auth`]: true,
      }));
      const flags = Object.assign(site.basics(hasTls ? "https" : "http"), ...tls, more.flags?.(site));
      const service = [`EnvironmentFile=${SETTINGS}`, "ExecStart=/usr/local/bin/etcd", "Restart=on-failure"];
      return {
        "/pki/member.pem": pki.read(machine.name),
        "/pki/member-key.pem": pki.read(`${machine.name}-key`),
        "/pki/ca.pem": pki.read("ca"),
        [SETTINGS]: Object.entries(flags)
          .map(([flag, value]) => `${variableOf(flag)}="${value}"\n`)
          .join(""),
        [UNIT]: [
          "[Service]",
          "Type=notify",
          ...service,
          ...(more.service?.(site) ?? []),
          "[Install]",
          "WantedBy=multi-user.target",
          "",
        ].join("\n"),
        ...more.files?.(site),
      };
    },
  };
}

/** Changes flags in the environment file. `undefined` removes one. */
export function setFlags(machine: Machine, flags: Record<string, string | undefined>): void {
  for (const [flag, value] of Object.entries(flags)) {
    const line = value === undefined ? "" : `echo '${variableOf(flag)}="${value}"' >>${SETTINGS}`;
    machine.inside(`sed -i /^${variableOf(flag)}=/d ${SETTINGS}; ${line}`);
  }
}

/** Runs `change` on each host, restarts its member unless the change does, and waits for it. */
export async function oneAtATime(
  cluster: Installed,
  change: (machine: Machine, index: number) => unknown,
  restarts = true,
) {
  for (const [index, machine] of cluster.machines.entries()) {
    await change(machine, index);
    if (restarts) machine.inside("systemctl daemon-reload; systemctl restart --no-block etcd");
    await eventually(
      async () => expect(machine.inside("systemctl show etcd --value -p ActiveState,Job").trim()).toBe("active"),
      60_000,
    );
    await eventually(() => cluster.etcdctl(index, cluster.files, "endpoint", "health"), 60_000);
  }
}

/** Runs `body` while a client writes, and expects every write to succeed. */
export async function whileWriting({ machines, files, pki }: Installed, body: () => Promise<unknown>): Promise<void> {
  const way = files
    ? { scheme: "https", ca: pki.read(files.ca), cert: pki.read(files.leaf), key: pki.read(`${files.leaf}-key`) }
    : { scheme: "http" };
  const writer = new Writer(
    machines.map(({ address }) => address),
    [way],
    `writer-${Date.now()}/`,
  ).start();
  let tally: Awaited<ReturnType<Writer["stop"]>>;
  try {
    // A short body would leave too few writes to judge.
    await Promise.all([body(), setTimeout(3000)]);
  } finally {
    tally = await writer.stop();
  }
  expectWritesKept(tally);
}
