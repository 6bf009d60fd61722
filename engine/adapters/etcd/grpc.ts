import { dirname } from "node:path";
import type * as Grpc from "@grpc/grpc-js";

let loaded: typeof Grpc | undefined;

/** The copy of gRPC that etcd3 uses. A project may have several copies, which reject each other's objects. */
export function grpcOfEtcd3(): typeof Grpc {
  loaded ??= require(require.resolve("@grpc/grpc-js", { paths: [dirname(require.resolve("etcd3"))] })) as typeof Grpc;
  return loaded;
}
