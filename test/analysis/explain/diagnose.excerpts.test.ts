/** Short logs whose obvious reading is wrong: they end too early, blame a victim, or lost their line breaks. */

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { describeGaps } from '../../../analysis/explain/report/describe-gaps.ts'
import { describeIncident, statusText } from '../../../analysis/explain/report/describe-incident.ts'
import { diagnosed, explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const consul = (afterS, text, level = 'INFO') => `${time(afterS)} [${level}]  ${text}`
const serf = (afterS, text) => consul(afterS, `agent.server.serf.lan: serf: ${text}`)
const list = (afterS, text, level) =>
  consul(afterS, `agent.server.memberlist.lan: memberlist: ${text}`, level)
const kit = (afterS, rest) => `ts=${time(afterS)} level=error caller=loki.go:1 ${rest}`
const named = ({ findings }) => findings.map(({ member, cause }) => `${member} ${cause}`).sort()
const reasons = (result) => result.reasons.map(({ message }) => message).join('\n')

describe('a single member whose log ends during its join', () => {
  const start = (host) => [
    '==> Starting Consul agent...',
    "         Node name: 'ash'",
    serf(0, `EventMemberJoin: ash ${host}`),
  ]
  const joining = (seeds) => consul(0, `agent: (LAN) joining: lan_addresses=[${seeds}]`)
  const joined = consul(1, 'agent: (LAN) joined: number_of_nodes=1')

  for (const [name, lines] of Object.entries({
    Consul: [...start('10.0.0.1'), joining('"hub"')],
    'Consul before it names its seeds': [
      ...start('10.0.0.1'),
      consul(0, 'agent: Joining cluster...: cluster=LAN'),
    ],
    'Consul before its retry join begins': [
      ...start('10.0.0.1'),
      consul(0, 'agent: Retry join is supported for the following discovery methods: cluster=LAN'),
    ],
    'Consul without a banner': [serf(0, 'EventMemberJoin: ash 10.0.0.1'), joining('"10.0.0.2"')],
    Serf: [
      '==> Starting Serf agent...',
      consul(0, 'serf: EventMemberJoin: ash 10.0.0.1'),
      consul(0, 'agent: joining: [10.0.0.2:7946] replay: false'),
    ],
    Nomad: [
      '==> Starting Nomad agent...',
      consul(0, 'nomad: serf: EventMemberJoin: ash.global 10.0.0.1'),
      consul(0, 'agent.joiner: starting retry join: servers="10.0.0.2 10.0.0.3"'),
    ],
    Loki: [
      'msg="Using memberlist cluster node name" name=ash-0a1b2c3d',
      'msg="memberlist fast-join starting" nodes_found=3 to_join=4',
      'msg="Loki started"',
    ].map((rest) => `level=info ts=${time(0)} caller=memberlist_client.go:1 ${rest}`),
  })) {
    test(`is not healthy: ${name}`, () => {
      assert.match(reasons(explained(lines)), /ends before the result/)
    })
  }

  test('is told that it gossips on loopback', () => {
    assert.match(reasons(explained([...start('127.0.0.1'), joining('"hub"')])), /on 127\.0\.0\.1/)
  })

  test('is healthy only if its seeds may all be itself', () => {
    const after = (...lines) => verdict(explained([...start('10.0.0.1'), ...lines]))
    assert.equal(after(), 'healthy')
    assert.equal(after(joining('"10.0.0.1"')), 'healthy')
    assert.equal(after(joining('"hub"'), joined), 'healthy')
    assert.equal(after(consul(0, 'agent: Joining cluster...'), joined), 'inconclusive')
    assert.equal(after(joining('"hub-a", "hub-b"'), joined), 'inconclusive')
    assert.equal(after(joining('"10.0.0.1", "10.0.0.2"'), joined), 'inconclusive')
  })
})

describe('servers that gossip', () => {
  const OLD_TIMEOUT = 'raft: Election timeout reached, restarting election'
  const LOST_LEADER =
    'Coordinate update error: error="Raft leader not found in server lookup mapping"'
  const joins = ['ash', 'elm', 'fir'].map((name, at) =>
    serf(at, `EventMemberJoin: ${name} 10.0.0.${at + 1}`),
  )
  const noLeader = (afterS) =>
    consul(afterS, 'agent: Coordinate update error: error="No cluster leader"', 'ERROR')
  const timeout = (afterS) =>
    consul(afterS, 'agent.server.raft: Election timeout reached, restarting election', 'WARN')
  const elected = (afterS) => consul(afterS, 'agent.server: New leader elected: payload=elm')
  const later = (afterS) => consul(afterS, 'agent: Synced node info')

  for (const [name, [lines, status]] of Object.entries({
    'for minutes': [[90, 150, 210].map(noLeader), 'inconclusive'],
    'in errors over a minute apart': [
      [...[90, 180, 270].map(noLeader), later(330)],
      'inconclusive',
    ],
    'in elections that time out': [[10, 40, 70, 100].map(timeout), 'inconclusive'],
    'when the log ends': [[noLeader(8)], 'inconclusive'],
    'in errors five minutes apart': [
      [...[300, 600, 900].map(noLeader), serf(960, 'EventMemberJoin: yew 10.0.0.4')],
      'inconclusive',
    ],
    'in the elections of an old version': [
      [10, 50, 90].map((afterS) => consul(afterS, OLD_TIMEOUT, 'WARN')),
      'inconclusive',
    ],
    'until the first election of an old version': [
      [consul(8, OLD_TIMEOUT, 'WARN'), consul(9, 'raft: Election won. Tally: 2')],
      'healthy',
    ],
    'since theirs stepped down': [
      [
        elected(5),
        consul(99, 'agent.server.raft: failed to contact quorum of nodes, stepping down', 'WARN'),
      ],
      'inconclusive',
    ],
    'that they can find': [
      [10, 50, 90].map((afterS) => consul(afterS, `agent: ${LOST_LEADER}`, 'ERROR')),
      'inconclusive',
    ],
    'for minutes, before an election': [
      [...[9, 99, 199].map(noLeader), elected(200)],
      'inconclusive',
    ],
    'until their first election': [[noLeader(8), elected(9)], 'healthy'],
    'briefly, long before the log ends': [[noLeader(8), later(300)], 'healthy'],
  })) {
    test(`and have no leader ${name} are ${status}`, () => {
      const result = explained([...joins, ...lines])
      assert.deepEqual(
        [result.status, /leader/.test(reasons(result))],
        [status, status !== 'healthy'],
      )
    })
  }

  test('are never denied an election that a log shows', () => {
    const said = (ash: string[], oak: string[] = []) => {
      const { message } = describeGaps(
        diagnosed({ ash: [...joins, ...ash], oak: [...joins, ...oak] }),
      ).find((gap) => /leader/.test(gap.message))
      return [
        /elected one|elected another/.exec(message)?.[0],
        Number(/(\d+) "no/.exec(message)[1]),
      ]
    }
    assert.deepEqual(said([timeout(8), timeout(9), timeout(35)]), ['elected one', 3])
    assert.deepEqual(said([timeout(8), timeout(9), elected(10), timeout(35)]), [
      'elected another',
      1,
    ])
    assert.deepEqual(said([elected(10), timeout(10)]), ['elected another', 1])
    assert.deepEqual(said([timeout(8), elected(100)], [timeout(99)]), [undefined, 2])
  })
})

describe('a member that alone fails to reach three peers', () => {
  for (const [kind, [one, two, three]] of Object.entries({
    names: ['elm', 'fir', 'yew'],
    'container ids': ['7c1d90ab44e2', 'e05f3a6b17c9', '41aa08d3f6b0'],
  })) {
    const failures = [
      list(0, `Suspect ${one} has failed, no acks received`),
      list(3, `Marking ${two} as failed, suspect timeout reached (0 peer confirmations)`),
      serf(3, `EventMemberFailed: ${two} 10.0.0.5`),
      list(8, `Suspect ${three} has failed, no acks received`),
    ]
    const timeout = list(4, `Push/Pull with ${three} failed: dial tcp 10.0.0.2:8301: i/o timeout`)
    const others = [serf(19, `EventMemberJoin: ${two} 10.0.0.5`)]
    test(`is the one to look at, among ${kind}`, () => {
      for (const cart of [failures, failures.toSpliced(3, 0, timeout)])
        for (const logs of [{ cart }, { cart, shop: others }, { cart, shop: others, mail: others }])
          assert.deepEqual(named(explained(logs)), ['cart unreachable'])
    })
  }
})

test('a greeting above a pasted log is not the header of a table', () => {
  const lines = [
    list(0, 'Marking elm as failed, suspect timeout reached (2 peer confirmations)'),
    serf(0, 'EventMemberFailed: elm 10.0.0.5'),
  ].map((line) => `cart | ${line}`)
  const plain = explained(['', ...lines])
  for (const greeting of ['Hi, this is my log:', 'Hello,', 'It fails; see below'])
    assert.deepEqual(explained([greeting, ...lines]).findings, plain.findings, greeting)
})

describe('members that are declared dead by gossip', () => {
  const deaths = (names, backS) =>
    names.flatMap((name, at) => [
      serf(20 * at, `EventMemberFailed: ${name} 10.0.0.${name.charCodeAt(0)}`),
      serf(20 * at + backS, `EventMemberJoin: ${name} 10.0.0.${name.charCodeAt(0)}`),
    ])

  test('and are back at once are one incident, of an unknown accuser', () => {
    for (const names of ['ash elm fir', 'ash elm ash fir yew ash']) {
      for (const backS of [0, 1, 4]) {
        const result = explained(deaths(names.split(' '), backS))
        assert.deepEqual([named(result), result.incidents.length], [['undefined flapping'], 1])
      }
    }
  })

  test('are named if they are few, or stay away', () => {
    for (const lines of [deaths(['ash', 'elm'], 1), deaths(['ash', 'elm', 'fir'], 15)])
      assert.ok(named(explained(lines)).includes('ash unreachable'))
  })
})

describe('a gossip port that is in use', () => {
  const listening = (ports) =>
    kit(0, `msg="server listening on addresses" ${ports}`).replace('error', 'info')
  const failure = kit(
    1,
    'msg="module failed" module=memberlist-kv error="failed to create transport: listen tcp 0.0.0.0:7946: bind: address already in use"',
  )
  const isOwn = (...lines) => /its own/.test(explained(lines).findings[0].text)

  test('may be held by its own server', () => {
    assert.equal(isOwn(listening('http=[::]:3100 grpc=[::]:7946'), failure), true)
    assert.equal(isOwn(listening('http=0.0.0.0:7946 grpc=0.0.0.0:9095'), failure), true)
    assert.equal(isOwn(listening('http=[::]:3100 grpc=[::]:9095'), failure), false)
    assert.equal(isOwn(failure), false)
  })
})

test('an answer without HTTP/2 over TLS is not blamed on certificates', () => {
  const causeOf = (error) =>
    explained([
      `ts=${time(0)} level=warn msg="failed to rejoin list of peers" service=cluster err="* Failed to join 10.0.0.2:12345: Post \\"https://10.0.0.2:12345/api/v1/ckit/transport/stream\\": ${error}"`,
    ]).findings[0].cause
  assert.equal(causeOf('http2: frame too large'), 'proxy')
  assert.equal(causeOf('remote error: tls: no application protocol'), 'proxy')
  assert.equal(causeOf('x509: certificate signed by unknown authority'), 'key-mismatch')
})

test('both members with one node ID are named, in one incident', () => {
  const conflict = "Member 'elm' has conflicting node ID '1111' with"
  for (const [line, twin] of [
    [`  | \t* Failed to join 10.0.0.2:8301: ${conflict} member 'fir'`, 'fir'],
    [list(0, `Failed push/pull merge: ${conflict} member 'fir' from=10.0.0.2:4000`, 'ERR'), 'fir'],
    [list(0, `ignoring alive message for 'elm': ${conflict} this agent's ID`, 'WARN'), 'oak'],
  ]) {
    const result = explained([line])
    assert.deepEqual(named(result), ['elm name-conflict', `${twin} name-conflict`])
    assert.equal(result.incidents.length, 1)
  }
})

describe('a paste', () => {
  const LINES = [21, 22, 123].map((host) =>
    list(
      host,
      `Push/Pull with fir failed: dial tcp 10.0.0.3:8301: connect: connection refused`,
      'ERROR',
    ),
  )
  const TEXT = [...LINES, serf(124, 'EventMemberFailed: fir 10.0.0.3')].join('\n')
  const atWords = (indent) =>
    TEXT.replace(
      /(.{1,70})(?: |$\n?)/gm,
      (all, line) => `${line}\n${all.endsWith(' ') ? indent : ''}`,
    )

  for (const [name, text] of Object.entries({
    'broken before each reason': TEXT.replaceAll('8301: ', '8301:\n'),
    'broken at column 80': TEXT.replace(/.{80}(?=.)/g, '$&\n'),
    'broken between words': atWords(''),
    'broken and indented': atWords('    '),
    'quoted in a mail': TEXT.replace(/^/gm, '> '),
    'with HTML entities': TEXT.replaceAll(' ', '&nbsp;'),
  })) {
    test(`${name} is read like the clean log`, () => {
      const textsOf = (result) => result.findings[0].evidence.map((line) => line.text)
      const [pasted, clean] = [explained([text]), explained([TEXT])]
      assert.deepEqual([named(pasted), textsOf(pasted)], [['fir down'], textsOf(clean)])
    })
  }

  test('loses no entry after one that was cut off', () => {
    for (const cut of [`time="${time(0)}" level=info msg="cut`, `{"ts":"${time(0)}","msg":"cut`])
      assert.deepEqual(named(explained([cut, 'a comment', cut, TEXT])), ['fir down'])
  })

  test('keeps its line numbers, and a quoted value may span lines', () => {
    const broken = (afterS) => [
      `time="${time(afterS)}" level=warning msg="memberlist: Failed to resolve 2001:db8::21:7946: too many`,
      'colons in address 2001:db8::21:7946"',
    ]
    const [{ cause, evidence }] = explained([0, 60].flatMap(broken)).findings
    assert.deepEqual([cause, evidence.map(({ line }) => line)], ['bad-seed', [1, 3]])
  })
})

test("a node ID that the writer shares is one report, and the file's name is no member's", () => {
  const line =
    "Failed to join 10.0.0.2: Member 'elm' has conflicting node ID '1' with this agent's ID"
  const diagnosis = diagnosed([line])
  const { text, evidence } = describeIncident(diagnosis.incidents[0], diagnosis)
  assert.match(text, /\(elm, the member that wrote oak\.log\)/)
  assert.equal(evidence, '1 conflict report')
})

describe('plain text on an encrypted gossip port', () => {
  const plain = [16, 88, 185].map((afterS) =>
    list(
      afterS,
      'failed to receive: Encryption is configured but remote state is not encrypted from=10.0.0.80:5200',
      'ERROR',
    ),
  )
  const rpc = (host) =>
    consul(0, `agent.server.rpc: unrecognized RPC byte: byte=71 conn=from=${host}:4100`, 'ERROR')

  test('is from a scraper if that host sends HTTP to the RPC port', () => {
    assert.deepEqual(named(explained([rpc('10.0.0.80'), ...plain])), ['10.0.0.80 stray-traffic'])
  })

  test("is not explained by another host's HTTP, which is not said to reach the gossip port", () => {
    const result = explained([rpc('10.0.0.81'), ...plain])
    assert.deepEqual(named(result), ['10.0.0.80 key-mismatch', '10.0.0.81 stray-traffic'])
    assert.match(result.findings.find(({ member }) => member === '10.0.0.81').text, /RPC port/)
  })
})

test('rejected coordinates are explained by the clock only if their duration is not positive', () => {
  const rejected = (duration) =>
    explained([
      consul(
        0,
        `agent.client.serf.lan: serf: Rejected coordinate from ash: round trip time not in valid range, duration ${duration} is not a positive value less than 10s`,
        'ERROR',
      ),
    ])
  assert.match(rejected('0s').harmless[0], /clock/)
  assert.match(rejected('-3ms').reasons[0].message, /harmless/)
  assert.deepEqual([rejected('0s').status, rejected('12s').harmless], ['inconclusive', []])
})

describe('an encryption error that names no peer', () => {
  const error = 'Remote state is encrypted and encryption is not configured'
  const joins = ['ash 10.0.0.1', 'elm 10.0.0.2', 'fir 10.0.0.3', 'oak 10.0.0.4'].map((member) =>
    serf(0, `EventMemberJoin: ${member}`),
  )
  const rejecting = [20, 22, 24].map((afterS) =>
    list(afterS, `failed to receive: ${error} from=10.0.0.4:4000`, 'ERROR'),
  )
  const blamedWith = (afterS) =>
    named(
      explained({
        ash: [...joins, list(afterS, `Failed fallback ping: ${error}`, 'ERROR')],
        elm: [...joins, ...rejecting],
        fir: [...joins, ...rejecting],
      }),
    )

  test('counts against the member that others reject at that time', () => {
    assert.deepEqual(blamedWith(23), ['oak key-mismatch'])
  })

  test('is a fault of its own at another time', () => {
    assert.deepEqual(blamedWith(4000), ['ash key-mismatch', 'oak key-mismatch'])
  })
})

test('masked octets leave the blame where it is with digits', () => {
  const blamed = (net: string) =>
    named(
      explained({
        'web-1': [
          ...[2, 3].flatMap((peer) => [
            list(
              300 * peer,
              `Failed fallback ping: read tcp ${net}.1:41000->${net}.${peer}:8301: i/o timeout`,
              'ERROR',
            ),
            list(300 * peer, `Suspect web-${peer} has failed, no acks received`),
          ]),
          serf(903, `EventMemberFailed: web-3 ${net}.3`),
        ],
      }),
    )
  const plain = blamed('10.1.0')
  assert.deepEqual(
    plain.map((one) => one.split(' ')[0]),
    ['web-2', 'web-3'],
  )
  for (const net of ['10.x.0', 'XXX.XXX.XXX']) assert.deepEqual(blamed(net), plain, net)
})

test('attempts to reconnect do not date a death', () => {
  const status = (...earlier: string[]): string => {
    const attempts = [270, 330].map((atS) => serf(atS, 'attempting reconnect to elm 10.0.0.8:8301'))
    const diagnosis = diagnosed({
      ash: [serf(0, 'EventMemberJoin: oak 10.0.0.2'), ...earlier, ...attempts],
    })
    return statusText(diagnosis.incidents[0], diagnosis)
  }
  assert.match(status(), new RegExp(`unknown earlier time.*${time(330).slice(11, 19)}`))
  assert.doesNotMatch(status(serf(240, 'EventMemberFailed: elm 10.0.0.8')), /unknown/)
})

test('a failure is last seen at the last attempt to reconnect', () => {
  const attempts = [270, 300, 330].map((atS) =>
    serf(atS, 'attempting reconnect to elm 10.0.0.8:8301'),
  )
  const [incident] = explained([serf(0, 'EventMemberJoin: oak 10.0.0.2'), ...attempts]).incidents
  assert.deepEqual([incident.startedAtS, incident.lastSeenAtS], [START_S + 270, START_S + 330])
})
