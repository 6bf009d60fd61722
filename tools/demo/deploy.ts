import { spawnSync } from "node:child_process";
import { repository } from "../cluster/clone.ts";
import { output, succeeds } from "../command.ts";
import { UserError } from "../errors.ts";

export const STACK = "local";

/** Runs `pulumi up` for the demo's stack, which it creates if necessary. */
export async function deploy(pulumi: string, env: NodeJS.ProcessEnv): Promise<void> {
  const options = { cwd: repository, env };
  if (!succeeds(pulumi, ["stack", "export", "--stack", STACK], env)) {
    await output(pulumi, ["stack", "init", STACK, "--no-select"], options);
  }
  const args = ["up", "--stack", STACK, "--yes", "--skip-preview"];
  const { status } = spawnSync(pulumi, args, { ...options, stdio: "inherit" });
  if (status !== 0) throw new UserError("pulumi up failed. Fix the error above, and run the demo again");
}

/** Commands as the user types them into a shell. */
interface Commands {
  /** Prepares the shell for the others. */
  setup?: string;
  kubectl: string;
  pulumi: string;
  down: string;
}

/** Writes and reads a key over mTLS with the very commands that it prints, and says what to try next. */
export async function writeAndRead({ setup, kubectl, pulumi, down }: Commands, env: NodeJS.ProcessEnv): Promise<void> {
  const tls = "/var/run/etcd/tls";
  const commands = `  demo_etcdctl() {
    ${kubectl} exec etcd-0 -c etcd -- \\
      etcdctl --endpoints=https://etcd:2379 --cacert=${tls}/ca/ca.crt \\
      --cert=${tls}/peer/tls.crt --key=${tls}/peer/tls.key "$@"
  }
  demo_etcdctl put greeting hello && demo_etcdctl get greeting`;
  const answer = (await output("sh", ["-c", commands], { env })).trim();
  if (!answer.endsWith("greeting\nhello")) throw new UserError(`etcd did not return the written value:\n${answer}`);
  process.stdout.write(`
etcd is running with three members. These commands have just written and read a key over mTLS:
${setup ? `  ${setup}\n` : ""}${commands}

They printed:
${answer.replace(/^/gm, "  ")}

To rotate the CA of the running cluster, after you have read the plan:
  ${pulumi} config set --path tls.issuer.generation 2
  ${pulumi} up

To remove the demo and its data:
  ${down}
`);
}
