/** The meaning and source of each metric in the catalogue, for docs/reference/metrics.md. */

type Group = {
  readonly title: string
  readonly metrics: Readonly<Record<string, readonly [meaning: string, source: string]>>
  readonly note?: string
}

export const GROUPS: readonly Group[] = [
  {
    title: 'Probes',
    metrics: {
      'rtt.*': ['Round-trip time from a ping to its direct ack', 'Probes'],
      'otherRequests.p50': [
        'Beside an inferred RTT: the median RTT of the slowest other kind of request',
        'Probes',
      ],
      'answer.*': ['Ping response time: from its arrival until the ack is sent', 'Packets'],
      'lag.*': ['Scheduling lag: how long after its scheduled time a ping is sent', 'Events'],
      'probes.lost': ['Sent probes that got no ack at all', 'Probes'],
      'probes.unacked': ['Finished probes without a direct ack', 'Probes'],
      'bareRtt.p50': ['Baseline RTT, averaged from before and after the run', 'Echo'],
    },
    note: 'Probes come from the [RTT source](../concepts/rtt.md#rtt-sources), and events from [the members](adapters.md#optional-output). Packets need a decoder.',
  },
  {
    title: 'Failure detection',
    metrics: {
      'detection.first': ['Median time from a crash until any member declares it', 'Views'],
      'detection.all': ['Median time until all survivors declare it', 'Views'],
      'detection.suspect.mean detection.first.mean detection.all.mean': [
        'Mean times to the first suspicion, the first declaration and the last',
        'Views',
      ],
      'falsePositives.suspicions': [
        'Suspicions of running members, once per reporter and incarnation',
        'Views',
      ],
      'falsePositives.deaths': ['Running members declared dead', 'Views'],
      'falsePositives.healthySuspicions': [
        'False suspicions of members without an injected fault',
        'Views',
      ],
      'falsePositives.healthyDeaths': ['False deaths of such members', 'Views'],
      convergence: ['From the first start until all members see each other', 'Views'],
      reconvergence: ['Mean time from the end of a fault until views agree', 'Views'],
      'news.suspect': ['Median time for a suspicion to reach a member', 'Packets'],
      'news.dead': ['The same for a death', 'Packets'],
    },
    note: 'Views are the states that members report, or that their packets show. The medians are unknown if any crash was missed, whereas the means leave it out.',
  },
  {
    title: 'Resources',
    metrics: {
      'cpu.perAgent': ["Cores that a member's process tree uses", '/proc'],
      'memory.perAgent': ['Resident memory per member', '/proc'],
      'messages.perAgent': ['Messages that a member sends', 'Events or packets'],
      'messages.bytesPerAgent': ['Their payload per second', 'Events or packets'],
      'traffic.packetsPerMember': ['IP packets that a member sends', 'Captured packets'],
      'traffic.bytesPerMember': ['Their size per second, with headers', 'Captured packets'],
      'growth.descriptors': ["Growth of a member's open files", '/proc'],
      'growth.threads': ['Growth of its threads', '/proc'],
      'growth.goroutines': ['Growth of its goroutines', 'Events'],
      'growth.memory': ['Growth of its resident memory per second', '/proc'],
    },
    note: "Compare implementations by `traffic`, which includes TCP handshakes, retransmissions and dropped packets. The built-in agent needs `--network virtual` for it.\nGrowth in /proc is 0 unless the level's minimum rises through each third of the run, and has not levelled off by its end. Processes that lived less than a third as long as the oldest are left out.",
  },
  {
    title: 'Updates',
    metrics: {
      'updates.published': ['Updates in the measured time; only for thresholds', 'Workload'],
      'updates.latency.*': ['From the scheduled publication to a delivery', 'Events'],
      'updates.full.*': ['Until the last member has the update', 'Events'],
      'updates.incomplete': ['Updates with a missed delivery', 'Events'],
      'updates.missed': ['Expected deliveries that never happened', 'Events'],
      'updates.damaged': ['Payloads that were cut, altered or extended', 'Events'],
      'updates.repeated': ['Deliveries that were reported again', 'Events'],
      'updates.cpuPerUpdate': ["The cluster's CPU time per update", '/proc'],
      'updates.bytesPerUpdate': ['Its IP bytes per update', 'Virtual network or events'],
    },
    note: 'Both costs include failure detection. A run that saturates, whose queues keep growing, that damages updates or in which a member exits misses these thresholds.',
  },
  {
    title: 'Among scripted peers',
    metrics: {
      'peers.capacityPerSecond': [
        'The replacements a second that gossip carries at this size',
        'Computed',
      ],
      'peers.load': [
        "The rollout's gossip, with any updates, as a share of what gossip carries. Above 100 % it saturates",
        'Computed',
      ],
      'peers.cpuPerReplaced': [
        'CPU time above rest until gossip is at rest again, per replaced peer',
        '/proc',
      ],
      'peers.scenarioCpu': [
        'Use of one core at rest, plus all CPU time above that, spread over the planned duration',
        '/proc',
      ],
      'peers.backlog': [
        'From the last change until the member lists the right peers and has gossiped its own queue',
        'Peers',
      ],
      'peers.acks.p50 peers.acks.p99 peers.acks.max': [
        "From a ping's arrival to its ack",
        'Packet timestamps',
      ],
      'peers.acks.late': ['Pings without an ack within the probe timeout', 'Packet timestamps'],
      'peers.joinTime': ['From its first message until the member lists every peer', 'Views'],
      'peers.joinCpu': ['Its CPU time until then, with start-up', '/proc'],
      'peers.joinerBusy': [
        'The time that a joiner needs to gossip its member list, if nothing else is queued',
        'Computed',
      ],
      'peers.joinerSent': [
        'What the member sent until it had joined and gossiped that list',
        'Virtual network',
      ],
      'peers.joinerCpu': ['Its CPU time until then, with start-up', '/proc'],
      'peers.restCpu peers.peakCpu': ['Use of one core', '/proc'],
      'peers.restMemory peers.peakMemory': ['Resident memory', '/proc'],
      'peers.restSent peers.peakSent peers.restReceived peers.peakReceived': [
        'Traffic per second',
        'Virtual network',
      ],
    },
    note: 'Rest is the measurement if nothing changed in it, and otherwise the warm-up; state syncs are spread over their interval.\nA peak is the highest of samples about a second apart, or a second with a state sync. An unfinished cost misses its threshold.\n`compare --cost` has [measures of its own](../concepts/cost.md#measures).',
  },
]
