/** Which runs a comparison of two commits uses: an earlier measurement, recorded runs, or new ones on the mock executor. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { comparisonDocument } from '../../../analysis/compare/report/comparison-document.ts'
import { reportBlocks } from '../../../harness/compare/compare.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { adapter, session } from '../../support/experiment-kinds.ts'
import { mockContext, withRtt } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'
import { storeSide } from '../../support/sample-comparison.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(noVirtualNetwork)

let folder: Awaited<ReturnType<typeof temporaryFolder>>
let shas: readonly string[]
const [cwd, cacheBefore] = [process.cwd(), process.env['XDG_CACHE_HOME']]

before(async () => {
  folder = await temporaryFolder()
  process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
  mkdirSync(join(folder.path, 'repository'))
  shas = makeRepository(join(folder.path, 'repository'), 3).shas
})
after(async () => {
  if (cacheBefore === undefined) delete process.env['XDG_CACHE_HOME']
  else process.env['XDG_CACHE_HOME'] = cacheBefore
  await folder[Symbol.asyncDispose]()
})

const SIDES = ['main~1', 'main']
const flags = (more = {}) => ({
  start: adapter(folder.path),
  serial: true,
  blocks: 2,
  duration: '1s',
  nodes: 2,
  ...more,
})

/** Compares into the folder `out`, and is interrupted by the run whose name starts with `stopAt`. */
async function compared(out: string, sides: string[], options: object, stopAt = 'never') {
  const context = mockContext(({ name }) => {
    if (name.startsWith(stopAt)) context.stop.abort()
    const noise = name.includes('candidate') ? (Number(/\d+/.exec(name)?.[0] ?? 0) % 2) / 50 : 0
    return withRtt(1e-4 * (1 + noise))
  })
  process.chdir(join(folder.path, 'repository'))
  try {
    const input = { out: join(folder.path, out), explain: false, ...options }
    const outcome = await performCompare(sides, input, session(context))
    return {
      ...(outcome as Extract<typeof outcome, { reportInput: unknown }>),
      runs: context.measured().length,
    }
  } finally {
    process.chdir(cwd)
  }
}

test('two commits are measured every time, and --no-measure reads their newest measurement', async () => {
  const runs = async (options: object, sides = SIDES) =>
    (await compared('again', sides, options)).runs
  await assert.rejects(runs({ measure: false }), { suggestion: /--no-measure/ })
  const first = await compared('again', SIDES, flags())
  assert.deepEqual([first.runs, first.result.isStored], [4, undefined])
  // The ids tell the time only to the second.
  await setTimeout(1000)
  assert.equal(await runs(flags({ blocks: 1 })), 2)

  const stored = await compared('again', SIDES, flags({ nodes: 3, measure: false }))
  assert.deepEqual([stored.runs, stored.reportInput.sides.base.runs.length], [0, 1])
  assert.match(comparisonDocument(stored.reportInput).title, /stored results/)
  for (const other of [
    ['main~2', 'main'],
    ['main~1', 'main~2'],
  ]) {
    await assert.rejects(runs({ measure: false }, other), /no recorded runs/)
  }
})

test('a measurement answers if nothing says how to start the program', async () => {
  await compared('unstartable', SIDES, flags({ blocks: 1 }))
  const { runs, result } = await compared('unstartable', SIDES, {})
  assert.deepEqual([runs, result.isStored], [0, true])
})

test('an interrupted measurement does not answer, but can be reported and resumed', async () => {
  const resultsDir = join(folder.path, 'interrupted', 'results')
  const report = (id: string) =>
    reportBlocks(join(resultsDir, id), { resultsDir, tracesDir: resultsDir }, undefined)
  const first = await compared('interrupted', SIDES, flags({ margin: '20%' }), 'block-02')
  const id = first.reportInput.facts.find((fact) => fact.includes('-compare-')) ?? ''
  assert.deepEqual([first.isInterrupted, first.runs], [true, 3])
  assert.ok(first.result.warnings.some(({ code }) => code === 'before-the-end'))
  await assert.rejects(compared('interrupted', SIDES, { measure: false }), /no recorded runs/)
  assert.equal((await report(id)).summary.options.margin, 0.2)
  assert.equal((await compared('interrupted', [id], {})).isInterrupted, true)
  await assert.rejects(
    compared('interrupted', ['main~2', 'main'], flags({ resume: id })),
    /the base changed/,
  )

  const resumed = await compared('interrupted', [], { resume: id })
  assert.deepEqual([resumed.isInterrupted, resumed.runs], [false, 1])
  assert.equal(resumed.result.options.seed, first.result.options.seed)
})

test('an interruption before the first block has finished leaves nothing to compare', async () => {
  await assert.rejects(compared('empty', SIDES, flags(), 'block-01'), { exitCode: 130 })
})

test('recorded runs are compared with --no-measure, or without a command to start', async () => {
  for (const [name, at] of Object.entries({ before: 1, after: 2 })) {
    const commit = { sha: shas[at], dirty: false, ref: null }
    await storeSide(join(folder.path, 'recorded'), { name, commit, runs: 1 })
  }
  const design = async (options: object) =>
    (await compared('recorded', SIDES, options)).result.options.design
  assert.deepEqual(
    [await design({}), await design(flags({ measure: false })), await design(flags({ blocks: 1 }))],
    ['recorded', 'recorded', 'interleaved'],
  )
})

test('a project with an adapter is measured, however many runs are recorded', async (t) => {
  const own = join(folder.path, 'repository', 'swimbench.adapter.ts')
  writeFileSync(own, `export { default } from ${JSON.stringify(adapter(folder.path))}`)
  t.after(() => rmSync(own))
  for (const at of [1, 2]) {
    const commit = { sha: shas[at], dirty: false, ref: null }
    await storeSide(join(folder.path, 'enough'), { name: `at${at}`, commit, runs: 6 })
  }
  const { result } = await compared('enough', SIDES, {})
  assert.deepEqual([result.options.design, result.isStored], ['interleaved', undefined])
})

test('only a finished A/A test saves a noise floor, which binds later comparisons but not itself', async () => {
  const hasFloor = () => existsSync(join(folder.path, 'noise', 'results', 'noise-floor.json'))
  const options = flags({ blocks: 6, primary: 'rtt.p50' })
  await compared('noise', SIDES, options)
  // `latest` goes by the ids, which tell the time only to the second.
  await setTimeout(1000)
  await compared('noise', ['main'], { ...options, aa: true, blocks: 7 }, 'block-07')
  assert.equal(hasFloor(), false)
  await compared('noise', [], { resume: 'latest' })
  assert.equal(hasFloor(), true)
  await assert.rejects(compared('noise', SIDES, { primary: 'rtt.p50', margin: '1%' }), {
    exitCode: 2,
    suggestion: /--margin 3%/,
  })
  assert.equal(
    (await compared('noise', [], { resume: 'latest', margin: '1%' })).result.options.margin,
    0.01,
  )
})
