import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { UserError } from '../../../../harness/machine/errors.ts'
import {
  expectedMs,
  type Plan,
  runPlan,
} from '../../../../harness/measurements/experiment/engine.ts'
import { timeLeft } from '../../../../harness/measurements/experiment/progress.ts'
import {
  adviceFor,
  seedOf,
  type Trial,
  type TrialResult,
} from '../../../../harness/measurements/experiment/trial.ts'
import { writeRecord } from '../../../../harness/store/write-run.ts'
import { mockContext, NOT_CONVERGED, SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const FAILED = { outcome: 'failed' } as const
const DUET = { isTogether: true }

/** Each text is a group. The letter of a trial's name is its arm, and `x` means none. */
async function run(
  folder: string,
  context,
  groups: string[],
  plan: Partial<Plan<Trial>> = {},
  options = {},
) {
  const results: TrialResult[] = []
  const trial = (name: string): Trial => ({
    name,
    label: name,
    options: shortRun(folder, options),
    ...(name[0] !== 'x' && { arm: name.charAt(0) }),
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
      ...plan,
    },
    context,
  )
  const attempts = context.measured().map(({ name }) => name)
  return {
    results,
    attempts: attempts.join(' '),
    ids: results.map(({ record }) => record?.id).join(' '),
  }
}

const store = (folder: string, id: string, changes = {}) =>
  writeRecord(join(folder, 'results', id), { ...SAMPLE, id, ...changes })

describe('a resumed group', () => {
  for (const [name, plan, attempts, ids] of [
    ['repeats both sides of a duet if one is missing', DUET, 'a1-2 b1', 'a1-2 b1'],
    ['of serial runs repeats only the missing one', {}, 'b1', 'a1 b1'],
    ['repeats everything if the plan reuses nothing', { reuses: false }, 'a1-2 b1', 'a1-2 b1'],
  ] as const) {
    test(name, async () => {
      await using folder = await temporaryFolder()
      await store(folder.path, 'a1')
      const context = mockContext()
      const resumed = await run(folder.path, context, ['a1 b1'], plan)
      assert.deepEqual([resumed.attempts, resumed.ids], [attempts, ids])
      assert.ok(
        context.measured().every(({ partner }) => (partner !== undefined) === (plan === DUET)),
      )
    })
  }

  test('pairs only runs that were simultaneous', async () => {
    const later = { startedAt: new Date(Date.parse(SAMPLE.startedAt) + 60_000).toISOString() }
    for (const [second, attempts] of [
      [{ 'a1-2': FAILED, 'b1-2': {} }, 'a1-3 b1-3'],
      [{ 'b1-2': later }, 'a1-2 b1-3'],
      [{ 'a1-2': later, 'b1-2': later }, ''],
    ]) {
      await using folder = await temporaryFolder()
      for (const [id, changes] of Object.entries({ a1: {}, b1: NOT_CONVERGED, ...second }))
        await store(folder.path, id, changes)
      assert.equal((await run(folder.path, mockContext(), ['a1 b1'], DUET)).attempts, attempts)
    }
  })

  test('uses the last usable attempt, and does not count failed ones as invalid', async () => {
    await using folder = await temporaryFolder()
    const attempts = { a1: {}, 'a1-2': {}, 'a1-3': FAILED, 'a1-4': NOT_CONVERGED, a10: {} }
    for (const [id, changes] of Object.entries(attempts)) await store(folder.path, id, changes)
    const { results, ids } = await run(folder.path, mockContext(), ['a1'])
    assert.deepEqual(
      [ids, results[0].rejected.map(({ code }) => code)],
      ['a1-2', ['not-converged']],
    )
  })
})

describe('an unusable attempt', () => {
  test('repeats a whole duet, and is held against its own side only', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => (name === 'b1' ? NOT_CONVERGED : {}))
    const { ids, results } = await run(folder.path, context, ['a1 b1'], DUET)
    assert.deepEqual([ids, ...results.map(({ rejected }) => rejected.length)], ['a1-2 b1-2', 0, 1])
    assert.equal(context.notes.length, 1)
  })

  test('is repeated twice if only one of the attempts failed', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => (name === 'a1' ? FAILED : NOT_CONVERGED))
    assert.equal((await run(folder.path, context, ['a1'])).attempts, 'a1 a1-2 a1-3')
  })

  for (const [changes, kind, advice] of [
    [SHORT_OF_CPU, 'short-of-cpu', /--jobs/],
    [NOT_CONVERGED, 'unfinished', /^Check the command$/],
  ] as const) {
    test(`that threw and left a record has the problem ${kind}`, async () => {
      await using folder = await temporaryFolder()
      const context = mockContext(async ({ name }) => {
        await store(folder.path, name, changes)
        throw new UserError('did not form', { suggestion: 'Check the command' })
      })
      const [result] = (await run(folder.path, context, ['a1'])).results
      assert.equal(result.problem?.code, kind)
      assert.match(adviceFor(result) ?? '', advice)
    })
  }

  test('gives up its arm at the second lost trial, but never a trial without an arm', async () => {
    await using folder = await temporaryFolder()
    const { results } = await run(
      folder.path,
      mockContext(() => FAILED),
      ['a1 x1', 'a2 x2', 'a3 x3'],
    )
    assert.deepEqual(
      results.map(({ trial, record }) => `${trial.name} ${record?.id}`),
      ['a1 a1-2', 'x1 x1-2', 'a2 a2-2', 'x2 x2-2', 'a3 undefined', 'x3 x3-2'],
    )
  })
})

describe('an interruption', () => {
  for (const [outcome, ids] of [
    ['complete', 'a1 b1'],
    ['interrupted', ''],
  ] as const) {
    test(`as the second side of a duet ends ${outcome} reports "${ids}"`, async () => {
      await using folder = await temporaryFolder()
      const context = mockContext(({ name }) => {
        if (name === 'b1') context.stop.abort()
        return name === 'b1' ? { outcome } : {}
      })
      const ended = await run(folder.path, context, ['a1 b1', 'a2 b2'], DUET)
      assert.deepEqual([ended.attempts, ended.ids], ['a1 b1', ids])
    })
  }

  test('may have made a run fail, so that attempt is not counted against its side', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => {
      if (name === 'b1') context.stop.abort()
      return name === 'b1' ? FAILED : {}
    })
    const counted: string[] = []
    await run(folder.path, context, ['a1', 'b1'], {
      attempted: (attempts) => counted.push(...attempts.map(({ trial }) => trial.name)),
    })
    assert.deepEqual(counted, ['a1'])
  })

  test('does not report the skipped trials of an arm that was given up', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => {
      if (name === 'b1') context.stop.abort()
      return name === 'b1' ? {} : FAILED
    })
    assert.equal((await run(folder.path, context, ['a1', 'a2', 'b1', 'a3'])).results.length, 3)
  })
})

describe('progress', () => {
  /** Every run reports this phase once. Returns what the observer was shown. */
  async function shown(width: number, plan = {}, options = {}, phase = 'measuring') {
    await using folder = await temporaryFolder()
    const context = mockContext(undefined, width)
    const [lines, formed]: [unknown[], boolean[]] = [[], []]
    const executor = {
      ...context.executor,
      run(options, observer) {
        observer.progress({ phase })
        return context.executor.run(options, observer)
      },
    }
    const observer = {
      ...context.observer,
      progress: () => lines.push('phase'),
      busy: (text?: string) => lines.push(text?.replace(/ done after .*running/, ':')),
    }
    const problemOf = (_attempt, _trial, hasAnyFormed: boolean) => void formed.push(hasAnyFormed)
    await run(
      folder.path,
      { ...context, executor, observer },
      ['a1 b1', 'a2 b2'],
      { problemOf, ...plan },
      options,
    )
    return { lines, hasFormed: formed[0] }
  }

  test('shows phases for a single timed run, and otherwise the running trials', async () => {
    assert.deepEqual((await shown(1)).lines, [...Array(4).fill('phase'), undefined])
    assert.deepEqual((await shown(1, DUET)).lines, [
      '0 of 2: a1',
      '0 of 2: a1, b1',
      '1 of 2: a2',
      '1 of 2: a2, b2',
      undefined,
    ])
    assert.equal((await shown(1, {}, { durationMs: 1 })).lines[1], '0 of 2: b1')
    assert.deepEqual((await shown(4)).lines.slice(2, 4), [
      '0 of 2: a1, b1, a2',
      '0 of 2: 4 clusters',
    ])
  })

  test('tells the validity rule whether any cluster has formed', async () => {
    assert.deepEqual(
      [(await shown(1)).hasFormed, (await shown(1, {}, {}, 'forming')).hasFormed],
      [true, false],
    )
  })

  test('estimates the time left from the plan, and then from the measured groups', async (t) => {
    await using folder = await temporaryFolder()
    await store(folder.path, 'a1')
    let nowMs = 5000
    t.mock.method(performance, 'now', () => nowMs)
    const context = mockContext(({ name }) => {
      nowMs += name === 'a2' ? 1000 : 3000
      return {}
    })
    await run(folder.path, context, ['a1', 'a2', 'a3', 'a4'])
    assert.deepEqual(
      context.steps.map(({ leftMs }) => leftMs),
      [3 * 5700, 2 * 1000, 2000, 0],
    )
    assert.deepEqual(context.steps.slice(2).map(timeLeft), ['; about 2 s left', ''])
    assert.equal(expectedMs([{ options: shortRun('.', { bareRtt: true }) }] as never), 10_200)
  })
})

test('rounds have consecutive seeds, which wrap at 32 bits', () => {
  assert.deepEqual(
    [seedOf(7, 2), seedOf(2 ** 32 - 2, 1), seedOf(2 ** 32 - 2, 3)],
    [9, 2 ** 32 - 1, 1],
  )
})

test('a plan that never gives up attempts every trial of a failing arm', async () => {
  await using folder = await temporaryFolder()
  const { ids } = await run(
    folder.path,
    mockContext(() => FAILED),
    ['a1', 'a2', 'a3'],
    { neverGivesUp: true },
  )
  assert.equal(ids, 'a1-2 a2-2 a3-2')
})

test('a failing arm takes its partners with it, unless they are independent', async () => {
  const lastIds = async (plan) => {
    await using folder = await temporaryFolder()
    const context = mockContext(({ name }) => (name.startsWith('a') ? FAILED : {}))
    const { results } = await run(folder.path, context, ['a1 b1', 'a2 b2', 'a3 b3'], plan)
    return results.slice(-2).map(({ record }) => record?.id)
  }
  assert.deepEqual(await lastIds(DUET), [undefined, undefined])
  assert.deepEqual(await lastIds({ ...DUET, areArmsIndependent: true }), [undefined, 'b3'])
})
