import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { METRICS } from '../../../analysis/metrics/catalogue.ts'
import { parseThreshold } from '../../../analysis/metrics/thresholds.ts'
import { findUndecidable, type RunPlan } from '../../../analysis/metrics/undecidable.ts'

const halfMinute: RunPlan = {
  durationS: 30,
  probeIntervalS: 1,
  members: 4,
  answeredMin: 4,
  crashS: undefined,
  crashes: undefined,
  bareRtt: true,
}

function found(texts: readonly string[], plan: Partial<RunPlan> = {}) {
  const thresholds = texts.map((text) => {
    const parsed = parseThreshold(text)
    return parsed.ok ? parsed.threshold : assert.fail(parsed.problem)
  })
  return findUndecidable(thresholds, { ...halfMinute, ...plan })
}

describe('a threshold that a run can only miss', () => {
  test('is reported with the duration that would decide it', () => {
    assert.deepEqual(found(['rtt.p99<1ms']), {
      problem:
        'rtt.p99<1ms cannot be evaluated: it needs 368 samples, and this run will have at most 124',
      advice: 'Use --duration 1m42s, or a shorter --probe-interval.',
    })
    assert.equal(found(['rtt.p99<1ms'], { durationS: 102 }), undefined)
    assert.equal(found(['rtt.p99<1ms'], { probeIntervalS: 0.1 }), undefined)
  })

  test('is the one that needs the longest run, so that a command is not refused twice', () => {
    assert.match(found(['lag.p99<1s', 'rtt.p99.9<1s', 'rtt.p50<1s'])?.problem ?? '', /^rtt\.p99\.9/)
  })

  test('is reported with the number of crashes if crashes end the run', () => {
    const plan = { members: 5, answeredMin: 3, crashS: 6, crashes: 3, durationS: 18 }
    assert.equal(
      found(['rtt.p99<1ms'], plan)?.advice,
      'Use --crashes 23, or a shorter --probe-interval.',
    )
    assert.equal(found(['rtt.p99<1ms'], { ...plan, crashes: 23, durationS: 138 }), undefined)
  })

  test('may be about crashes that do not happen, or about what is not measured', () => {
    assert.deepEqual(found(['detection.all<10s']), {
      problem: 'detection.all<10s cannot be evaluated: no member crashes in this scenario',
      advice: 'Add --scenario crash.',
    })
    assert.equal(found(['detection.all<10s'], { crashS: 6 }), undefined)
    assert.equal(found(['detection.all<10s'], { isInteractive: true }), undefined)
    assert.match(found(['bareRtt.p50<1ms'], { bareRtt: false })?.advice ?? '', /--no-bare-rtt/)
  })

  test('is not one without a percentile, however short the run', () => {
    const others = METRICS.filter(({ id }) => !/^(?:rtt|lag|detection|probes)\./.test(id))
    for (const { id, unit } of others) {
      const limit = unit === 'bytes' ? '1B' : unit === 'seconds' ? '1s' : '1'
      assert.equal(found([`${id}<${limit}`], { durationS: 0.1 }), undefined, id)
    }
  })
})
