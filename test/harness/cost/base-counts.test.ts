import assert from 'node:assert/strict'
import { readdir, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { costHistoryRuns } from '../../../analysis/history/cost-history.ts'
import { BaseCounts } from '../../../harness/cost/base-counts.ts'
import { isCacheEntry } from '../../../harness/machine/files/ownership.ts'
import { userCache } from '../../../harness/machine/files/user-cache.ts'
import { emptyCache } from '../../support/empty-cache.ts'
import { panicking, scriptedCost } from '../../support/scripted-cost.ts'

const PLAIN = ['plain', 'plain']
const RECOUNTED = ['counted', 'counted', ...PLAIN]
const ALL = [...RECOUNTED, 'short-soak']
const healthy = () => ({})
const joining = (factor: number) => ({ factors: { 'join.instructions': factor } })
let comparisons = 0

/** Each comparison has another seed. `ofBase` lists the kinds of runs that the base really made. */
async function compared(script, { reuses = true, ...options } = {}) {
  const seed = ++comparisons
  const result = await scriptedCost(
    (run) => ({ hasStoppedTimers: true, publishes: true, ...script(run) }),
    {
      ...options,
      plan: { soaksEarly: true },
      async prepare(setup) {
        const kept = await BaseCounts.open({ ...setup, seed }, `comparison-${seed}`, reuses)
        return { ...setup, kept, seed: kept.seed }
      },
    },
  )
  await result.setup.kept.save(result.file.measurement)
  const ofBase = result.attempts.flatMap((name) => /^(.*)-base-/.exec(name)?.[1] ?? []).sort()
  return { ...result, ofBase, measurement: result.file.measurement }
}

test('a second comparison repeats only the runs of the base that depend on the moment', async () => {
  await using _cache = await emptyCache()
  const first = await compared(healthy)
  const second = await compared(({ side }) => side === 'candidate' && joining(0.8))
  assert.deepEqual([first.ofBase, second.ofBase], [ALL, PLAIN])
  assert.deepEqual([second.verdict, second.cost.functions[0].name], ['improvement', 'main.f'])
  assert.equal(second.measurement.seed, first.measurement.seed)
  assert.equal(costHistoryRuns(second.measurement, 'second').length, 6)
})

test('a regression or a leak stands only against a fresh base', async () => {
  await using _cache = await emptyCache()
  const growing = { holds: (_, work) => ({ liveBytes: 1e6 + 40 * work }) }
  await compared(healthy)
  const drifted = await compared(() => ({ ...joining(1.3), ...growing }))
  assert.deepEqual([drifted.verdict, drifted.ofBase], ['equivalent', ALL])
  const worse = await compared(({ side }) => joining(side === 'base' ? 1.3 : 2))
  assert.deepEqual([worse.verdict, worse.ofBase], ['regression', RECOUNTED])
  const leaking = await compared(({ side }) => ({
    ...joining(1.3),
    ...(side === 'candidate' && growing),
  }))
  assert.deepEqual(
    [leaking.verdict, leaking.ofBase],
    ['regression', ['long-soak-idle', ...PLAIN, 'short-soak']],
  )
})

test('a base is not kept if it varies, fails or runs by the clock', async () => {
  for (const script of [
    ({ number }) => joining(number === 1 ? 1 : 1.1),
    ({ name }) => name === 'plain-base-1' && panicking('nil map'),
    () => ({ hasStoppedTimers: false }),
  ]) {
    await using _cache = await emptyCache()
    const { setup } = await compared(script)
    assert.equal((await BaseCounts.open(setup, 'next', true)).origin, undefined)
  }
})

test('our agent is kept although its counts differ between seeds', async () => {
  await using _cache = await emptyCache()
  const program = { isOurs: true, build: 'tree' }
  const { setup } = await compared(({ number }) => joining(number === 1 ? 1 : 1.1), { program })
  assert.notEqual((await BaseCounts.open(setup, 'next', true)).origin, undefined)
})

test('counts are not reused for another build, other settings or a damaged file, or on request', async () => {
  await using _cache = await emptyCache()
  const [{ setup }] = await Promise.all([compared(healthy), compared(healthy)])
  const isReused = async (changes = {}, reuses = true) =>
    (await BaseCounts.open({ ...setup, ...changes }, 'next', reuses)).origin !== undefined
  const rebuilt = { ...setup.builds.base, executed: { files: [{ digest: 'other' }] } }
  assert.equal(await isReused(), true)
  assert.equal(await isReused({}, false), false)
  assert.equal(await isReused({ builds: { base: rebuilt } }), false)
  assert.equal(await isReused({ conditions: { preset: 'wan' } }), false)
  assert.deepEqual((await compared(healthy, { setup: { members: 500 } })).ofBase, RECOUNTED)
  const [name] = await readdir(join(userCache(), 'programs'))
  const folder = join(userCache(), 'programs', name)
  assert.ok(isCacheEntry(folder))
  await truncate(join(folder, 'counts.json.gz'), 200)
  assert.equal(await isReused(), false)
})

test("another build of the same program gets the kept counts, with its own checkout's paths", async () => {
  await using _cache = await emptyCache()
  const { setup, measurement } = await compared(healthy)
  const open = (tree: string, content: string, id: string) => {
    const executed = { content, files: [{ digest: tree }] }
    const base = { ...setup.builds.base, executed, source: { tree } }
    return BaseCounts.open({ ...setup, builds: { base } }, id, true)
  }
  const first = await open('/one/tree', 'same', 'first')
  first.add('work', {
    run: measurement.runs[0],
    phases: [{ functions: [{ file: '/one/tree/a.c' }] }],
  })
  await first.save(measurement)
  const kept = (await open('/two/tree', 'same', 'second')).find('work')
  assert.equal(kept.phases[0].functions[0].file, '/two/tree/a.c')
  assert.equal((await open('/two/tree', 'other', 'second')).find('work'), undefined)
})
