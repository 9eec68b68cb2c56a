"""A kinship member for swimbench. It reports the events of Cluster.events() as agent contract lines."""

import argparse
import asyncio
import json
import os
import sys
import time

from kinship import (
    Cluster,
    Config,
    EventsLost,
    Member,
    MemberDead,
    MemberJoined,
    MemberLeft,
    MemberRecovered,
    MemberSuspect,
)

# swimbench flamegraph sets this variable, which Python itself ignores under -E.
if os.environ.get("PYTHONPERFSUPPORT") == "1":
    try:
        sys.activate_stack_trampoline("perf")
        # The first call opens the map. swimbench reads it through that descriptor, so it needs no name in /tmp.
        perf_map = os.path.join("/tmp", f"perf-{os.getpid()}.map")
        if os.lstat(perf_map).st_uid == os.geteuid():
            os.unlink(perf_map)
    except (ValueError, OSError):
        pass  # This build of Python has no perf support, or could not write a map.

# In 0.4.0, a native thread still uses the interpreter for a moment after close() returns. On a busy machine, a program that
# exits at once often crashes while Python finalizes.
EXIT_DELAY_S = 0.2

STATES = {
    MemberJoined: "alive",
    MemberRecovered: "alive",
    MemberSuspect: "suspect",
    MemberDead: "dead",
    MemberLeft: "left",
}


def emit(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}), flush=True)


def identity(member: Member) -> str:
    # Versions before 0.3 have no epoch.
    return f"{member.name}/{getattr(member, 'epoch', 0)}"


def settings_of(config: Config) -> dict[str, float]:
    """The settings in effect, named as in agent/protocol/config.ts."""
    return {
        "probeIntervalMs": config.probe_interval * 1000,
        "probeTimeoutMs": config.probe_timeout * 1000,
        "relayCount": config.indirect_checks,
        "suspicionMs": config.probe_interval * 1000 * config.suspicion_mult,
        "suspicionStretch": config.suspicion_max_mult,
        "confirmationCount": config.expected_confirmations,
        "localHealthMax": config.awareness_max,
        "buddy": config.buddy_system,
        "nack": config.nacks,
        "retransmitFactor": config.retransmit_mult,
        "gossipIntervalMs": config.gossip_interval * 1000,
        "gossipFanout": config.gossip_nodes,
        "antiEntropyMs": config.push_pull_interval * 1000,
        "datagramBytesMax": config.udp_max_payload,
    }


class Reporter:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.live: dict[str, Member] = {}
        self.has_joined = False

    async def run(self) -> None:
        # A subscription has no history, so subscribe first and then read the list.
        events = self.cluster.events()
        if not self.cluster.config.seeds:
            self.report_joined()
        self.resync()
        async for event in events:
            if isinstance(event, EventsLost):
                self.resync()
            elif type(event) in STATES:
                self.report(event.member, STATES[type(event)])

    def resync(self) -> None:
        own_name = self.cluster.local.name
        peers = {identity(peer): peer for peer in self.cluster.members() if peer.name != own_name}
        for gone in [peer for life, peer in self.live.items() if life not in peers]:
            latest = self.cluster.member(gone.name)
            self.report(gone, "dead" if latest is None or latest.state.name == "DEAD" else "left")
        for peer in peers.values():
            self.report(peer, peer.state.name.lower())

    def report(self, peer: Member, state: str) -> None:
        life = identity(peer)
        emit("member", peer=peer.addr, id=life, state=state, incarnation=peer.incarnation)
        if state in ("alive", "suspect"):
            self.live[life] = peer
            self.report_joined()
        else:
            self.live.pop(life, None)

    def report_joined(self) -> None:
        if not self.has_joined:
            self.has_joined = True
            emit("joined")


async def final_command() -> str:
    """Waits for leave or shutdown. The end of stdin means shutdown."""
    stdin = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(stdin), sys.stdin)
    async for line in stdin:
        command = json.loads(line)["command"]
        if command in ("leave", "shutdown"):
            return command
    return "shutdown"


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--version", required=True, help="the library's version")
    parser.add_argument("--preset", required=True, choices=["lan", "wan"])
    parser.add_argument("--key", required=True, help="gossip key in base64")
    parser.add_argument("--config", required=True, type=json.loads, help="fields of kinship.Config, as JSON")
    args = parser.parse_args()
    try:
        config = getattr(Config, args.preset)(keys=[args.key], **args.config)
    except (TypeError, ValueError) as error:
        sys.exit(f"kinship {args.version} refuses these settings: {error}")

    # start() both binds and joins. Dating the ready event before it keeps the join inside the measured join time.
    started_ns = time.monotonic_ns()
    cluster = await Cluster(config).start()
    emit(
        "ready",
        timeNs=started_ns,
        id=identity(cluster.local),
        implementation={"name": "kinship", "version": args.version},
        settings=settings_of(config),
    )
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(Reporter(cluster).run())
        if await final_command() == "leave":
            await cluster.leave()
        await cluster.close()
    await asyncio.sleep(EXIT_DELAY_S)


if __name__ == "__main__":
    asyncio.run(main())
