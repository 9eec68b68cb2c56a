import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { effectOf } from '../../../../analysis/records/findings/finding.ts'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import type { Measurement } from '../../../../harness/run/record/measurement.ts'
import {
  leftOut,
  notProbed,
  refusedTelemetryWarnings,
  runWarnings,
  unknownMemberWarnings,
} from '../../../../harness/run/record/run-warnings.ts'
import {
  A,
  B,
  measuredProcess,
  newMeasurement,
  ns,
  probes,
  ready,
  row,
  stats,
} from '../../../support/measured-agents.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 2, durationS: 5 })
const whole = { ...record, telemetry: { ...record.telemetry, spans: 10, exported: 10, dropped: 0 } }

async function codes(
  some: Parameters<typeof measuredProcess>[0],
  unaccounted = 0,
  of = whole,
): Promise<string[]> {
  const measurement = newMeasurement()
  measurement.take(measuredProcess(some), ready(A, 1))
  const warnings = await runWarnings(of, measurement, unaccounted)
  return warnings.map(({ code }) => code).filter((code) => code !== 'no-fonts')
}

describe('a run gets', () => {
  test('no warning when all went well', async () => {
    assert.deepEqual(await codes({ condition: 'stopped' }), [])
  })

  test('a warning with the last output of an agent that exited', async () => {
    const exit = { code: 1, signal: undefined, atNs: ns(2) }
    assert.deepEqual(await codes({ condition: 'died', exit }), ['agent-last-words'])
  })

  test('a warning for lines that are not valid events', async () => {
    assert.deepEqual(await codes({ problemCount: 3, problems: ['not JSON: "x"'] }), [
      'unreadable-events',
    ])
  })

  test('a warning for cycles without a reported outcome', async () => {
    assert.deepEqual(await codes({}, 2), ['cycles-unaccounted'])
  })

  test('one warning, with their message, when agents fell back to a slow transport', async () => {
    const measurement = newMeasurement()
    const message = 'the fast transport does not work here (no koffi)'
    const error = { event: 'error', timeNs: 1, code: 'transport-fallback', fatal: false } as const
    for (const agent of [A, B]) {
      measurement.take(measuredProcess(), { ...error, agent, message })
    }
    const warnings = await runWarnings(whole, measurement, 0)
    const found = warnings.filter(({ code }) => code === 'transport-fallback')
    assert.deepEqual(
      found.map((warning) => warning.message),
      [message],
    )
  })

  test('no tick for peers that it did not start, unless a fault explains them', () => {
    const found = (some, addresses = ['x:1']) =>
      unknownMemberWarnings(addresses, { ...whole, ...some })
    assert.deepEqual(found({}, []), [])
    assert.equal(runVerdict(whole).tone, 'good')
    assert.equal(runVerdict({ ...whole, warnings: found({}) }).tone, 'attention')
    const many = Array.from({ length: 5900 }, (_, index) => `x:${index}`)
    assert.match(found({}, many)[0].message, /5,900 peers .*: x:0, x:1, x:2 and 5,897 more$/)
    const effectUnder = (kind) => effectOf(found({ faults: [{ kind }] })[0].code, 'check')
    assert.deepEqual(['wrong-address', 'damage', 'crash'].map(effectUnder), [
      'none',
      'none',
      'deny',
    ])
  })

  test('advice about ports only in a network that others can reach', () => {
    const advisesPorts = ([world, loopback]) =>
      unknownMemberWarnings(['x:1'], {
        faults: [],
        world,
        measuredUnder: { loopback },
      })[0].advice.includes('--base-port')
    const shared = [['local'], ['local', 'captured'], ['hosts']]
    const closed = [['local', 'private'], ['virtual-network'], ['simulated']]
    assert.deepEqual([...shared, ...closed].map(advisesPorts), [
      true,
      true,
      true,
      false,
      false,
      false,
    ])
  })

  test('a warning if log lines were cut', async () => {
    assert.deepEqual(await codes({}, 0, { ...whole, errorsCut: 9 }), ['log-cut'])
  })

  test('a warning for telemetry from other processes', () => {
    assert.deepEqual(refusedTelemetryWarnings(0), [])
    assert.match(refusedTelemetryWarnings(2)[0]?.message ?? '', /^2 requests .* were refused$/)
  })

  test('a warning for spans lost with exited agents, unless the scenario killed them', async () => {
    const telemetry = { ...whole.telemetry, exported: 4 }
    assert.deepEqual(await codes({}, 0, { ...whole, telemetry }), ['spans-lost'])
    const { detection } = sampleRun({ agents: 4, durationS: 30, crashes: 1 }).record
    assert.deepEqual(await codes({}, 0, { ...whole, telemetry, detection }), [])
  })

  test('a warning for dropped spans, which names the collector or else the queue', async () => {
    const telemetry = { ...whole.telemetry, exported: 5, dropped: 5 }
    const warned = async (measurement: Measurement) => {
      const warnings = await runWarnings({ ...whole, telemetry }, measurement, 0)
      return warnings.find(({ code }) => code === 'telemetry-dropped')
    }
    const measurement = newMeasurement()
    const full = await warned(measurement)
    assert.match(full?.message ?? '', /^5 spans and 0 events were dropped/)
    assert.match(full?.advice ?? '', /OTEL_BSP_MAX_QUEUE_SIZE/)
    const message = 'the collector at http://a:4318 does not take spans: connect ECONNREFUSED'
    const error = { event: 'error', agent: A, timeNs: 1, code: 'telemetry', fatal: false } as const
    measurement.take(measuredProcess(), { ...error, message })
    const blamed = await warned(measurement)
    assert.ok(blamed !== undefined)
    assert.ok(blamed.message.startsWith(`${message}; 5 spans`))
    assert.doesNotMatch(blamed.advice ?? '', /QUEUE/)
  })
})

describe('a member that does not probe', () => {
  const [first, ...others] = whole.perAgent
  const perAgent = [{ ...first, probes: { ...first.probes, sent: 0, acked: 0 } }, ...others]

  async function verdict(reportedAtS: number) {
    const measurement = newMeasurement()
    measurement.begin(0)
    measurement.take(measuredProcess(), stats(first.agent, reportedAtS, {}))
    const run = { ...whole, perAgent }
    return runVerdict({ ...run, warnings: await runWarnings(run, measurement, 0) })
  }

  test('is named in a headline without a tick', async () => {
    const { tone, text } = await verdict(whole.durationS)
    assert.equal(tone, 'attention')
    assert.deepEqual(text.match(/[\d.]+:\d+/g), [first.agent])
  })

  test('points to {seeds} only if the first member was its own seed', async () => {
    const advises = async (isOwnSeed) => {
      const warnings = await runWarnings({ ...whole, perAgent }, newMeasurement(), 0, isOwnSeed)
      return warnings.find(({ code }) => code === 'members-not-probing').advice.includes('{seeds}')
    }
    const cases = [true, false, undefined]
    assert.deepEqual(await Promise.all(cases.map(advises)), [true, false, false])
  })

  test('is not named if it has not reported since the start', async () => {
    assert.ok(!(await verdict(0)).text.includes(first.agent))
  })
})

test('a member that nobody probes is named, unless the requests may not be probes', () => {
  const C = '127.0.0.1:9002'
  const found = (targetOfA, more = {}) => {
    const measurement = newMeasurement()
    measurement.begin(0)
    const rows = Array.from({ length: 40 }, (_, cycle) => row(cycle, 1, 0.1))
    for (const [agent, target] of [
      [A, targetOfA],
      [B, A],
      [C, B],
    ])
      measurement.take(measuredProcess(), { ...probes(agent, 2, target, ...rows), ...more })
    const perAgent = [A, B, C].map((agent) => ({
      agent,
      probed: measurement.cycles.figures.timesProbed(agent),
    }))
    return notProbed({ ...whole, perAgent }, measurement)
  }
  assert.match(found(B)[0].message, /^127.0.0.1:9002 received hardly any .* 60 probes each$/)
  assert.equal(runVerdict({ ...whole, warnings: found(B) }).tone, 'attention')
  assert.deepEqual(found(C), [])
  assert.deepEqual(found(B, { source: 'inferred', isAnsweredOnly: true }), [])
})

test('a run warns about sampled details only if there are any', () => {
  const measurement = newMeasurement()
  measurement.begin(0)
  const process = measuredProcess()
  const batch = Array.from({ length: 1000 }, (_, cycle) => row(cycle, 1, 0.1))
  measurement.take(process, probes(A, 2, B, ...batch))
  measurement.end(ns(10))
  assert.deepEqual(leftOut(measurement, 0), [])
  const [ofCaptures] = leftOut(measurement, 0.25)
  assert.match(ofCaptures?.message ?? '', /25\.0 % of the raw captures/)
  assert.match(ofCaptures?.advice ?? '', /--traces-max/)

  const long = newMeasurement()
  long.begin(0)
  for (let times = 0; times < 300; times += 1) long.take(process, probes(A, 2, B, ...batch))
  const [warning] = leftOut(long, 0)
  assert.match(warning?.message ?? '', /probes\.csv\.gz has [\d,]+ rows for 300,000 cycles/)
  assert.equal(warning?.advice, null)
})
