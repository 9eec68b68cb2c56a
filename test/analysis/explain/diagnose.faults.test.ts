/** Short logs of one fault, each beside a similar log that must not get the same answer. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const bare = (afterS, text) => `${time(afterS)} [INFO] ${text}`
const kit = (afterS, rest, caller = 'memberlist_client.go:1') =>
  `ts=${time(afterS)} level=warn caller=${caller} ${rest}`
const alloy = (afterS, rest) => `ts=${time(afterS)} level=info ${rest} service=cluster`

const JOINED = kit(0, 'msg="joining memberlist cluster succeeded" reached_nodes=3').replace(
  'warn',
  'info',
)
const later = (afterS) => kit(afterS, 'msg="compaction done"', 'compactor.go:1')
const write = (host, error, times) =>
  times.map((afterS) =>
    kit(
      afterS,
      `msg="WriteTo failed" addr=${host}:7946 err="${error.replace('PEER', `${host}:7946`)}"`,
      'tcp_transport.go:1',
    ),
  )
const reset = (host, times) =>
  write(host, 'write tcp 10.0.0.1:5000->PEER: write: connection reset by peer', times)
const refused = (host, times) => write(host, 'dial tcp PEER: connect: connection refused', times)
const ROLLOUT = [1, 2, 3].flatMap((turn) =>
  refused(
    `10.0.0.${turn}`,
    [0, 2, 4].map((afterS) => 100 * turn + afterS),
  ),
)
const tooFew = (count) =>
  alloy(5, `msg="minimum cluster size requirements are not met" peers_count=${count}`)
const island = (address) => [
  alloy(0, `msg="starting cluster node" peers="" advertise_addr=${address}:12345`),
  alloy(1, 'msg="peers changed" peers_count=1'),
]
const event = (afterS, kind, who) => bare(afterS, `serf: EventMember${kind}: ${who}`)
const ROSTER = [event(0, 'Join', 'oak 10.0.0.1'), event(0, 'Join', 'elm 10.0.0.2')]
const outage = (afterS, host, newHost = host) => [
  bare(afterS, 'memberlist: Suspect fig has failed, no acks received'),
  event(afterS + 5, 'Failed', `fig ${host}`),
  event(afterS + 40, 'Join', `fig ${newHost}`),
]
const flapsAt = (host) => [
  ...ROSTER,
  event(1, 'Join', `fig ${host}`),
  ...[50, 150, 250].flatMap((afterS) => outage(afterS, host)),
]
const lost = (afterS, name) => [
  bare(afterS, `memberlist: Suspect ${name} has failed, no acks received`),
  bare(
    afterS + 4,
    `memberlist: Marking ${name} as failed, suspect timeout reached (0 peer confirmations)`,
  ),
]
const noServers = (afterS) =>
  bare(afterS, 'agent: failed to sync remote state: No known Consul servers')
const stats = (peers) =>
  `time="${time(0)}" level=info msg="NetworkDB stats oak(aaaaaaaaaaaa) - netID:x leaving:false netPeers:${peers} entries:4"`

const docker = (afterS, text) => `time="${time(afterS)}" level=error msg="memberlist: ${text}"`
const inbound = (error) => [
  stats(3),
  ...[15, 30, 45].map((afterS) => docker(afterS, `failed to receive: ${error} from=10.9.0.1:5000`)),
]
const PLAINTEXT = inbound('Encryption is configured but remote state is not encrypted')

/** The input, its verdict, and optionally the member that the first finding is about. */
const CASES = {
  'resets by two peers for minutes': [
    [JOINED, ...reset('10.0.0.2', [10, 50, 90]), ...reset('10.0.0.3', [20, 60, 99])],
    'proxy?',
  ],
  'resets by one peer for minutes': [[JOINED, ...reset('10.0.0.2', [10, 50, 90])], 'proxy?'],
  'resets by one peer for seconds': [[JOINED, ...reset('10.0.0.2', [10, 13, 16])], 'unknown?'],
  'resets by a peer that is down in between': [
    [JOINED, ...reset('10.0.0.2', [10, 50, 90]), ...refused('10.0.0.2', [12, 52, 92])],
    'unreachable?',
  ],
  'a rollout of three pods': [[JOINED, ...ROLLOUT, later(500)], 'healthy'],
  'the same in a log without info lines': [[...ROLLOUT, later(500)], 'unreachable?'],
  'a pod that keeps refusing': [
    [JOINED, ...refused('10.0.0.2', [10, 50, 90]), later(500)],
    'unreachable?',
  ],
  'gossip to a loopback address': [
    [JOINED, ...refused('127.0.0.1', [10, 50, 90])],
    'wrong-address?',
  ],
  'gossip to a link-local address': [
    [JOINED, ...refused('169.254.1.2', [10, 50, 90])],
    'wrong-address?',
  ],
  'one member on a bridge address': [flapsAt('172.17.0.1'), 'wrong-address?', 'fig'],
  "the same in its peers' network": [flapsAt('10.0.0.3'), 'flapping?', 'fig'],
  'Alloy without its minimum of peers': [[tooFew(1)], 'alone?'],
  'Alloy with some of them': [[tooFew(2)], 'alone?'],
  'Alloy that reaches its minimum': [
    [tooFew(2), alloy(9, 'msg="minimum cluster size reached" peers_count=3')],
    'healthy',
  ],
  'a Consul client that never finds a server': [
    [...ROSTER, ...[10, 50, 90].map(noServers)],
    'alone?',
  ],
  'one that finds it': [[...ROSTER, noServers(2), event(9, 'Join', 'fig 10.0.0.3')], 'healthy'],
  'a Nomad server that waits for others': [
    [bare(0, 'nomad.raft: no known peers, aborting election')],
    'alone?',
  ],
  'a return at a new address': [
    [
      ...ROSTER,
      event(1, 'Join', 'fig 10.0.0.3'),
      ...outage(50, '10.0.0.3', '10.0.0.9'),
      bare(
        90,
        'memberlist: Updating address for left or failed node fig from 10.0.0.3:4648 to 10.0.0.9:4648',
      ),
    ],
    'address-change',
    'fig',
  ],
  'a name that the catalog reserves': [
    [
      bare(
        0,
        'agent.fsm: EnsureRegistration failed: error="Node name fig is reserved by node 1a with name fig"',
      ),
    ],
    'name-conflict',
    'fig',
  ],
  'a writer that loses both peers and is declared dead': [
    [
      ...lost(0, 'elm'),
      ...lost(1, 'fig'),
      bare(40, 'memberlist: Refuting a dead message (from: elm)'),
    ],
    'unreachable?',
    'oak',
  ],
  'a seed that yields no address': [
    [1, 5].map((afterS) =>
      kit(afterS, 'msg="joining memberlist cluster" err="found no nodes to join"'),
    ),
    'bad-seed',
  ],
  'an Alertmanager peer without a port': [
    [
      kit(
        0,
        'msg="unable to initialize gossip mesh" err="resolve peers: split host/port for peer am-1: address am-1: missing port in address"',
        'main.go:1',
      ),
    ],
    'bad-seed',
  ],
  'a rejected key without the list around it': [
    ['Failed to join seed: No installed keys could decrypt the message'],
    'key-mismatch?',
  ],
  'an IPv6 bind address without brackets': [
    [
      '==> Error creating Serf: Failed to start TCP listener. Err: listen tcp: too many colons in address ::1:7946',
    ],
    'bind-failure',
  ],
  'one with brackets that dskit cannot parse': [
    [
      kit(
        0,
        'msg="module failed" err="failed to create transport: could not parse bind addr [::] as IP address"',
        'loki.go:1',
      ),
    ],
    'bind-failure',
  ],
  'a bind error without its wrappers': [
    [bare(0, 'failed to create memberlist: listen udp :7946: bind: address already in use')],
    'bind-failure',
  ],
  "Alloy's port in use": [
    [
      `ts=${time(0)} level=error msg="failed to listen on 0.0.0.0:8080" service=http err="listen tcp 0.0.0.0:8080: bind: address already in use"`,
    ],
    'bind-failure',
  ],
  'plain text to Swarm at even intervals': [PLAINTEXT, 'stray-traffic?', '10.9.0.1'],
  'the same to a program whose key is optional': [PLAINTEXT.slice(1), 'key-mismatch?'],
  'another key at even intervals': [
    inbound('No installed keys could decrypt the message'),
    'key-mismatch?',
  ],
  'Swarm statistics with peers': [[stats(3)], 'healthy'],
  'those of a network on one node': [[stats(1)], 'inconclusive'],
}

for (const [name, [lines, expected, member]] of Object.entries(CASES)) {
  test(name, () => {
    const result = explained(lines.toSorted())
    assert.equal(verdict(result), expected)
    if (member !== undefined) assert.equal(result.findings[0].member, member)
  })
}

test('Swarm is not told to change its gossip port', () => {
  const failure = docker(1, 'listen udp :7946: bind: address already in use')
  const [{ advice }] = explained([stats(1), failure]).findings
  assert.match(advice.fix, /dockerd/)
  assert.doesNotMatch(advice.fix, /--listen-addr/)
})

test('Alloys that each list only themselves are alone, unless clustering is off', () => {
  const statusOf = (one, other) => verdict(explained({ oak: island(one), elm: island(other) }))
  assert.match(statusOf('10.0.0.1', '10.0.0.2'), /^alone/)
  assert.equal(statusOf('127.0.0.1', '127.0.0.1'), 'inconclusive')
})
