import type { Long, Root, Type } from "protobufjs";

/** The parts of etcd's messages that the client library lacks. Lists only the fields in use; the decoder skips the rest. */
const DEFINITIONS = `
  syntax = "proto3";
  message Status { string version = 2; string storageVersion = 11; DowngradeInfo downgrade = 13; }
  message DowngradeInfo { bool enabled = 1; string target = 2; }
  message DowngradeRequest { int32 action = 1; string version = 2; }
  message HashRequest { int64 revision = 1; }
  message HashResponse { Header header = 1; uint32 hash = 2; int64 compactRevision = 3; }
  message Header { int64 revision = 3; }
  message LogRecord { int64 kind = 1; bytes data = 3; }
  message LogOwner { uint64 member = 1; uint64 cluster = 2; }
`;

interface Messages {
  Status: { version: string; storageVersion: string; downgrade: { enabled: boolean; target: string } | null };
  DowngradeRequest: { action: number; version?: string };
  HashRequest: { revision: string };
  HashResponse: { header: { revision: Long }; hash: number; compactRevision: Long };
  LogRecord: { kind: Long; data: Uint8Array };
  LogOwner: { member: Long; cluster: Long };
}

export function decodeAs<Name extends keyof Messages>(name: Name, bytes: Uint8Array): Messages[Name] {
  return typeOf(name).decode(bytes) as unknown as Messages[Name];
}

export function encodeAs<Name extends keyof Messages>(name: Name, message: Messages[Name]): Buffer {
  return Buffer.from(typeOf(name).encode(message).finish());
}

let root: Root | undefined;

/** Loads the library on first use, like the client library, which needs it too. */
function typeOf(name: keyof Messages): Type {
  root ??= (require("protobufjs") as typeof import("protobufjs")).parse(DEFINITIONS).root;
  return root.lookupType(name);
}
