export { EtcdError } from "./error";
export { EtcdAdapter, type EtcdAdapterOptions } from "./etcd";
export { tryGet } from "./http";
export { decode } from "./protobuf";
export { handshake } from "./tls-handshake";
