import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { METRICS } from '../../../analysis/metrics/catalogue.ts'
import {
  checkThresholds,
  parseThreshold,
  type Threshold,
} from '../../../analysis/metrics/thresholds.ts'
import { shownRun } from '../../support/shown-run.ts'
import { untold } from '../../support/untold-record.ts'

function threshold(text: string): Threshold {
  const parsed = parseThreshold(text)
  if (!parsed.ok) assert.fail(parsed.problem)
  return parsed.threshold
}

function problemOf(text: string): string {
  const parsed = parseThreshold(text)
  assert.equal(parsed.ok, false, text)
  return parsed.ok ? '' : parsed.problem
}

const isMet = (text: string, record = shownRun()) =>
  checkThresholds(record, [threshold(text)])[0]?.isMet

describe('a threshold', () => {
  test("on the RTT is missed if the timed replies may not be the program's", () => {
    const metWith = (code, text = 'rtt.p50<1s') =>
      isMet(text, { ...shownRun(), warnings: [{ code, message: code, advice: null }] })
    assert.deepEqual(
      [
        metWith('timed-request'),
        metWith('probe-unproven'),
        metWith('probe-unproven', 'cpu.perAgent<100%'),
      ],
      [true, false, true],
    )
  })

  test('has its limit in the base unit of its metric', () => {
    const limits = {
      'rtt.p99<1ms': 0.001,
      'rtt.p99 <= 250 µs': 0.00025,
      'lag.p50<0.5s': 0.5,
      'memory.perAgent<80MiB': 80 * 1024 ** 2,
      'memory.perAgent<80MB': 80e6,
      'probes.lost<0.1%': 0.001,
      'probes.lost<0.001': 0.001,
      'falsePositives.deaths==0': 0,
      'messages.perAgent<20/s': 20,
      'cpu.perAgent<2%': 0.02,
    }
    for (const [text, limit] of Object.entries(limits))
      assert.equal(threshold(text).limit, limit, text)
  })

  test('can be written for every metric', () => {
    const units = { seconds: '1s', bytes: '1B', share: '1%', count: '1', number: '1' }
    for (const { id, unit } of METRICS) {
      const limit = unit === 'per-second' ? '1/s' : units[unit]
      assert.equal(threshold(`${id}>=${limit}`).metric, id)
    }
  })

  test('on a metric that the implementation does not report is missed, with that reason', () => {
    const texts = ['rtt.p99<1ms', 'probes.lost<1%', 'lag.p50<1ms', 'messages.perAgent<20']
    const results = checkThresholds(untold(shownRun()), texts.map(threshold))
    for (const { text, isMet, value, reason } of results) {
      assert.deepEqual(
        [isMet, value, reason],
        [false, null, 'serf does not report this metric'],
        text,
      )
    }
    const [few] = checkThresholds(shownRun(), [threshold('rtt.p99<1ms')])
    assert.deepEqual([few?.isMet, few?.reason], [false, 'not measured, or too few samples'])
  })

  test('without a unit is refused if the number is ambiguous', () => {
    assert.match(problemOf('rtt.p99<1'), /1 has no unit for rtt\.p99; write 500µs, 1ms or 2s/)
    assert.match(problemOf('memory.perAgent<80'), /write 80MiB/)
    assert.match(problemOf('rtt.p99<1MiB'), /1MiB is not a valid limit for rtt\.p99/)
    assert.match(problemOf('falsePositives.deaths==0ms'), /0ms is not a valid limit/)
  })

  test('on an unknown metric is refused with the valid names', () => {
    const parsed = parseThreshold('rtt.p9<1ms')
    assert.ok(!parsed.ok)
    assert.equal(parsed.meant, 'rtt.p9')
    assert.ok(parsed.known.includes('rtt.p99'))
  })

  test('with invalid text is reported as a problem', async () => {
    for (const text of ['', 'rtt.p99', '<1ms', 'rtt.p99<', 'rtt.p99 1ms', 'rtt.p99=1ms', 'a<b<c']) {
      assert.ok(problemOf(text).length > 0)
    }
    await fc.assert(
      fc.property(fc.string(), (text) => {
        parseThreshold(text)
      }),
    )
  })
})

describe('the result of a threshold', () => {
  test('is decided by the operator, at the limit too', () => {
    const at = shownRun({ falsePositives: { suspicions: 2, deaths: 0 } })
    const expected = {
      '<2': false,
      '<=2': true,
      '==2': true,
      '!=2': false,
      '>=2': true,
      '>2': false,
    }
    for (const [rest, met] of Object.entries(expected)) {
      assert.equal(isMet(`falsePositives.suspicions${rest}`, at), met, rest)
    }
  })

  test('is a miss without a value, whatever the operator', () => {
    const [result] = checkThresholds(shownRun(), [threshold('rtt.p99<10s')])
    assert.equal(result?.value, null)
    assert.equal(result?.isMet, false)
    assert.equal(isMet('rtt.p99>=0s'), false)
    assert.equal(isMet('rtt.p99!=1s'), false)
  })

  test('includes the measured value', () => {
    const results = checkThresholds(shownRun(), [
      threshold('rtt.p50<1ms'),
      threshold('rtt.p50<1µs'),
    ])
    assert.deepEqual(
      results.map(({ text, value, isMet: met }) => [text, value, met]),
      [
        ['rtt.p50<1ms', 0.000579, true],
        ['rtt.p50<1µs', 0.000579, false],
      ],
    )
  })
})

test('a metric from packets meets no threshold and enters no comparison if the observer missed some', () => {
  const record = shownRun()
  const newsAge = { suspect: record.rtt, dead: record.rtt }
  const witnessed = { answerTime: record.rtt, newsAge }
  const ids = [
    'rtt.p50',
    'probes.lost',
    'answer.p50',
    'messages.perAgent',
    'falsePositives.suspicions',
    'cpu.perAgent',
  ]
  const unknown = (unobserved, name, rttSource, decoded) => {
    const run = {
      ...record,
      network: { unobserved },
      witnessed: decoded,
      implementation: { ...record.implementation, name, suspectReports: 'seen' },
      measuredUnder: { ...record.measuredUnder, rttSource },
    }
    return ids.filter((id) => {
      const [result] = checkThresholds(run, [{ metric: id, operator: '>=', limit: 0 }])
      assert.equal(METRICS.find((one) => one.id === id).of(run) ?? null, result.value)
      assert.equal(result.isMet, result.value !== null)
      return result.reason === 'the packet observer missed packets'
    })
  }
  assert.deepEqual(unknown(undefined, 'serf', 'decoder', witnessed), [])
  assert.deepEqual(unknown(1, 'serf', 'decoder', witnessed), ids.slice(0, -1))
  assert.deepEqual(unknown(1, 'mine', 'inferred', null), ['rtt.p50', 'probes.lost'])
  assert.deepEqual(unknown(1, 'mine', 'events', null), [])
  assert.deepEqual(unknown(1, 'swimbench', 'events', witnessed), ['answer.p50'])
})
