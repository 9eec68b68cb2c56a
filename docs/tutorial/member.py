"""A small membership program with plain logs. Usage: member.py ADDRESS [SEED...]"""
import select
import socket
import sys
import time

INTERVAL_S, SILENCE_S, FORGET_S = 0.1, 3, 6
me, seeds = sys.argv[1], sys.argv[2:]
known = {}  # when each peer was last heard from, or first heard of
alive = set()


def log(text):
    print(time.strftime("%H:%M:%S"), "INFO", text, file=sys.stderr, flush=True)


def split(address):
    host, port = address.rsplit(":", 1)
    return host, int(port)


def send(kind, peer):
    network.sendto(" ".join([kind, *alive]).encode(), split(peer))


def receive():
    data, sender = network.recvfrom(1500)
    peer, (kind, *others) = "%s:%d" % sender, data.decode().split()
    if kind == "ping":
        time.sleep(0.01)  # limits the rate of acks
        send("ack", peer)
    if peer not in alive:
        alive.add(peer)
        log(f"Member {peer} is now ALIVE")
    known[peer] = time.monotonic()
    for other in set(others) - {me}:
        known.setdefault(other, time.monotonic())


def probe(turn):
    for peer, heard in list(known.items()):
        if peer in alive and time.monotonic() - heard > SILENCE_S:
            alive.remove(peer)
            log(f"Member {peer} is now DEAD")
        if time.monotonic() - heard > FORGET_S:
            del known[peer]
    targets = sorted(known if alive else {*known, *seeds})
    if targets:
        send("ping", targets[turn % len(targets)])


network = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
network.bind(split(me))
log(f"Listening on {me}")
for turn in range(sys.maxsize):
    probe(turn)
    due = time.monotonic() + INTERVAL_S
    while (left := due - time.monotonic()) > 0:
        if select.select([network], [], [], left)[0]:
            receive()
