#!/usr/bin/env python3
"""The smallest member that swimbench can measure. It sends its peers five heartbeats a second, and declares a peer
dead after two seconds of silence. For --updates, it sends each update once to every peer. For
`check --case random`, it reads a feature and answers `exercise`.

    swimbench run './member.py --bind {address} --join {seeds}' --scenario crash
"""
import argparse
import json
import os
import socket
import sys
import threading
import time

FEATURES = json.loads(os.environ.get("SWIMBENCH_FEATURES", "{}"))  # drawn from an adapter's `features`
GREETING_S, SILENCE_S = FEATURES.get("greetingMs", 200) / 1000, 2
GOODBYE, UPDATE = b"null", b"update "

parser = argparse.ArgumentParser()
parser.add_argument("--bind", required=True)
parser.add_argument("--join", action="append", default=[])
options = parser.parse_args()


def tell(**event):
    print(json.dumps(event) + "\n", end="", flush=True)  # One write, because both threads report.


def send(text, address):
    host, port = address.rsplit(":", 1)
    try:
        network.sendto(text, (host, int(port)))
    except OSError:
        pass  # The interface may be down. That is a lost packet like any other.


def greet():
    for peer in list(known):
        send(json.dumps(list(heard)).encode(), peer)


def check_peers():
    if options.bind in heard:
        tell(event="violation", message="the member lists itself as a peer")


CALLS = [greet, check_peers]  # stand-ins for a library's public API


def obey():
    """Executes commands until it is told to stop, or until stdin closes."""
    for line in sys.stdin:
        request = json.loads(line)
        if request["command"] in ("leave", "shutdown"):
            break
        if request["command"] == "publish":
            for peer in list(known):
                send(UPDATE + request["payload"].encode(), peer)
        if request["command"] == "exercise":
            CALLS[request["seed"] % 256 % len(CALLS)]()
    for peer in list(known):
        send(GOODBYE, peer)
    os._exit(0)


known = set(options.join) - {options.bind}
heard = {}  # time of the last heartbeat from each live peer
network = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
network.bind((options.bind.rsplit(":", 1)[0], int(options.bind.rsplit(":", 1)[1])))
network.settimeout(GREETING_S / 4)
tell(event="ready", updates="each", exercise=True)
threading.Thread(target=obey, daemon=True).start()

greeted = 0
while True:
    now = time.monotonic()
    if now - greeted > GREETING_S:
        greeted = now
        greet()
    for peer in [one for one, at in heard.items() if now - at > SILENCE_S]:
        del heard[peer]
        tell(event="member", peer=peer, state="dead")
    try:
        text, (host, port) = network.recvfrom(65536)
    except socket.timeout:
        continue
    peer = f"{host}:{port}"
    if text.startswith(UPDATE):
        tell(event="update", payload=text[len(UPDATE):].decode())
        continue
    if text == GOODBYE:
        known.discard(peer)
        if heard.pop(peer, None):
            tell(event="member", peer=peer, state="left")
        continue
    if peer not in heard:
        tell(event="member", peer=peer, state="alive")
    heard[peer] = time.monotonic()
    known |= {peer, *json.loads(text)} - {options.bind}
