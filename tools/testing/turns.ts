import { UserError } from "../errors.ts";

/** How many end-to-end files may have clients that write at once, if the environment says so. */
export function givenTurns(env: NodeJS.ProcessEnv = process.env): number | undefined {
  const value = env.PULUMI_ETCD_E2E_TURNS;
  if (!value) return undefined;
  if (!/^[1-9]\d*$/.test(value))
    throw new UserError(`PULUMI_ETCD_E2E_TURNS is "${value}", but must be a whole number of at least 1, such as 2`);
  return Number(value);
}
