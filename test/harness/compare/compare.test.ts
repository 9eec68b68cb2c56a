import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parseComparison } from '../../../analysis/records/comparison.ts'
import { writeComparison } from '../../../harness/compare/write-comparison.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const NOWHERE = { html: undefined, markdown: undefined, csv: undefined }

describe('a comparison on disk', () => {
  const view = sampleView({ change: 0.1 })

  test('is a page, Markdown, CSV and JSON that reads back', async () => {
    await using folder = await temporaryFolder()
    const written = await writeComparison(view, undefined, folder.path, NOWHERE)
    assert.deepEqual((await readdir(folder.path)).sort(), [
      'comparison.csv',
      'comparison.json',
      'report.html',
      'report.md',
    ])
    assert.equal(written.output, undefined)
    const parsed = parseComparison(await readFile(join(folder.path, 'comparison.json'), 'utf8'))
    assert.deepEqual(parsed, { ok: true, comparison: view.comparison })
  })

  test('shows the noise floor of this machine, if it was measured', async () => {
    await using folder = await temporaryFolder()
    const noise = { circumstances: {}, measuredAt: '2026-11-23T00:00:00Z', build: 'x', blocks: 10 }
    const floors = { 'rtt.p50': 0.021, 'cpu.per-agent': 0.5 }
    await writeComparison(view, { ...noise, floors }, folder.path, NOWHERE)
    const text = await readFile(join(folder.path, 'report.md'), 'utf8')
    assert.match(text, /identical builds differ by up to ±2\.10 % in RTT p50/)
  })

  test('is also written to a requested path, or to stdout', async () => {
    await using folder = await temporaryFolder()
    const markdown = join(folder.path, 'elsewhere', 'comment.md')
    const destinations = { ...NOWHERE, markdown, csv: '-' }
    const written = await writeComparison(view, undefined, folder.path, destinations)
    assert.match(await readFile(markdown, 'utf8'), /^## swimbench: /)
    assert.match(written.output ?? '', /^metric,unit,role,/)
    assert.ok(written.files.some(({ path }) => path === markdown))
  })
})
