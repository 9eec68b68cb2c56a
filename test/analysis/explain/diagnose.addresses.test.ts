/** Short logs in which addresses, or the lack of a start banner, decide the cause. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const times = (count, line) => Array.from({ length: count }, (_, at) => line(at))
const log = (afterS, text) => `${time(afterS)} [INFO] ${text}`
const gossip = (afterS, text) => log(afterS, `memberlist: ${text}`)
const join = (afterS, name, host) => log(afterS, `serf: EventMemberJoin: ${name} ${host}`)
const sync = (afterS, peer = 'fig 10.0.0.2:7946') =>
  gossip(afterS, `Initiating push/pull sync with: ${peer}`)
const kit = (afterS, text, rest = '') =>
  `ts=${time(afterS)} level=info caller=memberlist_client.go:1 msg=${JSON.stringify(text)} ${rest}`
const DSKIT = [
  kit(0, 'Using memberlist cluster label and node name', 'node=oak-0a1b2c3d'),
  kit(1, 'joining memberlist cluster succeeded', 'reached_nodes=3'),
]
const JOINS = [join(0, 'oak', '10.0.0.1'), join(1, 'fig', '10.0.0.2')]
const SERF_SEED = log(0, 'agent: joining: [10.0.0.2:7946] replay: false')
const CONSUL_SEED = log(0, 'agent: (LAN) joining: lan_addresses=["10.0.0.2", "10.0.0.3"]')
const lost = (seed, host, afterS) => [
  JOINS[0],
  seed,
  join(1, 'fig', host),
  gossip(afterS, 'Suspect fig has failed, no acks received'),
  gossip(afterS + 4, 'Marking fig as failed, suspect timeout reached'),
]
const unanswered = (fromS) => [
  ...DSKIT,
  ...times(6, (at) => {
    const peer = `172.17.0.${7 + (at % 2)}:7946`
    return kit(fromS + 5 * at, 'WriteTo failed', `addr=${peer} err="dial tcp ${peer}: i/o timeout"`)
  }),
]
const ownPings = (seed) => [
  join(0, '01HQAAAAAAAAAAAAAAAAAAAAAA', '172.17.0.2'),
  sync(0, ` ${seed}:7946`),
  join(1, '01HQBBBBBBBBBBBBBBBBBBBBBB', '172.17.0.2'),
  ...times(4, (at) =>
    gossip(
      2 + at,
      "Got ping for unexpected node '01HQBBBBBBBBBBBBBBBBBBBBBB' from=172.17.0.2:7946",
    ),
  ),
]
const rejected = (error, host, stepS) => [
  ...JOINS,
  ...times(5, (at) => gossip(20 + stepS * at, `failed to receive: ${error} from=${host}:500${at}`)),
]
const refutesAt = (afterS) => [
  log(0, 'starting'),
  gossip(afterS, 'Refuting a suspect message (from: fig)'),
  ...times(5, (at) => sync(afterS + 30 * (at + 1))),
]
const failedJoin = log(
  2,
  'agent: error joining: Failed to resolve fig:7946: lookup fig: no such host',
)

const notReady = (count) => [
  ...DSKIT,
  ...times(count, (at) =>
    kit(30 + 60 * at, 'not ready', 'err="instance 10.0.0.4:9095 in state LEAVING"'),
  ),
]

const oldId = (afterS) => [
  log(0, 'New memberlist node - Node:oak will use memberlist nodeID:3f2a9c1d7e44'),
  log(1, 'Node 88fb98ca9e1e/10.0.0.2, joined gossip cluster'),
  gossip(afterS, "Got ping for unexpected node '11aa22bb33cc' from=10.0.0.2:7946"),
  log(900, 'NetworkDB stats oak(3f2a9c1d7e44) - netID:a netPeers:2 entries:2'),
]

const CASES = [
  ['a ping for an old id follows the start', oldId(2), 'healthy'],
  ['it comes much later', oldId(500), 'wrong-address?'],
  [
    'a log lists only its writer, whose queue fills slowly',
    [
      kit(0, 'NotifyJoin', 'component=cluster node=01HQAAAAAAAAAAAAAAAAAAAAAA addr=10.0.0.1:9094'),
      kit(1, 'joined cluster', 'component=cluster peers=1'),
      kit(9000, 'dropping messages because too many are queued', 'current=4099 limit=4096'),
    ],
    'alone?',
  ],
  [
    "a sync with a pod of Loki's newer components",
    [
      kit(0, 'Using memberlist cluster node name', 'name=loki-ingest-limits-0-0a1b2c3d'),
      DSKIT[1],
      sync(30, 'loki-dataobj-consumer-0-1a2b3c4d 10.0.0.2:7946'),
    ],
    'healthy',
  ],
  ['an instance keeps leaving', notReady(15), 'stale-member'],
  ['it is still leaving when the log ends', notReady(2), 'inconclusive'],
  ['it leaves during a rollout', [...notReady(2), kit(210, 'flushed', '')], 'healthy'],
  [
    'the seed is listed in another network, and fails at once',
    lost(SERF_SEED, '192.168.5.2', 3),
    'wrong-address?',
  ],
  [
    'a peer on a bridge fails right after the join',
    lost(SERF_SEED, '172.17.0.3', 3),
    'wrong-address?',
  ],
  ['the same on a Compose bridge', lost(CONSUL_SEED, '172.19.0.3', 3), 'wrong-address?'],
  ['a peer on a bridge worked for a while', lost(SERF_SEED, '172.17.0.3', 300), 'unreachable?'],
  ['a peer on the network fails at once', lost(SERF_SEED, '10.0.0.2', 3), 'unreachable?'],
  ['no peer on a bridge answers after the join', unanswered(5), 'wrong-address?'],
  ['they stop answering later', unanswered(600), 'unreachable?'],
  ['a member receives its own pings', ownPings('10.0.0.2'), 'wrong-address?'],
  [
    'a listed member sends ciphertext',
    rejected('No installed keys could decrypt the message', '10.0.0.2', 20),
    'key-mismatch?',
  ],
  [
    'a stranger sends plaintext on schedule',
    rejected('Encryption is configured but remote state is not encrypted', '10.9.0.1', 10),
    'stray-traffic?',
  ],
  ['a log lists only its writer, whose join fails', [JOINS[0], failedJoin], 'bad-seed?'],
  [
    'a log lists only its writer, which has no Raft peers',
    [JOINS[0], log(2, 'nomad.raft: no known peers, aborting election')],
    'alone?',
  ],
  ['a refutation soon after the start', refutesAt(4), 'healthy'],
  ['a refutation long after the start', refutesAt(400), 'unreachable?'],
  [
    'two servers in bootstrap mode',
    [
      ...JOINS,
      log(5, 'agent.server: Only one node should be in bootstrap mode, not adding Raft peer.'),
    ],
    'merged-clusters?',
  ],
  [
    'a bare error about a gossip port',
    [log(0, 'listen tcp :7946: bind: address already in use')],
    'bind-failure',
  ],
  [
    "a pool of Tempo's keeps checking an instance",
    [
      ...DSKIT,
      ...times(20, (at) =>
        kit(30 + 15 * at, 'removing distributor_pool failing healthcheck', 'addr=10.0.0.4:9095'),
      ),
    ],
    'unreachable?',
  ],
  [
    'Raft replicates to a server that has left',
    [
      ...JOINS,
      log(50, 'serf: EventMemberLeave: fig 10.0.0.2'),
      ...times(9, (at) =>
        log(
          60 + 10 * at,
          'agent.server.raft: failed to appendEntries to: peer="{Voter 5c1e 10.0.0.2:8300}"',
        ),
      ),
    ],
    'stale-member?',
  ],
  [
    'Serf prints conflicting IPv6 addresses without brackets',
    [
      join(0, 'oak', 'fd00::1'),
      join(0, 'fig', 'fd00::2'),
      log(90, 'serf: EventMemberFailed: fig fd00::2'),
      gossip(
        95,
        'Conflicting address for fig. Mine: fd00::2:7946 Theirs: fd00::9:7946 Old state: 2',
      ),
      log(95, "serf: Name conflict for 'fig' both fd00::2:7946 and fd00::9:7946 are claiming"),
      join(130, 'fig', 'fd00::9'),
    ],
    'address-change',
  ],
  ...['msg', 'said'].map((key) => [
    `a message without quotes under the key ${key}`,
    [`ts=${time(0)} ${key}=Marking fig as failed, suspect timeout reached`],
    'unreachable?',
  ]),
]

for (const [name, lines, expected] of CASES)
  test(`${name}: ${expected}`, () => assert.equal(verdict(explained({ node: lines })), expected))

test('a WAN port that is in use is answered with the WAN setting', () => {
  const { findings } = explained([
    log(
      0,
      'agent: Failed to start Consul server: Failed to start WAN Serf: Failed to start UDP listener on "10.0.0.1" port 8302: listen udp 10.0.0.1:8302: bind: address already in use',
    ),
  ])
  assert.match(findings[0].advice.fix, /ports\.serf_wan/)
})
