/** Renders a document as a complete page: its HTML, the data for its charts and flame graph, and their scripts. */

import { GRAPH_STYLE } from '../../stacks/graph/page-style.ts'
import { allCharts, type Block, type Document, type Graph } from '../document.ts'
import { elementText, type Html, html, scriptJson } from '../escape.ts'
import type { PageAssets } from '../page-assets.ts'
import { pageShell } from '../page-shell.ts'
import { withPictureFirst } from './first-screen.ts'
import { documentHtml } from './html.ts'
import { graphData } from './html-graph.ts'

export function renderPage(document: Document, assets: PageAssets): string {
  const graph = graphsIn(document.blocks).find(({ sheets }) => sheets.length > 0)
  return pageShell({
    title: `${document.title} – swimbench`,
    style: graph === undefined ? '' : GRAPH_STYLE,
    body: documentHtml(withPictureFirst(document)),
    withoutScript: 'Charts need JavaScript. The table below each chart has the same data.',
    scripts: html`${chartScripts(document, assets)}
<script>${elementText(assets.reportScript)}</script>${
      graph === undefined
        ? undefined
        : html`
<script type="application/json" id="profiles">${graphData(graph)}</script>
<script>${elementText(assets.flameGraphScript)}</script>`
    }`,
  })
}

function graphsIn(blocks: readonly Block[]): Graph[] {
  return blocks.flatMap((block) =>
    block.kind === 'part' ? graphsIn(block.blocks) : block.kind === 'graph' ? [block] : [],
  )
}

/** The chart data and the echarts library. The library is large, so only pages with charts embed it. */
function chartScripts({ blocks }: Document, { echarts }: PageAssets): Html {
  const charts = allCharts(blocks)
  const options = Object.fromEntries(charts.map((chart) => [chart.id, chart.option]))
  const library =
    charts.length === 0
      ? undefined
      : html`
<script>${elementText(echarts)}</script>`
  return html`<script type="application/json" id="charts">${scriptJson(options)}</script>${library}`
}
