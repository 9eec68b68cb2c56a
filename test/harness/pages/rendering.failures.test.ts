import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import type { Chart } from '../../../analysis/charts/chart.ts'
import { clusterSizeChart } from '../../../analysis/charts/cluster-size.ts'
import type { Document } from '../../../analysis/documents/document.ts'
import { ChartRenderers } from '../../../harness/pages/chart-renderers.ts'
import { hasFonts } from '../../../harness/pages/png.ts'
import { withinDeadline } from '../../../harness/pages/rendering.ts'
import { writeCharts } from '../../../harness/pages/write-charts.ts'
import { writeReport } from '../../../harness/pages/write-report.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

/** Five members, which report 18 to 21. */
const OVERFULL = clusterSizeChart(
  [18, 19, 21].map((size, atS) => ({ atS, least: size, median: size, most: size })),
  { members: ['a', 'b', 'c', 'd', 'e'], durationS: 30, faults: [] },
) as Chart

const withAxis = (id: string, yAxis: Chart['option']): Chart => {
  return { ...OVERFULL, id, option: { ...OVERFULL.option, yAxis } }
}

async function draw(folder: string, charts: readonly Chart[], timeoutMs = 60_000) {
  const warnings: string[] = []
  const warn = (problem: string) => void warnings.push(problem)
  return {
    names: await writeCharts(folder, charts, '', {
      warn,
      renderers: new ChartRenderers(timeoutMs),
    }),
    warnings,
  }
}

function stderrOf(t: TestContext): string[] {
  const printed: string[] = []
  t.mock.method(process.stderr, 'write', (text: string) => printed.push(text))
  return printed
}

describe('a failing renderer', () => {
  test('the size axis holds views that are larger than the cluster', () => {
    const { min, max } = OVERFULL.option['yAxis'] as { min: number; max: number }
    assert.ok(min <= 18 && max >= 21, `${min} to ${max}`)
  })

  test('an abort or an exception costs only its own files, and all share one warning', async (t) => {
    if (!(await hasFonts())) return t.skip('no fonts: apt-get install fonts-dejavu-core')
    await using folder = await temporaryFolder()
    // resvg panics on a clipped line that lies far outside the image.
    const aborts = withAxis('aborts', { type: 'value', min: 4, max: 5 })
    const throws = withAxis('throws', { min: { $fn: 'unknown' } })
    const { names, warnings } = await draw(folder.path, [aborts, throws, OVERFULL])
    assert.deepEqual(names, ['aborts.svg', 'cluster-size.svg', 'cluster-size.png'])
    assert.equal(warnings.length, 1)
    assert.match(warnings[0] ?? '', /^aborts\.png, throws\.svg could not be produced/)
  })

  test('a chart process that hangs is killed', async (t) => {
    await using folder = await temporaryFolder()
    const hang = join(folder.path, 'hang.cjs')
    await writeFile(hang, 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')
    t.mock.property(process, 'env', { ...process.env, NODE_OPTIONS: `--require ${hang}` })
    const charts = ['a', 'b', 'c', 'd'].map((id) => ({ ...OVERFULL, id }))
    const { names, warnings } = await draw(folder.path, charts, 200)
    assert.deepEqual(names, [])
    assert.deepEqual(warnings, [
      'a.svg, b.svg, c.svg and 1 more could not be produced: the renderer did not finish within 0.2 s',
    ])
  })

  test('a renderer that loops in this process is interrupted', () => {
    const loop = () => {
      for (;;);
    }
    assert.throws(() => withinDeadline(loop, 20), { code: 'ERR_SCRIPT_EXECUTION_TIMEOUT' })
  })

  const document: Document = {
    command: 'compare',
    title: 'a <b>',
    verdict: { tone: 'bad', text: 'slower' },
    about: [],
    blocks: [],
  }
  const result = { label: 'result', name: 'result.json', content: '{}' }

  test('a page that throws keeps the result, the Markdown and the verdict', async (t) => {
    await using folder = await temporaryFolder()
    const printed = stderrOf(t)
    const broken = {
      ...OVERFULL,
      get option(): never {
        throw new Error('planted')
      },
    }
    const blocks = [{ kind: 'charts', charts: [broken] }] as const
    const { page } = await writeReport({ ...document, blocks }, folder.path, {}, [result])
    assert.equal(printed.length, 1)
    assert.match(printed[0] ?? '', /planted/)
    assert.match(await readFile(page, 'utf8'), /a &lt;b&gt;.*slower.*planted/)
    assert.match(await readFile(join(folder.path, 'report.md'), 'utf8'), /slower/)
    assert.ok(existsSync(join(folder.path, 'result.json')))
  })

  test('a page that cannot be written is not listed', async (t) => {
    await using folder = await temporaryFolder()
    const printed = stderrOf(t)
    await mkdir(join(folder.path, 'report.html'))
    const { files } = await writeReport(document, folder.path, {}, [result])
    assert.deepEqual(
      files.map(({ label }) => label),
      ['Markdown', 'result'],
    )
    assert.equal(printed.length, 1)
  })
})
