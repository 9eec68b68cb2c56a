import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { changesOf } from '../../../../analysis/compare/judgement/rows.ts'
import { judgeEstimates } from '../../../../analysis/compare/metrics/judge-metric.ts'
import { threshold, times } from '../../../support/thresholds.ts'

/** A secondary metric with a margin of 10, whose blocks alternate around `change` by `spread`. */
function metric(
  change: number,
  { spread = 0.01, count = 6, ...more }: Record<string, unknown> = {},
) {
  const changes = times(count, (at) => change + (at % 2 ? spread : -spread))
  return {
    metric: 'cpu.perAgent',
    role: 'exploratory',
    scale: 'difference',
    better: 'lower',
    unit: 'number',
    interval: null,
    margin: 10,
    change,
    verdict: 'inconclusive',
    baseLevel: 0,
    candidateLevel: change,
    blocks: changes.map((change) => ({ change })),
    base: { values: changes.map(() => 0) },
    candidate: { values: changes },
    ...more,
  }
}

function judged(estimates: object[], design = 'interleaved') {
  const options = { design, primary: ['primary'] }
  const tested = estimates.map(({ verdict, ...estimate }) => ({ estimate, judgement: { verdict } }))
  return { options, metrics: judgeEstimates(tested, options, {}) }
}
const verdictOf = (one: object, design?: string) => judged([one], design).metrics[0].verdict
const [OPEN, WORSE, BETTER] = ['inconclusive', 'regression', 'improvement']

describe('a secondary metric', () => {
  threshold('must change by its margin', (change) => verdictOf(metric(change)), {
    '-10': BETTER,
    '-9.9': OPEN,
    9.9: OPEN,
    10: WORSE,
  })
  threshold('needs four blocks', (count) => verdictOf(metric(50, { count })), { 3: OPEN, 4: WORSE })

  // The change exceeds half the margin by 15. With 5 degrees of freedom, t must reach 4.77 for 0.5 % and 5.60 for 0.25 %.
  threshold('must be significant at 0.5 %', (spread) => verdictOf(metric(20, { spread })), {
    6.9: WORSE,
    7.2: OPEN,
  })

  test('shares that level with the other secondary metrics only', () => {
    const beside = (other: object) =>
      judged([metric(20, { spread: 6.5 }), other]).metrics[0].verdict
    const others = [{}, { role: 'primary' }, { change: null }, { metric: 'bareRtt.p50' }]
    assert.deepEqual(
      others.map((other) => beside(metric(0, other))),
      [OPEN, WORSE, WORSE, WORSE],
    )
  })

  test('may rise with the pace of probes that a shorter RTT has brought, if it is a rate', () => {
    const verdictWith = (change: number, id: string) => {
      const { verdict, ...estimate } = metric(change, { metric: id, scale: 'ratio', margin: 0.05 })
      const tested = [{ estimate, judgement: { verdict } }]
      return judgeEstimates(tested, { design: 'interleaved', primary: [] }, { pace: 1.5 })[0]
        .verdict
    }
    assert.deepEqual(
      [
        verdictWith(0.5, 'cpu.perAgent'),
        verdictWith(0.6, 'cpu.perAgent'),
        verdictWith(0.5, 'memory.perAgent'),
      ],
      [OPEN, WORSE, WORSE],
    )
  })

  test('improves by rising if higher is better', () => {
    const verdicts = [20, -20].map((change) => verdictOf(metric(change, { better: 'higher' })))
    assert.deepEqual(verdicts, [BETTER, WORSE])
  })

  test('needs four margins without interleaving, unless it is independent of machine speed', () => {
    const recorded = (change: number, id: string) =>
      verdictOf(metric(change, { metric: id }), 'recorded')
    assert.deepEqual([recorded(39, 'cpu.perAgent'), recorded(40, 'cpu.perAgent')], [OPEN, WORSE])
    for (const id of ['memory.perAgent', 'messages.perAgent', 'traffic.bytesPerMember']) {
      assert.equal(recorded(10, id), WORSE)
    }
  })

  test('loses an unestablished change but stays equivalent, while a primary metric is left alone', () => {
    const weak = (more: object) => verdictOf(metric(20, { spread: 50, ...more }))
    assert.deepEqual(
      [WORSE, BETTER, 'equivalent'].map((verdict) => weak({ verdict })),
      [OPEN, OPEN, 'equivalent'],
    )
    assert.equal(weak({ verdict: WORSE, role: 'primary' }), WORSE)
    assert.equal(verdictOf(metric(0, { margin: 0, spread: 0 })), OPEN)
  })
})

test('changes list primary metrics, then regressions, then improvements', () => {
  const comparison = judged([
    metric(-20, { metric: 'better' }),
    metric(20, { metric: 'worse' }),
    metric(-20, { metric: 'primary', role: 'primary', verdict: BETTER }),
    metric(0, { metric: 'same', role: 'primary', verdict: 'equivalent' }),
  ])
  assert.deepEqual(
    changesOf(comparison).map(({ name, base, candidate }) => `${name} ${base} ${candidate}`),
    ['primary 0 -20', 'worse 0 20', 'better 0 -20'],
  )
})
