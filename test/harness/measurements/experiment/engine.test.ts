import assert from 'node:assert/strict'
import { once } from 'node:events'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import * as fc from 'fast-check'
import { UserError } from '../../../../harness/machine/errors.ts'
import { runPlan } from '../../../../harness/measurements/experiment/engine.ts'
import {
  balancedPairs,
  shuffledRounds,
  type TrialResult,
} from '../../../../harness/measurements/experiment/trial.ts'
import { mockContext, NOT_CONVERGED, SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Each text is a group. The letter of a trial's name is its arm. */
async function run(folder: string, context: ReturnType<typeof mockContext>, ...groups: string[]) {
  const results: TrialResult[] = []
  const trial = (name: string) => ({
    name,
    label: name,
    arm: name.charAt(0),
    options: shortRun(folder),
  })
  await runPlan(
    {
      groups: groups.map((group) => group.split(' ').map(trial)),
      resultsDir: join(folder, 'results'),
      tracesDir: join(folder, 'traces'),
      reuses: true,
      finished(group) {
        results.push(...group)
        return {}
      },
    },
    context,
  )
  return { results, attempts: context.measured().map(({ name }) => name) }
}

const kindsOf = ({ rejected }: TrialResult) => rejected.map(({ code }) => code)

describe('the engine', () => {
  test('keeps the order of the plan, and reports each group once', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext()
    const { attempts } = await run(folder.path, context, 'b1 a1', 'a2 b2')
    assert.deepEqual(attempts, ['b1', 'a1', 'a2', 'b2'])
    assert.deepEqual(
      context.steps.map(({ finished, planned }) => `${finished}/${planned}`),
      ['1/2', '2/2'],
    )
    assert.equal(context.steps.at(-1)?.leftMs, 0)
  })

  test('runs as many trials at once as the executor allows', async () => {
    await using folder = await temporaryFolder()
    let [running, most] = [0, 0]
    const context = mockContext(async () => {
      most = Math.max(most, ++running)
      await setImmediate()
      running--
      return undefined
    }, 4)
    const { results } = await run(folder.path, context, 'a1 b1', 'a2 b2', 'a3 b3', 'a4 b4')
    assert.deepEqual([most, results.length], [4, 8])
  })

  test('repeats invalid runs twice and failed runs once, and remembers the invalid ones on resume', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => {
      if (name.startsWith('c')) throw new UserError('cannot start')
      return name.startsWith('b') || name === 'a1'
        ? SHORT_OF_CPU
        : name === 'a1-2'
          ? NOT_CONVERGED
          : {}
    })
    const { results, attempts } = await run(folder.path, context, 'a1', 'b1', 'c1')
    assert.deepEqual(attempts, ['a1', 'a1-2', 'a1-3', 'b1', 'b1-2', 'b1-3', 'c1', 'c1'])
    assert.deepEqual(
      results.map(({ problem }) => problem?.code),
      [undefined, 'short-of-cpu', 'unfinished'],
    )
    const again = await run(folder.path, mockContext(), 'a1', 'b1', 'c1')
    assert.deepEqual(again.attempts, ['b1-4', 'c1'])
    assert.deepEqual(again.results.map(kindsOf), [
      ['short-of-cpu', 'not-converged'],
      ['short-of-cpu', 'short-of-cpu', 'short-of-cpu'],
      [],
    ])
  })

  test('gives up an arm after two lost trials in a row, and no other', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) =>
      /^(a|b[13])/.test(name) ? { outcome: 'failed' } : {},
    )
    const { attempts } = await run(folder.path, context, 'a1 b1', 'a2 b2', 'a3 b3', 'a4 b4')
    assert.deepEqual(
      attempts.filter((name) => !name.includes('-')),
      ['a1', 'b1', 'a2', 'b2', 'b3', 'b4'],
    )
  })

  test('resumes in the middle of a group, and repeats only the interrupted trial', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => {
      if (name === 'b2') context.stop.abort()
      return name === 'b2' ? { outcome: 'interrupted' } : {}
    })
    const groups = ['a1 b1', 'a2 b2', 'a3 b3']
    assert.equal((await run(folder.path, context, ...groups)).results.length, 2)
    const { attempts, results } = await run(folder.path, mockContext(), ...groups)
    assert.deepEqual(attempts, ['b2-2', 'a3', 'b3'])
    assert.deepEqual(
      results.map(({ isStored }) => isStored),
      [true, true, true, false, false, false],
    )
  })

  test('stops the other trials and waits for them when one throws', async () => {
    await using folder = await temporaryFolder()
    const ended: string[] = []
    const context = mockContext(async ({ name, signal }) => {
      if (name === 'b1') throw new TypeError('a bug')
      if (!signal.aborted) await once(signal, 'abort')
      ended.push(name)
      return { outcome: 'interrupted' }
    }, 2)
    await assert.rejects(run(folder.path, context, 'a1', 'b1', 'c1'), TypeError)
    assert.deepEqual(ended, ['a1'])
  })
})

describe('the order of trials', () => {
  const [seeds, counts] = [fc.nat({ max: 2 ** 32 - 1 }), fc.nat({ max: 60 })]

  test('starts with each side equally often wherever it ends, and alike for any length', async () => {
    await fc.assert(
      fc.property(seeds, counts, counts, (seed, some, more) => {
        const pairs = balancedPairs(1, -1, some, seed)
        assert.ok(Math.abs(pairs.reduce((sum, [first]) => sum + first, 0)) <= 1)
        assert.deepEqual(balancedPairs(1, -1, some + more, seed).slice(0, some), pairs)
      }),
    )
    const firsts = Array.from({ length: 1000 }, (_, seed) => balancedPairs(1, 0, 1, seed)[0]?.[0])
    assert.ok(Math.abs(firsts.filter(Boolean).length - 500) < 100)
  })

  test('has every item once per round, and lets each come first', () => {
    const order = shuffledRounds(['a', 'b', 'c'], 300, 1)
    const rounds = [...Map.groupBy(order, ({ round }) => round).values()].map((round) =>
      round.map(({ item }) => item),
    )
    assert.deepEqual(new Set(rounds.map((round) => round.toSorted().join(''))), new Set(['abc']))
    for (const item of 'abc') assert.ok(rounds.filter(([first]) => first === item).length > 70)
    assert.deepEqual(shuffledRounds(['a', 'b', 'c'], 300, 1), order)
  })
})

const STARTS_RUNS = /\/(run\/run|run-queue|run-monitor|simulate-run|simulation\/simulator)\.ts'/
const CALLS_EXECUTOR = /[eE]xecutor(\(.*\))?\.run\(/

// An architecture rule: commands supply plans.
test('outside harness/run, only the engine and a single simulation start runs', () => {
  const outside = globSync('harness/**/*.ts', {
    exclude: ['harness/run/**', 'harness/measurements/experiment/**'],
  })
  const starting = outside.filter((path) => {
    const text = readFileSync(path, 'utf8')
    return STARTS_RUNS.test(text) || CALLS_EXECUTOR.test(text)
  })
  assert.deepEqual(starting.sort(), ['harness/sweep/perform-simulate.ts'])
})
