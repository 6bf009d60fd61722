/** Scenarios have short names, which must fit into those of namespaces. */
const NAMES: Record<string, string> = {
  admission: "allowed names",
  again: "TLS added again",
  auth: "etcd authentication",
  clients: "client TLS settings",
  drift: "edited Certificates",
  five: "five members",
  given: "your own Secrets",
  "hard-way": "one shared certificate",
  issuers: "changing issuers",
  migrate: "migration",
  "migrate-tls": "migration with TLS",
  one: "one member",
  "own-ca-operations": "tls.ca, life cycle",
  "own-issuer": "tls.issuer",
  plaintext: "without TLS",
  replace: "replacing a member",
  sources: "certificate sources",
  specs: "certificate fields",
  three: "three members",
  tls: "one member, ClusterIssuer",
  "tls-settings": "TLS settings",
  upkeep: "defragmentation",
  versions: "etcd versions",
};

/** Operations have short names, which are those of folders. */
const OPERATIONS: Record<string, string> = {
  add: "add TLS",
  "add-again": "add TLS again",
  generation: "next CA generation",
  issuer: "change the issuer",
  remove: "remove TLS",
  rotate: "rotate certificates",
  "server-spec": "change the server certificate",
  "to-issuer": "move to an issuer",
};

/** Keeps what follows the name, such as "(PetSet)". */
export function caseName(scenario: string): string {
  return scenario.replace(/^\S+/, (name) => NAMES[name] ?? name);
}

/** Keeps what follows a comma. */
export function operationName(operation: string): string {
  return operation.replace(/^[^,]+/, (name) => OPERATIONS[name] ?? name);
}
