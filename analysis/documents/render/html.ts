/**
 * Renders a document as self-contained HTML. Each kind of block looks the same in every report, and the `html` tag
 * escapes untrusted text.
 */

import type { Chart } from '../../charts/chart.ts'
import { plural } from '../../formatting/format.ts'
import type { Block, Document, Fact, HeadlineNumber, Part } from '../document.ts'
import { asSentence, isFolded, type ReportWarning, tableOf, withCommands } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'
import { splitGrants, splitNotes } from '../notes.ts'
import { graphHtml } from './html-graph.ts'
import { tableHtml } from './html-table.ts'
import { relative, textHtml } from './html-text.ts'
import { timelinesHtml } from './html-timelines.ts'

const LARGE_NUMBERS_MAX = 4
/** Charts below this height are set three in a row. */
const SMALL_CHART_PX = 200

/** The contents of the `<body>` element. */
export function documentHtml(document: Document): Html {
  const { command, title, verdict, about, blocks, note, foldsDetails = false } = document
  // The titles of folded parts are a table of contents themselves.
  const parts = foldsDetails ? [] : blocks.filter((block) => block.kind === 'part')
  const { warnings } = splitNotes(
    blocks.flatMap((block) => (block.kind === 'warnings' ? block.warnings : [])),
  )
  return html`<header class="top">
<p class="kicker">swimbench ${command}</p>
<h1>${unbroken(title)}</h1>
${verdict === undefined ? undefined : html`<p class="verdict ${verdict.tone}"><span>${verdict.word === undefined ? undefined : html`<strong>${verdict.word}:</strong> `}${unbroken(verdict.text)}</span></p>`}
${verdict?.quote?.length ? codeHtml(verdict.quote) : undefined}
<p class="muted about">${warnings.length === 0 ? undefined : html`<a class="attention" href="#warnings-title">${plural(warnings.length, 'warning')}</a>`}${unbroken(about.join(' · '))}</p>
${parts.length < 2 ? undefined : html`<nav aria-label="Sections"><ul>${parts.map(({ id, title: name }) => html`<li><a href="#${id}">${name}</a></li>`)}</ul></nav>`}
</header>
<main id="content" tabindex="-1">
${framesOf(blocks).map((one) => frame(one, foldsDetails))}
</main>
${note === undefined ? undefined : html`<footer><p>${note}</p></footer>`}`
}

function codeHtml(lines: readonly string[]): Html {
  return html`<pre class="copy" tabindex="0"><code>${lines.map((line) => html`${line}\n`)}</code></pre>`
}

/** Groups blocks into frames. Parts, warnings and graphs each get their own, and other consecutive blocks share one. */
function framesOf(blocks: readonly Block[]): Block[][] {
  const needsOwnFrame = ({ kind }: Block) => ['part', 'warnings', 'graph'].includes(kind)
  return blocks.reduce<Block[][]>((frames, block) => {
    const last = frames.at(-1)
    if (last === undefined || [...last, block].some(needsOwnFrame)) frames.push([block])
    else last.push(block)
    return frames
  }, [])
}

function frame(blocks: readonly Block[], foldsDetails: boolean): Html {
  const [first] = blocks
  if (first?.kind === 'part') return html`${partFrame(first, foldsDetails)}\n`
  if (first?.kind === 'warnings') return html`${warningsHtml(first.warnings, 'framed')}\n`
  if (first?.kind === 'graph') return html`${graphHtml(first)}\n`
  const content = blocks.map((block) =>
    block.kind === 'numbers' ? headlineHtml(block.numbers) : blockHtml(block),
  )
  return html`<section>${content}</section>\n`
}

function partFrame(part: Part, foldsDetails: boolean): Html {
  const { id, title, blocks } = part
  if (isFolded(part, foldsDetails))
    return html`<section id="${id}" class="folded">${collapsedPart(part)}</section>`
  return html`<section id="${id}" aria-labelledby="${id}-title"><h2 id="${id}-title">${title}</h2>${blocks.map(blockHtml)}</section>`
}

function collapsedPart({ title, blocks }: Part): Html {
  return html`<details class="fold"><summary><h3>${title}</h3></summary>${blocks.map(blockHtml)}</details>`
}

function blockHtml(block: Block): Html {
  switch (block.kind) {
    case 'part':
      return block.weight === 'reference'
        ? collapsedPart(block)
        : html`<h3 class="table-title" id="${block.id}">${block.title}</h3>${block.blocks.map(blockHtml)}\n`
    case 'text':
      return html`<p>${textHtml(block.text)}</p>`
    case 'code':
      return codeHtml(block.lines)
    case 'numbers':
      return factsHtml(block.numbers.map(numberFact))
    case 'facts':
      return factsHtml(block.facts)
    case 'list':
      return html`<ul class="plain">${block.items.map(
        ({ text, notes = [] }) =>
          html`<li><p>${textHtml(text)}</p>${notes.map((note) => html`<p class="muted">${textHtml(note)}</p>`)}</li>`,
      )}</ul>`
    case 'warnings':
      return warningsHtml(block.warnings, 'within')
    case 'links':
      return html`<ul class="files">${block.links.map(({ path, label }) => html`<li><a href="${relative(path)}">${label}</a></li>`)}</ul>`
    case 'table':
      return tableHtml(block)
    case 'charts':
      return chartFigures(block.charts)
    case 'graph':
      return graphHtml(block)
    case 'timelines':
      return timelinesHtml(block)
  }
}

/** A few figures are large, alarming ones before any other. The rest share a line, which unfolds to their notes. */
function headlineHtml(numbers: readonly HeadlineNumber[]): Html {
  const figures = numbers.filter(({ isMethod }) => !isMethod)
  const chosen = figures
    .filter(({ alarming, isMinor }) => alarming || !isMinor)
    .sort((a, b) => Number(b.alarming) - Number(a.alarming))
    .slice(0, LARGE_NUMBERS_MAX)
  const tiles = figures.filter((one) => chosen.includes(one)).map(tileHtml)
  const small = figures
    .filter((one) => !chosen.includes(one))
    .map(
      ({ label, value, alarming }) =>
        html`<span${alarming ? html` class="attention"` : undefined}>${label} <b>${value}</b></span> `,
    )
  const folded = numbers.filter((one) => !chosen.includes(one) || one.shortNote !== undefined)
  return html`<dl class="numbers">${tiles}</dl>${folded.length === 0 ? undefined : html`<details class="minor"><summary>${small}Notes</summary>${factsHtml(folded.map(numberFact))}</details>`}`
}

function tileHtml({ label, value, note, shortNote = note, alarming }: HeadlineNumber): Html {
  return html`<div${alarming ? html` class="alarming"` : undefined}><dt>${label}</dt><dd><div class="value">${value}</div><div class="note">${noteHtml(shortNote)}</div></dd></div>`
}

function numberFact({ label, value, note }: HeadlineNumber): Fact {
  return [label, note === '' ? value : `${value} (${note})`]
}

function factsHtml(facts: readonly Fact[]): Html {
  // Sentences need the full width, where short names leave them most room. Short values fit in columns.
  const length = facts.reduce((sum, [, text]) => sum + text.length, 0)
  const hasShortNames = facts.every(([name]) => name.length <= 10)
  const classes = length > (hasShortNames ? 30 : 50) * facts.length ? 'facts sentences' : 'facts'
  return html`<dl class="${classes}">${facts.map(([name, text]) => html`<div><dt>${name}</dt><dd>${unbroken(text)}</dd></div>`)}</dl>`
}

/** Renders a note with each `--flag` in a non-wrapping span, because browsers would break the line after the dashes. */
function noteHtml(note: string): Html[] {
  return unbroken(note)
    .split(/(--[a-z-]+)/)
    .map((piece, index) =>
      index % 2 === 1 ? html`<span class="flag">${piece}</span>` : html`${piece}`,
    )
}

/** Charts in HTML, each with a caption and a collapsible table of its data. The page's script draws them. */
function chartFigures(charts: readonly Chart[]): Html {
  const [first] = charts
  if (first !== undefined && charts.length === 1) return figure(first)
  const areSmall = charts.every(({ heightPx }) => heightPx < SMALL_CHART_PX) && charts.length > 2
  return html`<div class="figures${areSmall ? ' small' : ''}">${charts.map(figure)}</div>`
}

function figure({ id, title, summary, heightPx, table }: Chart): Html {
  const asTable = tableOf(title, table)
  return html`<figure id="${id}">
<figcaption><h3>${title}</h3><p>${unbroken(summary)}</p></figcaption>
<div class="plot" data-chart="${id}" style="height:${heightPx}px" role="img" aria-label="${`${title}. ${summary}`}"></div>
${asTable === undefined ? undefined : html`<details><summary>Show as a table</summary>${tableHtml(asTable)}</details>`}
</figure>`
}

/** Warnings, each with its advice. `framed` renders a section with a heading. `within` renders a list inside another section. */
function warningsHtml(all: readonly ReportWarning[], where: 'framed' | 'within'): Html {
  const { warnings, notes } = splitNotes(all)
  const noteHtml = notes.map((note) =>
    note.kind === 'text'
      ? html`<p class="machine-note">${textHtml(note.text)}</p>`
      : blockHtml(note),
  )
  if (warnings.length === 0) return html`${noteHtml}`
  const items = html`<ul>${warnings.map(
    ({ message, advice }) =>
      html`<li><p>${unbroken(asSentence(message))}</p>${advice === null ? undefined : adviceHtml(advice)}</li>`,
  )}</ul>`
  if (where === 'within') return html`<div class="warnings">${items}</div>${noteHtml}`
  return html`<section class="warnings" aria-labelledby="warnings-title"><h2 id="warnings-title">${plural(warnings.length, 'warning')}</h2>${items}</section>${noteHtml}`
}

function adviceHtml(advice: string): Html {
  const { lead, grants } = splitGrants(advice)
  return html`<p class="advice">${textHtml(withCommands(lead))}</p>${grants.map(blockHtml)}`
}
