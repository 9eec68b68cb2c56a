/** Which runs a comparison of two commits uses: an earlier measurement, recorded runs, or new ones on the mock executor. */
import assert from 'node:assert/strict'
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { reportBlocks } from '../../../harness/compare/compare.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { allowance } from '../../../harness/machine/rights/this-process.ts'
import { adapter, session } from '../../support/experiment-kinds.ts'
import { mockContext, withRtt } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'
import { storeSide } from '../../support/sample-comparison.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { openedFolder, temporaryFolder } from '../../support/temporary-folder.ts'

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

test('a finished measurement is reused for the same commits, unless the flags ask for another', async () => {
  const runs = async (options: object, sides = SIDES) =>
    (await compared('reuse', sides, options)).runs
  await assert.rejects(runs({ measure: false }), { suggestion: /--no-measure/ })
  assert.equal(await runs(flags()), 4)
  assert.deepEqual(
    [
      await runs({}),
      await runs(flags({ blocks: 1 })),
      await runs(flags({ nodes: 3, measure: false })),
    ],
    [0, 0, 0],
  )
  assert.deepEqual(
    [
      await runs(flags({ blocks: 3 })),
      await runs(flags({ blocks: 1, nodes: 3 })),
      await runs(flags({ blocks: 1, measure: true })),
    ],
    [6, 2, 2],
  )
  for (const other of [
    ['main~2', 'main'],
    ['main~1', 'main~2'],
  ]) {
    await assert.rejects(runs({ measure: false }, other), /no recorded runs/)
  }
})

test('a measurement is repeated after a variable has changed, except with --no-measure', async (t) => {
  const runs = async (measure?: boolean) =>
    (await compared('variables', SIDES, flags({ blocks: 1, measure }))).runs
  assert.equal(await runs(), 2)
  t.after(() => delete process.env['MALLOC_ARENA_TEST'])
  process.env['MALLOC_ARENA_TEST'] = '3'
  assert.deepEqual([await runs(false), await runs(), await runs()], [0, 2, 0])
})

test('a measurement is repeated if the builds give other code, or if it had fewer rights', async () => {
  await using shared = await openedFolder()
  const [library, calls] = [join(folder.path, 'library.js'), join(shared.path, 'calls')]
  const options = flags({ blocks: 1, build: `printf b | tee -a ${calls}; cp ${library} plugin.js` })
  const runs = async () => (await compared('builds', SIDES, options)).runs
  writeFileSync(library, 'fast')
  assert.deepEqual([await runs(), await runs()], [2, 0])
  writeFileSync(library, 'slow')
  assert.equal(await runs(), 2)
  assert.equal(readFileSync(calls, 'utf8'), 'bb'.repeat(3))

  for (const file of globSync(join(folder.path, 'builds/results/*/blocks.json'))) {
    const stored = JSON.parse(readFileSync(file, 'utf8'))
    stored.executed.base.rights.pop()
    writeFileSync(file, JSON.stringify(stored))
  }
  assert.equal(await runs(), (await allowance()).granted.length > 0 ? 2 : 0)
})

test('a measurement is repeated after an uncommitted adapter was edited', async (t) => {
  const own = join(folder.path, 'repository', 'swimbench.adapter.ts')
  t.after(() => rmSync(own))
  const save = (comment: string) =>
    writeFileSync(own, `export { default } from ${JSON.stringify(adapter(folder.path))} ${comment}`)
  const isReused = async (): Promise<boolean> => {
    const { result, runs } = await compared('adapter', SIDES, { serial: true, blocks: 1 })
    return runs === 0 && !result.isIdentical
  }
  save('')
  assert.deepEqual([await isReused(), await isReused()], [false, true])
  save('// edited')
  assert.deepEqual([await isReused(), await isReused()], [false, true])
})

test('a measurement that lacked Valgrind is repeated once that is installed', async (t) => {
  const { PATH } = process.env
  t.after(() => Object.assign(process.env, { PATH }))
  process.env['PATH'] = `${folder.path}:${PATH}`
  const runsWith = async (version) => {
    writeFileSync(join(folder.path, 'valgrind'), `#!/bin/sh\necho valgrind-${version}`, {
      mode: 0o755,
    })
    return (await compared('counts', SIDES, flags())).runs
  }
  await runsWith('3.1.0')
  const [file] = globSync(join(folder.path, 'counts/results/*/blocks.json'))
  const stored = JSON.parse(readFileSync(file, 'utf8'))
  writeFileSync(file, JSON.stringify({ ...stored, lacksValgrind: true }))
  assert.deepEqual([await runsWith('3.1.0'), await runsWith('3.22.0')], [0, 4])
})

test('an interrupted measurement is not reused, but can be reported and resumed', async () => {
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

test('recorded runs are compared unless measurement flags are given', async () => {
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

test('in a project that can be built, only enough runs or the same question prevent measuring', async (t) => {
  const own = join(folder.path, 'repository', 'swimbench.adapter.ts')
  writeFileSync(own, `export { default } from ${JSON.stringify(adapter(folder.path))}`)
  t.after(() => rmSync(own))
  for (const [at, runs] of [5, 6, 6].entries()) {
    const commit = { sha: shas[at], dirty: false, ref: null }
    await storeSide(join(folder.path, 'enough'), { name: `at${at}`, commit, runs })
  }
  const isStored = async (sides: string[], options = {}): Promise<boolean> => {
    const { result, runs } = await compared('enough', sides, options)
    return runs === 0 && !result.isIdentical
  }
  assert.equal(await isStored(SIDES), true)
  assert.equal(await isStored(['main~2', 'main'], { nodes: 3 }), false)
  assert.equal(await isStored(['main~2', 'main']), false)
  assert.equal(await isStored(['main~2', 'main']), true)
  assert.equal(await isStored(['main~2', 'main'], { margin: '20%' }), false)
})

test('recorded runs that give no verdict are measured anew, however many they are', async (t) => {
  const own = join(folder.path, 'repository', 'swimbench.adapter.ts')
  writeFileSync(own, `export { default } from ${JSON.stringify(adapter(folder.path))}`)
  t.after(() => rmSync(own))
  for (const at of [1, 2]) {
    const commit = { sha: shas[at], dirty: false, ref: null }
    const change = (record) => ({
      ...record,
      rtt: { ...record.rtt, p50: 1e-4 * (1 + Number(record.id.at(-1))) },
    })
    await storeSide(join(folder.path, 'noisy'), { name: `at${at}`, commit, runs: 6, change })
  }
  const { result } = await compared('noisy', SIDES, {})
  assert.equal(result.options.design, 'interleaved')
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
