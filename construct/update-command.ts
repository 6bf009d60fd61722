import { STACK_FILE_TERMS, type Terms, terms } from "../config";

interface StackTerms extends Terms {
  /** The options without which the update would look for a cdk8s app. */
  stackOptions?: string[];
}

/** The terms for one stack file and its lock file. */
export function stackTerms(stack: string, lock: string): StackTerms {
  const stackOptions = ["--stack", stack, "--lock", lock];
  return { ...STACK_FILE_TERMS, stackOptions, startEmpty: `run ${quoted([...stackOptions, "--start-empty"])}` };
}

/** The update command for a message, as this user must type it. */
export function updateCommand(...options: string[]): string {
  const { stackOptions = [] }: StackTerms = terms();
  return quoted([...stackOptions, ...options]);
}

function quoted(options: string[]): string {
  return `\`${["npx pulumi-etcd-update", ...options].join(" ")}\``;
}
