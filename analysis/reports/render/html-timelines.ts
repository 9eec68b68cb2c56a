/** Timelines in HTML, as bars on a shared time axis. The first timeline that has bars is expanded, and those after it are folded away. */
import { formatDuration } from '../../formatting/format.ts'
import type { Bar, Timeline, Timelines } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'
import { textHtml } from './html-text.ts'

type Scale = { readonly startS: number; readonly totalS: number }

/** A bar that starts after this share of the time axis has its label on the left. */
const LATE_SHARE = 0.6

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
  return html`<li><details${isOpen ? html` open` : undefined}>
<summary${id === undefined ? undefined : html` id="${id}"`}>${textHtml(title)}${finding === undefined ? undefined : html`<span class="finding">${textHtml(finding)}</span>`}</summary>
${
  bars.length === 0
    ? undefined
    : html`<div class="waterfall">
<div class="ruler" aria-hidden="true"><span></span><div class="track">${marks}</div></div>
${bars.map((bar) => barHtml(bar, { startS, totalS }))}
</div>`
}
<p class="trace muted">${note}</p>
</details></li>\n`
}

function barHtml(bar: Bar, { startS, totalS }: Scale): Html {
  const { label, of: member, durationS, depth, ok, usualS, isOfPeer, detail } = bar
  const share = (bar.startS - startS) / totalS
  const left = percent(share)
  const isLate = share > LATE_SHARE
  const classes = `span${ok ? '' : ' failed'}${isOfPeer ? ' peer' : ''}`
  const medianLabel =
    usualS === undefined
      ? undefined
      : html` <span class="usual muted">median ${unbroken(formatDuration(usualS))}</span>`
  return html`<div class="${classes}" style="--depth:${depth}">
<div class="name">${label} <span class="muted">${member}</span></div>
<div class="track"${detail === '' ? undefined : html` title="${detail}"`}><i style="left:${left};width:${percent(durationS / totalS)}"></i><b style="${isLate ? 'right' : 'left'}:${isLate ? percent(1 - share) : left}">${formatDuration(durationS)}${ok ? '' : ', failed'}${medianLabel}</b></div>
</div>`
}

function percent(share: number): string {
  return `${(100 * Math.min(1, Math.max(0, share))).toFixed(2)}%`
}
