import { generateKeyPairSync, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HostsCluster } from "../hosts/ssh/cluster";
import { describeWithHosts, type TestHost, testHosts } from "../hosts/ssh/test-host";
import { TestAuthority } from "../integration/adapters/etcd/tls-material";
import { describeOnCluster, steps } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { PulumiOutputs } from "./harness/evidence/pulumi-outputs";
import {
  findSecrets,
  privateKeysIn,
  type SecretValue,
  secretsOfKubeconfig,
  secretsOfObject,
} from "./harness/evidence/secret-scan";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";

const STEP_MS = 900_000;

const READ_GIVEN = 'const given = JSON.parse(require("node:fs").readFileSync("given.json", "utf8"));';

/** Every way in which a secret gets into the state of a cluster on Kubernetes. */
const ON_KUBERNETES = (namespace: string): string => `
const k8s = require("@pulumi/kubernetes");
const pulumi = require("@pulumi/pulumi");
const { EtcdCluster } = require("pulumi-etcd");
${READ_GIVEN}
const namespace = "${namespace}";
const provider = new k8s.Provider("k8s", { kubeconfig: pulumi.secret(given.kubeconfig), enableSecretMutable: true });
const secret = (name, content) => new k8s.core.v1.Secret(name, { metadata: { name, namespace }, ...content }, { provider });
const root = secret("root", { stringData: pulumi.secret({ username: "root", ...given.root }) });
const jwt = secret(given.jwt.name, { stringData: pulumi.secret({ "key.pem": given.jwt.key }) });
const etcd = new EtcdCluster("etcd", {
  name: "etcd", namespace, createNamespace: false, ${small()}
  tls: { clients: [{ name: "orders" }], ...given.tls },
  acceptChanges: given.acceptChanges,
  auth: { secretName: "root", enabled: true, jwt: { secretName: given.jwt.name, key: "key.pem" }, users: [{ name: "orders", permissions: [{ prefix: "/" }] }] },
}, { provider, dependsOn: [root, jwt] });
secret("copy", { data: etcd.client("orders").secretData() });
module.exports = { etcd, files: etcd.client("orders").files() };
`;

/** The certificates are plain values: the component must make secrets of them. */
const ON_HOSTS = `
const { EtcdHosts } = require("pulumi-etcd");
${READ_GIVEN}
module.exports = { etcd: new EtcdHosts("etcd", { protect: false, ...given }) };
`;

const textSecret = (name: string, text: string): SecretValue => ({ name, bytes: Buffer.from(text) });
const newPassword = (): string => `${randomBytes(9).toString("hex")}"&<${randomBytes(3).toString("hex")}`;
const newJwtKey = (): string =>
  String(generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs8", format: "pem" }));

/** A stack whose program reads given.json, and every secret that it has had. */
class Run {
  readonly outputs: PulumiOutputs;
  readonly secrets: SecretValue[] = [];
  #given = {};

  constructor(readonly project: Project) {
    this.outputs = new PulumiOutputs(project.folder);
  }

  static async of(program: string): Promise<Run> {
    const run = new Run(await Project.create({ main: "index.js", program, packageManager: "npm", linked: true }));
    await run.outputs.init();
    return run;
  }

  give(values: object): void {
    this.#given = { ...this.#given, ...values };
    writeFileSync(join(this.project.folder, "given.json"), JSON.stringify(this.#given));
  }

  /** Also adds them to the secrets. */
  async keysInState(): Promise<SecretValue[]> {
    const keys = privateKeysIn("a key of the state", await this.outputs.decryptedState());
    this.secrets.push(...keys);
    return keys;
  }

  /** What a scheduled job runs. */
  async leaveUnchanged(): Promise<void> {
    await this.outputs.pulumi("up --yes --skip-preview --json --expect-no-changes");
    await this.outputs.pulumi("refresh --yes --skip-preview --json");
    await this.outputs.pulumi("preview --diff --debug --show-sames --show-reads");
    await this.outputs.automation("up");
  }
}

/** The same key has several encodings, so this compares the encodings that both lists have. */
function common(before: SecretValue[], after: SecretValue[]): SecretValue[] {
  return before.filter(({ bytes }) => after.some((each) => each.bytes.equals(bytes)));
}

describeOnCluster("no output of Pulumi has a secret", () => {
  describe("on Kubernetes", onKubernetes);
  describeWithHosts("on a host", onHosts);
});

function onKubernetes(): void {
  const step = steps();
  const namespace = `etcd-e2e-no-secrets-${randomBytes(3).toString("hex")}`;
  const [first, second] = [newPassword(), newPassword()];
  let kube: Kube;
  let run: Run;
  let leaked: SecretValue[];

  /** The secrets of the namespace and the keys of the state. */
  async function collect(): Promise<SecretValue[]> {
    const live = (await kube.list("v1", "Secret", namespace)).flatMap(secretsOfObject);
    run.secrets.push(...live);
    return [...live.filter(({ name }) => !name.endsWith("username")), ...(await run.keysInState())];
  }

  beforeAll(async () => {
    kube = new Kube(environment().kubeconfig);
    await kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    run = await Run.of(ON_KUBERNETES(namespace));
    const kubeconfig = kube.kubeconfigText();
    run.secrets.push(...secretsOfKubeconfig(kubeconfig));
    run.give({ kubeconfig, root: { password: first }, jwt: { name: "jwt-1", key: newJwtKey() }, tls: { ca: {} } });
  }, STEP_MS);
  afterAll(async () => {
    await kube?.delete("v1", "Namespace", namespace);
    run?.project.remove();
  }, STEP_MS);

  step(
    "a cluster with its own CA and passwords is created, and updated without changes",
    async () => {
      await run.outputs.pulumi("preview --json --save-plan first.json");
      await run.outputs.pulumi("up --yes --skip-preview --json");
      leaked = await collect();
      await run.leaveUnchanged();
    },
    STEP_MS,
  );

  step("the search finds the keys, the password and the kubeconfig in the decrypted state", async () => {
    const found = findSecrets(await run.outputs.decryptedState(), run.secrets).map(({ secret }) => secret);
    const names = ["root password", "jwt-1 key.pem", "copy tls.key", "etcd-server-own-cert tls.key"];
    expect(found).toEqual(expect.arrayContaining(names.map((name) => `Secret ${namespace}/${name}`)));
    expect(found).toContainEqual(expect.stringMatching(/^kubeconfig (token|client-key-data)$/));
  });

  step(
    "an update fails with a wrong user",
    async () => {
      run.give({ root: { username: "other", password: second } });
      expect(await run.outputs.failing("up --yes --skip-preview --json")).toContain("authentication failed");
      await collect();
    },
    STEP_MS,
  );

  step(
    "the steps of docs/security.md replace every key and password",
    async () => {
      run.give({ root: { password: second, formerPassword: first }, tls: { ca: {}, rotate: "leak" } });
      await run.outputs.pulumi("up --yes --skip-preview --diff --debug");
      await collect();
      run.give({
        root: { password: second },
        jwt: { name: "jwt-2", key: newJwtKey() },
        tls: { ca: { generation: 2 }, rotate: "leak" },
        acceptChanges: ["client/orders"],
      });
      await run.outputs.pulumi("preview --diff --save-plan second.json");
      await run.outputs.automation("preview");
      await run.outputs.pulumi("up --yes --skip-preview --json");
      expect(common(leaked, await collect()).map(({ name }) => name)).toEqual([]);
    },
    STEP_MS,
  );

  step(
    "the cluster is destroyed",
    async () => {
      await run.outputs.automation("refresh");
      await run.outputs.pulumi("destroy --yes --skip-preview --json");
    },
    STEP_MS,
  );

  test("none of these commands has shown a secret", () => expect(run.outputs.leaks(run.secrets)).toEqual([]));
}

function onHosts(): void {
  const step = steps();
  let hosts: HostsCluster<TestHost>;
  let authority: TestAuthority;
  let run: Run;
  let inUserData: SecretValue[];

  function certificates(): object {
    const { certificate, key } = hosts.leaf(authority, `server-${run.secrets.length}`);
    run.secrets.push(textSecret("a given key", key));
    return { server: { certificate, key } };
  }

  beforeAll(async () => {
    hosts = new HostsCluster(testHosts("127.0.9.1"));
    await hosts.start();
    authority = new TestAuthority("given");
    run = await Run.of(ON_HOSTS);
    run.secrets.push(textSecret("the SSH key", readFileSync(hosts.hosts[0]!.clientKeyFile, "utf8")));
    run.give(
      hosts.config({ tls: { client: { allowedNames: "any" } }, ca: authority.ca, certificates: certificates() }),
    );
  }, STEP_MS);
  afterAll(async () => {
    await hosts?.remove();
    run?.project.remove();
  }, STEP_MS);

  step(
    "a cluster with given certificates is created, and updated without changes",
    async () => {
      await run.outputs.pulumi("preview --json --save-plan first.json");
      await run.outputs.pulumi("up --yes --skip-preview --json");
      expect(findSecrets(await run.outputs.decryptedState(), run.secrets).map(({ secret }) => secret)).toEqual([
        "a given key",
      ]);
      inUserData = await run.keysInState();
      await run.leaveUnchanged();
    },
    STEP_MS,
  );

  step(
    "updates fail because a saved plan has another key, and while they write a key",
    async () => {
      await run.outputs.pulumi("preview --save-plan same.json");
      run.give({ certificates: certificates() });
      expect(await run.outputs.failing("up --yes --skip-preview --json --plan same.json")).toContain("plan");
      const [host] = hosts.hosts;
      host!.inside("mount --bind /etc/etcd/tls /etc/etcd/tls && mount -o remount,bind,ro /etc/etcd/tls");
      expect(await run.outputs.failing("up --yes --skip-preview --json")).toContain("Read-only file system");
      host!.inside("umount /etc/etcd/tls");
    },
    STEP_MS,
  );

  step(
    "it moves to its own CA, whose keys the steps of docs/security.md replace",
    async () => {
      run.give({ tls: { ca: {} }, ca: undefined, certificates: undefined });
      await run.outputs.pulumi("up --yes --skip-preview --diff --debug");
      const leaked = await run.keysInState();
      run.give({ tls: { ca: {}, rotate: "leak" } });
      await run.outputs.pulumi("up --yes --skip-preview --json");
      run.give({ tls: { ca: { generation: 2 }, rotate: "leak", pauseCAChange: true } });
      await run.outputs.pulumi("preview --json --save-plan second.json");
      await run.outputs.automation("up");
      await run.keysInState();
      await run.outputs.automation("refresh");
      run.give({ tls: { ca: { generation: 2 }, rotate: "leak" } });
      await run.outputs.pulumi("up --yes --skip-preview --json");
      // The user data never changes. Its key is of the given CA, which the member no longer trusts.
      expect([inUserData.length, leaked.length > 1]).toEqual([1, true]);
      const kept = common(leaked, await run.keysInState());
      expect([kept.length, common(kept, inUserData).length]).toEqual([1, 1]);
    },
    STEP_MS,
  );

  step("the cluster is destroyed", async () => void (await run.outputs.pulumi("destroy --yes --skip-preview --json")));

  test("none of these commands has shown a secret", () => expect(run.outputs.leaks(run.secrets)).toEqual([]));
}
