import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { allCharts, type Block, type Document } from '../../../../analysis/documents/document.ts'
import { renderPage } from '../../../../analysis/documents/render/page.ts'
import { arbitraryDocument } from '../../../support/arbitrary-document.ts'
import { HOSTILE } from '../../../support/hostile-record.ts'
import { NO_ASSETS } from '../../../support/no-assets.ts'

const ASSETS = { ...NO_ASSETS, echarts: 'const echarts = {}' }
const chartOf = (id: string): Block => {
  const table = { columns: [], rows: [] }
  const option = { title: HOSTILE }
  return { kind: 'charts', charts: [{ id, title: id, summary: '', heightPx: 9, option, table }] }
}
const DOCUMENT: Document = {
  command: 'run',
  title: '4 agents',
  about: [],
  blocks: [
    chartOf('rtt'),
    { kind: 'part', id: 'x', title: 'x', weight: 'reference', blocks: [chartOf('tail')] },
  ],
}

describe('a page', () => {
  const page = renderPage(DOCUMENT, ASSETS)

  test('embeds the data of every chart, including nested ones, and the scripts that draw them', () => {
    const [, data = ''] =
      /<script type="application\/json" id="charts">(.*?)<\/script>/.exec(page) ?? []
    assert.deepEqual(JSON.parse(data), { rtt: { title: HOSTILE }, tail: { title: HOSTILE } })
    assert.ok(page.includes(`<script>${ASSETS.echarts}</script>`))
    assert.match(page, /<title>4 agents – swimbench<\/title>/)
  })

  test('loads no external resources', () => {
    assert.match(page, /Content-Security-Policy" content="default-src &#39;none&#39;/)
    assert.doesNotMatch(page, /(?:src|href)="(?!#|\.\/)/)
    assert.doesNotMatch(page, /url\(|@import/)
  })

  test('has no script but its own, whatever its document holds', async () => {
    await fc.assert(
      fc.property(arbitraryDocument(), (document) => {
        const text = renderPage(document, ASSETS)
        const scripts = allCharts(document.blocks).length === 0 ? 2 : 3
        assert.equal(text.match(/<script/gi)?.length, scripts)
        assert.equal(text.match(/<\/script/gi)?.length, scripts)
        assert.ok(!text.includes('<!--'))
        const plots = text.match(/data-chart="/g)?.length ?? 0
        assert.equal(plots, allCharts(document.blocks).length)
      }),
    )
  })
})
