import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { recordWarnings } from '../../../analysis/metrics/record-warnings.ts'
import type {
  AgentRecord,
  Detection,
  Distribution,
  RunRecord,
  RuntimeUse,
} from '../../../analysis/records/run-record.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { untold } from '../../support/untold-record.ts'

type Pauses = RuntimeUse['telemetryDelay']

const quiet = sampleRun({ agents: 8, durationS: 600 }).record
const crashed = sampleRun({ agents: 8, durationS: 600, crashes: 2 }).record
const [anAgent] = quiet.perAgent as [AgentRecord]

test('a quiet run of sufficient length has no warnings', () => {
  assert.deepEqual(recordWarnings(quiet), [])
})

test('the load of a build that ended before the run is not a busy machine', () => {
  const isBusy = (usedCores) =>
    recordWarnings({
      ...quiet,
      environment: { ...quiet.environment, loadAverage1m: 9.6 },
      machineCpu: { usedS: usedCores * quiet.durationS, stolenS: 0 },
    }).some(({ code }) => code === 'busy-machine')
  assert.deepEqual([0.04, 1].map(isBusy), [false, true])
})

test('--realtime is suggested if other work filled the cores, unless the members had it', () => {
  const suggests = (usedCores: number, ownCores: number, realtime = false) =>
    recordWarnings({
      ...quiet,
      machineCpu: { usedS: usedCores * quiet.durationS, stolenS: 0 },
      cpu: { perAgent: ownCores / quiet.config.nodes },
      measuredUnder: { ...quiet.measuredUnder, realtime },
    }).some(({ advice }) => advice?.includes('--realtime'))
  assert.deepEqual(
    [suggests(2, 0.1), suggests(1, 0.1), suggests(2, 1.5), suggests(2, 0.1, true)],
    [true, false, false, false],
  )
})

test('abandoned streams are expected with TCP pings only', () => {
  const { implementation, messages } = quiet
  assert.ok(messages !== null)
  const codes = (tcpPing: boolean, reason: string) =>
    recordWarnings({
      ...quiet,
      implementation: { ...implementation, settings: { ...implementation.settings, tcpPing } },
      messages: { ...messages, malformed: { [reason]: 3 } },
    }).map(({ code }) => code)
  assert.deepEqual(codes(true, 'stream-closed'), [])
  assert.deepEqual(codes(true, 'stream-wrong-key'), ['malformed-datagrams'])
  assert.deepEqual(codes(false, 'stream-closed'), ['malformed-datagrams'])
})

test('values that were not measured cause no warning', () => {
  assert.deepEqual(recordWarnings({ ...quiet, bareRtt: null, runtime: null }), [])
})

test('values that an implementation does not report cause no warning', () => {
  assert.deepEqual(recordWarnings(untold(quiet)), [])
  const { probes } = quiet
  const partly = { ...probes, intended: null, skipped: null, late: null }
  assert.deepEqual(recordWarnings({ ...quiet, probes: partly }), [])
  const lost = recordWarnings({ ...quiet, probes: { ...partly, acked: probes.acked - 1 } })
  assert.deepEqual(
    lost.map(({ code }) => code),
    ['counts-do-not-balance'],
  )
})

test('pauses before the measurement cause no warning', () => {
  const { runtime } = quiet
  if (runtime === null) throw new Error('no sample')
  const before = { count: 1, totalS: 0.2, maxS: 0.3, measuredMaxS: null }
  const gc = { protocol: before, telemetry: before }
  assert.deepEqual(recordWarnings({ ...quiet, runtime: { telemetryDelay: before, gc } }), [])
})

test('unanswered probes of crashed members cause no warning', () => {
  assert.ok(crashed.probes.timedOut > 0)
  assert.deepEqual(recordWarnings(crashed), [])
})

describe('a record has a warning', () => {
  const { probes, environment, messages } = quiet
  const cases: [code: string, record: Partial<RunRecord>, message: RegExp][] = [
    [
      'run-interrupted',
      { outcome: 'interrupted', durationS: 300 },
      /interrupted after 300 of 600 s/,
    ],
    ['run-failed', { outcome: 'failed' }, /failed/],
    ['not-converged', { convergenceS: null }, /before every member/],
    [
      'agent-died',
      {
        perAgent: [
          { ...anAgent, outcome: 'died', exit: { code: null, signal: 'SIGSEGV', atS: 12.3 } },
        ],
      },
      /127\.0\.0\.1:9000 \(pid 40000\) exited unexpectedly at 12\.3 s with SIGSEGV/,
    ],
    [
      'false-positives',
      { falsePositives: { suspicions: 3, deaths: 1 } },
      /suspected 3 times and declared dead 1 time/,
    ],
    [
      'probes-timed-out',
      { probes: { ...probes, acked: probes.acked - 2, timedOut: 2 } },
      /^2 probes/,
    ],
    [
      'counts-do-not-balance',
      { probes: { ...probes, acked: probes.acked - 1 } },
      /4,800 were sent/,
    ],
    [
      'cycles-skipped',
      { probes: { ...probes, intended: probes.intended + 100, skipped: 100 } },
      /^100 of 4,900 probe cycles/,
    ],
    [
      'malformed-datagrams',
      { messages: { ...messages, malformed: { checksum: 4, 'too-short': 0 } } },
      /^4 datagrams .*\(4 checksum\)/,
    ],
    [
      'busy-machine',
      { environment: { ...environment, loadAverage1m: 2.4 }, machineCpu: null },
      /load was 2\.4 on 2 cores/,
    ],
    ['cpu-stolen', { machineCpu: { usedS: 1.9, stolenS: 0.1 } }, /100 ms \(5\.00 %/],
    [
      'cores-exhausted',
      { perAgent: [{ ...anAgent, cpuCores: 1.8 }] },
      /kept 1\.80 of 2 cores busy/,
    ],
    ['dirty-tree', { commit: { sha: 'abc', dirty: true, ref: null } }, /uncommitted/],
  ]
  const { runtime, bareRtt } = quiet
  if (runtime === null || bareRtt === null || bareRtt.after === null) throw new Error('no sample')
  const long = (pauses: Pauses, measuredMaxS: number) => ({ ...pauses, measuredMaxS })
  const fast = bareRtt.after
  const slow: Distribution = {
    ...fast,
    p50: 0.00014,
    intervals: { ...fast.intervals, p50: [0.00013, 0.00015] },
  }
  cases.push(
    [
      'protocol-gc-pause',
      {
        runtime: { ...runtime, gc: { ...runtime.gc, protocol: long(runtime.gc.protocol, 0.006) } },
      },
      /for up to 6\.00 ms; RTTs and the send times of probes may be affected/,
    ],
    [
      'bare-rtt-moved',
      { bareRtt: { ...bareRtt, after: slow } },
      /from \d\d\.\d µs before the run to 140 µs after it, more than a factor of 1\.25/,
    ],
    [
      'telemetry-delayed',
      { runtime: { ...runtime, telemetryDelay: long(runtime.telemetryDelay, 0.15) } },
      /up to 150 ms late, which does not affect RTTs/,
    ],
  )
  for (const [code, change, message] of cases) {
    test(`for ${code}, with advice`, () => {
      const warnings = recordWarnings({ ...quiet, ...change })
      assert.deepEqual(
        warnings.map((warning) => warning.code),
        [code],
      )
      assert.match(warnings[0]?.message ?? '', message)
      assert.match(warnings[0]?.advice ?? '', /^[A-Z].*\.$/)
    })
  }

  test('for crashes-missed, with advice', () => {
    const [first, ...rest] = crashed.detection as [Detection, Detection]
    const detection = [{ ...first, allDeadS: null }, ...rest]
    const [warning, ...others] = recordWarnings({ ...crashed, detection })
    assert.equal(warning?.code, 'crashes-missed')
    assert.match(warning?.message ?? '', /^1 of 2 crashes/)
    assert.deepEqual(others, [])
  })
})

test('an interrupted run mentions the planned duration only if it was still ahead', () => {
  const numbers = (durationS: number, scenarioOptions = {}) => {
    const config = { ...quiet.config, requestedDurationS: 30, scenarioOptions }
    const [warning] = recordWarnings({ ...quiet, outcome: 'interrupted', durationS, config })
    return warning.message.match(/[\d.]+/g).map(Number)
  }
  assert.deepEqual(numbers(12), [12, 30])
  assert.deepEqual(numbers(45.9), [45.9])
  assert.deepEqual(numbers(12, { crashes: 5 }), [12])
})
