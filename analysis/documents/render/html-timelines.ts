/** Timelines in HTML, as bars on a shared time axis. The first timeline that has bars is expanded, and those after it are folded away. */
import { formatDuration } from '../../formatting/format.ts'
import type { Bar, Timeline, Timelines } from '../document.ts'
import { type Html, html } from '../escape.ts'
import { textHtml } from './html-text.ts'

type Scale = { readonly startS: number; readonly totalS: number }

export function timelinesHtml({ timelines, legend }: Timelines): Html {
  const expandedAt = timelines.findIndex(({ bars }) => bars.length > 0)
  const items = timelines.map((one, at) => timelineHtml(one, at === expandedAt))
  const further = items.splice(Math.max(1, expandedAt + 1))
  return html`<ol class="cycles">${items}</ol>
<p class="muted after">${legend}</p>${further.length === 0 ? undefined : html`<details><summary>Show ${further.length} more</summary><ol class="cycles">${further}</ol></details>`}`
}

function timelineHtml({ id, title, finding, bars, note }: Timeline, isOpen: boolean): Html {
  const startS = Math.min(0, ...bars.map((bar) => bar.startS))
  const totalS = Math.max(1e-9, ...bars.map((bar) => bar.startS + bar.durationS)) - startS
  const marks = [0, 0.25, 0.5, 0.75, 1].map(
    (share) => html`<span style="left:${percent(share)}">${formatDuration(share * totalS)}</span>`,
  )
  const hasMedians = bars.some(({ usualS }) => usualS !== undefined)
  return html`<li><details${isOpen ? html` open` : undefined}>
<summary${id === undefined ? undefined : html` id="${id}"`}>${textHtml(title)}${finding === undefined ? undefined : html`<span class="finding">${textHtml(finding)}</span>`}</summary>
${
  bars.length === 0
    ? undefined
    : html`<div class="waterfall">
<div class="ruler"><span></span><span class="time">duration</span><span class="time">${hasMedians ? 'median' : ''}</span><div class="track" aria-hidden="true">${marks}</div></div>
${bars.map((bar) => barHtml(bar, { startS, totalS }))}
</div>`
}
<p class="trace muted">${note}</p>
</details></li>\n`
}

function barHtml(bar: Bar, { startS, totalS }: Scale): Html {
  const { label, of: member, durationS, depth, ok, usualS, isOfPeer, detail } = bar
  const left = percent((bar.startS - startS) / totalS)
  const classes = `span${ok ? '' : ' failed'}${isOfPeer ? ' peer' : ''}`
  const note = usualS === undefined ? '' : formatDuration(usualS)
  return html`<div class="${classes}" style="--depth:${depth}">
<div class="name">${label} <span class="muted">${member}</span></div>
<b class="time">${formatDuration(durationS)}</b><span class="time muted">${ok ? note : 'failed'}</span>
<div class="track"${detail === '' ? undefined : html` title="${detail}"`}><i style="left:${left};width:${percent(durationS / totalS)}"></i></div>
</div>`
}

function percent(share: number): string {
  return `${(100 * Math.min(1, Math.max(0, share))).toFixed(2)}%`
}
