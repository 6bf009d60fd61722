import type { EtcdClientFiles } from "./client-types";

export function inBase64(files: EtcdClientFiles): EtcdClientFiles {
  // Under Pulumi's mocks, the CAs are undefined.
  const encode = (pem = ""): string => Buffer.from(pem).toString("base64");
  return Object.fromEntries(Object.entries(files).map(([name, file]) => [name, file.apply(encode)])) as EtcdClientFiles;
}
