"""Connects to etcd with python-etcd3, which neither renews a lease nor resumes a watch. Run these loops in threads."""

import time
from contextlib import suppress

import etcd3
import grpc
from etcd3.exceptions import ConnectionFailedError, ConnectionTimeoutError, InternalServerError, WatchTimedOut

TRANSIENT = (ConnectionFailedError, ConnectionTimeoutError, InternalServerError, WatchTimedOut, grpc.RpcError)

def connect(host, folder):
    return etcd3.client(
        host, timeout=1, ca_cert=f"{folder}/ca.crt", cert_cert=f"{folder}/tls.crt", cert_key=f"{folder}/tls.key",
        grpc_options=[("grpc.keepalive_time_ms", 10000), ("grpc.keepalive_timeout_ms", 5000)])

def keep_alive(lease):
    """Returns when the lease may have expired."""
    end = time.monotonic() + lease.ttl
    while (now := time.monotonic()) < end:
        with suppress(*TRANSIENT):
            for response in lease.refresh():
                end = now + response.TTL
        time.sleep(1)

def watch(client, key, revision):
    while True:
        with suppress(*TRANSIENT):
            responses, _ = client.watch_response(key, start_revision=revision, progress_notify=True)
            for response in responses:
                yield from response.events
                revision = 1 + (response.events[-1].mod_revision if response.events else response.header.revision)
        time.sleep(1)
