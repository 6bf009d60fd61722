export { EtcdError } from "./error";
export { EtcdAdapter, type EtcdAdapterOptions } from "./etcd";
export { tryGet } from "./http";
export { decodeAs } from "./messages";
export { handshake } from "./tls-handshake";
