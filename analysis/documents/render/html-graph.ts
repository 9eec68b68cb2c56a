/** A flame graph in HTML: controls, canvas, and the hottest functions. The page's script draws and updates them. */

import { formatCount } from '../../formatting/format.ts'
import { printableStrings } from '../../formatting/printable.ts'
import { GREW, SHRANK } from '../../stacks/graph/graph-colors.ts'
import type { GraphSheet } from '../../stacks/graph/graph-sheet.ts'
import {
  amount,
  countNoun,
  functionsOf,
  placeOf,
  sampledShare,
  selfHeading,
  threadLabel,
} from '../../stacks/graph/wording.ts'
import { effectiveSamples, summarizeProfile } from '../../stacks/hottest.ts'
import { LAYERS } from '../../stacks/layers.ts'
import type { Graph } from '../document.ts'
import { type Html, html, scriptJson } from '../escape.ts'

const FUNCTIONS_MAX = 40

export function graphHtml({ sheets }: Graph): Html {
  const [first] = sheets
  if (first === undefined) return html``
  return first.isDiff
    ? html`${first.isUserOnly ? USER_ONLY : html``}${first.threads.some(({ tree }) => tree.movedBefore) ? MOVED : html``}${graphSection({ switches: WIDTH_SWITCH, legend: DIFF_LEGEND })}`
    : html`${graphSection({ switches: INVERT_SWITCH })}${functionSection(first)}`
}

const USER_ONLY = html`<p class="muted">The graph covers user space only. Time in the kernel is left out, because perf had no permission to sample it.</p>`

const MOVED = html`<p class="muted">Much of the work has other callers than before, so a new stack is compared with the same functions in the stacks that are gone.</p>`

const INVERT_SWITCH = html`<label title="Start with the functions that use the time, and show their callers below them"><input id="inverted" type="checkbox"> Inverted</label>`

const WIDTH_SWITCH = html`<fieldset><legend>Widths </legend><label><input type="radio" name="widths" value="after" checked> after</label><label><input type="radio" name="widths" value="before"> before</label></fieldset>`

const DIFF_LEGEND = html`<li class="key"><i style="background:${GREW}"></i>grew</li><li class="key"><i style="background:${SHRANK}"></i>shrank</li><li class="key"><i style="background:linear-gradient(90deg,#e6d3d1 50%,#cbdae4 50%)"></i>within sampling error</li>`

/** The controls and canvas. `switches` adds controls, and `legend` replaces the layer legend. */
function graphSection(parts: { readonly switches: Html; readonly legend?: Html }): Html {
  return html`<section aria-label="Flame graph">
<div class="bar"><div id="views" role="tablist" aria-label="Kind of time" hidden></div>
<div id="threads" role="tablist" aria-label="Thread" hidden></div></div>
<div class="bar controls"><input id="search" type="search" aria-label="Search" placeholder="Search by text or regex ( / )" autocomplete="off" spellcheck="false"><output id="matched" for="search"></output>
<div class="bar"><label id="waiting-switch"><input id="waiting" type="checkbox"> Show waiting</label>
<label><input id="upright" type="checkbox"> Root at bottom</label>${parts.switches}</div></div>
<ul id="legend" class="legend" aria-label="${parts.legend === undefined ? 'Layers, with their share of time; select one to highlight it' : 'Colours'}">${parts.legend}</ul>
<div class="path"><ol id="crumbs" class="crumbs" aria-label="Zoomed into"></ol><button id="reset" type="button">Reset zoom</button></div>
<p id="all-waiting" class="muted" hidden>This thread was idle in every sample, so its waiting time is shown.</p>
<div id="pane"><div id="sizer"><canvas id="graph" tabindex="0" role="application" aria-label="Flame graph. Arrow keys move between functions, Enter zooms in, Escape out, Home resets." aria-describedby="told"></canvas></div></div>
<p id="told" aria-live="polite"></p>
<p class="muted after">Click to zoom in and double-click to reset. The page’s address keeps the zoom and the search. Press / to search and Enter for the next match. In the graph, arrow keys move, Enter zooms in, Escape zooms out and Home resets.</p>
<div id="tooltip" hidden></div>
</section>`
}

type ProfileSheet = Extract<GraphSheet, { readonly isDiff: false }>

/** The table of the hottest functions. The script sorts it, and updates it when another thread is selected. */
function functionSection(profile: ProfileSheet): Html {
  const thread = profile.threads[profile.first]
  const threads = thread === undefined ? [] : [thread]
  const { functions, busy, busySamples } = summarizeProfile(profile, threads)
  const share = (weight: number) => sampledShare(weight / busy, profile, busySamples)
  const effective = effectiveSamples(profile.frames, threads)
  const rows = functions.slice(0, FUNCTIONS_MAX).map(
    (entry) => html`<tr><th scope="row" class="text">${entry.frame.name}</th>
<td class="text">${placeOf(entry.frame)}</td><td class="text">${LAYERS[entry.frame.layer].label}</td>
<td>${share(entry.self)}</td><td>${share(entry.total)}</td><td>${amount(profile, entry.self)}</td><td>${formatCount(entry.selfSamples)}</td></tr>`,
  )
  const sortableHeading = (by: string, label: string, order: string) =>
    html`<th scope="col" aria-sort="${order}"><button type="button" data-by="${by}">${label}</button></th>`
  return html`<section aria-labelledby="hottest"><h2 id="hottest">Hottest functions</h2>
<p class="muted" id="functions-of">${functionsOf(thread === undefined ? '' : threadLabel(thread), profile, busySamples, effective)}</p>
<div class="scroll" role="region" aria-labelledby="hottest" tabindex="0"><table id="functions">
<thead><tr><th scope="col" class="text">function</th><th scope="col" class="text">source</th><th scope="col" class="text">layer</th>${sortableHeading('self', 'self', 'descending')}${sortableHeading('total', 'total', 'none')}<th scope="col">${selfHeading(profile)}</th><th scope="col">${countNoun(profile)}s</th></tr></thead>
<tbody>${rows}</tbody></table></div></section>`
}

/** The graph's data as JSON for the script. */
export function graphData({ sheets }: Graph): Html {
  return scriptJson(sheets.map(printableSheet))
}

/** Makes names printable, and rounds weights to drop floating-point noise. */
function printableSheet(sheet: GraphSheet): unknown {
  const rounded = (values: readonly number[]) => values.map((value) => Number(value.toPrecision(9)))
  const threads = sheet.threads.map(({ tree, name, ...thread }) => {
    const weights =
      'self' in tree
        ? { self: rounded(tree.self), squares: tree.squares && rounded(tree.squares) }
        : { before: rounded(tree.before), after: rounded(tree.after) }
    return { ...thread, ...printableStrings({ name }), tree: { ...tree, ...weights } }
  })
  return { ...sheet, frames: printableStrings(sheet.frames), threads }
}
