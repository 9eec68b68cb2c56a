/** Every statement in the summary of `run`: its definition, a planted truth, and a run in which it is absent. */

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { figuresOf } from '../../../../analysis/metrics/latency/cycle-figures.ts'
import { ProbeTableBuilder } from '../../../../analysis/records/probe-table-builder.ts'
import type { RunRecord } from '../../../../analysis/records/run-record.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'
import { numberIn, rowsIn, saidIn } from '../../../support/in-document.ts'
import { measurePlanted } from '../../../support/planted-cluster.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { statementsOf } from '../../../support/statements.ts'

const BASE: RunRecord = { ...sampleRun({ agents: 4, durationS: 10 }).record, slowest: [] }
const [A, B] = ['127.0.0.1:9000', '127.0.0.1:9001']

/** The RTTs 1 µs, 2 µs and so on. */
function rttsUpTo(count: number): NonNullable<RunRecord['rtt']> {
  const builder = new ProbeTableBuilder()
  for (let us = 1; us <= count; us++) {
    const times = { intendedAtS: us / 100, sentAtS: us / 100, answerS: us / 1e6 }
    builder.append({ agent: A, target: B, outcome: 'acked', ...times })
  }
  return { ...figuresOf(builder.build()).rtt, segments: null }
}

function linksOf(...ends: number[][]) {
  const members = BASE.perAgent.map(({ agent }) => agent)
  return ends.map(([from, to]) => ({
    from: members[from],
    to: members[to],
    count: 120 / ends.length,
  }))
}

const IN_STAR = { count: 120, unanswered: 0, unread: 0, links: linksOf([1, 0], [2, 0], [3, 0]) }
const EXCHANGES = [
  {
    ...{
      ...IN_STAR,
      name: 'POST /gossip',
      perSecond: 12,
      answeredShare: 0.75,
      rtt: { p50: 0.0202 },
    },
    replies: [
      { name: '200', count: 90 },
      { status: 'HTTP 404', count: 30 },
    ],
  },
  { ...IN_STAR, name: 'UDP 0x05', perSecond: 3, replies: [], isOneWay: true },
]
const SLOW = { agent: A, target: B, atS: 1, outcome: 'acked', traceId: null, spans: [] } as const
const WAITED = { kind: 'cpu-wait', member: null, delayS: 0.01, evidence: '' } as const
const STAGES = { firstSuspectS: 1, firstDeadS: 3, allDeadS: 4, survivors: 3, detectedBy: 3 }
const away = (kind: 'pause' | 'cut') => ({
  faults: [{ ...faultOf(kind, A, 2, 7), agreedAtS: 9 }],
  interruptions: [{ kind, member: A, goneAtS: 2, backAtS: 7, rejoinedAtS: 8, ...STAGES }],
})
const { accusations, falsePositives } = sampleRun({
  agents: 4,
  durationS: 10,
  falseSuspicions: 3,
}).record
const CRASHED = sampleRun({ agents: 4, durationS: 20, crashes: 1 })
/** An eighth of a core at rest, and half a second more in the first measured second, in which four peers are replaced. */
const PEERS = {
  ...{ count: 100, known: 100, join: { durationS: 3, cpuS: 0.5 }, script: null },
  ...{
    changedAtS: 1,
    backlogS: 1,
    changes: { joins: 4, leaves: 4, crashes: 0, pauses: 0, updates: 0 },
  },
  sentByKind: { gossip: 768, stateSyncs: 0, probes: 256, application: 0 },
  samples: [-2, -1, 0, 1, 2].map((atS) => ({
    ...{ atS, cpuS: 1 + atS / 8 + (atS > 0 ? 0.5 : 0), rssBytes: 1024 },
    ...{ sent: { packets: 0, bytes: 1000 + 100 * atS }, received: null },
  })),
}

/** The same member at rest, with a state sync of 500 B and a quarter of a second of CPU time in its fifth second. */
const SYNCED = {
  ...PEERS,
  ...{ changedAtS: null, changes: { ...PEERS.changes, joins: 0, leaves: 0 } },
  acks: { ...rttsUpTo(100), late: 2, slowest: [], overTime: [], timeoutS: 0.5 },
  samples: Array.from({ length: 12 }, (_, atS) => {
    const periodic = atS < 5 ? 0 : 1
    const sent = { packets: 0, bytes: 100 * atS + 500 * periodic }
    const syncs = { periodic, joins: 0 }
    return { atS, cpuS: atS / 8 + periodic / 4, rssBytes: 1024, sent, received: null, syncs }
  }),
}

const TYPICAL = 'A typical round trip'

/** Each run adds its statements to those of a run that measured nothing. A row is a label, its definition and its value. */
const RUNS: readonly { changes: object; adds: readonly (readonly [string, string, RegExp])[] }[] = [
  {
    changes: { rtt: rttsUpTo(1000), cpu: { perAgent: 0.02 } },
    adds: [
      ['= RTT p50 N', 'the median RTT', /^RTT p50 500 µs/],
      ['Samples (n)', 'probes that were acknowledged directly', /^1,000 /],
      ['RTT min', 'their shortest RTT', /^1\.00 µs/],
      ['RTT mean', 'their arithmetic mean', /^50[01] µs/],
      ['RTT p50', 'a nearest-rank percentile, with ~ if it has no interval', /^500 µs/],
      ['RTT p95', 'the same', /^950 µs/],
      ['RTT p99', 'the same', /^990 µs/],
      ['RTT max', 'their longest RTT', /^1\.00 ms/],
      ['Jitter', 'their standard deviation', /^289 µs/],
      ['Idle CPU', "a member's mean share of a core, without faults or updates", /^2\.00 %/],
    ],
  },
  {
    changes: {
      slowest: [1, 2].map(() => ({ ...SLOW, answerS: 0.01, blame: null, cause: WAITED })),
    },
    adds: [
      [
        'The N slowest probes waited for a CPU (N in all). To rule out other work, repeat the run with --realtime (as root).',
        'the commonest cause in the list of slow probes',
        /^The 2 slowest probes waited for a CPU \(20\.0 ms/,
      ],
    ],
  },
  {
    changes: {
      rtt: { ...BASE.rtt, segments: null },
      typicalRoundTrip: {
        divided: BASE.rtt.count,
        rttS: BASE.rtt.p50,
        peerS: { waking: 35e-6, running: 130e-6, preempted: 1e-6, asleep: 0 },
        proberS: 0,
        networkS: 0,
      },
    },
    adds: [
      [
        `${TYPICAL}: ${TYPICAL}`,
        'the parts with a twentieth of it',
        /^peer running,peer waking up$/,
      ],
      [`${TYPICAL}: time`, 'their mean times near the median', /^130 µs,35\.0 µs$/],
      [`${TYPICAL}: share`, 'their bars, which add up to 20 characters', /^█{15}▋,█{4}▎$/],
    ],
  },
  {
    changes: {
      rtt: { ...BASE.rtt, segments: null },
      typicalRoundTrip: { divided: 1, rttS: BASE.rtt.p50, peerS: { running: 0 } },
    },
    adds: [
      [
        'Round trips are not broken down: only N of N could be followed.',
        'said in place of a typical round trip that rests on few',
        /only 1 of 40 /,
      ],
      ['To see the functions, use flamegraph in place of run.', 'the next step', /flamegraph/],
    ],
  },
  {
    changes: {
      rtt: { ...BASE.rtt, segments: null },
      undivided: { reason: 'perf is forbidden', advice: 'Allow it.' },
    },
    adds: [
      [
        'Round trips are not broken down, because perf is forbidden. Allow it.',
        'what would show more',
        /Allow it/,
      ],
    ],
  },
  {
    changes: {
      network: { held: { p50S: 20e-6 } },
      traffic: { bytesPerMemberPerSecond: 700, packetsPerMemberPerSecond: 7, members: [] },
    },
    adds: [
      ['Network adds', 'twice the median time for which the switch held a packet', /^40\.0 µs/],
      ['Traffic', 'what a member sent, with IP headers', /^700 B\/s .* 7\.00 packets/],
    ],
  },
  {
    changes: { ...away('pause'), accusations, falsePositives },
    adds: [
      ['= N member was paused for N', 'the same in the verdict', /1 member was paused for 5/],
      ['= all declared dead, after N on average', 'the mean time until then', /dead, after 3/],
      ['= reconverged N after the fault ended', 'as Reconverged after', /econverged 2/],
      [
        '= healthy members suspected N times',
        'those of members without a fault',
        /suspected 2 times/,
      ],
      ['Paused', 'the members that were paused, and for how long', /^1 member \(for 5\.00 s/],
      ['Declared dead', 'the interruptions after which a peer declared it dead', /^1 of 1 /],
      ['Reconverged after', 'from the end of a fault until all views agreed', /^2\.00 s/],
      ['False suspicions', 'suspicions of a member that was running', /^3 /],
      ['False deaths', 'deaths of a member that was running', /^0 /],
    ],
  },
  {
    changes: away('cut'),
    adds: [
      ['Cut off', 'the same for a cut', /^1 member \(for 5\.00 s/],
      ['= N member was cut off for N', 'the same in the verdict', /1 member was cut off for 5/],
    ],
  },
  {
    changes: {
      faults: CRASHED.record.faults,
      detection: [{ ...CRASHED.record.detection[0], ...STAGES }],
    },
    adds: [
      [
        '= the crash was detected by every survivor',
        'it has a full detection time',
        /crash was detected/,
      ],
      ['First suspicion time', 'from a crash to the first suspicion', /^1\.00 s/],
      ['First detection time', 'to the first death', /^3\.00 s/],
      ['Full detection time', 'until every survivor declared it dead', /^4\.00 s/],
    ],
  },
  {
    changes: {
      updates: {
        ...(await measurePlanted({ rate: 5, delaysS: () => [0.2] })).updates,
        ...{ bytesPerUpdate: 300, cpuPerUpdate: 0.002 },
      },
    },
    adds: [
      [
        '= every update reached every running member',
        'no delivery was missed',
        /very update reached/,
      ],
      ['Update latency p50', "from an update's schedule to one delivery", /^200 ms/],
      ['All members p50', 'to its last delivery', /^200 ms/],
      ['Missed deliveries', 'the share of expected deliveries that never came', /^0 %/],
      ['Sent per update', "the cluster's bytes divided by its updates", /^300 B/],
      ['CPU per update', 'the same for CPU time', /^2\.00 ms/],
    ],
  },
  {
    changes: {
      rtt: rttsUpTo(1000),
      packetRtt: rttsUpTo(100),
      measuredUnder: { ...FLAWLESS.measuredUnder, rttSource: 'log' },
    },
    adds: [['Packet RTT p50', 'our own median, beside the RTT that members log', /^50\.0 µs/]],
  },
  {
    changes: { rtt: rttsUpTo(1000), leftoverRequests: { count: 3, max: 0.0505 } },
    adds: [['Other RTT max', 'the longest RTT of the requests that are in no kind', /^50\.5 ms/]],
  },
  {
    changes: { exchanges: EXCHANGES },
    adds: [
      ['Exchanges: exchange', 'the name of each kind', /^POST \/gossip,UDP 0x05$/],
      ['Exchanges: per second', 'the rate of all members together', /^12\.0,3\.00$/],
      ['Exchanges: answered', 'the share with a reply that is no error', /^75\.0 %,–$/],
      ['Exchanges: RTT p50', 'the median of that kind', /^20\.2 ms,–$/],
      [
        'Exchanges: replies',
        'the share of each type',
        /^200 \(75\.0 %\), HTTP 404 \(25\.0 %\),one-way$/,
      ],
      [
        'N of N members talk only to the seed, so they form a star.',
        'read from the links',
        /3 of 4 members/,
      ],
    ],
  },
  {
    changes: { exchanges: [{ ...EXCHANGES[1], links: linksOf([0, 1], [2, 3]) }] },
    adds: [
      ['Only N of N pairs of members talk to each other.', 'read from the links', /2 of 6 pairs/],
    ],
  },
  {
    changes: { faults: [faultOf('loss', A, 2)], cpu: { perAgent: 0.03 } },
    adds: [['CPU', 'the same as Idle CPU, with a fault', /^3\.00 %/]],
  },
  {
    changes: { peers: SYNCED },
    adds: [
      [
        '= N pings had no ack within the probe timeout of N',
        'the late acks',
        /2 pings had no ack .* 500 ms/,
      ],
      ['State sync', 'what one adds to the rate at rest', /^500 B \(sent, 250 ms/],
      ['Ack latency', "from a ping's arrival to its ack", /^p50 50\.0 µs .*2 late/],
    ],
  },
  {
    changes: { peers: PEERS },
    adds: [
      [
        '= one member uses N of a core at rest, N at the peak, and up to N',
        'as the table',
        /12\.5 % of a core at rest, 62\.5 % at the peak, and up to 1(\.00)? KiB/,
      ],
      ['Cost of a member: at rest', 'the mean use before any change', /^12\.5 %/],
      ['Cost of a member: rollout', 'the mean use until the last change', /^62\.5 %/],
      ['Cost of a member: peak', 'the highest use in a second, or with a state sync', /^62\.5 %/],
      ['Replaced peers', 'their number, and the CPU time above rest for each', /^4 \(125 ms/],
      ['Backlog', 'from the last change until gossip was at rest', /^1(\.00)? s/],
      ['Sent in all', "the member's bytes by kind", /^1(\.00)? KiB \(gossip 75\.0 %/],
      ['Join time', 'until the member knew every peer', /^3\.00 s/],
    ],
  },
]
/** These say how the figures were measured, or why one is missing. */
const METHODS =
  /^(RTT$|RTT is |RTT and detection are omitted|Rest lasted N|The agent acks|Pings without|To time the probes)/

/** What the verdict says about the sample run, which has no fault, suspicion or timeout. */
const HEALTHY = ['= no false positives', '= every probe answered']

const NOTHING: RunRecord = { ...BASE, rtt: null, cpu: { perAgent: null } }
const documentOf = (changes: object) => runDocument({ ...NOTHING, ...changes })
const stated = (changes: object) =>
  statementsOf(documentOf(changes)).filter((one) => !METHODS.test(one))

function shownValue(changes: object, label: string): string {
  const document = documentOf(changes)
  if (label.startsWith('= ')) return document.verdict?.text ?? ''
  const [table, name] = label.split(': ')
  if (table === TYPICAL)
    return rowsIn(document, TYPICAL)
      .map((row) => row[[TYPICAL, 'time', 'share'].indexOf(name)])
      .join()
  if (table === 'Exchanges')
    return rowsIn(document, table)
      .map((row) => row[['exchange', 'per second', 'answered', 'RTT p50', 'replies'].indexOf(name)])
      .join()
  const column = ['at rest', 'rollout', 'peak'].indexOf(label.split(': ')[1] ?? '')
  if (column >= 0) return rowsIn(document, 'Cost of a member')[0]?.[column + 1] ?? ''
  return label.endsWith('.') ? saidIn(document) : numberIn(document, label)
}

test('the summary has these statements and no others', () => {
  const known = RUNS.flatMap(({ adds }) => adds.map(([label]) => label))
  assert.deepEqual(
    new Set(RUNS.flatMap(({ changes }) => stated(changes))),
    new Set([...known, ...HEALTHY]),
  )
})

test('a healthy run without figures has only its verdict', () => {
  assert.deepEqual(stated({}), HEALTHY)
})

test('one exchange between all members, or between a few by chance, is not in the summary', () => {
  const mesh = linksOf([0, 1], [0, 2], [0, 3], [1, 2], [1, 3], [2, 3])
  const few = { count: 9, links: IN_STAR.links.map((one) => ({ ...one, count: 3 })) }
  for (const some of [{ links: mesh }, few])
    assert.deepEqual(stated({ exchanges: [{ ...EXCHANGES[1], ...some }] }), HEALTHY)
})

test('a record without a table lists its other kinds of request', () => {
  const changes = {
    rtt: rttsUpTo(1000),
    otherRequests: [{ requestBytes: 90, count: 60, p50: 0.0202 }],
  }
  assert.deepEqual(rowsIn(documentOf(changes), 'Exchanges')[1], ['90 B', '20.2 ms'])
})

test('a suspicion and a timeout each silence their clause of that verdict', () => {
  assert.ok(!stated({ accusations, falsePositives }).includes('= no false positives'))
  assert.ok(!stated({ probes: { ...BASE.probes, timedOut: 1 } }).includes('= every probe answered'))
})

for (const { changes, adds } of RUNS) {
  for (const [label, definition, value] of adds)
    test(`${label} is ${definition}`, () => assert.match(shownValue(changes, label), value))
}
