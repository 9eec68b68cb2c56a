/** Bisections of five commits on the mock executor. */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { bisectionDocument } from '../../../analysis/bisect/bisection-document.ts'
import { bisect, bisectionReport } from '../../../harness/bisect/bisect.ts'
import { bisectRequestFrom } from '../../../harness/bisect/perform-bisect.ts'
import { readBisection } from '../../../harness/bisect/search-commits.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { adapter } from '../../support/experiment-kinds.ts'
import { mockContext, NOT_CONVERGED, withRtt } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(noVirtualNetwork)

let folder: Awaited<ReturnType<typeof temporaryFolder>>
let shas: readonly string[]
const cacheBefore = process.env['XDG_CACHE_HOME']

before(async () => {
  folder = await temporaryFolder()
  process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
  mkdirSync(join(folder.path, 'repository'))
  shas = makeRepository(join(folder.path, 'repository'), 5).shas
})
after(async () => {
  if (cacheBefore === undefined) delete process.env['XDG_CACHE_HOME']
  else process.env['XDG_CACHE_HOME'] = cacheBefore
  await folder[Symbol.asyncDispose]()
})

/** `run` returns a commit's median RTT in a block, or other changes to its record. Commit 0 is GOOD. */
async function bisected(
  run: (commit: number, block: number, stop: () => void) => number | object,
  more = {},
) {
  const context = mockContext(({ name, program }) => {
    const block = Number(/\d+/.exec(name)?.[0] ?? 0)
    const result = run(shas.indexOf(program?.commit?.sha ?? ''), block, () => context.stop.abort())
    return typeof result === 'number' ? withRtt(result) : result
  })
  const input = {
    out: folder.path,
    start: adapter(folder.path),
    serial: true,
    explain: false,
    blocks: 8,
    seed: 1,
  }
  const request = {
    ...(await bisectRequestFrom(input)),
    sizing: undefined,
    good: shas[0],
    bad: shas[4],
  }
  const result = await bisect({
    ...request,
    repositoryFolder: join(folder.path, 'repository'),
    ...context,
    ...more,
  })
  const steps = result.steps.map(
    ({ sha, verdict, blocks }) => `${shas.indexOf(sha)} ${verdict} ${blocks}`,
  )
  return { result, steps, context }
}

test('halves the range, stops each commit at its first verdict, and resumes after an interruption', async () => {
  const rtt = (commit: number) => [1, 1, 1.2, 2, 2][commit]
  const first = await bisected((commit, block, stop) => {
    if (commit === 3 && block === 1) stop()
    return rtt(commit)
  })
  assert.deepEqual([first.result.outcome, ...first.steps], ['interrupted', '4 bad 6', '2 good 6'])
  assert.match(first.context.notes.at(-1) ?? '', /--resume/)
  const resumeFrom = first.result.id
  await assert.rejects(bisected(rtt, { resumeFrom, margin: 0.5 }), /margin/)

  const { result, steps, context } = await bisected(rtt, { resumeFrom })
  assert.deepEqual(
    [result.outcome, result.culprit?.sha, steps.at(-1)],
    ['found', shas[3], '3 bad 6'],
  )
  assert.equal(first.context.measured().length + context.measured().length, 3 * 12)
  assert.deepEqual(
    result.steps.map(({ change, interval, confidence }) =>
      [change, ...(interval ?? []), confidence].map((one) => one?.toFixed(1)).join(' '),
    ),
    ['1.0 1.0 1.0 1.0', '0.2 0.2 0.2 1.0', '1.0 1.0 1.0 1.0'],
  )
  assert.equal(context.notes.filter((text) => / change \d: /.test(text)).length, 3)
  assert.ok(!context.notes.some((text) => /--resume/.test(text)))
  assert.deepEqual(
    (await readBisection(join(folder.path, 'results', resumeFrom))).steps,
    result.steps,
  )
})

test('ends after the first step if BAD is within the margin, and counts invalid runs', async () => {
  let runs = 0
  const { result, steps } = await bisected((commit) =>
    commit === 0 && ++runs === 3 ? NOT_CONVERGED : 1 + commit / 100,
  )
  assert.deepEqual([result.outcome, ...steps], ['no-difference', '4 good 6'])
  assert.deepEqual(result.invalidRuns, { cpuShortage: 0, notConverged: 1 })
  assert.deepEqual(await bisectionReport(result, folder.path), bisectionDocument(result, undefined))
})

test('says that the costs of a rollout are unfinished, and then gives no ✓', async () => {
  const outcomeWith = async (id: string, warnings: object[]) => {
    const metric = { id, marginAbsolute: null, of: ({ rtt }) => rtt.p50 }
    const run = (commit: number) => ({
      ...withRtt(commit < 4 ? 1 : 2),
      ...(commit === 0 && { warnings }),
    })
    const { result } = await bisected(run, { metric })
    const { tone, text } = bisectionDocument(result, undefined).verdict
    return [result.outcome, tone, /unfinished/.test(text), result.warnings?.map(({ code }) => code)]
  }
  const cut = [{ code: 'cost-unfinished', message: 'cut short', advice: null }]
  assert.deepEqual(await outcomeWith('peers.cpuPerReplaced', cut), [
    'found',
    'attention',
    true,
    ['cost-unfinished'],
  ])
  assert.deepEqual(await outcomeWith('peers.cpuPerReplaced', []), [
    'found',
    'good',
    false,
    undefined,
  ])
  assert.deepEqual(await outcomeWith('peers.peakMemory', cut), ['found', 'good', false, undefined])
})

test('takes every look before it calls noisy ends undecided', async () => {
  const { result, steps } = await bisected((commit, block) =>
    commit === 0 ? 1 : [0.5, 2][block % 2],
  )
  assert.deepEqual([result.outcome, ...steps], ['undecided', '4 undecided 8'])
  assert.equal(result.steps[0].confidence, null)
})

test('is undecided, with a reason, if runs stay invalid', async () => {
  const { result, steps } = await bisected((_, block) => (block === 0 ? 1 : NOT_CONVERGED))
  assert.deepEqual([result.outcome, ...steps], ['undecided'])
  assert.match(result.reason ?? '', /converge/)
})

test('skips commits that cannot start, but fails if BAD or GOOD cannot', async () => {
  const without = (isBroken: (commit: number) => boolean) =>
    bisected((commit) => {
      if (isBroken(commit)) throw new UserError('cannot start')
      return commit === 0 ? 1 : 2
    })
  const { result, steps } = await without((commit) => commit > 0 && commit < 4)
  assert.deepEqual([result.outcome, result.suspects.length], ['range', 4])
  assert.deepEqual(steps.toSorted(), ['1 skipped 0', '2 skipped 0', '3 skipped 0', '4 bad 6'])
  await assert.rejects(
    without((commit) => commit === 4),
    /cannot start/,
  )
  let goodRuns = 0
  await assert.rejects(
    without((commit) => commit === 0 && ++goodRuns > 7),
    /cannot start/,
  )
})
