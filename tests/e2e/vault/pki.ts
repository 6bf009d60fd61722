import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments, stringify } from "yaml";
import { eventually, type Scenario } from "../harness";
import { repository } from "../harness/cluster/environment";
import { runCommand } from "../harness/program/command";

const GUIDE = readFileSync(join(repository, "docs", "vault.md"), "utf8");

/** A root, an intermediate and an Issuer, made by the code of the guide under names of their own. */
export class Pki {
  readonly #server: string;

  constructor(
    private readonly scenario: Scenario,
    private readonly name: "with-root" | "without-root",
  ) {
    const { PULUMI_ETCD_LOCAL_VAULT: server } = scenario.environment.variables;
    if (!server) throw new Error("the cluster has no Vault: run `make test-vault`");
    this.#server = server;
  }

  async create(): Promise<void> {
    const { kube, namespace } = this.scenario;
    await this.#run(block("root/generate"));
    await this.newIntermediate();
    await this.#run(block("vault policy write"));
    for (const object of parseAllDocuments(this.#adapted(block("kind: RoleBinding")))) await kube.apply(object.toJS());
    await eventually("the Issuer to log in", 60_000, async () => {
      const issuer = await kube.get("cert-manager.io/v1", "Issuer", this.name, namespace);
      expect(issuer?.status).toMatchObject({ conditions: [{ type: "Ready", status: "True" }] });
      return true;
    });
  }

  async newIntermediate(): Promise<void> {
    const script = block("sign-intermediate");
    await this.#run(this.name === "with-root" ? script : script.replace("format=pem_bundle", "format=pem"));
  }

  /** An intermediate that expires in ten days, and signs certificates that last longer. */
  async endingIntermediate(): Promise<void> {
    await this.#run(block("sign-intermediate").replace("ttl=8760h", "ttl=240h"));
    await this.#run("vault patch pki_int/issuer/default leaf_not_after_behavior=permit");
  }

  /** The CA that signs in a mount, in PEM. */
  ca(mount: "pki_root" | "pki_int"): Promise<string> {
    return this.#run(`vault read -field=certificate ${mount}/cert/ca`);
  }

  /** Puts the guide's keys into the stack config. */
  configure(): void {
    const { stack } = this.scenario;
    const file = parse(stack.saveConfig());
    Object.assign(file.config, parse(this.#adapted(block("etcd:tls:"))));
    stack.restoreConfig(stringify(file));
  }

  #adapted(code: string): string {
    return code
      .replace(/pki_root|pki_int|payments-etcd/g, (word) => `payments-${this.name}-${word.replace("payments-", "")}`)
      .replaceAll("payments", this.scenario.namespace)
      .replaceAll("vault-issuer", this.name)
      .replace("https://vault.example.com:8200", this.#server);
  }

  async #run(script: string): Promise<string> {
    const { PATH, VAULT_TOKEN } = this.scenario.environment.variables;
    const env = { PATH, VAULT_TOKEN, VAULT_ADDR: this.#server, HOME: this.scenario.folder };
    const command = ["bash", "--norc", "-euo", "pipefail", "-c", this.#adapted(script)];
    const { code, stdout, stderr } = await runCommand(command, { env, timeoutMs: 60_000 });
    if (code !== 0) throw new Error(`${script}\nended with code ${code}:\n${stderr}`);
    return stdout;
  }
}

function block(containing: string): string {
  const found = [...GUIDE.matchAll(/^```\w*\n(.*?)^```$/gms)].find(([, code]) => code!.includes(containing));
  if (!found) throw new Error(`docs/vault.md has no block with "${containing}"`);
  return found[1]!;
}
