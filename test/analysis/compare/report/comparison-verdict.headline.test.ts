import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { verdictLabel } from '../../../../analysis/compare/metrics/leaning.ts'
import { decisionOf } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { VERDICT_TONES } from '../../../../analysis/documents/verdict-tones.ts'

const metric = (title: string, verdict: string, more = {}) => ({
  title,
  metric: title,
  verdict,
  role: 'primary',
  better: 'lower',
  scale: 'ratio',
  unit: 'seconds',
  margin: 0.05,
  change: 0.02,
  interval: [-0.1, 0.1],
  reason: `why ${title}`,
  blocksToDecide: null,
  base: { runs: 8 },
  candidate: { runs: 8 },
  baseLevel: 1,
  candidateLevel: 1.02,
  ...more,
})
const open = (title: string, blocksToDecide: number | null, more = {}) =>
  metric(title, 'inconclusive', { blocksToDecide, ...more })
const comparison = (verdict: string, metrics: object[], options = {}, more = {}) =>
  ({ verdict, metrics, options: { design: 'interleaved', ...options }, ...more }) as never

const headline = (judged: never): string => decisionOf(judged).sentence

test('only an improvement or equivalence has a good tone', () => {
  const good = Object.entries(VERDICT_TONES).filter(([, tone]) => tone === 'good')
  assert.deepEqual(Object.keys(Object.fromEntries(good)), ['improvement', 'equivalent'])
})

describe('a change outside the primary metrics', () => {
  const change = (kind: string, name: string, base: number, candidate: number) => ({
    kind,
    name,
    base,
    candidate,
    unit: kind === 'syscall' ? 'count' : 'seconds',
    per: 'cycle',
    verdict: candidate > base ? 'regression' : 'improvement',
  })
  const [slow, fast] = [change('function', 'xSlow', 0, 78e-6), change('function', 'xFast', 9e-5, 0)]
  const [call, deaths] = [
    change('syscall', 'xCall', 0, 2),
    change('metric', 'falsePositives.deaths', 0, 2),
  ]
  const flaw = (kind: string) => ({ flaws: [{ kind, message: 'xFlaw' }] })
  const withDeaths = metric('xDeaths', 'regression', { metric: deaths.name, role: 'exploratory' })
  const seemsSlower = { metrics: [open('xRtt', 9, { interval: [0.1, 0.3] })] }
  const [WORSE, BETTER] = ['Regression', 'Improvement']

  for (const [name, verdict, changes, more, order, label] of [
    ['leads if RTT is open', 'inconclusive', [call, slow], {}, 'xSlow', WORSE],
    ['leads if RTT is the same', 'equivalent', [fast, call], {}, 'xCall', WORSE],
    ['explains a regression', 'regression', [call, slow], {}, 'xRtt xSlow', WORSE],
    [
      'explains it by a system call, without a function',
      'regression',
      [call],
      {},
      'xRtt xCall',
      WORSE,
    ],
    ['does not excuse a regression', 'regression', [fast], {}, 'xRtt', WORSE],
    ['outweighs an improvement', 'improvement', [fast, slow], {}, 'xSlow', WORSE],
    ['explains an improvement', 'improvement', [fast], {}, 'xRtt xFast', BETTER],
    ['leads as an improvement', 'equivalent', [fast], {}, 'xFast', BETTER],
    [
      'does not hide a likely slowdown',
      'inconclusive',
      [fast],
      seemsSlower,
      'xRtt',
      'Inconclusive',
    ],
    [
      'does not hide a flaw',
      'equivalent',
      [fast],
      flaw('not-probing'),
      'xFlaw xRtt',
      'Not measured',
    ],
    [
      'is not named for one program',
      'equivalent',
      [slow],
      flaw('identical-programs'),
      'xFlaw xRtt',
      'Inconclusive',
    ],
    ['is not named in an A/A test', 'equivalent', [slow], { isSelf: true }, 'xRtt', 'Inconclusive'],
    [
      'in behaviour outranks a function',
      'equivalent',
      [slow, deaths],
      { metrics: [metric('xRtt', 'equivalent'), withDeaths] },
      'xDeaths',
      WORSE,
    ],
  ] as const) {
    test(name, () => {
      const decision = decisionOf(
        comparison(verdict, [metric('xRtt', verdict)], {}, { changes, ...more }),
      )
      assert.doesNotMatch(decision.sentence, /\. /, 'a headline is one sentence')
      assert.doesNotMatch(decision.sentence, /--full/, 'a page has it too')
      if (decision.mark === 'good') assert.doesNotMatch(decision.sentence, /; /, 'no next step')
      assert.deepEqual(
        [
          [decision.sentence, ...decision.details]
            .join()
            .match(/x[A-Z]\w+/g)
            ?.join(' '),
          decision.label,
          decision.exitCodes.regression,
        ],
        [order, label, { Regression: 99, 'Not measured': 1 }[label] ?? 0],
      )
    })
  }
})

test('a table never calls a metric inconclusive or equivalent against its interval', () => {
  const label = (verdict: string, change: number, interval: number[], q = 0.01) =>
    verdictLabel(metric('A', verdict, { role: 'exploratory', change, interval, q }) as never)
  assert.equal(label('inconclusive', 0.115, [0.064, 0.168]), 'probably higher')
  assert.equal(label('inconclusive', -0.1, [-0.2, -0.01], 0.4), 'possibly lower')
  assert.equal(label('inconclusive', 0.1, [-0.01, 0.2]), 'inconclusive')
  assert.equal(label('equivalent', -0.085, [-0.17, 0.01]), 'not worse')
  assert.equal(label('equivalent', 0.01, [-0.01, 0.03]), 'equivalent')
})

describe('the headline', () => {
  test('has only the metrics that decided the verdict', () => {
    const metrics = [
      open('M4', 9),
      metric('M3', 'equivalent'),
      metric('M1', 'regression'),
      metric('M2', 'improvement'),
    ]
    const text = headline(
      comparison('regression', [...metrics, open('M5', 9, { role: 'exploratory' })]),
    )
    assert.deepEqual(text.match(/M\d/g), ['M1'])
  })

  for (const [verdict, more, expected] of [
    ['regression', { change: 0.15 }, 'A is 15.0 % slower'],
    ['regression', { change: 1.3 }, 'A is 2.3 times slower'],
    ['regression', { change: 0.15, unit: 'bytes' }, 'A is 15.0 % higher'],
    ['improvement', { change: -0.2 }, 'A is 20.0 % faster'],
    ['equivalent', { interval: [-0.04, 0.02] }, 'A is within 4.0 %'],
    ['equivalent', { interval: [-0.2, 0.02] }, 'A is at most 2.0 % slower'],
    ['equivalent', { interval: [-0.2, -0.01] }, 'A is not slower'],
    ['inconclusive', { interval: [-0.02, 0.08] }, 'A is between 2.0 % faster and 8.0 % slower'],
    ['inconclusive', { interval: [-0.08, -0.01] }, 'A is not slower'],
    ['inconclusive', { interval: [0.01, 0.08] }, 'A may be 1.0 % to 8.0 % slower'],
    [
      'inconclusive',
      { interval: [-0.08, 0.02], better: 'higher', unit: 'number' },
      'A is between 8.0 % lower and 2.0 % higher',
    ],
  ] as const) {
    test(`starts with “${expected}” for a metric that is ${verdict}`, () => {
      const text = headline(comparison(verdict, [metric('A', verdict, more)]))
      assert.equal(text.split(/ \(|; /)[0], expected)
    })
  }

  test('advises the number of blocks that settles every open metric', () => {
    const advice = (metrics: object[], options = {}) =>
      headline(comparison('inconclusive', metrics, options)).match(
        /--blocks \d+|--budget|\d+ runs/g,
      )
    const both = [open('A', 12), open('B', 30)]
    assert.deepEqual(advice(both), ['--blocks 30'])
    assert.deepEqual(advice(both, { bounded: ['B'] }), ['--blocks 12'])
    assert.deepEqual(advice(both, { sequential: {} }), ['--blocks 30', '--budget'])
    assert.deepEqual(advice(both, { design: 'recorded' }), ['30 runs'])
    assert.deepEqual(advice([open('A', 12), open('B', null, { change: null })]), ['--blocks 12'])
    assert.equal(advice([open('A', 12), open('B', null)]), null)
    assert.equal(advice([open('B', null, { change: null })]), null)
  })

  test("is followed by a finding's whole advice", () => {
    const flaws = [{ kind: 'not-probing', message: 'xFlaw', advice: 'It is idle. Check the list.' }]
    const { details } = decisionOf(
      comparison('equivalent', [metric('A', 'equivalent')], {}, { flaws }),
    )
    assert.deepEqual(details, ['It is idle. Check the list', 'A is at most 10.0 % slower'])
  })

  test('gives no bound without a usable interval', () => {
    const text = (more: object) => headline(comparison('inconclusive', [open('A', null, more)]))
    assert.match(text({ interval: null }), /too few runs/)
    assert.match(text({ interval: [-0.999, 1e4] }), /too few runs/)
    assert.match(text({ interval: [-0.999, 1e4], scale: 'difference' }), /is between/)
    assert.match(text({ change: null }), /unknown: why A/)
  })

  test('blames too few runs unless only secondary metrics were measured', () => {
    const blamesRuns = (...metrics: object[]) =>
      /too few valid runs/.test(
        headline(comparison('inconclusive', metrics, {}, { reason: 'stopped' })),
      )
    const secondary = open('B', null, { role: 'exploratory' })
    assert.deepEqual(
      [
        blamesRuns(),
        blamesRuns(open('A', null), secondary),
        blamesRuns(open('A', null, { change: null }), secondary),
      ],
      [true, true, false],
    )
  })
})

test('a change is a difference, a percentage, or from twofold on a factor', () => {
  const sentence = (more: object) =>
    headline(comparison('regression', [metric('A', 'regression', more)]))
  assert.match(sentence({ scale: 'difference', change: 2 }), /^A is 2(?!.*times)/)
  assert.match(sentence({ change: 0.9 }), /^A is 90\.0 %/)
  assert.match(sentence({ change: 9 }), /^A is 10\.0 times/)
})

test('more blocks are advised only if the sides may be different programs', () => {
  const flaw = (kind: string, more = {}) => ({ flaws: [{ kind, message: 'xFlaw', ...more }] })
  for (const [more, isAdvised] of [
    [{}, true],
    [flaw('adapters-differ'), true],
    [flaw('identical-programs', { dataDiffers: true }), true],
    [flaw('identical-programs'), false],
    [{ isSelf: true }, false],
  ] as const) {
    const judged = comparison('inconclusive', [open('xRtt', 74)], {}, more)
    const { sentence, details } = decisionOf(judged)
    assert.equal(/\b74\b/.test([sentence, ...details].join()), isAdvised, sentence)
  }
})

test('an answer says what its timing has left open, and only then', () => {
  const options = { sequential: { looks: [8, 16] }, bounded: ['rtt.p99'] }
  const detailsOf = (verdict: string, ...metrics: object[]) =>
    decisionOf(comparison(verdict, metrics, options)).details ?? []
  const gain = metric('rtt.p50', 'improvement', { change: -0.5, interval: [-0.6, -0.4] })
  assert.match(detailsOf('improvement', gain).join(), /^RTT p99 was not judged/)
  assert.deepEqual(detailsOf('improvement', gain, metric('rtt.p99', 'equivalent')), [])
  const within = (low: number) => metric('rtt.p50', 'equivalent', { interval: [low, 0.02] })
  assert.match(
    detailsOf('equivalent', within(-0.12)).join(),
    /^A gain of up to 12.* is still possible/,
  )
  assert.deepEqual(detailsOf('equivalent', within(-0.04)), [])
})
