import { withKeyPrefix } from "../../config";

/** The engine's messages say `etcd:`. A provider process serves one stack, which has one prefix. */
let prefix: string | undefined;

export function noteKeyPrefix({ keyPrefix }: { keyPrefix?: string | undefined }): void {
  prefix ??= keyPrefix;
}

/** A message with the config keys as the user must type them. */
export function prefixed(message: string): string {
  return withKeyPrefix(message, prefix);
}
