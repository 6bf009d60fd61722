"""The driver for Python, as ../drivers.ts describes it."""

import os
import sys
import threading
import time
from urllib.parse import urlparse

import grpc
from guide import TRANSIENT, connect, keep_alive, watch


def say(line: str) -> None:
    # print would mix the lines of several threads.
    os.write(1, f"{line}\n".encode())


def hold() -> None:
    lease = client.lease(10)
    client.put("/orders/held/python", "", lease)
    keep_alive(lease)
    say("lost the lease")


def follow(key: str) -> None:
    for event in watch(client, key, client.get_response(key).header.revision + 1):
        say(f"{key} {event.version}")


client = connect(urlparse(sys.argv[1]).hostname, sys.argv[2])
# The first handshake may take longer than the timeout of a call.
grpc.channel_ready_future(client.channel).result()
threading.excepthook = lambda failure: say(f"lost {failure.exc_value!r}")
threading.Thread(target=hold).start()
for watched in ("/orders/busy", "/orders/quiet"):
    threading.Thread(target=follow, args=(watched,)).start()
while True:
    try:
        client.put("/orders/busy", "")
        say("wrote")
    except TRANSIENT as error:
        say(f"failed {error!r}")
    time.sleep(0.2)
