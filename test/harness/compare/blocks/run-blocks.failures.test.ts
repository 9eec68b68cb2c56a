/** Comparisons and bisections of commits that crash, hang or do not converge, and of a machine that is short of CPU. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { bisectionDocument } from '../../../../analysis/bisect/bisection-document.ts'
import { exitCodeUnder } from '../../../../analysis/judgement/decide.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { performBisect } from '../../../../harness/bisect/perform-bisect.ts'
import { performCompare } from '../../../../harness/compare/perform-compare.ts'
import { adapter, session } from '../../../support/experiment-kinds.ts'
import { FLAWS } from '../../../support/flawed-runs.ts'
import {
  mockContext,
  NOT_CONVERGED,
  PANIC,
  SHORT_OF_CPU,
  STARVED,
  withExits,
  withRtt,
} from '../../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../../support/mocks.ts'
import { makeRepository } from '../../../support/stored-history.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(noVirtualNetwork)

const warned = (code: string) => ({ warnings: [{ code, message: code, advice: 'the advice' }] })
const NOT_FORMED = { outcome: 'failed', convergenceS: null, ...warned('cluster-not-formed') }
const PLANTED = {
  'a panic at start': { name: 'exit', isAtStart: true, run: { ...NOT_FORMED, ...withExits(3) } },
  'a later exit': { name: 'exit', run: withExits(1, 5) },
  'a hang at start': { name: 'convergence', isAtStart: true, run: NOT_FORMED },
  'a later hang': { name: 'convergence', run: warned('members-stalled') },
  'no convergence': { name: 'convergence', run: NOT_CONVERGED },
}

const sideOf = (name: string) => (name.includes('candidate') ? 'candidate' : 'base')

/** `planted` adds to a healthy record, whose RTT varies by up to 1 %. */
function scripted(planted) {
  const random = seededRandom(1)
  return mockContext((run) => ({ ...withRtt(1e-4 * (1 + random() / 100)), ...planted(run) }))
}

async function compare(out: string, planted, options = {}) {
  const sides = [adapter(out), adapter(out, 'two')]
  const context = scripted((run) => planted(sideOf(run.name), run.name))
  const all = { out, primary: 'rtt.p50', nodes: 4, seed: 1, ...options }
  const report = await performCompare(sides, all, session(context))
  const exitCodes = [[], ['regression'], ['inconclusive']].map((failOn) =>
    exitCodeUnder(report.result.decision, failOn),
  )
  return { ...report, context, exitCodes }
}

for (const [title, { name, isAtStart, run }] of Object.entries(PLANTED)) {
  describe(title, () => {
    for (const serial of [false, true]) {
      test(`in the candidate is a regression${serial ? ', in serial runs' : ''}`, async () => {
        await using out = await temporaryFolder()
        const planted = (side) => side === 'candidate' && run
        const { result, exitCodes, context } = await compare(out.path, planted, { serial })
        assert.deepEqual([result.verdict, result.failures.blamed], ['regression', 'candidate'])
        assert.deepEqual(result.changes, [
          { kind: 'failure', name, base: 0, candidate: 1, unit: 'share', verdict: 'regression' },
        ])
        assert.deepEqual(exitCodes, [isAtStart ? 1 : 0, 99, 99])
        assert.ok(result.metrics.every(({ candidate }) => candidate.runs === 0))
        assert.ok(context.measured().length <= 12, `${context.measured().length} runs`)
      })
    }

    test('in the base is no regression', async () => {
      await using out = await temporaryFolder()
      const { result, exitCodes } = await compare(out.path, (side) => side === 'base' && run)
      assert.deepEqual([result.verdict, result.failures.blamed], ['inconclusive', 'base'])
      assert.partialDeepStrictEqual(result.changes, [{ name, verdict: 'improvement' }])
      assert.match(result.reason, /^only the base failed/)
      assert.deepEqual(exitCodes, [isAtStart ? 1 : 0, 1, 1])
    })

    test('on both sides fails the measurement', async () => {
      await using out = await temporaryFolder()
      const comparing = compare(out.path, () => run)
      if (isAtStart) {
        const expected = { message: /failed on both sides/, suggestion: /^the advice/ }
        return await assert.rejects(comparing, expected)
      }
      const { result, exitCodes, document } = await comparing
      assert.deepEqual([result.verdict, result.failures.blamed], ['inconclusive', 'both'])
      assert.deepEqual([result.changes, document.verdict.tone], [[], 'attention'])
      assert.deepEqual(exitCodes, [name === 'exit' ? 1 : 0, 1, 1])
    })
  })
}

test('the headline, the Markdown comment and the stored result have the exit and its output', async () => {
  await using out = await temporaryFolder()
  const planted = (side) => side === 'candidate' && withExits(3)
  const { document, page, result } = await compare(out.path, planted, { primary: undefined })
  const headline = /3 of 4 members of the candidate exited \(code 2\) after 1\.2 s/
  assert.match(document.verdict.text, headline)
  assert.deepEqual(document.verdict.quote, [PANIC])
  assert.deepEqual(result.options.primary, ['rtt.p50', 'rtt.p99'])
  const read = (file: string) => readFileSync(join(page, '..', file), 'utf8')
  for (const text of [read('report.md'), read('report.html')]) assert.ok(text.includes(PANIC))
  assert.deepEqual(parseComparison(read('comparison.json')).comparison.failures, result.failures)
})

test('a candidate that converges and then falls apart is a regression', async () => {
  await using out = await temporaryFolder()
  const sizes = [{ atS: 1, least: 1, median: 1, most: 2 }]
  const apart = { sizes, falsePositives: { suspicions: 2, deaths: 2 } }
  const { result } = await compare(out.path, (side) => side === 'candidate' && apart)
  assert.deepEqual([result.verdict, result.changes[0].name], ['regression', 'convergence'])
})

test('a single exit of the candidate is in the headline, and prevents both verdicts', async () => {
  for (const once of ['block-02-candidate', 'block-01-candidate']) {
    await using out = await temporaryFolder()
    const planted = (_, name) => name === once && withExits(1)
    const { result, document, exitCodes } = await compare(out.path, planted, { blocks: 6 })
    assert.deepEqual([result.verdict, result.failures.blamed], ['inconclusive', null])
    assert.deepEqual([result.metrics[0].verdict, exitCodes], ['equivalent', [0, 1, 1]])
    assert.deepEqual([document.verdict.quote, result.failures.candidate.failed], [[PANIC], 1])
  }
})

test('exits that repeat in the candidate get extra blocks until they decide', async () => {
  await using out = await temporaryFolder()
  const planted = (_, name) => /^block-\d[24680]-candidate$/.test(name) && withExits(1)
  const { result } = await compare(out.path, planted, { blocks: 6 })
  assert.deepEqual([result.verdict, result.failures.candidate.failed], ['regression', 6])
})

test('a candidate that misses the crash in half of its runs is a regression', async () => {
  await using out = await temporaryFolder()
  const [missed] = FLAWS['crashes-missed'].detection
  const planted = (_, name) => {
    const isBlind = /^block-\d[24680]-candidate$/.test(name)
    return { detection: [{ ...missed, firstDeadS: 2, allDeadS: isBlind ? null : 3 }] }
  }
  const options = { scenario: 'crash', primary: 'detection.all', blocks: 12 }
  const { result, exitCodes } = await compare(out.path, planted, options)
  assert.deepEqual(
    [result.verdict, result.failures.blamed, exitCodes[1]],
    ['regression', 'candidate', 99],
  )
})

test('occasional exits on both sides leave the timings, and fail a gate', async () => {
  await using out = await temporaryFolder()
  const planted = (_, name) =>
    /^block-0(?:2-base|[35]-candidate)$/.test(name) && { ...withExits(1), ...withRtt(1) }
  const { result, document, exitCodes } = await compare(out.path, planted)
  assert.deepEqual([result.metrics[0].verdict, document.verdict.tone], ['equivalent', 'attention'])
  assert.deepEqual([result.failures.blamed, exitCodes], [null, [0, 1, 1]])
  assert.ok(result.metrics[0].candidate.high < 2e-4)
})

test('an exit that happens only when both clusters run at once is not held against a side', async () => {
  await using out = await temporaryFolder()
  const sides = [adapter(out.path), adapter(out.path, 'two')]
  const context = scripted(
    ({ partner, name }) => partner && /candidate/.test(name) && PLANTED['a panic at start'].run,
  )
  const options = { out: out.path, primary: 'rtt.p50', nodes: 4, blocks: 6 }
  const { result } = await performCompare(sides, options, session(context))
  assert.deepEqual([result.verdict, result.failures], ['equivalent', undefined])
  assert.ok(result.warnings.some(({ code }) => code === 'duet-failed'))
})

test('a random exit in the first round counts, and the sides still run at once', async () => {
  await using out = await temporaryFolder()
  const planted = (_, name) => name === 'block-01-base' && PLANTED['a panic at start'].run
  const { result, context } = await compare(out.path, planted, { blocks: 6 })
  assert.deepEqual([result.failures.base.exited, 'partner' in context.measured().at(-1)], [1, true])
})

test('a candidate that always exits is blamed although the base sometimes fails too', async () => {
  for (const flaw of [NOT_CONVERGED, withExits(1)]) {
    await using out = await temporaryFolder()
    const planted = (side, name) =>
      side === 'candidate' ? withExits(3) : /^block-0[13]-base$/.test(name) && flaw
    const { result, exitCodes } = await compare(out.path, planted)
    assert.deepEqual([result.failures.blamed, exitCodes[1]], ['candidate', 99])
  }
})

test('a side with a member that never probes is named, and gets no check mark', async () => {
  await using out = await temporaryFolder()
  const planted = (side) => side === 'candidate' && warned('members-not-probing')
  const { result, document } = await compare(out.path, planted, { blocks: 6 })
  assert.deepEqual([result.verdict, document.verdict.tone], ['regression', 'bad'])
  assert.ok(result.warnings.some(({ message }) => message.startsWith("in 6 of the candidate's")))
})

test('a candidate that never has the primary metric is a regression', async () => {
  await using out = await temporaryFolder()
  const { result } = await compare(out.path, (side) => side === 'candidate' && { rtt: null })
  assert.deepEqual([result.verdict, result.changes[0].name], ['regression', 'convergence'])
  assert.equal(result.failures.candidate.example.symptom, 'had no rtt.p50')
})

test('a crash when told to stop is held against a side, whose runs keep their timings', async () => {
  const exits = withExits(4).exits.map((exit) => ({ ...exit, isOnStop: true }))
  for (const [sides, verdict, tone] of [
    [/candidate/, 'regression', 'bad'],
    [/./, 'inconclusive', 'attention'],
  ]) {
    await using out = await temporaryFolder()
    const { result, document } = await compare(out.path, (side) => sides.test(side) && { exits }, {
      blocks: 6,
    })
    assert.deepEqual([result.verdict, document.verdict.tone], [verdict, tone])
    assert.ok(result.metrics[0].candidate.runs > 0)
    assert.match(document.verdict.text, /of the candidate crashed when told to stop \(code 2\)/)
  }
})

test('recorded runs with exits enter no timing, and blame their side', async () => {
  await using out = await temporaryFolder()
  const { page } = await compare(out.path, (side) => side === 'candidate' && withExits(1), {
    serial: true,
  })
  const sides = ['base', 'candidate'].map((side) => join(page, '..', `block-*-${side}*`))
  const { result } = await performCompare(sides, { out: out.path }, session(mockContext()))
  assert.deepEqual([result.verdict, result.options.design], ['regression', 'recorded'])
})

test('a sweep names the point whose members exit, and leaves out its runs', async () => {
  await using out = await temporaryFolder()
  const sides = ['one', 'two', 'three'].map((name) => adapter(out.path, name))
  const context = scripted(({ name }) => name.startsWith('point-02') && withExits(2))
  const { result, document } = await performCompare(
    sides,
    { out: out.path, blocks: 2 },
    session(context),
  )
  assert.deepEqual(
    result.points.map(({ side }) => side),
    [sides[0], sides[2]],
  )
  assert.partialDeepStrictEqual(result.failures, [{ side: sides[1], runs: 4, failed: 4 }])
  assert.deepEqual([document.verdict.tone, document.verdict.quote], ['bad', [PANIC]])
})

describe('a CPU shortage', () => {
  const slower = (side) => side === 'candidate' && withRtt(1.87e-4)
  const shared = ({ warnings }) => warnings.some(({ code }) => code === 'shared-cpu-shortage')

  for (const serial of [false, true]) {
    test(`of both sides is reported, and the comparison goes on${serial ? ' in serial runs' : ''}`, async () => {
      await using out = await temporaryFolder()
      const planted = (side) => ({ ...SHORT_OF_CPU, ...slower(side) })
      const { result } = await compare(out.path, planted, { serial, blocks: 7 })
      assert.deepEqual([result.verdict, shared(result)], ['regression', true])
      assert.equal(result.invalidRuns.cpuShortage, serial ? 3 : 0)
      const resumed = mockContext()
      const again = await performCompare([], { out: out.path, resume: 'latest' }, session(resumed))
      assert.deepEqual(
        [again.result.verdict, resumed.measured().length],
        ['regression', serial ? 1 : 0],
      )
    })
  }

  test('of the machine counts for both simultaneous runs, even if only one reading is over the limit', async () => {
    await using out = await temporaryFolder()
    const { result, context } = await compare(out.path, (side) => side === 'base' && SHORT_OF_CPU, {
      blocks: 6,
    })
    assert.deepEqual([result.verdict, context.measured().length], ['equivalent', 12])
  })

  test('of one side is repeated, unless that side keeps causing it', async () => {
    const own = { cpuDelay: { ...STARVED.cpuDelay, isOwnLoad: true } }
    for (const [shortage, verdict] of [
      [STARVED, 'inconclusive'],
      [own, 'regression'],
    ]) {
      await using out = await temporaryFolder()
      const planted = (side) => side === 'candidate' && { ...shortage, ...slower(side) }
      assert.equal((await compare(out.path, planted, { blocks: 6 })).result.verdict, verdict)
    }
  })

  test('that spoils one block does not discard the others', async () => {
    await using out = await temporaryFolder()
    const planted = (side, name) => (name.startsWith('block-06') ? NOT_CONVERGED : slower(side))
    const { result } = await compare(out.path, planted, { blocks: 6 })
    assert.equal(result.verdict, 'regression')
    assert.deepEqual(
      result.metrics[0].blocks.map(({ block }) => block),
      [1, 2, 3, 4, 5, 7],
    )
  })
})

describe('a bisection of eight commits', () => {
  /** `planted` gets the commit's position. GOOD is 0. */
  async function bisect(planted) {
    await using out = await temporaryFolder()
    const { shas } = makeRepository(out.path, 9)
    const context = scripted(({ program, name }) => planted(shas.indexOf(program.commit.sha), name))
    const [cwd, cache] = [process.cwd(), process.env['XDG_CACHE_HOME']]
    await using other = await temporaryFolder()
    process.env['XDG_CACHE_HOME'] = other.path
    process.chdir(out.path)
    try {
      const options = { out: other.path, start: adapter(other.path), nodes: 4, explain: false }
      const { result } = await performBisect([shas[0], shas[8]], options, session(context))
      return {
        result,
        document: bisectionDocument(result),
        suspects: result.suspects.map(({ sha }) => shas.indexOf(sha)),
      }
    } finally {
      process.chdir(cwd)
      if (cache === undefined) delete process.env['XDG_CACHE_HOME']
      else process.env['XDG_CACHE_HOME'] = cache
    }
  }

  for (const kind of ['a panic at start', 'a later exit', 'no convergence']) {
    test(`finds the first commit with ${kind}`, async () => {
      const { result, suspects, document } = await bisect((at) => at >= 3 && PLANTED[kind].run)
      assert.deepEqual([result.outcome, suspects], ['found', [3]])
      assert.ok(result.confidence > 0.9)
      assert.deepEqual(document.verdict.quote, PLANTED[kind].name === 'exit' ? [PANIC] : [])
    })
  }

  test('skips a commit that fails in another way than BAD', async () => {
    const { suspects } = await bisect((at) => (at === 4 ? NOT_CONVERGED : at >= 5 && withExits(1)))
    assert.deepEqual(suspects, [4, 5])
  })

  test('for a slowdown skips a commit that crashes, and says so', async () => {
    const found = await bisect((at) => (at === 4 ? withExits(1) : at >= 6 && withRtt(2e-4)))
    assert.deepEqual([found.suspects, found.result.steps[1].verdict], [[6], 'skipped'])
    assert.deepEqual(found.document.verdict.quote, [PANIC])
  })

  test('stops with the reason if GOOD crashes', async () => {
    const { result } = await bisect((at) => at === 0 && withExits(1))
    assert.equal(result.outcome, 'undecided')
    assert.match(result.reason, /only the base failed/)
  })

  test('goes on through CPU steal and a block that does not converge', async () => {
    const { result, suspects } = await bisect((at, name) => ({
      ...SHORT_OF_CPU,
      ...(at >= 7 && withRtt(1.87e-4)),
      ...(name.startsWith('block-06') && NOT_CONVERGED),
    }))
    assert.deepEqual([result.outcome, suspects], ['found', [7]])
    assert.equal(result.warnings[0].code, 'shared-cpu-shortage')
  })
})
