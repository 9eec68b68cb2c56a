import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { seriesBlocks } from '../../../../analysis/compare/report/series-table.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { plainText } from '../../../../analysis/documents/document.ts'
import { type Comparison, parseComparison } from '../../../../analysis/records/comparison.ts'
import { sampleSides } from '../../../../harness/compare/samples/sample-sides.ts'
import { compareTexts, goLines } from '../../../support/compared-texts.ts'

const around = (level: number, count = 8): number[] =>
  Array.from({ length: count }, (_, run) => level * (1 + (((run * 3) % 5) - 2) / 500))
const go = (name: string, timeNs: number, measures = '', count = 8): string =>
  goLines(name, around(timeNs, count), measures)
const column = (header: string, level: number, count = 8): string =>
  [header, ...around(level, count)].join('\n')
const outcome = ({ verdict, decision }: Comparison): string => `${verdict} ${decision?.mark}`
const has = ({ warnings }: Comparison, code: string): boolean =>
  warnings.some((one) => one.code === code)
const changeOf = ({ metrics }: Comparison): string | undefined => metrics[0]?.change?.toFixed(2)

test('a Go benchmark whose operations changed their size gets no ✓', async () => {
  const sized = (ns: number, bytes: number) =>
    around(ns)
      .map((time) => `BenchmarkEncode-8 1000 ${time} ns/op ${(1e3 * bytes) / time} MB/s\n`)
      .join('')
  assert.equal(outcome(await compareTexts(sized(1000, 1024), sized(400, 1024))), 'improvement good')
  const { decision, flaws } = await compareTexts(sized(1000, 1024), sized(400, 512))
  assert.equal(decision?.mark, 'attention')
  assert.match(JSON.stringify(flaws), /has 512 B instead of 1\.00 KiB/)
})

describe('a suite', () => {
  test('has a table for each unit, with the worst first and the unmatched last', async () => {
    const comparison = await compareTexts(
      go('Gone', 5) +
        go('Same', 70, '0 B/op') +
        go('Fast', 80) +
        go('Slow', 100, '4 allocs/op') +
        go('Slower', 10),
      go('Slower', 20) +
        go('New', 9) +
        go('Slow', 125, '400 allocs/op') +
        go('Fast', 40) +
        go('Same', 70, '0 B/op'),
    )
    assert.deepEqual(
      seriesBlocks(comparison)
        ?.flatMap((one) => (one.kind === 'table' ? one.rows : []))
        .map((row) => [0, 5].map((at) => plainText(row[at] ?? '')).join(': ')),
      [
        'Slower: regression',
        'Slow: regression',
        'Fast: improvement',
        'Same: equivalent',
        'Gone: missing',
        'New: added',
        'Slow: regression',
      ],
    )
    assert.match(comparison.decision?.sentence ?? '', /^Slower is /)
    assert.deepEqual(comparison.decision?.details?.[0]?.match(/\d+/g), ['4', '2', '1', '1'])
    assert.equal(comparison.decision?.exitCodes.regression, 99)
    const stored = parseComparison(JSON.stringify(comparison))
    assert.deepEqual(stored.ok && stored.comparison.metrics, comparison.metrics)
  })

  test('passes if nothing changed, and not if a benchmark is undecided or failed', async () => {
    const suite = go('A', 10) + go('B', 20)
    const same = await compareTexts(suite, suite)
    assert.deepEqual([outcome(same), has(same, 'unmatched-series')], ['equivalent good', false])
    for (const candidate of [
      go('A', 5) + go('B', 20, '', 2),
      `${go('A', 10)}--- FAIL: BenchmarkB\n`,
    ])
      assert.equal(outcome(await compareTexts(suite, candidate)), 'inconclusive attention')
  })

  test('fails every gate if the candidate lacks a benchmark, but not if it adds one', async () => {
    const [two, three] = [go('A', 10) + go('B', 20), go('A', 10) + go('B', 20) + go('C', 5)]
    const { decision, flaws } = await compareTexts(three, two)
    assert.equal(flaws?.[0]?.kind, 'series-missing')
    assert.deepEqual([decision?.mark, decision?.exitCodes.regression], ['attention', 1])
    assert.match(decision?.sentence ?? '', /new lacks C/)
    assert.equal(outcome(await compareTexts(two, three)), 'equivalent good')
  })

  test('keeps packages apart, and matches across numbers of cores', async () => {
    const [a, b] = [`pkg: x/a\n${go('Run', 10)}`, `pkg: x/b\n${go('Run', 90)}`]
    const comparison = await compareTexts(a + b, (b + a).replaceAll('-8', '-16'))
    assert.deepEqual(
      [comparison.verdict, comparison.options.primary],
      ['inconclusive', ['a.Run', 'b.Run']],
    )
    assert.ok(has(comparison, 'different-cores'))
  })

  test('shows a change in five rounded times among fifty benchmarks', async () => {
    const others = Array.from({ length: 49 }, (_, at) => go(`B${at}`, 100, '', 5)).join('')
    const suite = (timeNs: number): string => others + goLines('Hash', new Array(5).fill(timeNs))
    assert.deepEqual(
      (await compareTexts(suite(1), suite(2))).changes?.map(({ name }) => name),
      ['Hash'],
    )
  })

  test('of commands is matched by arguments that it never shows', async () => {
    const results = [1, 2].map((timeS) => ({
      command: `node join.mjs hunter${timeS}`,
      times: around(timeS),
    }))
    const text = JSON.stringify({ results })
    const comparison = await compareTexts(text, JSON.stringify({ results: results.toReversed() }))
    assert.deepEqual([outcome(comparison), comparison.metrics.length], ['equivalent good', 2])
    assert.doesNotMatch(JSON.stringify(comparison), /hunter/)
    await assert.rejects(compareTexts(text, text, { pattern: 'one.json' }), {
      suggestion: /#1 node join.mjs … \(0.999 s\), #2 .*2.00 s/,
    })
  })

  test('of single runs names its largest slowdown, and a measure that one side lacks', async () => {
    const suite = (a: number, b: number, measures = ''): string =>
      goLines('A', [a], measures) + goLines('B', [b])
    const slower = await compareTexts(suite(10, 10), suite(12, 15, '8 B/op'))
    assert.match(String(slower.decision?.sentence), /^B looks 50.0 % slower/)
    assert.deepEqual(
      [slower.verdict, slower.isSelf, has(slower, 'unmatched-series')],
      ['inconclusive', undefined, true],
    )
    assert.deepEqual((await compareTexts(suite(10, 10), suite(5, 10))).decision?.details, [
      'Of 2 benchmarks, none looks worse and 1 looks better by more than 5 %',
    ])
  })

  test('finds a slowdown whose runs are noisy, and reports its medians', async () => {
    const others = Array.from({ length: 10 }, (_, at) => go(`B${at}`, 100)).join('')
    const {
      metrics: [merge],
      decision,
    } = await compareTexts(
      go('Merge', 100, '', 10) + others,
      goLines('Merge', [112, 260, 118, 125, 290, 115, 170, 135, 240, 122]) + others,
    )
    assert.deepEqual(
      [merge?.test, merge?.change?.toFixed(2), decision?.exitCodes.regression],
      ['rank-sum', '0.30', 99],
    )
  })

  test('without a common name is refused', async () => {
    await assert.rejects(
      compareTexts(go('A', 1) + go('B', 1), go('C', 1) + go('D', 1)),
      /same name/,
    )
  })
})

test('more allocations at the same time fail both gates', async () => {
  for (const [before, after] of [
    [4, 400],
    [0, 1],
    [10, 11],
  ]) {
    const { decision, metrics } = await compareTexts(
      go('A', 10, `${before} allocs/op`),
      go('A', 10, `${after} allocs/op`),
    )
    assert.deepEqual(
      [metrics[0]?.metric, decision?.exitCodes.regression, decision?.exitCodes['any-regression']],
      ['value', 99, 99],
    )
  }
})

test('with a file for each run, the other measures stay with their run and displace no time', () => {
  const files = ['7 mean', '7 mean 4 allocs/op'].map((measures, at) => ({
    path: `${at}.txt`,
    ...parseSamples(goLines('Merge', [2e9], measures), {}),
  }))
  const source = {
    label: 'old',
    pattern: '*.txt',
    isPattern: true,
    name: undefined,
    unit: undefined,
    better: undefined,
    files,
  }
  const { runs } = sampleSides({ base: source, candidate: source }).base.side
  assert.deepEqual(
    runs.map(({ id, values }) => [id, values['mean'], values['Merge mean'], values['allocs/op']]),
    [
      ['0.txt', 2, 7, undefined],
      ['1.txt', 2, 7, 4],
    ],
  )
})

test('five runs show a clear change, but four do not, nor five bare numbers', async () => {
  const verdictOf = async (text: (level: number) => string) =>
    (await compareTexts(text(20), text(200))).verdict
  assert.equal(await verdictOf((level) => go('A', level, '', 5)), 'regression')
  assert.equal(await verdictOf((level) => go('A', level, '', 4)), 'inconclusive')
  assert.equal(await verdictOf((level) => column('', level, 5)), 'inconclusive')
})

describe('two chosen series', () => {
  const [merge, both] = [go('Merge', 20), go('Encode', 5) + go('Merge', 30)]

  test('are matched by name if a position means different benchmarks', async () => {
    assert.equal(changeOf(await compareTexts(merge, both, { name: '1' })), '0.50')
    assert.equal(changeOf(await compareTexts(both, merge, { name: '1' })), '-0.33')
    assert.equal(changeOf(await compareTexts(merge, both, { name: 'Merge' }, {})), '0.50')
  })

  test('of different names get a ✓ only if the user paired them', async () => {
    const unrelated = await compareTexts(merge, go('Encode', 5))
    assert.deepEqual(
      [outcome(unrelated), unrelated.flaws?.[0]?.kind],
      ['inconclusive attention', 'other-series'],
    )
    assert.equal(
      outcome(await compareTexts(merge, both, { name: 'Merge' }, { name: 'Encode' })),
      'improvement good',
    )
    assert.equal(
      outcome(await compareTexts(column('join_ms', 9), column('leave_ms', 5))),
      'inconclusive attention',
    )
    assert.equal(
      outcome(await compareTexts(column('join_old_ms', 9), column('Join new (µs)', 5000))),
      'improvement good',
    )
  })

  test('of different statistics or packages get no ✓', async () => {
    const of = (path: string, timeNs: number): string => `pkg: ${path}\n${go('Encode', timeNs)}`
    for (const [base, candidate, mark] of [
      [column('rtt_p99_ms', 9), column('rtt_p50_ms', 5), 'attention'],
      [column('max_ms', 9), column('min_ms', 5), 'attention'],
      [column('median_ms', 9), column('p50_ms', 5), 'good'],
      [of('x/json', 9), of('x/gob', 5), 'attention'],
      [of('x/json', 9) + merge, of('x/gob', 5) + merge, 'attention'],
      [of('x/json', 9), of('fork/json/v2', 5), 'good'],
    ] as const)
      assert.equal(
        outcome(await compareTexts(base, candidate)),
        mark === 'good' ? 'improvement good' : 'inconclusive attention',
        candidate,
      )
  })

  test('are converted to one unit, or refused', async () => {
    assert.equal(changeOf(await compareTexts(column('MB/s', 900), column('GB/s', 1.8))), '1.00')
    assert.equal(
      changeOf(await compareTexts(column('ops/ms', 1), column('ops/s', 500), { unit: '/s' })),
      '-0.50',
    )
    assert.equal(changeOf(await compareTexts(column('rtt_us', 10), column('', 20))), '1.00')
    await assert.rejects(compareTexts(column('ms', 9), column('ops/s', 9)), /kind of unit/)
    await assert.rejects(compareTexts(column('latency', 9), column('ops/s', 9)), /better/)
  })
})

describe('a number at the end of a benchmark', () => {
  const named = (name: string, timeNs: number): string => go(name, timeNs).replaceAll('-8\t', '\t')

  test('that differs is named, and gets a ✓ only if the user paired the two', async () => {
    for (const [one, other] of [
      ['A-1000', 'A-10'],
      ['A-16', 'A-8'],
      ['A', 'A-8'],
    ] as const) {
      const texts = [named(one, 90), named(other, 10)] as const
      const { decision } = await compareTexts(...texts)
      assert.deepEqual([decision?.mark, decision?.exitCodes.inconclusive], ['attention', 1])
      assert.match(decision?.sentence ?? '', new RegExp(`${one} .* ${other},`))
      assert.equal(outcome(await compareTexts(...texts, { name: 'A' })), 'improvement good')
    }
  })

  test('chooses among the results of a -cpu list', async () => {
    const list = named('A', 80) + named('A-4', 20)
    assert.equal(changeOf(await compareTexts(named('A-4', 10), list)), '1.00')
    await assert.rejects(compareTexts(list, named('A-8', 10)), /same name/)
  })
})

test('two different commands are both named, without their arguments', async () => {
  const of = (command: string): string =>
    JSON.stringify({ results: [{ command, times: around(1) }] })
  for (const [base, candidate, title] of [
    ['./old', './new', './new (against ./old)'],
    ['node join.mjs', 'node leave.mjs', 'node leave.mjs (against node join.mjs)'],
    ['python -m join', 'python -m leave', 'python … (against a different command line)'],
    ['python -m join', 'python -m join', 'python …'],
  ] as const) {
    const { metrics, decision } = await compareTexts(of(base), of(candidate))
    assert.deepEqual([metrics[0]?.title, decision?.mark], [title, 'good'])
    assert.ok(decision?.sentence.includes(title), decision?.sentence)
  }
})

test("a candidate's column that is empty or missing gets no ✓", async () => {
  const csv = (cell: string): string =>
    ['join_ms,leave_ms', ...around(9).map((one) => `${one},${cell}`)].join('\n')
  for (const cell of ['', '-', 'N/A', 'null'])
    assert.equal(outcome(await compareTexts(csv('5'), csv(cell))), 'inconclusive attention', cell)
  assert.equal(
    outcome(await compareTexts(csv('5'), column('join_ms', 9))),
    'inconclusive attention',
  )
  assert.equal(outcome(await compareTexts(csv(''), csv(''))), 'equivalent good')
})

describe('an unknown direction', () => {
  const [high, low] = [column('Download', 800), column('Download', 400)]

  test('gives a change no ✓, and lets a rise fail the gate as before', async () => {
    const [fall, rise] = [await compareTexts(high, low), await compareTexts(low, high)]
    assert.deepEqual(
      [outcome(fall), rise.decision?.exitCodes.regression],
      ['inconclusive attention', 99],
    )
    assert.deepEqual([fall.decision?.answer, rise.decision?.answer], ['not-measured', 'regression'])
    assert.ok(has(fall, 'direction-unknown'))
    assert.match(
      `${fall.decision?.sentence} ${fall.decision?.details}`,
      /50.0 % lower.*LABEL:higher=FILE/,
    )
    assert.equal(outcome(await compareTexts(high, high)), 'equivalent good')
  })

  test('lets the fall of a count pass only if it is known to be a cost', async () => {
    for (const [header, mark] of [
      ['rounds', 'good'],
      ['messages', 'attention'],
    ] as const) {
      const { decision } = await compareTexts(column(header, 400), column(header, 300))
      assert.deepEqual(
        [decision?.mark, decision?.exitCodes.inconclusive],
        [mark, mark === 'good' ? 0 : 1],
      )
    }
  })

  test('is that of bare numbers, unless their file is named after a cost', async () => {
    for (const header of ['', 'value']) {
      const texts = [column(header, 800), column(header, 400)] as const
      assert.equal(outcome(await compareTexts(...texts)), 'inconclusive attention')
      const named = await compareTexts(...texts, { pattern: 'rtt-1.txt' }, { pattern: 'rtt-2.txt' })
      assert.equal(outcome(named), 'improvement good')
    }
  })

  test('can be stated on either side', async () => {
    assert.equal(outcome(await compareTexts(high, low, { better: 'higher' }, {})), 'regression bad')
    assert.equal(
      outcome(await compareTexts(high, low, {}, { better: 'lower' })),
      'improvement good',
    )
  })

  test("of a benchmark's own measure is stated in Go's way", async () => {
    const [base, candidate] = [go('A', 10, '8 hits/op'), go('A', 10, '4 hits/op')]
    const open = await compareTexts(base, candidate)
    assert.deepEqual([outcome(open), open.changes], ['inconclusive attention', []])
    const stated = await compareTexts(base, `Unit hits/op better=higher\n${candidate}`)
    assert.equal(stated.changes?.[0]?.verdict, 'regression')
  })
})

test('the halves of one slow wave do not differ, but a recording that is twice as slow does', async () => {
  const wave = around(1, 400).map(
    (noise, at) => noise * (330 + 20 * Math.sin((at * Math.PI) / 200)),
  )
  const [first, second] = [wave.slice(0, 200), wave.slice(200)]
  const halves = await compareTexts(first.join('\n'), second.join('\n'))
  assert.deepEqual(
    [outcome(halves), has(halves, 'dependent-samples')],
    ['inconclusive attention', true],
  )
  const verdictOf = async (header: string, base: number[], candidate: number[]) =>
    (await compareTexts([header, ...base].join('\n'), [header, ...candidate].join('\n'))).verdict
  assert.equal(await verdictOf('rtt_us', second, first), 'inconclusive')
  assert.equal(
    await verdictOf(
      'rtt_us',
      first,
      second.map((one) => 2 * one),
    ),
    'regression',
  )
  assert.equal(await verdictOf('', second, first), 'regression', 'bare numbers keep failing a gate')
  const sorted = await compareTexts(first.toSorted().join('\n'), first.toSorted().join('\n'))
  assert.equal(has(sorted, 'dependent-samples'), false)
})

test('an outlier is named with its side', async () => {
  const text = `${column('', 50, 9)}\n90`
  const { warnings } = await compareTexts(text, text)
  assert.match(
    warnings.find(({ code }) => code === 'outliers')?.message ?? '',
    /#10 of old, #10 of new/,
  )
})

test('no p-value is negative', async () => {
  for (let count = 10; count < 60; count += 1) {
    const { metrics } = await compareTexts(column('', 100, count), column('', 103, count))
    assert.ok((metrics[0]?.p ?? -1) >= 0)
  }
})
