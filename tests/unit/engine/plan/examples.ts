import { prefixRange } from "../../../../engine/ports";
import { BRIDGE, TLS } from "../../../../manifests";

const each = (kinds: string, fields = {}) => kinds.split(" ").map((kind) => ({ kind, ...fields }));
const during = (name: string, kinds: string, fields = {}) =>
  each(kinds, { during: name, member: "db-2", successor: "db-0", ...fields });
const rolling = (kinds: string, fields = {}) =>
  during("rolling-restart", kinds, { rolling: { number: 2, of: 2, to: TLS, ...fields } });
const permissions = [prefixRange(""), prefixRange("/a"), { key: "a", rangeEnd: "" }, { key: "a", rangeEnd: "x" }];
const RESTORING = "verify compare save stop check-unused delete-volume write start delete-others resume call-off";

/** Every kind of step, in each form that has words of its own. */
export const STEPS = [
  ...rolling("template register-both move-leader restart register-final"),
  ...rolling("template register-final", { number: 1, to: { ...BRIDGE, client: "tls" } }),
  ...["trust-new-ca", "mount-new-secrets", "drop-old-ca", "repair"].flatMap((reason) => rolling("restart", { reason })),
  ...during("scale-up", "add start promote delete-volume"),
  ...during("scale-down", "move-leader remove stop"),
  ...during("replace", "prove-volume drop-probe disarm move-leader remove delete-volume add start promote"),
  ...during("replace", "delete-volume start", { onHosts: true }),
  ...[undefined, "", "fast"].flatMap((className) =>
    during("replace", "create-volume", { storage: { size: "8Gi", className } }),
  ),
  ...during("migrate", "resume move-leader remove"),
  ...during("give-up-migration", "move-leader remove"),
  ...during("restore", RESTORING, { source: "monday.db/2", members: ["db-0"] }),
  ...during("recover", RESTORING, { source: "db-1", members: ["db-0", "db-2"], onHosts: true }),
  ...during("maintenance", "compact move-leader defragment disarm", { keep: 1000 }),
  ...during("maintenance", "compact", { keep: 0 }),
  ...during("users", "add-role delete-role add-user set-password give-role delete-user enable disable", {
    user: "shop",
    role: "orders",
    password: "never printed",
  }),
  ...permissions.flatMap((range) =>
    during("users", "grant revoke", { role: "orders", permission: { access: "readwrite", ...range } }),
  ),
  ...each("ask-issuer ask-chain add-ca drop-ca", { issuer: { kind: "Issuer", name: "ca" }, subject: "CN=ca" }),
  ...each("add-ca drop-ca", { subject: "CN=ca", isRenewed: true, validUntil: Date.UTC(2027, 0, 1) }),
  ...each("reissue restore-certificate", { certificate: "db-peer" }),
  ...each("hold-server release-server restore-held drop-held issue-temporary copy-secret renew-secret", {
    secret: "new",
    from: "old",
  }),
  ...each("restore-metadata", { object: { kind: "Secret", name: "a" } }),
  ...each("restart-application", { application: "Deployment/shop" }),
  ...each("await-certificates await-serving renew-held mend-ca-files delete-probes delete-secrets take-snapshot"),
  ...each("add-peer-services drop-peer-services restore-revocations"),
  ...each("retire revoke-client", { alias: "client-orders" }),
  ...each("version-cancel version-downgrade version-snapshot version-settle version-ask", { to: "3.6" }),
  ...each("start-over", { stops: true }),
  ...each("start-over", { stops: false }),
  ...each("discard-claims", { claims: ["data-db-0", "data-db-1"] }),
  ...each("decline", { request: "etcd:rollout.replace: db-1" }),
  ...each("grow-volumes", { members: ["db-0", "db-1"], size: "8Gi" }),
  ...each("scale-back", { workload: "StatefulSet", from: 2, to: 3 }),
  ...each("adopt install put-back uninstall", { owner: "acme/etcd/dev", member: "a", address: "192.0.2.1" }),
  ...each("install install-certificate", { member: "a", hasData: true, folder: "server" }),
  ...each("restore-files set-timer remove-timer", { host: "a", hosts: ["a", "b"], path: "/etc/etcd/tls" }),
  ...each("install-certificate discard close-bootstrap further"),
];
