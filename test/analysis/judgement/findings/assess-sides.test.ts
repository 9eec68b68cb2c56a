import assert from 'node:assert/strict'
import { test } from 'node:test'
import { settle } from '../../../../analysis/compare/judgement/comparison.ts'
import {
  defaultPrimary,
  findingsOfPrograms,
  findingsOfSides,
  findingsWithAdvice,
  outcomesOf,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { DELIVERED, FLAWLESS, flawed, type Kind } from '../../../support/flawed-runs.ts'

const RTT = { command: 'compare', primary: ['rtt.p50'], isPaired: true } as const
const LOADED = { ...RTT, primary: ['updates.latency.p50', 'updates.latency.p99'] }
/** Eight runs, of which the first `count` have the flaw. */
const runs = (count = 0, kind: Kind = 'exit', others: object = {}) =>
  Array.from({ length: 8 }, (_, at) => (at < count ? flawed(kind) : { ...FLAWLESS, ...others }))
const loaded = (count = 0, kind: Kind = 'saturated') => runs(count, kind, { updates: DELIVERED })
const missing = (...shares: number[]) =>
  shares.map((missed) => ({ ...FLAWLESS, updates: { ...DELIVERED, missed } }))

function failed(base: object[], candidate: object[], question: object = RTT) {
  const side = (attempts: object[]) => ({ attempts, compared: attempts })
  const outcomes = outcomesOf(
    { base: side(base), candidate: side(candidate) } as never,
    question as never,
  )
  return [outcomes.base, outcomes.candidate].map((list) => list.filter(Boolean).length)
}
const flaws = (base: object[], candidate: object[], question: object = RTT) =>
  findingsOfSides({ base, candidate } as never, question as never)

test('a side without the primary metric fails, unless our instrument failed', () => {
  const silent = runs(0, 'exit', { rtt: null })
  assert.deepEqual(failed(runs(), silent), [0, 8])
  assert.deepEqual(failed(silent, runs()), [8, 0])
  assert.deepEqual(failed(silent, silent), [0, 0])
  assert.deepEqual(failed(runs(), [...silent.slice(1), FLAWLESS]), [0, 0])
  assert.deepEqual(failed(runs(), runs(8, 'rtt-unmeasured')), [0, 0])
})

test('other implementations and recorded runs may simply lack a metric', () => {
  const other = runs(0, 'exit', { rtt: null, implementation: { name: 'other', settings: {} } })
  assert.deepEqual(failed(runs(), other), [0, 0])
  assert.deepEqual(
    failed(runs(), runs(0, 'exit', { rtt: null }), { ...RTT, isPaired: false }),
    [0, 0],
  )
})

test('CPU time is judged if RTT could not be measured in most runs of a side', () => {
  const primary = (base: number, candidate: number) =>
    defaultPrimary({
      base: runs(base, 'rtt-unmeasured'),
      candidate: runs(candidate, 'rtt-unmeasured'),
    }).at(-1)
  assert.deepEqual(
    [primary(4, 4), primary(0, 5), primary(5, 0)],
    ['rtt.p99', 'cpu.perAgent', 'cpu.perAgent'],
  )
  const underLoad = runs(8, 'rtt-unmeasured').map((run) => ({ ...run, updates: DELIVERED }))
  assert.equal(defaultPrimary({ base: underLoad, candidate: underLoad } as never).length, 3)
})

test('a flaw of our instruments stands if it spoils a primary metric in most runs', () => {
  const found = (count: number, kind: Kind, question = RTT) =>
    flaws(runs(count, kind), runs(), question).map((flaw) => flaw.isUnmeasured)
  assert.deepEqual([found(4, 'rtt-unmeasured'), found(5, 'rtt-unmeasured')], [[], [true]])
  assert.deepEqual([found(8, 'members-unreached'), found(8, 'packets-unobserved')], [[], [true]])
  assert.deepEqual(found(8, 'packets-unobserved', LOADED as never), [])
  assert.deepEqual(found(8, 'updates-unjudged'), [undefined])
})

test('a passive member of the base alone is only a note', () => {
  assert.deepEqual(
    flaws(runs(1, 'not-probing'), runs()).map(({ code }) => code),
    ['only-in-base'],
  )
})

test('one run with a passive member is a flaw, and a warning', () => {
  assert.deepEqual(findingsWithAdvice(flaws(runs(), runs(1, 'not-probing'))), [
    {
      code: 'not-probing',
      message: "in 1 of the candidate's 8 runs, members-not-probing",
      advice: 'fix members-not-probing',
    },
  ])
})

for (const kind of ['updates-damaged', 'updates-repeated', 'backlog'] as const) {
  test(`${kind} fails the side that has it more often, and is a flaw if both have it alike`, () => {
    const judged = (base: number, candidate: number) => {
      const sides = [loaded(base, kind), loaded(candidate, kind), LOADED] as const
      return [...failed(...sides), flaws(...sides).length]
    }
    assert.deepEqual(judged(0, 2), [0, 2, 0])
    assert.deepEqual(judged(2, 0), [2, 0, 0])
    assert.deepEqual(judged(1, 8), [1, 8, 0])
    assert.deepEqual(judged(7, 8), [0, 0, 2])
  })
}

test('a missed crash fails the side that has it more often, and is a flaw if both have it alike', () => {
  const judged = (base: number, candidate: number) => {
    const sides = [runs(base, 'crashes-missed'), runs(candidate, 'crashes-missed')] as const
    return [...failed(...sides), flaws(...sides).length]
  }
  assert.deepEqual(
    [judged(0, 4), judged(8, 8)],
    [
      [0, 4, 0],
      [0, 0, 2],
    ],
  )
})

test('detection times that leave out missed crashes are never equivalent', () => {
  const question = { ...RTT, primary: ['detection.all'] }
  const found = flaws(runs(), runs(4, 'crashes-missed'), question)
  assert.equal(settle({ verdict: 'equivalent' }, { findings: found }).verdict, 'inconclusive')
  assert.deepEqual(flaws(runs(4, 'crashes-missed'), runs(), question), [])
})

test('saturation fails both sides, but not in an attempt that was short of CPU', () => {
  assert.deepEqual(failed(loaded(8), loaded(8), LOADED), [8, 8])
  const side = { attempts: Array(8).fill(flawed('saturated', 'short-of-cpu')), compared: [] }
  assert.deepEqual(
    outcomesOf({ base: side, candidate: side } as never, LOADED).base,
    Array(8).fill(null),
  )
})

test('a side that misses clearly more fails, and a doubtful excess keeps the verdict open', () => {
  const few = missing(0, 0.001, 0, 0.001, 0, 0)
  const many = missing(0.05, 0.06, 0.05, 0.04, 0.05, 0.06)
  assert.deepEqual(failed(few, many, LOADED), [0, 6])
  assert.deepEqual(failed(many, few, LOADED), [6, 0])
  assert.deepEqual(failed(few, missing(0.003, 0.06, 0.005, 0.04, 0.02, 0.004), LOADED), [0, 1])
  assert.deepEqual(failed(few, missing(0, 0.06, 0, 0, 0, 0), LOADED), [0, 0])
  assert.deepEqual(failed(few.slice(0, 3), many.slice(0, 3), LOADED), [0, 0])
  assert.deepEqual(
    failed(missing(0, 0, 0, 0), missing(0.0005, 0.0005, 0.0005, 0.0006), LOADED),
    [0, 0],
  )
})

test('a saturated base does not excuse a candidate that misses clearly more', () => {
  assert.deepEqual(failed(loaded(8).slice(0, 4), missing(0.5, 0.6, 0.5, 0.55), LOADED), [0, 4])
})

test('a run fails if it delivered nothing, or a primary percentile falls on a missing delivery', () => {
  const latency = { ...DELIVERED.latency, missing: 9, rough: { p50: 0.2, p99: null } }
  const lossy = [{ ...FLAWLESS, updates: { ...DELIVERED, latency } }]
  assert.deepEqual(failed(missing(1), lossy, LOADED), [1, 1])
  assert.deepEqual(
    failed(missing(0.9), lossy, { ...RTT, primary: ['updates.latency.p50'] }),
    [0, 0],
  )
})

test('identical programs, other adapters and one shared program are flaws', () => {
  const side = (digest: string, origin: string, more = {}) =>
    ({
      files: [{ path: 'member', digest, origin, isCode: origin === 'built' }],
      code: 'a',
      adapter: 'a',
      ...more,
    }) as never
  const kinds = (base: never, candidate: never) =>
    findingsOfPrograms(base, candidate).map(({ code }) => code)
  assert.deepEqual(kinds(side('1', 'built'), side('2', 'built')), [])
  assert.deepEqual(kinds(side('1', 'built'), side('1', 'built', { code: 'b' })), [
    'identical-programs',
  ])
  assert.deepEqual(kinds(side('1', 'built'), side('2', 'built', { adapter: 'b' })), [
    'adapters-differ',
  ])
  assert.deepEqual(kinds(side('1', 'prebuilt'), side('1', 'prebuilt', { code: 'b' })), [
    'shared-file',
  ])
})

test('a few repeats in the base do not excuse thousands, and only a change to bare ids is a flaw', () => {
  const having = (changes: object) => runs(0, 'exit', { updates: { ...DELIVERED, ...changes } })
  assert.deepEqual(failed(having({ repeated: 1 }), having({ repeated: 2000 }), LOADED), [0, 8])
  const [whole, ids] = [having({}), having({ unchecked: 90 })]
  assert.deepEqual(
    [flaws(whole, ids), flaws(ids, ids), flaws(ids, whole)].map(({ length }) => length),
    [1, 0, 0],
  )
})

test('a constant prefix denies the ✓ unless the base has one too, and fails only against a base that prints more', () => {
  const having = (changes: object) =>
    runs(0, 'exit', { updates: { ...DELIVERED, bytes: 64, damaged: 0, ...changes } })
  const prefix = (prefixChars: number) => having({ unchecked: 90, prefixChars })
  for (const base of [having({}), prefix(25)])
    assert.deepEqual(failed(base, prefix(24), LOADED), [0, 8])
  const bases = {
    'the same prefix': prefix(24),
    'a shorter prefix': prefix(23),
    ids: having({ unchecked: 90 }),
    'shorter payloads': having({ bytes: 20 }),
    'no deliveries': having({ missed: 1 }),
    'records of 0.5.0': having({ damaged: undefined }),
    'the prefix in records of 0.6.0': having({ damaged: 90 }),
  }
  for (const [name, base] of Object.entries(bases)) {
    assert.equal(failed(base, prefix(24), LOADED)[1], 0, name)
    const expected = base[0].updates.prefixChars ? undefined : 'updates-unchecked'
    assert.equal(flaws(base, prefix(24)).at(-1)?.code, expected, name)
  }
  assert.deepEqual(failed(prefix(24), having({}), LOADED), [0, 0])
})

test('small differences are judged at their limits', () => {
  const both = { ...RTT, primary: ['cpu.perAgent', 'rtt.p50'] }
  assert.equal(flaws(runs(), runs(8, 'rtt-unmeasured'), both).length, 1)
  assert.deepEqual(failed(loaded(1, 'backlog'), loaded(1, 'backlog'), LOADED), [0, 0])
  assert.deepEqual(
    failed(missing(0, 0, 0, 0), missing(0.0015, 0.0015, 0.0016, 0.0015), LOADED),
    [0, 4],
  )
  const latency = { ...DELIVERED.latency, missing: 1, rough: { p50: null, p99: null } }
  const lossy = [{ ...FLAWLESS, updates: { ...DELIVERED, latency } }]
  assert.deepEqual(failed(lossy, lossy, LOADED), [1, 1])
  assert.deepEqual(failed(lossy, lossy, RTT), [0, 0])
})

test('runs without updates are not compared with runs that miss some', () => {
  assert.deepEqual(failed(runs().slice(4), missing(0.05, 0.06, 0.05, 0.04), RTT), [0, 0])
})

test("one run has a flaw of the subject or an unfinished cost, and most runs must have one of the user's", () => {
  const found = (count: number, kind: Kind) =>
    [flaws(runs(count, kind), runs()), flaws(runs(), runs(count, kind))].map(({ length }) => length)
  assert.deepEqual(
    [
      found(1, 'late-acks'),
      found(1, 'cost-unfinished'),
      found(4, 'gossip-backlog'),
      found(5, 'gossip-backlog'),
    ],
    [
      [1, 1],
      [1, 1],
      [0, 0],
      [1, 1],
    ],
  )
})

test('a flaw that the candidate has far less often is shared, until it is gone', () => {
  const judged = (count: number) => failed(loaded(8, 'backlog'), loaded(count, 'backlog'), LOADED)
  assert.deepEqual(
    [judged(1), judged(0)],
    [
      [0, 0],
      [8, 0],
    ],
  )
})

test('wrong deliveries are shared up to ten times those of the base', () => {
  const having = (changes: object) => runs(0, 'exit', { updates: { ...DELIVERED, ...changes } })
  for (const field of ['repeated', 'damaged']) {
    const judged = (count: number) =>
      failed(having({ [field]: 2 }), having({ [field]: count }), LOADED)
    assert.deepEqual(
      [judged(20), judged(21)],
      [
        [0, 0],
        [0, 8],
      ],
      field,
    )
  }
})

test('one missed crash leaves only detection times unmeasured', () => {
  const found = (primary: string[]) =>
    flaws(runs(), runs(1, 'crashes-missed'), { ...RTT, primary }).map(
      ({ isUnmeasured }) => isUnmeasured,
    )
  assert.deepEqual([found(['rtt.p50', 'detection.all']), found(['rtt.p50'])], [[true], []])
})

test('an attempt that ended early without a failure is no evidence', () => {
  const side = { attempts: [FLAWLESS, flawed('interrupted'), flawed('unfinished')], compared: [] }
  assert.deepEqual(outcomesOf({ base: side, candidate: side } as never, RTT).candidate, [null])
})
