/** Charts in HTML, each with a caption and a collapsible table of its data. The page's script draws them. */
import type { Chart } from '../../charts/chart.ts'
import { tableOf } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'
import { tableHtml } from './html-table.ts'

export function chartFigures(charts: readonly Chart[]): Html {
  const [first] = charts
  if (first !== undefined && charts.length === 1) return figure(first)
  return html`<div class="figures">${charts.map(figure)}</div>`
}

function figure({ id, title, summary, heightPx, table }: Chart): Html {
  const asTable = tableOf(title, table)
  return html`<figure id="${id}">
<figcaption><h3>${title}</h3><p>${unbroken(summary)}</p></figcaption>
<div class="plot" data-chart="${id}" style="height:${heightPx}px" role="img" aria-label="${`${title}. ${summary}`}"></div>
${asTable === undefined ? undefined : html`<details><summary>Show as a table</summary>${tableHtml(asTable)}</details>`}
</figure>`
}
