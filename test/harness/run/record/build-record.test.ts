import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import type { Fault } from '../../../../analysis/records/fault.ts'
import { parseRunRecord } from '../../../../analysis/records/run-record.ts'
import { expectedCrashesText } from '../../../../analysis/run/report/member-parts.ts'
import { CrashWatch } from '../../../../harness/cluster/members/crash-watch.ts'
import { buildRecord } from '../../../../harness/run/record/build-record.ts'
import type { Measurement } from '../../../../harness/run/record/measurement.ts'
import { soleAgent } from '../../../../harness/run/run-options.ts'
import { faultOf } from '../../../support/fault-of.ts'
import {
  A,
  B,
  measuredProcess,
  ns,
  probes,
  ready,
  row,
  stats,
} from '../../../support/measured-agents.ts'
import { scriptedRun } from '../../../support/scripted-run.ts'
import { told } from '../../../support/told-record.ts'

type Taken = Parameters<Measurement['take']>

async function build(
  before: readonly Taken[],
  during: readonly Taken[],
  faults: Fault[] = [],
  program = soleAgent(null),
) {
  const run = scriptedRun({ program }, faults)
  run.captures = { receiver: { spansReceived: 3 } }
  const { measurement } = run
  for (const taken of before) measurement.take(...taken)
  measurement.begin(ns(10))
  for (const taken of during) measurement.take(...taken)
  measurement.end(ns(20))
  measurement.freeze()
  const record = await buildRecord(run)
  assert.deepEqual(run.parts.missing, [])
  return record
}

const aliveLine = {
  event: 'member',
  timeNs: ns(6),
  state: 'alive',
  incarnation: 0,
  why: 'joined',
} as const
const first = measuredProcess()
const second = measuredProcess({ pid: 101, addresses: [B], name: B })
const traffic = (count: number) => ({
  sent: { ping: { count, bytes: 9 * count }, gossip: { count: 4, bytes: 80 } },
  received: {},
  malformed: { 'too-short': count },
  sendErrors: {},
})

describe('a record', () => {
  test('passes validation, also for a run without events', async () => {
    const record = told(
      await build(
        [],
        [
          [first, stats(A, 20, {})],
          [first, { ...aliveLine, agent: A, peer: B }],
        ],
      ),
    )
    assert.deepEqual(parseRunRecord(JSON.stringify(record)), { ok: true, record })
    assert.equal(record.rtt.p50, null)
    assert.equal(record.probes.intended, 0)
    assert.equal(record.falsePositives.suspicions, 0)
    assert.equal(record.perAgent.length, 2)
  })

  test('has null, not zero, for values that members do not report', async () => {
    const record = await build([[first, ready(A, 5)]], [])
    assert.deepEqual(parseRunRecord(JSON.stringify(record)), { ok: true, record })
    const { rtt, relayed, lag, messages, telemetry, runtime } = record
    assert.deepEqual(
      [rtt, relayed, lag, messages, telemetry, runtime],
      [null, null, null, null, null, null],
    )
    assert.deepEqual(new Set(Object.values(record.probes)), new Set([null]))
    assert.deepEqual(record.falsePositives, { suspicions: null, deaths: null })
    assert.equal(record.perAgent[0]?.selfRefutations, null)
  })

  test('has the outcomes of cycles from members that report no counters', async () => {
    const record = await build([], [[first, probes(A, 20, B, row(1, 11, 0.1), row(2, 12))]])
    const { intended, skipped, sent, acked, timedOut, late } = record.probes
    assert.deepEqual([intended, skipped, late], [null, null, null])
    assert.deepEqual([sent, acked, timedOut], [2, 1, 1])
    assert.equal(record.rtt?.count, 1)
    assert.equal(record.messages, null)
  })

  test('keeps indirect acks apart from RTTs', async () => {
    const rows = [row(1, 11, 0.1), row(2, 12, 0.7, 'acked-indirect')]
    const { rtt, relayed } = await build([], [[first, probes(A, 20, B, ...rows)]])
    assert.deepEqual([rtt?.count, relayed?.count], [1, 1])
    assert.ok((rtt?.max ?? 1) < 0.2 && (relayed?.max ?? 0) > 0.6)
  })

  test('counts no false positive for an address that the run did not start', async () => {
    const dead = { ...aliveLine, timeNs: ns(12), state: 'dead', why: 'gossip' } as const
    const of = (peer: string) => build([], [[first, { ...dead, agent: A, peer }]])
    assert.deepEqual((await of('stranger:1')).falsePositives, { suspicions: 0, deaths: 0 })
    assert.deepEqual((await of(B)).falsePositives, { suspicions: 1, deaths: 1 })
  })

  test('has every setting in base units', async () => {
    const { settings } = (await build([], [])).implementation
    assert.equal(settings['probeIntervalS'], 1)
    assert.equal(settings['datagramBytesMax'], 1400)
    assert.equal(settings['buddy'], true)
    assert.equal(Object.keys(settings).length, Object.keys(configFrom('default')).length)
  })

  test('counts messages between the start and the end of the measurement', async () => {
    const record = await build(
      [[first, stats(A, 10, {}, { messages: traffic(100) })]],
      [[first, stats(A, 20, {}, { messages: traffic(150) })]],
    )
    assert.deepEqual(record.messages?.byType, { ping: { count: 50, bytes: 450 } })
    assert.equal(record.messages?.sentPerMemberPerSecond, 5)
    assert.equal(record.messages?.bytesPerMemberPerSecond, 45)
    assert.deepEqual(record.messages?.malformed, { 'too-short': 50 })
  })

  test('adds up the processes of a restarted agent, and records how it was killed', async () => {
    const exit = { code: undefined, signal: 'SIGKILL', atNs: ns(13) } as const
    const killed = measuredProcess({ condition: 'killed', exit })
    const again = measuredProcess({ pid: 102, condition: 'stopped' })
    const record = await build(
      [
        [killed, ready(A, 5)],
        [killed, stats(A, 10, { probesSent: 1 })],
      ],
      [
        [killed, probes(A, 12, B, row(1, 9, 0.1), row(2, 11, 0.1))],
        [killed, stats(A, 12, { probesSent: 2 })],
        [again, ready(A, 15)],
        [again, probes(A, 19, B, row(1, 16, 0.2))],
        [again, stats(A, 20, { probesSent: 1 })],
        [second, stats(B, 20, {})],
      ],
      [faultOf('crash', A, 2.5, 4)],
    )
    const [agent] = record.perAgent
    assert.equal(agent?.outcome, 'killed')
    assert.deepEqual(agent?.exit, { code: null, signal: 'SIGKILL', atS: 3 })
    assert.equal(agent?.pid, 102)
    assert.equal(agent?.probes.acked, 2)
    assert.equal(record.rtt?.count, 2)
    assert.equal(record.detection.length, 1)
    assert.equal(record.detection[0]?.backAtS, 4)
  })

  test('has the RTT breakdown, the runtime pauses and the cause of a slow cycle', async () => {
    const cycles = Array.from({ length: 20 }, (_, n) => {
      const sentNs = ns(10.501 + n / 10)
      const extraNs = n === 13 ? 5e6 : 0
      return { n, sentNs, wokenNs: sentNs + 30_000 + extraNs, ackNs: sentNs + 100_000 + extraNs }
    })
    const rows = cycles.map(({ n, ackNs, sentNs }) => row(n, 10.5 + n / 10, (ackNs - sentNs) / 1e9))
    const pauses = { count: 3, totalNs: 6e6, maxNs: 4e6 }
    const runtime = { telemetryDelay: pauses, gc: { protocol: pauses, telemetry: pauses } }
    const facts = await build(
      [[first, ready(A, 5)]],
      [
        [
          second,
          {
            event: 'answers',
            agent: B,
            timeNs: ns(20),
            peers: [A],
            rows: cycles.map(({ n, sentNs, wokenNs }) => {
              return [0, n, sentNs + 10_000, wokenNs, wokenNs + 5000]
            }),
          },
        ],
        [
          first,
          {
            event: 'probes',
            agent: A,
            timeNs: ns(20),
            targets: [B],
            rows,
            arrivals: cycles.map(({ n, ackNs }) => [n, ackNs - 50_000, ackNs - 10_000]),
          },
        ],
        [first, stats(A, 20, { probesSent: 20 }, { runtime })],
      ],
    )
    const { segments } = facts.rtt ?? {}
    assert.equal(segments?.cycles, 20)
    assert.equal(segments?.unsplit, 0)
    assert.equal(segments?.parts.peerWakeUp.p50, 20e-6)
    assert.equal(segments?.parts.peerWakeUp.max, 5020e-6)
    assert.deepEqual(facts.runtime?.gc.protocol, {
      count: 3,
      totalS: 0.006,
      maxS: 0.004,
      measuredMaxS: null,
    })
    const [slow] = facts.slowest
    assert.ok(Math.abs((slow?.blame?.segments.peerWakeUp ?? 0) - 0.005) < 1e-9)
    assert.deepEqual(parseRunRecord(JSON.stringify(facts)), { ok: true, record: facts })
  })

  test('counts the latest telemetry once for agents that share a process', async () => {
    const shared = measuredProcess({ addresses: [A, B] })
    const telemetry = (spansStarted: number) => ({
      telemetry: { spansStarted, spansExported: spansStarted, spansDropped: 0, eventsDropped: 0 },
    })
    const record = await build(
      [],
      [
        [shared, stats(A, 19, {}, telemetry(10))],
        [shared, stats(B, 20, {}, telemetry(12))],
      ],
    )
    assert.deepEqual(record.telemetry, {
      spans: 12,
      exported: 12,
      dropped: 0,
      eventsDropped: 0,
      received: 3,
    })
  })
})

test('a record says what evidence there is that another implementation reports suspicions', async () => {
  const evidence = async (patterns: object, ...changes: [state: string, atS: number][]) => {
    const program = {
      name: 'other',
      isOurs: false,
      settings: [],
      adapted: { adapter: { patterns: { alive: /alive/, dead: /dead/, ...patterns } } },
    }
    const lines = [['alive', 1], ...changes].map(([state, atS]) => [
      first,
      { ...aliveLine, agent: A, peer: B, state, timeNs: ns(atS) },
    ])
    const { implementation, falsePositives } = await build([], lines, [], program)
    return [implementation.suspectReports, falsePositives.suspicions]
  }
  const patterns = { suspect: /suspect/ }
  assert.deepEqual(await evidence({}), [undefined, 0])
  assert.deepEqual(await evidence({}, ['suspect', 2], ['alive', 3]), ['seen', 0])
  assert.deepEqual(await evidence(patterns), ['expected', 0])
  // A death without a suspicion discredits the pattern, unless it was logged during the shutdown.
  assert.deepEqual(await evidence(patterns, ['dead', 15]), ['expected', null])
  assert.deepEqual(await evidence(patterns, ['dead', 21]), ['expected', 0])
})

test('expected crash reports are counted over all members, and named in the report', async () => {
  const taken = [A, B].map((agent): Taken => {
    const crashes = new CrashWatch('member', /^bad settings/)
    for (const line of ["thread 'main' panicked at src/plugin.rs:7:5:", 'bad settings'])
      crashes.take(line, 'stderr', 0)
    crashes.end({ code: 0, signal: null })
    return [measuredProcess({ addresses: [agent], name: agent, crashes }), stats(agent, 9, {})]
  })
  const record = await build(taken, [])
  assert.deepEqual(record.expectedCrashes, [{ signature: 'bad settings in plugin.rs', count: 2 }])
  assert.match(expectedCrashesText(record) ?? '', /bad settings in plugin\.rs/)
  assert.equal((await build([], [])).expectedCrashes, undefined)
})
