const engine = (...folders) => folders.map((folder) => `engine/${folder}`);
const BASE = ["config", "manifests", "engine/cluster"];
const FOR_ACTIONS = [...BASE, ...engine("x509", "data", "requests", "members", "restarts", "checks", "action")];
/** All of the engine that providers and commands may use: one entry point, and the ports with their adapters. */
const FOR_DRIVERS = engine("driver", "ports", "adapters");

/** The folders of engine/operations, and the others that each may build on. */
const OPERATIONS = {
  qualify: [],
  ...Object.fromEntries(
    require("node:fs")
      .readdirSync(`${__dirname}/engine/operations`)
      .map((name) => [name, []]),
  ),
  restore: ["snapshot"],
  replace: ["snapshot", "restore", "resize"],
  resize: ["restore"],
  move: ["replace"],
  join: ["replace", "resize"],
  leave: ["resize"],
  migrate: ["resize"],
  create: ["restore", "resize", "migrate", "peers"],
};

/** Who may import whom: each module, and the modules that it may use. docs/internals/architecture.md has the resulting diagram. */
const MAY_USE = {
  config: [],
  manifests: ["config"],
  "engine/upgrade": ["config", "manifests"],
  "engine/plan": ["config", "manifests"],
  "engine/x509": ["config", "manifests"],
  "engine/cluster": ["config", "manifests", "engine/x509"],
  "engine/data": [...BASE, "engine/requests"],
  "engine/requests": ["config", "manifests", "engine/cluster"],
  "engine/users": ["config", ...engine("cluster", "requests", "applications")],
  "engine/applications": [...BASE, "engine/x509"],
  "engine/certificates": [...BASE, ...engine("x509", "applications")],
  "engine/sources": ["config", "manifests", "engine/x509", "engine/cluster", "engine/certificates"],
  "engine/members": [...BASE, ...engine("data", "requests", "scheduling")],
  "engine/scheduling": [...BASE, "engine/data"],
  "engine/restarts": [...BASE, ...engine("data", "members", "scheduling")],
  "engine/checks": [
    "config",
    "manifests",
    "engine/x509",
    "engine/cluster",
    "engine/data",
    "engine/certificates",
    "engine/sources",
    "engine/applications",
    "engine/scheduling",
  ],
  "engine/repair": [
    "config",
    "manifests",
    "engine/x509",
    "engine/cluster",
    "engine/data",
    "engine/certificates",
    "engine/members",
    "engine/restarts",
    "engine/checks",
    "engine/scheduling",
  ],
  "engine/action": [...BASE, ...engine("x509", "data", "requests", "restarts", "checks")],
  ...Object.fromEntries(
    Object.entries(OPERATIONS).map(([name, uses]) => [
      `engine/operations/${name}`,
      [...FOR_ACTIONS, "engine/users", "engine/scheduling", ...uses.map((other) => `engine/operations/${other}`)],
    ]),
  ),
  "engine/tls": [
    ...FOR_ACTIONS,
    ...engine("applications", "certificates", "sources", "repair", "users", "operations/snapshot"),
  ],
  "engine/adoption": ["config", "manifests", "engine/x509"],
  "engine/hosts": [...FOR_ACTIONS, "engine/adoption", "engine/certificates"],
  "engine/update": [
    ...FOR_ACTIONS,
    ...engine("applications", "certificates", "sources", "tls", "hosts", "operations", "scheduling", "users"),
  ],
  "engine/driver": [
    ...FOR_ACTIONS,
    ...engine("applications", "certificates", "hosts", "operations", "sources", "update", "users"),
  ],
  "engine/adapters": ["config", "manifests", "engine/x509", "engine/adoption"],
  components: ["config", "manifests", ...FOR_DRIVERS],
  "components/upgrade": ["config", "manifests", "components"],
  "components/state": ["config", "manifests"],
  "components/arguments": ["config", "manifests"],
  "components/options": ["config", "components/state", "components/arguments", "components/resources"],
  "components/certificates": ["config", "components/options", "components/arguments", "components/resources"],
  "components/providers": ["config", "manifests", ...FOR_DRIVERS, "components/state"],
  "components/resources": ["config", "manifests", "components/state", "components/arguments", "components/providers"],
  "components/issuer": [
    "config",
    "manifests",
    "components/options",
    "components/state",
    "components/arguments",
    "components/resources",
  ],
  "components/hosts": [
    "config",
    "manifests",
    "components/state",
    "components/arguments",
    "components/resources",
    "components/options",
    "components/certificates",
  ],
  "components/cluster": [
    "config",
    "manifests",
    "components/state",
    "components/arguments",
    "components/resources",
    "components/options",
    "components/certificates",
    "components/issuer",
  ],
  "commands/shared": ["config", "construct"],
  // Of components, only the types of the arguments.
  construct: ["config", "manifests", "engine/driver", "components"],
  "commands/synth": ["config", "manifests", "construct", "commands/shared"],
  "commands/update": ["config", "manifests", ...FOR_DRIVERS, "construct", "commands/shared", "commands/synth"],
  "commands/timeline": ["config", "components", "commands/shared"],
};

/** Folders that others enter by their index.ts alone. */
const DOORS = [
  "config",
  ...["change", "input", "kubernetes", "pem", "rules", "spec"].map((folder) => `config/${folder}`),
  "manifests",
  "manifests/hosts",
  ...engine("action", "cluster", "certificates", "checks", "data", "hosts", "repair", "requests", "sources", "tls"),
  ...engine(
    "adoption",
    "applications",
    "members",
    "members/stop",
    "data/deletion",
    "plan",
    "update",
    "users",
    "restarts",
    "driver",
    "x509",
    ...Object.keys(OPERATIONS).map((name) => `operations/${name}`),
  ),
  ...["", "/etcd", "/hosts", "/kubernetes"].map((folder) => `engine/adapters${folder}`),
  "components/providers",
  "commands/shared",
];

/** The calls that stop members or delete their data, and the only files besides the adapters that may know them. */
const RAW_CALLS = {
  "engine/ports/stopping.ts": ["engine/members/stop/stop-member.ts", "engine/applications/evictions.ts"],
  "engine/ports/deleting.ts": ["engine/data/deletion/delete-data.ts"],
};

/** What knows earlier formats, and the only files that may use it. A new case belongs into `upgrade` if that can handle it. */
const EARLIER_FORMATS = {
  "components/upgrade/state.ts": ["providers/base", "resources/own-state", "upgrade/user-data"],
  "components/upgrade/unrecorded.ts": [
    ...["base", "identity", "membership", "ownership", "machines/guard"].map((name) => `providers/${name}`),
    "upgrade/user-data",
  ],
  "components/upgrade/aliases.ts": ["resources/kubernetes-resource", "resources/resource-group", "hosts/etcd-hosts"],
  "components/upgrade/protect.ts": [
    ...["options/protection", "cluster/certificates", "hosts/declared-tls", "hosts/etcd-hosts"],
    ...["issuer/etcd-issuer", "issuer/issuer"],
  ],
  "components/upgrade/key-triggers.ts": ["certificates/key-trigger"],
  "components/upgrade/user-data.ts": ["hosts/user-data"],
  "engine/upgrade/index.ts": [
    ...["requests/store", "restore/restore-workload", "hosts/notes", "checks/ownership", "data/volumes"],
    ...["restarts/edits", "sources/sync"],
  ],
};

const MODULES = "^(config|manifests|engine|components|construct|commands|index[.]ts)";

/** Every module of the engine may use `engine/ports` for I/O, and `engine/plan` to describe its steps. */
function direction([part, uses]) {
  const allowed = [part, ...uses].map((folder) => `${folder}/`);
  return {
    name: `${part} uses only ${uses.join(", ") || "itself"}`,
    severity: "error",
    from: { path: `^${part}/` },
    to: {
      path: MODULES,
      pathNot: [
        `^(${allowed.join("|")})`,
        ...Object.keys(EARLIER_FORMATS),
        ...(part.startsWith("engine/") ? ["^engine/(ports|plan)/index[.]ts$", ...Object.keys(RAW_CALLS)] : []),
      ],
    },
  };
}

function door(folder) {
  return {
    name: `${folder}/index.ts is the only door of ${folder}`,
    severity: "error",
    from: { path: MODULES, pathNot: `^${folder}/` },
    to: { path: `^${folder}/`, pathNot: `^${folder}/index[.]ts$` },
  };
}

/** @type {import("dependency-cruiser").IConfiguration} */
module.exports = {
  forbidden: [
    { name: "no circles", severity: "error", from: {}, to: { circular: true } },
    {
      name: "what decides knows neither Pulumi nor the network",
      severity: "error",
      from: {
        path: "^(config|manifests|engine|construct|commands)/",
        pathNot: "^(engine/adapters/|commands/update/shell[.]ts)",
      },
      to: {
        path: "node_modules/(@pulumi|@kubernetes|@grpc|etcd3|ssh2)|^(node:)?(https?|tls|dgram|child_process)$",
        // Types load nothing at run time.
        dependencyTypesNot: ["type-only"],
      },
    },
    ...Object.entries(MAY_USE).map(direction),
    ...DOORS.map(door),
    ...Object.entries(EARLIER_FORMATS).map(([file, users]) => ({
      name: `only ${users.join(", ")} may use ${file}`,
      severity: "error",
      from: { pathNot: users.map((user) => `/${user}[.]ts$`) },
      to: { path: file },
    })),
    ...Object.entries(RAW_CALLS).map(([calls, users]) => ({
      name: `only ${users.join(" and ")} may use ${calls}`,
      severity: "error",
      from: { pathNot: ["^engine/adapters/", ...users] },
      to: { path: calls },
    })),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^(dist|tests|tools)/" },
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { extensions: [".ts", ".js", ".json"] },
  },
};
