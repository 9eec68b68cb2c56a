import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { leadingCell } from '../../../analysis/cost/judgement/cost-cells.ts'
import { reachOf } from '../../../analysis/cost/judgement/describe-coverage.ts'
import { judgeCost } from '../../../analysis/cost/judgement/judge-cost.ts'
import type { CostMeasurement } from '../../../analysis/records/cost.ts'
import { ProfileBuilder } from '../../../analysis/stacks/profile-builder.ts'
import { usesValgrind } from '../../../harness/bisect/bisect-cost.ts'
import { readCost } from '../../../harness/cost/cost-store.ts'
import { aboveRest } from '../../../harness/cost/measured-phase.ts'
import { sharedFeaturesOf } from '../../../harness/cost/second-profile.ts'
import { parseNetworkCounters } from '../../../harness/machine/network-counters.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { fakeMachine } from '../../support/fake-machine.ts'
import { mockContext } from '../../support/mock-executor.ts'
import {
  exiting,
  HEALTHY,
  MEASURED,
  panicking,
  SPOILED,
  scriptedCost,
  UNDONE,
  WITH_VALGRIND,
} from '../../support/scripted-cost.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const ONE_ROUND = { counted: 4, plain: 4, 'short-soak': 2 }
const healthy = () => ({})
const slower = ({ side }) => (side === 'candidate' ? { factors: { 'join.instructions': 2 } } : {})
const cheaper = ({ side }) =>
  side === 'candidate' ? { factors: { 'join.instructions': 0.8 } } : {}
/** The candidate is cheaper, and its runs that `applies` to end with `fields`. */
const cheaperBut = (applies, fields) => (run) =>
  run.side === 'candidate' && applies(run) ? { ...cheaper(run), ...fields } : cheaper(run)
const outcomeOf = async (script, options) => {
  const { verdict, mark, runs } = await scriptedCost(script, options)
  return [verdict, mark, runs]
}

/** The deadline passes during the run of this name. */
function outOfTimeIn(name: string, script, options = {}) {
  const context = mockContext()
  const stopping = (run) => {
    if (run.name === name) context.stop.abort()
    return script(run)
  }
  return scriptedCost(stopping, {
    ...options,
    context,
    isSerial: true,
    plan: { deadline: { hasPassed: true } },
  })
}

test('a deadline denies the tick in the rounds and in every soak', async () => {
  const leaking = ({ side }) =>
    side === 'candidate' && { holds: (_, work) => ({ liveBytes: 1e6 + 900 * work }) }
  const results = [
    await outOfTimeIn('plain-base-2', healthy),
    await outOfTimeIn('long-soak-idle-base-1', leaking),
    await outOfTimeIn('short-soak-candidate-1', healthy),
  ]
  assert.deepEqual(
    results.map(({ mark, cost }) => [mark, cost.unjudged.length]),
    [
      ['attention', 0],
      ['attention', 0],
      ['attention', 0],
    ],
  )
})

describe('more resident memory', () => {
  /** `factors` are those of the candidate's first round, and of its later ones. */
  const resident = async ([first, later]: number[], live = 1, plan = {}) => {
    const script = ({ side, number }) => {
      const factor = side === 'base' ? 1 : number <= 2 ? first : later
      return {
        more: { retained: { residentBytes: 50e6 * factor } },
        factors: { 'retained.liveBytes': side === 'base' ? 1 : live },
      }
    }
    const { verdict, mark, runs } = await scriptedCost(script, { plan })
    return [verdict, mark, runs.counted, runs.plain]
  }

  test('beside an equal live heap needs a later round, whatever the budget', async () => {
    for (const plan of [{}, { budgetMs: 0 }, { runs: 2 }]) {
      assert.deepEqual(await resident([1.33, 0.92], 1, plan), ['equivalent', 'good', 4, 8])
      assert.deepEqual(await resident([1.33, 1.33], 1, plan), ['regression', 'bad', 4, 8])
      assert.deepEqual(await resident([0.7, 1.05], 1, plan), ['equivalent', 'good', 4, 8])
    }
  })

  test('needs none if the live heap has grown too', async () => {
    assert.deepEqual(await resident([1.33, 1], 1.3), ['regression', 'bad', 4, 4])
  })
})

test('a gate names the function of a regression that is within its own margins', async () => {
  const script = ({ side }) => side === 'candidate' && { factors: { 'join.instructions': 1.1 } }
  const { cost, runs } = await scriptedCost(script, { criteria: { margin: 0.05, isGate: true } })
  assert.deepEqual([cost.functions[0].name, runs], ['main.f', ONE_ROUND])
})

describe('rounds', () => {
  test('a clear result takes one', async () => {
    assert.deepEqual(await outcomeOf(healthy), ['equivalent', 'good', ONE_ROUND])
    assert.deepEqual(await outcomeOf(cheaper), ['improvement', 'good', ONE_ROUND])
    assert.deepEqual(await outcomeOf(slower), ['regression', 'bad', ONE_ROUND])
  })

  test("a user's program runs without Valgrind first, and never under it if it always fails", async () => {
    const options = { isBuiltIn: false }
    assert.deepEqual(Object.keys((await scriptedCost(healthy, options)).runs), [
      'plain',
      'counted',
      'short-soak',
    ])
    const broken = ({ side }) => side === 'candidate' && panicking('nil map')
    const { verdict, runs } = await scriptedCost(broken, options)
    assert.deepEqual([verdict, runs.counted], ['regression', undefined])
  })

  test('real copies get one short run without Valgrind, which is not kept', async () => {
    const options = { isBuiltIn: false, setup: { format: undefined } }
    const { runs, file } = await scriptedCost(healthy, options)
    assert.deepEqual([runs, file.measurement.runs.length], [{ short: 2, counted: 6 }, 6])
  })

  test('if only one side can stop its timers, both keep them', async () => {
    const script = ({ side, stopsTimers }) => {
      const hasStoppedTimers = stopsTimers && side === 'base'
      return { hasStoppedTimers, factors: { 'join.instructions': hasStoppedTimers ? 0.5 : 1 } }
    }
    const { verdict, file } = await scriptedCost(script)
    assert.deepEqual([verdict, file.measurement.keepsTimers], ['equivalent', true])
  })

  test('an open result gets more, within the budget, and --blocks fixes them', async () => {
    const noisy = () => ({ noise: { 'idle.instructions': 0.1 } })
    const counts = []
    for (const plan of [{}, { budgetMs: 0 }, { runs: 4 }])
      counts.push((await scriptedCost(noisy, { plan })).runs.counted)
    assert.deepEqual(counts, [16, 4, 8])
  })

  test('CPU time stands in without Valgrind, and for a JIT compiler', async () => {
    for (const options of [{ programs: {} }, { file: '/usr/bin/java' }, { file: 'node' }]) {
      const { verdict, runs, warnings } = await scriptedCost(slower, options)
      assert.deepEqual(
        [verdict, runs, warnings],
        ['regression', { plain: 12, 'short-soak': 2 }, ['cost-uncounted']],
      )
    }
  })

  test('CPU time stands in if counts do not repeat', async () => {
    const { warnings } = await scriptedCost(({ isCounted }) => isCounted && { noise: { all: 0.5 } })
    assert.deepEqual(warnings, ['cost-uncounted'])
  })

  test('--serial runs one cluster at a time', async () => {
    assert.equal((await scriptedCost(healthy, { isSerial: true })).peak, 1)
  })

  test('exits on both sides suggest --serial, unless it was given', async () => {
    const locked = ({ number }) => number > 1 && exiting({ code: 1 }, ['a copy'])
    const codes = async (isSerial) => (await scriptedCost(locked, { isSerial })).warnings
    assert.deepEqual([await codes(false), await codes(true)], [['duet-failed'], []])
  })
})

describe('a failure', () => {
  const inOneOfThree = ({ number }) => number % 3 === 2
  const inFirstCounted = ({ name }) => name === 'counted-candidate-1'
  const violations = [
    { kind: 'violation', signature: 'corrupt', member: MEASURED, atS: 1, lines: ['corrupt'] },
  ]
  const FAILURES = {
    panic: panicking('index out of range'),
    'silent exit': exiting({ signal: 'SIGILL' }),
    "copy's exit": exiting({ signal: 'SIGILL' }, ['a copy']),
    'undone work': UNDONE,
    violation: { conduct: { ...HEALTHY, violations } },
  }
  for (const [name, fields] of Object.entries(FAILURES)) {
    test(`${name} denies the tick, and is a regression in every run`, async () => {
      for (const applies of [inOneOfThree, inFirstCounted]) {
        const [verdict, mark, runs] = await outcomeOf(cheaperBut(applies, fields))
        assert.deepEqual([verdict, mark, runs.plain], ['inconclusive', 'attention', 12])
      }
      const always = await scriptedCost(
        cheaperBut(() => true, fields),
        { plan: { budgetMs: 0 } },
      )
      assert.deepEqual([always.verdict, always.exitCodes.regression], ['regression', 99])
    })
  }

  test('in every run under Valgrind, and in none of six without it, is blamed on Valgrind', async () => {
    const script = ({ side, isCounted }) => side === 'candidate' && isCounted && UNDONE
    const { verdict, mark, runs, warnings, exitCodes } = await scriptedCost(script)
    assert.deepEqual([verdict, mark, warnings], ['equivalent', 'attention', ['cost-uncounted']])
    assert.deepEqual([exitCodes.regression, exitCodes.inconclusive], [0, 3])
    assert.ok(runs.plain >= 12)
  })

  test('that the member printed itself is never blamed on Valgrind', async () => {
    const { mark } = await scriptedCost(cheaperBut(({ isCounted }) => isCounted, FAILURES.panic))
    assert.notEqual(mark, 'good')
  })

  test('of the base under Valgrind is settled by its repeats', async () => {
    const outcome = await outcomeOf(({ name }) => name === 'counted-base-1' && UNDONE)
    assert.deepEqual(outcome, ['equivalent', 'good', { ...ONE_ROUND, counted: 8, plain: 8 }])
  })

  test("of the candidate is not excused by the base's other failure", async () => {
    const script = (run) =>
      inOneOfThree(run) &&
      (run.side === 'base' ? panicking('old bug') : panicking('nil map', 'main.g'))
    assert.equal((await scriptedCost(script)).verdict, 'inconclusive')
  })

  test("in the explanation's runs denies the tick", async () => {
    const marks = []
    for (const fields of [{}, FAILURES.panic, UNDONE]) {
      const script = cheaperBut(({ name }) => name === 'smaller-candidate-1', fields)
      marks.push((await scriptedCost(script, { explains: true })).mark)
    }
    assert.deepEqual(marks, ['good', 'attention', 'attention'])
  })

  test('of our instruments is repeated, and counts against nobody', async () => {
    const { mark, attempts } = await scriptedCost(
      ({ name }) => name === 'counted-base-2' && SPOILED,
    )
    assert.deepEqual(
      [mark, attempts.filter((name) => /-\d-2$/.test(name))],
      ['good', ['counted-base-2-2']],
    )
  })

  test('of our instruments in every run of a side fails every gate', async () => {
    const { mark, exitCodes } = await scriptedCost(({ side }) => side === 'candidate' && SPOILED)
    assert.deepEqual(
      [mark, exitCodes],
      ['attention', { none: 0, regression: 1, 'any-regression': 1, inconclusive: 1 }],
    )
  })
})

describe('an imperfect library', () => {
  const failingIn = (phases) => (run) => ({ ...slower(run), undoneIn: phases[run.side] })

  test('is judged in the phases that its base achieves', async () => {
    const { verdict, file, runs } = await scriptedCost(
      failingIn({ base: 'turnover', candidate: 'turnover' }),
    )
    assert.deepEqual(
      [verdict, file.measurement.unachieved.phase, runs],
      ['regression', 'turnover', ONE_ROUND],
    )
    const { mark, exitCodes, ...same } = await scriptedCost(() => ({ undoneIn: 'turnover' }))
    assert.deepEqual([same.verdict, mark, exitCodes.regression], ['equivalent', 'good', 0])
  })

  test('does not excuse a candidate that achieves less, or that crashes there', async () => {
    const undone = ({ side }) => ({ undoneIn: side === 'base' ? 'turnover' : 'sync' })
    const { conduct } = panicking('nil map')
    const crashed = ({ side }) => ({
      undoneIn: 'turnover',
      ...(side === 'candidate' && { conduct }),
    })
    for (const script of [undone, crashed])
      assert.equal((await scriptedCost(script)).verdict, 'regression')
  })

  test("has Valgrind's own reason quoted", async () => {
    const valgrindSaid = 'debuginfo reader: giving up'
    const { file } = await scriptedCost(
      ({ isCounted }) => isCounted && { ...exiting({ code: 1 }), valgrindSaid },
    )
    assert.ok(file.measurement.uncountedBecause.includes(valgrindSaid))
  })
})

describe('the second profile', () => {
  /** The first profile runs line 1, and the second also line 2. */
  const changing = (firstLine) => {
    const edits = [{ name: 'g', path: 'f.go', firstLine, lines: ['g()'], editedLines: [firstLine] }]
    const side = { paths: new Set(['f.go']), edits }
    const program = {
      adapted: { adapter: { features: { key: [null, true, false], size: [1, 9] } } },
    }
    return { isBuiltIn: false, program, setup: { source: { base: side, candidate: side } } }
  }
  const withFeatures = (script) => (run) => run.label.startsWith('features') && script(run)
  const summary = ({ verdict, file: { measurement } }) => [
    verdict,
    measurement.changed[0].ran,
    measurement.secondProfile?.features,
  ]
  const FEATURES = { key: true, size: 9 }

  test('runs only if it reaches more of the changed code, and nothing has regressed', async () => {
    const script = withFeatures(slower)
    assert.deepEqual(summary(await scriptedCost(script, changing(1))), [
      'equivalent',
      true,
      undefined,
    ])
    assert.deepEqual(summary(await scriptedCost(script, changing(2))), [
      'regression',
      true,
      FEATURES,
    ])
    assert.deepEqual(summary(await scriptedCost(healthy, changing(3))), [
      'equivalent',
      false,
      undefined,
    ])
    assert.deepEqual(summary(await scriptedCost(slower, changing(2))), [
      'regression',
      false,
      undefined,
    ])
  })

  test('runs if the counts cannot show that the whole commit was reached', async () => {
    const verdictWith = async (changes) => {
      const options = changing(1)
      const side = { ...options.setup.source.base, ...changes }
      const setup = { source: { base: side, candidate: side } }
      return (await scriptedCost(withFeatures(slower), { ...options, setup })).verdict
    }
    assert.equal(await verdictWith({ otherChanges: ['limits.go'] }), 'regression')
    assert.equal(await verdictWith({ otherChanges: ['go.mod', 'go.sum'] }), 'equivalent')
    // No counted line is in the repository, as in a program without line numbers.
    assert.equal(await verdictWith({ paths: new Set() }), 'regression')
    assert.equal(await verdictWith({ edits: [] }), 'equivalent')
  })

  test('is not even tried for an error return that did not run', async () => {
    const options = changing(1)
    const lines = ['funcg(){', 'ifsize==0{', 'returnerrors.New("empty")', '}', '}']
    options.setup.source.base.edits[0] = {
      name: 'g',
      path: 'f.go',
      firstLine: 0,
      lines,
      editedLines: [1, 2, 3],
    }
    const { runs, cost } = await scriptedCost(healthy, options)
    assert.deepEqual(runs, ONE_ROUND)
    assert.deepEqual(reachOf(cost), {
      isMeasured: true,
      notRun: [{ kind: 'error-return', name: 'g', file: 'f.go', line: 2 }],
    })
  })

  test('is inconclusive if the time is up, unless it has found a regression', async () => {
    const late = await outOfTimeIn('features-counted-base-2', healthy, changing(2))
    assert.deepEqual(
      [late.verdict, late.missing.at(-1)],
      ['inconclusive', 'the last round of runs'],
    )
    const worse = await outOfTimeIn('features-plain-base-1', withFeatures(slower), {
      ...changing(2),
      isBuiltIn: true,
      program: { ...changing(2).program, name: 'serf' },
    })
    assert.equal(worse.verdict, 'regression')
  })

  test('repeats a long soak unless only the base grows', async () => {
    const soaked = async (candidateBytesWithFeatures: number) => {
      const script = ({ side, label }) => {
        const ofCandidate = label.startsWith('features') ? candidateBytesWithFeatures : 0
        const bytes = side === 'base' ? 200 : ofCandidate
        const holds = (phase, work) => ({ liveBytes: 1e6 + (phase === 'idle' ? bytes * work : 0) })
        return { hasStoppedTimers: true, holds }
      }
      const { verdict, runs } = await scriptedCost(script, changing(2))
      return [verdict, 'features-long-soak-idle' in runs]
    }
    assert.deepEqual(await soaked(0), ['improvement', false])
    assert.equal((await soaked(200))[1], true)
    assert.deepEqual(await soaked(300), ['regression', true])
  })

  test('has only the features that both sides offer', () => {
    const offering = (features) => ({ adapted: { adapter: { features } } })
    const base = offering({ key: [true], size: [1, 9] })
    assert.deepEqual(sharedFeaturesOf(base, offering({ key: [true], size: [1] })), { key: true })
    assert.equal(sharedFeaturesOf(base, offering(undefined)), undefined)
  })

  test('says nothing of code that may have run in the uncounted phase', async () => {
    const script = ({ side }) => side === 'candidate' && { factors: { 'retained.liveBytes': 0.5 } }
    const { verdict, file } = await scriptedCost(script, changing(3))
    assert.deepEqual([verdict, file.measurement.changed], ['improvement', undefined])
  })

  test('blames a candidate that crashes in it, and leaves its code unreached if the base cannot run either', async () => {
    const ofCandidate = withFeatures(({ side }) => side === 'candidate' && panicking('nil map'))
    assert.equal((await scriptedCost(ofCandidate, changing(2))).verdict, 'regression')
    const ofBoth = await scriptedCost(
      withFeatures(() => panicking('nil map')),
      changing(2),
    )
    assert.deepEqual(summary(ofBoth), ['equivalent', false, FEATURES])
    assert.deepEqual(ofBoth.warnings, ['cost-features-failed'])
  })
})

describe('a leak', () => {
  /** The candidate holds `extra(work)` more after that much work in `idle`. Both sides keep 40 B for each cycle. */
  const soaked = async (extra, measure = 'liveBytes', fields = {}, ofBase = () => 0) => {
    const script = ({ side }) => ({
      hasStoppedTimers: true,
      holds: (phase, work) => {
        const usual = { liveBytes: 50e6 + 40 * work, descriptors: 9 }
        return {
          ...usual,
          [measure]:
            usual[measure] + (phase === 'idle' ? (side === 'candidate' ? extra : ofBase)(work) : 0),
        }
      },
      ...(side === 'candidate' && fields),
    })
    const { verdict, mark, runs, cost, missing } = await scriptedCost(script)
    const idle = cost.phases.find(({ name }) => name === 'idle')
    return {
      verdict,
      mark,
      missing,
      isLong: 'long-soak-idle' in runs,
      cell: idle[measure === 'liveBytes' ? 'leakedBytes' : measure],
    }
  }

  test('is what keeps growing beyond the base, however large the heap is', async () => {
    const { verdict, cell } = await soaked((work) => 100 * work)
    assert.deepEqual([verdict, cell.base, cell.candidate], ['regression', 40, 140])
    assert.equal((await soaked((work) => -40 * work)).verdict, 'improvement')
  })

  test('is found in a table that doubles, whatever its first size', async () => {
    for (const first of [8, 11, 13]) {
      const capacity = (work) => first * 2 ** Math.ceil(Math.log2(Math.max(1, work / first)))
      assert.equal((await soaked((work) => 100 * capacity(work))).verdict, 'regression', `${first}`)
    }
  })

  test('is not a cache that fills once, which is reported as a size', async () => {
    for (const entries of [400, 10_000]) {
      const { mark, cell } = await soaked((work) => 100 * Math.min(work, entries))
      assert.deepEqual([mark, cell.size], ['good', 100 * entries])
    }
  })

  test('is found beside a cache, behind a removed eviction, and in a table with a large first size', async () => {
    const beside = await soaked((work) => 500 * Math.min(work, 5000) + 130 * work)
    const unbounded = await soaked(
      (work) => 130 * work,
      'liveBytes',
      {},
      (work) => 130 * Math.min(work, 1024),
    )
    const presized = await soaked(
      (work) => work && 130 * Math.max(1024, 2 ** Math.ceil(Math.log2(work))),
    )
    assert.deepEqual(
      [beside, unbounded, presized].map(({ verdict }) => verdict),
      Array(3).fill('regression'),
    )
    assert.deepEqual([beside.cell.candidate, unbounded.cell.candidate], [170, 170])
  })

  test('is not a map over a bounded set of random keys', async () => {
    assert.equal((await soaked((work) => 1.3e6 * (1 - Math.exp(-work / 1e4)))).mark, 'good')
  })

  test('of a descriptor in every tenth cycle is found', async () => {
    assert.equal((await soaked((work) => work / 10, 'descriptors')).verdict, 'regression')
  })

  test('is a leak although both sides free more than that in the last window', async () => {
    const tombstones = (work: number) => (work <= 7000 ? 300 * work : 1_000_000)
    const leaking = (work: number) => tombstones(work) + 112 * work
    const { verdict, cell } = await soaked(leaking, 'liveBytes', {}, tombstones)
    assert.deepEqual([verdict, Math.round(cell.candidate - cell.base)], ['regression', 112])
    // A candidate that only keeps its tombstones for longer does not grow.
    const level = (work: number) => 300 * Math.min(work, 7000) - 40 * work
    const { cell: kept } = await soaked(level, 'liveBytes', {}, tombstones)
    assert.equal(kept.verdict, 'equivalent')
    const larger = (work: number) => 400 * Math.min(work, 7000) - 40 * work
    const cancelled = (work: number) => tombstones(work) - 40 * work
    assert.equal((await soaked(larger, 'liveBytes', {}, cancelled)).cell.verdict, 'equivalent')
    const doubling = (work: number) => cancelled(work) + 60 * 2 ** Math.ceil(Math.log2(work + 1))
    assert.equal((await soaked(doubling, 'liveBytes', {}, cancelled)).verdict, 'regression')
  })

  test('costs no long soak unless the short one shows growth', async () => {
    const { mark, isLong } = await soaked(() => 400_000)
    assert.deepEqual([mark, isLong], ['good', false])
  })

  test('of descriptors is told from a pool that opens lazily', async () => {
    const ordinary = { more: { idle: { descriptors: 16 } } }
    const leak = await soaked((work) => work / 4, 'descriptors', ordinary)
    const pool = await soaked((work) => Math.min(work, 8), 'descriptors', ordinary)
    assert.deepEqual([leak.verdict, leak.cell.candidate], ['regression', 0.25])
    assert.deepEqual([pool.mark, pool.cell.size], ['good', 8])
  })

  test('that could not be looked for is missing evidence, and no failure', async () => {
    const { verdict, missing } = await scriptedCost(({ label }) => label === 'short-soak' && UNDONE)
    assert.deepEqual([verdict, missing], ['inconclusive', ['the check for leaks']])
  })
})

describe('a plain comparison', () => {
  /** The commit changes line 1, which runs. */
  const soaksOf = async (script, edit = {}): Promise<string[]> => {
    const edits = [
      {
        name: 'g',
        path: 'f.go',
        firstLine: 0,
        lines: ['{', 'g()', 'h()'],
        editedLines: [1],
        ...edit,
      },
    ]
    const side = { paths: new Set(['f.go']), edits, otherChanges: ['go.mod'] }
    const options = {
      plan: { soaksOnSuspicion: true },
      setup: { source: { base: side, candidate: side } },
    }
    const { runs } = await scriptedCost((run) => ({ noise: { all: 0 }, ...script(run) }), options)
    return Object.keys(runs).filter((label) => label.includes('soak'))
  }
  const removing = (line: number) => ({ removals: [{ line, path: 'f.go', otherLines: [line] }] })

  test('makes the short soak for any commit', async () => {
    assert.deepEqual(await soaksOf(healthy), ['short-soak'])
  })

  test('follows equal growth only if the commit may have removed an eviction', async () => {
    const filling = () => ({ holds: (_, work) => ({ liveBytes: 1e6 + 130 * work }) })
    assert.deepEqual(await soaksOf(filling, removing(1)), ['short-soak'])
    assert.deepEqual(await soaksOf(filling, removing(2)), ['short-soak', 'long-soak-idle'])
    const neverCalled = { ...removing(12), firstLine: 10, editedLines: [] }
    assert.deepEqual(await soaksOf(filling, neverCalled), ['short-soak'])
    assert.equal((await soaksOf(filling, { ...neverCalled, name: 'evictOldest' })).length, 2)
  })
})

test('a wait that a busy machine has mostly hidden leads the CPU time that it causes', async () => {
  const script = ({ side }) => ({
    more: { join: side === 'base' ? { cpuS: 0.01, blockedS: 0 } : { cpuS: 0.065, blockedS: 0.08 } },
  })
  const { cost } = await scriptedCost(script)
  assert.equal(leadingCell(cost, 'regression').measure, 'blockedS')
})

describe('evidence', () => {
  test('is listed in cost.json before the first run', async () => {
    await using folder = await temporaryFolder()
    let first: CostMeasurement | undefined
    const script = async () => {
      first ??= await readCost(folder.path)
    }
    await scriptedCost(script, { folder: folder.path, isSerial: true })
    const phases = ['join', 'idle', 'sync', 'turnover']
    assert.deepEqual(
      first.required,
      phases.map((phase) => `cost.${phase}.instructions`),
    )
    assert.ok((await readCost(folder.path)).required.includes('cost.turnover.allocations'))
  })

  test('that no run delivers is named, and denies the tick', async () => {
    const { mark, missing } = await scriptedCost(() => ({ lacks: 'allocations' }))
    assert.deepEqual([mark, missing], ['attention', ['allocations (join, idle, sync, turnover)']])
  })

  test('that runs lack by chance is measured again, whatever the budget', async () => {
    const script = ({ name }) => /^counted-base-[12]$/.test(name) && { lacks: 'allocations' }
    const outcome = await outcomeOf(script, { plan: { budgetMs: 0 } })
    assert.deepEqual(outcome, ['equivalent', 'good', { ...ONE_ROUND, counted: 6 }])
  })

  test('that the member does not offer is not required, unless its base offers it', async () => {
    const without = { lacks: 'allocations', offers: ['instructions'] }
    assert.equal((await scriptedCost(() => without)).mark, 'good')
    assert.equal(
      (await scriptedCost(({ side }) => side === 'candidate' && without)).mark,
      'attention',
    )
  })
})

describe('cost.json', () => {
  test('lets an interrupted measurement continue with its missing runs', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext()
    const options = { folder: folder.path, isSerial: true }
    const interrupt = (run) => {
      if (run.name === 'plain-base-2') context.stop.abort()
      return cheaper(run)
    }
    const first = await scriptedCost(interrupt, { ...options, context })
    assert.deepEqual([first.mark, first.missing.at(-1)], ['attention', 'the last round of runs'])
    const second = await scriptedCost(cheaper, options)
    assert.deepEqual(
      [second.mark, second.attempts],
      ['good', ['plain-base-2-2', 'short-soak-base-1', 'short-soak-candidate-1']],
    )
    assert.deepEqual(
      second.file.measurement.functions.map(({ name }) => name),
      ['main.f'],
    )
    assert.deepEqual((await scriptedCost(slower, options)).attempts, [])
  })

  test('keeps a failure from before the interruption', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext()
    const options = { folder: folder.path, isSerial: true }
    const interrupt = ({ name }) => {
      if (name === 'counted-base-2') context.stop.abort()
      return name === 'counted-candidate-1' && panicking('nil map')
    }
    await scriptedCost(interrupt, { ...options, context })
    assert.equal((await scriptedCost(healthy, options)).mark, 'attention')
  })

  test('that cannot be written does not cost the verdict', async () => {
    await using folder = await temporaryFolder()
    await writeFile(join(folder.path, 'file'), '')
    const options = { folder: join(folder.path, 'file', 'cost'), tracesDir: folder.path }
    const { verdict, file } = await scriptedCost(slower, options)
    assert.deepEqual([verdict, file.failure.name], ['regression', 'UserError'])
  })
})

test('a bisection follows allocations without Valgrind, if that is missing', async () => {
  const build = { program: { start: () => ({ file: './member', args: [] }) } }
  const setup = { builds: { base: build, candidate: build }, protocol: configFrom('lan') }
  const uses = (programs) =>
    usesValgrind({ measure: 'allocations' }, { ...setup, machine: fakeMachine({ programs }) })
  assert.deepEqual([await uses(WITH_VALGRIND), await uses({})], [true, false])
})

test('the cost of resting is subtracted, but takes at most its share of a value', () => {
  const idle = {
    totals: { instructions: 1000, sentBytes: 1000, liveBytes: 50 },
    durationMs: 10_000,
  }
  const phase = { totals: { instructions: 1000, sentBytes: 300, liveBytes: 50 }, durationMs: 2000 }
  assert.deepEqual(aboveRest(phase, idle, 0.5).totals, {
    instructions: 800,
    sentBytes: 150,
    liveBytes: 50,
  })
  assert.deepEqual(aboveRest({ ...phase, totals: { allocations: 9 } }, idle, 0.5).totals, {})
})

test("a member's traffic leaves out loopback", () => {
  const text =
    'Inter-| Receive\n face |bytes packets\n    lo: 9 9 0 0 0 0 0 0 9 9 0 0 0 0 0 0\n  eth0:700 7 0 0 0 0 0 0 500 5 0 0 0 0 0 0\n'
  assert.deepEqual(parseNetworkCounters(text), {
    sentBytes: 500,
    sentPackets: 5,
    receivedPackets: 7,
  })
  const { sentBytes } = parseNetworkCounters(text, 'Ip6OutMcastPkts \t1\nIp6OutMcastOctets \t56\n')
  assert.equal(sentBytes, 430)
})

test('flags that --cost cannot honour are refused before any build', async () => {
  for (const [flags, named] of [
    [['--scenario', 'crash'], '--scenario'],
    [['--updates', '10'], '--updates'],
    [['--peers', '5'], '--peers'],
    [['--peers', '100', '--nodes', '8'], '--nodes'],
    [['--blocks', '1'], '--blocks'],
    [['--sweep', 'peers=100,200'], '--cost'],
  ]) {
    const { code, stderr } = await cliInProcess(['compare', 'no-such-commit', '--cost', ...flags])
    assert.deepEqual([code, stderr.includes(named)], [2, true], stderr)
  }
})

describe('a failure that only counted runs of the candidate show', () => {
  const counted = (fields) => (run) => ({
    ...cheaper(run),
    ...(run.side === 'candidate' && run.isCounted && fields),
  })

  for (const code of ['probes-unanswered', 'wrong-member-list']) {
    test(`takes the values of those runs away: ${code}`, async () => {
      const warnings = [{ code, message: code, advice: null }]
      const { mark, file } = await scriptedCost(counted({ conduct: { ...HEALTHY, warnings } }))
      const failed = file.measurement.runs.filter(({ undecided }) => undecided)
      assert.deepEqual([mark, failed.map(({ phases }) => phases)], ['attention', [{}, {}]])
    })
  }

  test('denies the ✓ even if it needs Valgrind, unless the base has it too', async () => {
    const { conduct } = exiting({ signal: 'SIGSEGV', isOnStop: true })
    const ofBoth = (run) => ({ ...cheaper(run), ...(run.isCounted && { conduct }) })
    const marks = [await scriptedCost(counted({ conduct })), await scriptedCost(ofBoth)]
    assert.deepEqual(
      marks.map(({ mark }) => mark),
      ['attention', 'good'],
    )
  })
})

test('CPU time is missing evidence if no run without Valgrind got as far as offering it', async () => {
  const script = ({ isCounted }) => !isCounted && { ...SPOILED, offers: [] }
  const { mark, missing } = await scriptedCost(script, { isBuiltIn: false })
  assert.deepEqual([mark, missing.some((name) => name.includes('CPU time'))], ['attention', true])
})

test('a commit that adds publishing is not asked for updates that its base cannot make', async () => {
  const offers = ['instructions', 'updates']
  const { file } = await scriptedCost(({ side }) => side === 'candidate' && { offers })
  assert.equal(file.measurement.required.includes('cost.updates.instructions'), false)
})

describe('the early answer', () => {
  const announced = async (script) => {
    const answers = []
    const onCounted = (early) =>
      answers.push([
        judgeCost(early, { margin: 0.05 }).verdict,
        early.functions[0]?.name,
        early.soakRuns,
      ])
    await scriptedCost(script, { plan: { onCounted } })
    return answers
  }

  test('comes once, before the soaks, with the function that the counts name', async () => {
    assert.deepEqual(await announced(slower), [['regression', 'main.f', undefined]])
    assert.deepEqual(await announced(healthy), [['equivalent', undefined, undefined]])
  })

  test('is withheld while growth may be a leak or a pool', async () => {
    const growing = ({ side }) => side === 'candidate' && { more: { idle: { descriptors: 30 } } }
    assert.deepEqual(await announced(growing), [])
    const fixed = ({ side }) => side === 'base' && { more: { idle: { descriptors: 30 } } }
    assert.deepEqual(await announced(fixed), [])
  })
})

test('a leak is given for each probe cycle that the base was seen to make', async () => {
  const { file } = await scriptedCost(({ side }) => ({
    holds: (_, work) => ({ liveBytes: 1e6 + (side === 'candidate' ? 960 * work : 0) }),
  }))
  const leakWith = (probes) => {
    const runs = file.measurement.runs.map((run) => ({ ...run, done: { idle: probes[run.side] } }))
    const { phases } = judgeCost({ ...file.measurement, runs }, { margin: 0.05 }).cost
    return phases.find(({ name }) => name === 'idle').leakedBytes.candidate
  }
  assert.equal(leakWith({ base: 10, candidate: 10 }), 96)
  assert.equal(leakWith({ base: 1.02, candidate: 10 }), 960)
  assert.equal(leakWith({}), 960)
})

test('a finished measurement that is resumed names the same function without profiling again', async () => {
  await using folder = await temporaryFolder()
  const script = ({ side }) => {
    const factor = side === 'base' ? 1 : 3
    const builder = new ProfileBuilder('heap')
    const thread = builder.thread('main')
    const frame = builder.frame({ name: 'grow', file: 'f.go', line: 1, layer: 'own' })
    thread.hit(thread.stack([frame]), factor, 1)
    const profile = builder.build({ title: side, unit: 'bytes', counts: 'records' })
    return { profile, factors: { 'retained.liveBytes': factor } }
  }
  const program = { adapted: { adapter: { pprof: () => '' } } }
  const measure = async () => {
    const { runs, cost } = await scriptedCost(script, {
      folder: folder.path,
      explains: true,
      program,
    })
    return ['profiled' in runs, cost.functions[0]?.name]
  }
  assert.deepEqual(await measure(), [true, 'grow'])
  assert.deepEqual(await measure(), [false, 'grow'])
})
