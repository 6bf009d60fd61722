import type { Setting } from "./unit-file";

/*
 * The directives whose effect on an adopted member is known, from the manual of systemd. Every other one is a difference.
 * An entry is a pattern for a name, or for `name=value`.
 */

function anyOf(...entries: string[]): (setting: Pick<Setting, "name" | "value">) => boolean {
  const pattern = new RegExp(`^(${entries.join(" ").trim().split(/\s+/).join("|")})$`);
  return ({ name, value }) => pattern.test(name) || pattern.test(`${name}=${value}`);
}

/** The new unit file takes their place. */
export const isReplaced = anyOf(
  // Only people read them.
  "Description Documentation",
  // What they result in is read from the process, and compared.
  "User Group ExecStart Environment EnvironmentFile PassEnvironment WorkingDirectory LimitNOFILE",
  // They tell systemd which process is etcd, and when it has started. etcd reports both itself.
  "Type NotifyAccess PIDFile GuessMainPID TimeoutStartSec",
  // These values are systemd's defaults.
  "(DynamicUser|PrivateNetwork|RemainAfterExit)=(0|no|false|off) WatchdogSec=0 DefaultDependencies=(1|yes|true|on)",
);

export const isCommand = anyOf("Exec(Condition|StartPre|StartPost|Reload|Stop|StopPost)");

/** They belong to the previous way of starting etcd, and the new unit cannot have them. */
export const isLost = anyOf("WatchdogSec RemainAfterExit \\.include");

/** An empty value resets every directive but these. */
export const isDependency = anyOf("After Before Wants Requires Requisite BindsTo PartOf Conflicts OnFailure");

/** systemd gives these directories, with all that is in them, to the user and the group of the unit. */
export const isManagedDirectory = anyOf("(State|Logs|Cache)Directory");

/** They have the same effect on the new unit. */
export const isPortable = anyOf(
  // They concern other units and mounts.
  "RequiresMountsFor (Condition|Assert)PathIsMountPoint",
  // They concern the process, however it was started: when it restarts and how it stops,
  `Restart RestartSec RestartSteps RestartMaxDelaySec StartLimit(Interval|IntervalSec|Burst) Timeout(Stop|Abort)?Sec
  TimeoutStopFailureMode KillMode=(control-group|mixed|process) KillSignal=(SIG)?(TERM|INT) SendSIGKILL OOMPolicy`,
  // its resources,
  `Limit(CPU|FSIZE|DATA|STACK|CORE|RSS|AS|NPROC|MEMLOCK|LOCKS|SIGPENDING|MSGQUEUE|NICE|RTPRIO|RTTIME) Nice OOMScoreAdjust
  IOScheduling(Class|Priority) CPUScheduling(Policy|Priority|ResetOnFork) CPU(Affinity|Weight|Shares|Quota) AllowedCPUs
  NUMA(Policy|Mask) Memory(Min|Low|High|Max|SwapMax|Limit) (Block)?IO(Device)?Weight IO(Read|Write)(Bandwidth|IOPS)Max
  TasksMax Slice Delegate (CPU|Memory|IO|BlockIO|Tasks|IP)Accounting ManagedOOM(Swap|MemoryPressure|Preference)`,
  // its log,
  `Standard(Output|Error)=(inherit|null|(journal|syslog|kmsg)(\\+console)?|(file|append|truncate):.*) StandardInput=null
  Syslog(Identifier|Facility|Level|LevelPrefix) Log(LevelMax|RateLimitIntervalSec|RateLimitBurst|ExtraFields|Namespace)`,
  // and the files that systemd prepares for it.
  `UMask SupplementaryGroups (Runtime|State|Logs|Cache|Configuration)Directory(Mode)? RuntimeDirectoryPreserve
  (Set|Load)Credential(Encrypted)? ImportCredential`,
  // It affects only the unit's other commands.
  "PermissionsStartOnly",
  // The host tries the new unit with this sandbox before its member stops.
  `NoNewPrivileges CapabilityBoundingSet AmbientCapabilities AppArmorProfile Private(Tmp|Devices|Users|Mounts|IPC)
  Protect(System|Home|Proc|Clock|Hostname|ControlGroups|Kernel(Tunables|Modules|Logs)) Restrict(Namespaces|Realtime|SUIDSGID)
  (ReadWrite|ReadOnly|Inaccessible)(Paths|Directories) SystemCall(Filter|Architectures|ErrorNumber)`,
  // The same binary already runs with these limits, which concern neither files nor addresses.
  "LockPersonality MemoryDenyWriteExecute ProcSubset RemoveIPC KeyringMode DevicePolicy DeviceAllow",
  // The new unit needs a Unix socket to report that it has started, and IPv4 for 127.0.0.1.
  "RestrictAddressFamilies=(?!~)(?=.*\\bAF_UNIX\\b)(?=.*\\bAF_INET\\b).*",
);
