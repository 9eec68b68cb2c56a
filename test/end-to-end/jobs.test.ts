/** `--jobs` with real clusters: the metrics that it rules out, and resuming parallel experiments. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, it } from 'node:test'
import { METRICS, needs } from '../../analysis/metrics/catalogue.ts'
import { runCharts } from '../../analysis/run/charts/run-charts.ts'
import { storedPlan } from '../../harness/compare/blocks/block-set.ts'
import { type CompareOptions, compare } from '../../harness/library/api.ts'
import { clusterExecutor } from '../../harness/measurements/experiment/executors.ts'
import { readRunData } from '../../harness/store/read-run.ts'
import { listRuns } from '../../harness/store/store.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const PLANTED = new URL('../fixtures/planted/adapter.ts', import.meta.url).href
const QUICK = { scenario: 'loss', nodes: 3, duration: 300, warmup: 0, jobs: 2 } as const

/** Declares timeouts so long that no run is short of CPU. */
async function writeAdapter(folder: string, name: string, fields = ''): Promise<string> {
  const path = join(folder, `${name}.mjs`)
  const defaults = '{ probeIntervalMs: 60000, probeTimeoutMs: 30000, suspicionMs: 240000 }'
  await writeFile(
    path,
    `import member from '${PLANTED}'\nexport default { ...member, defaults: ${defaults}, ${fields} }`,
  )
  return path
}

describe('--jobs', { skip: await networkMissing() }, () => {
  it('is refused for RTT and CPU metrics', async () => {
    await using folder = await temporaryFolder()
    const refused: CompareOptions[] = [
      {},
      { sweep: { scenario: ['crash', 'steady'] } },
      { scenario: 'loss' },
      { scenario: 'crash', primary: 'detection.all,cpu.perAgent' },
      { scenario: 'crash', normalize: 'bare-rtt' },
      { scenario: 'crash', jobs: 0 },
    ]
    for (const options of refused) {
      const comparing = compare({ base: 'swimbench', jobs: 'auto', out: folder.path, ...options })
      await assert.rejects(comparing, { exitCode: 2, message: /jobs/ })
    }
  })

  it('leaves RTT and CPU out of the record and its charts', async () => {
    await using folder = await temporaryFolder()
    await using pool = clusterExecutor(2)
    const options = shortRun(folder.path, { nodes: 2 })
    const record = await pool.run({ ...options, name: 'parallel' }, { progress() {}, note() {} })
    const measured = METRICS.filter(({ of }) => typeof of(record) === 'number').map(({ id }) => id)
    assert.ok(measured.includes('memory.perAgent'))
    assert.deepEqual(
      measured.filter((id) => needs(id, 'serial-runs')),
      [],
    )
    const { probes } = await readRunData(join(options.resultsDir, record.id))
    assert.deepEqual(
      runCharts(record, probes, []).filter(({ id }) => id.startsWith('rtt')),
      [],
    )
  })

  it('resumes an interrupted comparison with other jobs, but not serially', async () => {
    await using folder = await temporaryFolder()
    const out = folder.path
    const stop = new AbortController()
    const stored = () => storedPlan('latest', join(out, 'results'))
    await Promise.allSettled([
      compare({
        ...QUICK,
        base: await writeAdapter(out, 'one'),
        candidate: await writeAdapter(out, 'other'),
        primary: 'falsePositives.deaths',
        blocks: 3,
        out,
        signal: stop.signal,
        onProgress: ({ kind }) => kind === 'step' && stop.abort(),
      }),
    ])
    assert.equal((await stored()).set.blocks.length, 1)
    await assert.rejects(compare({ resume: 'latest', out, jobs: 1 }), { exitCode: 2 })
    await compare({ resume: 'latest', out, jobs: 'auto', explain: false })
    const plan = await stored()
    assert.deepEqual(
      plan.set.blocks.map(({ block, problems }) => [block, problems]),
      [
        [1, []],
        [2, []],
        [3, []],
      ],
    )
    const { runs } = await listRuns(plan.folder)
    assert.equal(runs.filter(({ record }) => record.parallel).length, 6)
  })

  it('skips an unavailable side of a sweep, and adds it when resumed', async () => {
    await using folder = await temporaryFolder()
    const out = folder.path
    const installed = join(out, 'installed')
    const prepare = `async prepare() { (await import('node:fs')).statSync('${installed}'); return { program: [] } }`
    const base = await writeAdapter(out, 'missing', prepare)
    const candidate = [await writeAdapter(out, 'one'), await writeAdapter(out, 'other')]
    const sides = async (options: CompareOptions) => {
      const summary = await compare({ ...options, out })
      assert.ok('points' in summary)
      return [summary.points, summary.skipped ?? []].map((list) => list.map(({ side }) => side))
    }
    assert.deepEqual(await sides({ ...QUICK, base, candidate, blocks: 1 }), [candidate, [base]])
    await writeFile(installed, '')
    assert.deepEqual(await sides({ resume: 'latest' }), [[base, ...candidate], []])
  })
})
