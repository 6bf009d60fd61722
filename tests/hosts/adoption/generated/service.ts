import { dirname, isAbsolute } from "node:path";
import { stringify } from "yaml";
import { UNIT } from "../layouts";
import type { Host, Installation } from "./installation";

const PACKAGED_UNIT = "/usr/lib/systemd/system/etcd.service";
const WORKING_DIRECTORY = "/var/opt/etcd";

export interface Settings {
  flags: Record<string, unknown>;
  /** The TLS flags of each port, without the prefix `peer-`. */
  client?: object;
  peer?: object;
}

export function logPathOf({ logFile }: Installation): string | undefined {
  return logFile && (isAbsolute(logFile) ? logFile : `${WORKING_DIRECTORY}/${logFile}`);
}

/** The unit and the files with etcd's settings, by path. */
export function serviceFiles(installation: Installation, host: Host, settings: Settings): Record<string, string> {
  const { strange } = installation;
  const lines = strange?.in === "a drop-in" && ["[Service]", `${strange.name}=${strange.value}`];
  return { ...startingFiles(installation, host, settings), ...(lines && { [`${UNIT}.d/site.conf`]: text(lines) }) };
}

function startingFiles(installation: Installation, host: Host, settings: Settings): Record<string, string> {
  const { style, secret, logFile, strange, ignoresRetention } = installation;
  const etcd = `${host.programs}/etcd`;
  const peer = Object.entries(settings.peer ?? {}).map(([flag, value]) => [`peer-${flag}`, value]);
  const all = [...Object.entries({ ...settings.flags, ...settings.client }), ...peer];
  // systemd and the shell read these quotes alike.
  const words = all
    .map(([flag, value]) => `--${flag}=${value}`)
    .map((word) => (word.includes(" ") ? `"${word}"` : word));
  const command = [etcd, ...words].join(" \\\n  ");
  const secrets = secret ? [`${secret.name}="${secret.value}"`] : [];
  const secretsInUnit = secrets.map((line) => `Environment=${line.replaceAll("\n", "\\n")}`);
  const variables = all.map(([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll("-", "_")}="${value}"`);
  const environment = text([...variables, ...secrets]);
  const own = ownSettings(installation, host);

  switch (style) {
    case "flags":
      return { [UNIT]: unit([...own, ...secretsInUnit, `ExecStart=${command}`]) };
    case "environment file":
      return {
        "/etc/etcd/etcd.env": environment,
        [UNIT]: unit([...own, "EnvironmentFile=/etc/etcd/etcd.env", `ExecStart=${etcd}`]),
      };
    case "config file":
      return {
        "/etc/etcd/etcd.yaml": stringify({
          ...settings.flags,
          ...(ignoresRetention ? { "auto-compaction-retention": "8" } : { "auto-compaction-mode": "periodic" }),
          ...(strange?.in === "the config file" && { [strange.name]: strange.value }),
          "log-outputs": logFile && [logFile],
          "client-transport-security": settings.client,
          "peer-transport-security": settings.peer,
        }),
        [UNIT]: unit([...own, ...secretsInUnit, `ExecStart=${etcd} --config-file /etc/etcd/etcd.yaml`]),
      };
    case "wrapper script":
      return {
        "/opt/start-etcd.sh": text(["#!/bin/sh", ...secrets.map((line) => `export ${line}`), `exec ${command}`]),
        [UNIT]: unit([...own, "ExecStart=/opt/start-etcd.sh"]),
      };
    case "drop-in":
      return {
        [PACKAGED_UNIT]: unit([`ExecStart=${etcd}`]),
        [`${UNIT}.d/override.conf`]: text([
          "[Service]",
          ...own,
          ...secretsInUnit,
          "ExecStart=",
          `ExecStart=${command}`,
        ]),
      };
    case "packaged unit":
      return {
        "/etc/default/etcd": environment,
        [PACKAGED_UNIT]: unit([...own, "EnvironmentFile=-/etc/default/%p", `ExecStart=${etcd} $DAEMON_ARGS`]),
      };
  }
}

function ownSettings(installation: Installation, { user, dataDir }: Host): string[] {
  const { strange, openFiles } = installation;
  const log = logPathOf(installation);
  const writable = [dataDir, ...(log ? [dirname(log)] : [])];
  const extras = {
    sandbox: [
      "NoNewPrivileges=true",
      "PrivateTmp=true",
      "ProtectSystem=strict",
      `ReadWritePaths=${writable.join(" ")}`,
    ],
    "Restart=always": ["Restart=always", "RestartSec=2"],
    ExecStartPre: [`ExecStartPre=/usr/bin/test -d ${dataDir}`],
  };
  return [
    ...(user.name === "root" ? [] : [`User=${user.name}`]),
    ...(user.group === user.name ? [] : [`Group=${user.group}`]),
    ...(log === installation.logFile ? [] : [`WorkingDirectory=${WORKING_DIRECTORY}`]),
    ...installation.extras.flatMap((extra) => extras[extra]),
    ...(strange?.in === "the unit" ? [`${strange.name}=${strange.value}`] : []),
    ...(openFiles ? [`LimitNOFILE=${openFiles}`] : []),
  ];
}

function unit(service: string[]): string {
  const head = ["[Unit]", "After=network.target", "[Service]", "Type=notify"];
  return text([...head, ...service, "[Install]", "WantedBy=multi-user.target"]);
}

function text(lines: string[]): string {
  return `${lines.join("\n")}\n`;
}
