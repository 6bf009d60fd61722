export { EtcdError } from "./error";
export { EtcdAdapter } from "./etcd";
export { type HttpAnswer, tryGet } from "./http";
export { decodeAs } from "./messages";
export { handshake } from "./tls-handshake";
export { nodeTls } from "./trial-handshake";
