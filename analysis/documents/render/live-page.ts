/**
 * The live page of a running cluster. The shell with the fault injection controls is sent once. The content follows as
 * periodic updates, each a document rendered in the same HTML as reports.
 */
import { allCharts, type Document } from '../document.ts'
import { elementText, html } from '../escape.ts'
import type { LiveUpdate } from '../live-update.ts'
import { pageShell } from '../page-shell.ts'
import { documentHtml } from './html.ts'

export function liveUpdate(
  document: Document,
  { members, underWay }: Pick<LiveUpdate, 'members' | 'underWay'>,
): LiveUpdate {
  const charts = allCharts(document.blocks).map((chart) => [chart.id, chart.option])
  return {
    html: documentHtml(document).text,
    charts: Object.fromEntries(charts),
    members,
    underWay,
  }
}

const STYLE = `
.page { max-width: 92rem; }
#live main { display: grid; gap: 1rem; grid-template-columns: minmax(0, 1fr); }
#live main section { margin: 0; }
:is(#live, #about) main { outline: none; }
:is(#live, #about) nav { display: none; }
@media (min-width: 64rem) {
  #live main { grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); }
  #live main section:not(#views, #news, #diagnosis:has(+ #injected), #injected, #thresholds, #members) { grid-column: 1 / -1; }
}
#live main #members:last-child { grid-column: 1 / -1; }
#live h1 { font-size: 1.35rem; }
#live .numbers { margin: 0; }
#live main > section:first-child { padding-block: .7rem; }
#news .plain { gap: .3rem; font-size: .9rem; }
#news .scroll + .plain, #news .scroll + .scroll { margin-top: 1rem; }
.hands { display: flex; flex-wrap: wrap; gap: .4rem; align-items: center; padding: .6rem 0 .75rem;
  background: var(--page); border-bottom: 1px solid var(--grid); margin-bottom: 1rem; font-size: .9rem; }
@media (min-width: 64rem) { .hands { position: sticky; top: 0; z-index: 2; } }
.hands :is(button, select, input), #about > button { font: inherit; color: var(--ink); background: var(--background);
  border: 1px solid color-mix(in srgb, var(--muted) 45%, transparent); border-radius: 7px; padding: .35rem .6rem; }
:is(.hands, #about) > button { cursor: pointer; }
:is(.hands, #about) > button:hover { border-color: var(--first); }
.hands [data-deed=crash] { color: var(--bad); font-weight: 600; }
.hands [data-deed=finish] { font-weight: 600; cursor: pointer; }
.hands :disabled { opacity: .5; pointer-events: none; }
.finish { margin-left: auto; white-space: nowrap; }
#remaining { margin-right: .3rem; color: var(--muted); font-variant-numeric: tabular-nums; }
.hands input { width: 4rem; padding: .35rem .4rem; }
.hands ul { display: flex; flex-wrap: wrap; gap: .4rem; flex-basis: 100%; margin: 0; padding: 0; list-style: none; }
.hands li { background: var(--attention-tint); border-radius: 7px; padding: .2rem .2rem .2rem .7rem; }
.hands li button { padding: .15rem .6rem; margin-left: .3rem; cursor: pointer; }
.hands :is(ul, [role=status]):empty { display: none; }
.hands [role=status] { flex-basis: 100%; margin: 0; color: var(--bad); }
#about { position: fixed; inset: 0 0 0 auto; z-index: 3; width: min(100vw, 40rem); overflow-y: auto; padding: 1rem;
  background: var(--page); border-left: 1px solid var(--grid); box-shadow: 0 0 2rem #0004; }
#about > button { float: right; }
#about h1 { font-size: 1.3rem; }
.lost { position: fixed; left: 50%; bottom: 1rem; translate: -50%; background: var(--ink); color: var(--background);
  border-radius: 7px; padding: .5rem 1rem; margin: 0; z-index: 4; }
`

/** The actions on a member, with their button labels. */
const ACTIONS = [
  ['crash', 'Kill'],
  ['pause', 'Pause'],
  ['starve', 'Slow down'],
  ['cut', 'Isolate'],
  ['leave', 'Leave'],
] as const

const CONTROLS = html`<form class="hands" id="hands" aria-label="Fault injection">
<label>Member <select id="member"></select></label>
${ACTIONS.map(([deed, name]) => html`<button type="button" data-deed="${deed}">${name}</button>\n`)}
<button type="button" data-deed="split" title="Split the network into two halves">Partition</button>
<label>Loss <input id="loss" type="number" min="0" max="100" step="1" value="0"> %</label>
<label>Delay <input id="delay" type="number" min="0" max="5000" step="5" value="0"> ms</label>
<a href="scenario.ts" download>Save scenario</a>
<span class="finish"><span id="remaining" role="timer"></span>
<button type="button" data-deed="finish" title="End the run now and show its report">Finish</button></span>
<ul id="under-way"></ul>
<p role="status" id="problem"></p>
</form>`

export type LivePageParts = {
  readonly title: string
  /** Whether the page has fault injection controls. */
  readonly hasHands: boolean
  /** The library that draws charts. */
  readonly echarts: string
  /** The bundle of `analysis/browser/live-page.ts`. */
  readonly script: string
}

export function renderLivePage({ title, hasHands, echarts, script }: LivePageParts): string {
  return pageShell({
    title: `${title}, live – swimbench`,
    style: STYLE,
    mayConnect: true,
    body: html`${hasHands ? CONTROLS : undefined}
<div id="live"><p>The cluster is starting.</p></div>
<aside id="about" aria-label="Member details" tabindex="-1" hidden><button type="button">Close</button><div></div></aside>
<p class="lost" id="lost" role="status" hidden>The connection to swimbench was lost.</p>`,
    withoutScript: 'This page needs JavaScript.',
    scripts: html`<script>${elementText(echarts)}</script>
<script>${elementText(script)}</script>`,
  })
}

/** Renders a document for the live page's side panel. The result also works as a standalone page. */
export function renderAside(document: Document): string {
  const body = documentHtml(document)
  return pageShell({ title: document.title, body, withoutScript: '', scripts: html`` })
}
