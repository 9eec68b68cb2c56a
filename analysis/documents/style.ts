/** The CSS of report pages: one column, muted colours and aligned numbers, in light, dark and print themes. */
import { DARK, LIGHT, type Palette } from '../charts/palette.ts'

function variables(palette: Palette): string {
  return Object.entries(palette)
    .map(([name, value]) => `--${name}:${value}`)
    .join(';')
}

export const PAGE_STYLE = `
/* Themes */
:root {
  color-scheme: light dark; ${variables(LIGHT)}; --page: #f6f7f8; --good: #1d7a46; --attention: #9a5b00;
  --attention-tint: #fff6e3; --bad: #9c1c31; --bad-tint: #fdeef0;
}
@media (prefers-color-scheme: dark) {
  :root {
    ${variables(DARK)}; --page: #0e1114; --good: #5fc88c; --attention: #f5b93c; --attention-tint: #2a2210; --bad: #ff8092;
    --bad-tint: #2e161b;
  }
}

/* Text */
* { box-sizing: border-box; }
html { -webkit-text-size-adjust: 100%; scroll-behavior: smooth; scroll-padding-top: 1rem; }
@media (prefers-reduced-motion: reduce) {
  html { scroll-behavior: auto; }
}
body {
  margin: 0; background: var(--page); color: var(--ink);
  font: 16px/1.5 system-ui, "Segoe UI", Roboto, "Helvetica Neue", "DejaVu Sans", sans-serif;
  overflow-wrap: anywhere;
}
.page { max-width: 72rem; margin: 0 auto; padding: 0.9rem clamp(0.75rem, 3vw, 2rem) 4rem; }
a { color: var(--first); text-underline-offset: 0.15em; }
:focus-visible { outline: 3px solid var(--first); outline-offset: 2px; border-radius: 3px; }
.skip {
  position: absolute; left: -999rem; top: 0.5rem; background: var(--background); padding: 0.5rem 1rem;
  z-index: 1;
}
.skip:focus { left: 0.75rem; }
.muted { color: var(--muted); }
code { font: 0.9em ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", monospace; }
pre.copy { margin: 0 0 0.75rem; padding: 0.75rem 1rem; background: var(--page); border-radius: 6px; overflow-x: auto; }
h1 {
  font-size: clamp(1.2rem, 4.5vw, 1.55rem); line-height: 1.2; margin: 0; letter-spacing: -0.01em;
  text-wrap: balance;
}
h2 { font-size: 1.1rem; line-height: 1.3; margin: 0 0 0.4rem; letter-spacing: -0.005em; }
h3 { font-size: 1rem; margin: 0; }
p { margin: 0 0 0.75rem; }

/* Header */
header.top { margin-bottom: 0.6rem; }
header.top pre.copy { white-space: pre-wrap; max-height: 9rem; margin: 0; }
.kicker { font-size: 0.8rem; color: var(--muted); margin: 0; }
.verdict { display: flex; gap: 0.6rem; align-items: baseline; font-size: 1.05rem; margin: 0.25rem 0 0; }
.about { font-size: 0.8rem; margin: 0.25rem 0 0; }
.about a { margin-right: 0.75rem; font-weight: 600; }
.verdict::before {
  content: ""; flex: none; width: 0.7rem; height: 0.7rem; border-radius: 50%; background: currentColor;
  transform: translateY(0.05rem);
}
.verdict span { color: var(--ink); }
.good { color: var(--good); }
.attention { color: var(--attention); }
.bad { color: var(--bad); }
nav ul {
  display: flex; flex-wrap: wrap; gap: 0.25rem 1.1rem; list-style: none; margin: 0.25rem 0 0; padding: 0;
  font-size: 0.85rem;
}

/* Sections and headline numbers */
section {
  background: var(--background); border: 1px solid var(--grid); border-radius: 10px;
  padding: 0.8rem clamp(0.75rem, 2.5vw, 1.25rem); margin: 0 0 0.6rem;
}
/* Text that opens a page continues its header. */
main > section:first-child:not(:has(> :not(p))) { background: none; border: 0; padding: 0; }
main > section:first-child > p { margin-bottom: 0.35rem; }
.numbers {
  display: grid; grid-template-columns: repeat(4, minmax(0, 1fr)); gap: 0.4rem 1.25rem; margin: 0;
}
.numbers div { min-width: 0; }
.numbers dt { font-size: 0.8rem; color: var(--muted); }
.numbers dd { margin: 0; font-variant-numeric: tabular-nums; }
.numbers .value {
  font-size: 1.5rem; line-height: 1.25; font-weight: 600; letter-spacing: -0.015em;
}
.numbers .note { font-size: 0.78rem; color: var(--muted); line-height: 1.35; }
.numbers .flag { white-space: nowrap; }
.numbers .alarming .value { color: var(--attention); }
.minor > summary { font-size: 0.8rem; }
.minor span { display: inline-block; margin-right: 0.75rem; }
.minor span:not(.attention) { color: var(--muted); }
.minor span:not(.attention) b { color: var(--ink); }

/* Warnings and lists */
.warnings { background: var(--attention-tint); border-color: color-mix(in srgb, var(--attention) 35%, transparent); }
.warnings ul { margin: 0; padding: 0; list-style: none; display: grid; gap: 0.7rem; }
.warnings li { padding-left: 1.5rem; position: relative; min-width: 0; }
.warnings li::before {
  content: "!"; position: absolute; left: 0.1rem; top: 0.2em; width: 1.05rem; height: 1.05rem;
  border-radius: 50%; background: var(--attention); color: var(--background);
  font: 700 0.75rem/1.05rem system-ui, sans-serif; text-align: center;
}
.warnings p { margin: 0; }
.machine-note { color: var(--muted); font-size: 0.92rem; }
.warnings .advice { color: var(--muted); font-size: 0.92rem; }
.plain { display: grid; gap: 0.75rem; list-style: none; margin: 0; padding: 0; }
.plain p { margin: 0; }
.plain + p { margin-top: 1.25rem; }

/* Charts */
figure { margin: 0; position: relative; }
.point { position: absolute; width: 20px; height: 20px; margin: -10px 0 0 -10px; border-radius: 50%; }
figure + figure, .figures + figure, figure + .figures { margin-top: 2rem; }
.figures {
  display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 26rem), 1fr)); gap: 2rem 1.5rem;
  margin-top: 2rem;
}
.figures.small { grid-template-columns: repeat(auto-fill, minmax(min(100%, 19rem), 1fr)); row-gap: 0.5rem; }
.figures figure { margin: 0; min-width: 0; }
.selection { position: absolute; background: var(--first); opacity: 0.2; pointer-events: none; }
.zoom {
  position: absolute; right: 0; padding: 0.3rem 0; border: 0; background: none; color: var(--first); font: inherit;
  font-size: 0.88rem; cursor: pointer;
}
.zoom:disabled { color: var(--muted); cursor: default; }
.plot:has(~ .zoom) { touch-action: pan-y pinch-zoom; user-select: none; }
.table-title { margin: 2rem 0 0.4rem; }
.after { font-size: 0.88rem; margin: 0.5rem 0 0; }
h2 + .figures, .figures:first-child { margin-top: 0; }
:is(.plain, .facts, .minor, .numbers, p) + :is(figure, .figures) { margin-top: 0.5rem; }
:is(figure, .figures) + :not(figure, .figures) { margin-top: 1.25rem; }
.scroll + *, .numbers + p { margin-top: 0.75rem; }
section > :last-child { margin-bottom: 0; }
figcaption p { font-size: 0.88rem; color: var(--muted); margin: 0 0 0.25rem; }
.plot { width: 100%; min-width: 0; }

/* Folds */
details > summary {
  cursor: pointer; padding: 0.3rem 0; color: var(--first); font-size: 0.88rem; width: fit-content;
  max-width: 100%;
}
details[open] > summary { margin-bottom: 0.2rem; }
.fold > summary { color: var(--ink); font-size: 1rem; }
.fold > summary h3 { display: inline; }
.fold { padding: 0; }
section.folded { padding-block: 0.35rem; margin-bottom: 0.4rem; }
.folded > .fold[open] { padding-bottom: 0.75rem; }

/* Tables */
/* While columns are hidden on the right, a shadow shows at that edge. At the end, the first layer covers it. */
.scroll {
  overflow: auto; max-width: 100%; max-height: 80vh;
  background:
    linear-gradient(var(--background), var(--background)) right / 1rem 100% no-repeat local,
    linear-gradient(to left, color-mix(in srgb, var(--ink) 25%, transparent), transparent) right / 1rem 100% no-repeat;
}
table {
  border-collapse: collapse; font-size: 0.85rem; font-variant-numeric: tabular-nums; min-width: min(100%, 24rem);
}
th, td { padding: 0.32rem 0.55rem; text-align: right; white-space: nowrap; border-bottom: 1px solid var(--grid); }
th:first-child, td:first-child { padding-left: 0; }
[data-sortable] tr > :last-child { padding-right: 1em; }
th.text, td.text { text-align: left; }
td small { display: block; color: var(--muted); font-size: 0.85em; white-space: normal; overflow-wrap: normal; }
.long { white-space: normal; min-width: 12rem; }
thead th {
  position: sticky; top: 0; z-index: 1; background: var(--background); color: var(--muted); font-weight: 500;
  vertical-align: bottom; white-space: normal; overflow-wrap: normal;
}
tbody th { position: sticky; left: 0; background: var(--background); font-weight: 500; }
tbody tr:last-child > * { border-bottom: 0; }
th button { all: unset; cursor: pointer; }
th button:focus-visible { outline: 3px solid var(--first); outline-offset: 2px; }
th button::after { content: ""; position: absolute; }
th[aria-sort=descending] button::after { content: "↓"; }
th[aria-sort=ascending] button::after { content: "↑"; }

/* A table that is too wide for a phone: see browser/fit-table.ts */
.stacked { background: none; }
.stacked :is(table, tbody) { display: block; }
.stacked thead { display: none; }
.stacked tbody tr {
  display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0 1.25rem; padding: 0.4rem 0;
  border-bottom: 1px solid var(--grid);
}
.stacked tbody tr > * { position: static; padding: 0; border: 0; min-width: 0; white-space: normal; }
.stacked tbody th { grid-column: 1 / -1; font-weight: 600; text-align: left; }
.stacked td { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0 0.5rem; }
.stacked td.text { grid-column: 1 / -1; }
.stacked td small { flex-basis: 100%; }
.stacked td:empty { display: none; }
.stacked td::before { content: attr(data-heading); color: var(--muted); }

/* Facts */
.share { display: block; width: min(24rem, 20vw); }
.share i { display: block; height: 0.8rem; border-radius: 2px; background: var(--first); }
.facts {
  display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 19rem), 1fr)); gap: 0.1rem 2rem;
  margin: 0 0 1.2rem; font-size: 0.88rem;
}
.facts div {
  display: grid; grid-template-columns: minmax(7rem, 2fr) 3fr; gap: 0.75rem; padding: 0.28rem 0;
  border-bottom: 1px solid var(--grid);
}
:is(.scroll, .numbers) + .facts { margin-top: 1rem; }
.facts.sentences { grid-template-columns: 1fr; }
.facts.sentences div { grid-template-columns: 6rem minmax(0, 1fr); overflow-wrap: anywhere; }
.facts dt { color: var(--muted); }
.facts dd { margin: 0; font-variant-numeric: tabular-nums; }

/* Timelines */
.cycles { margin: 0; padding: 0; list-style: none; }
.cycles > li { border-top: 1px solid var(--grid); padding: 0.25rem 0; }
.cycles > li:first-child { border-top: 0; }
.cycles details > summary { padding: 0; color: var(--ink); font-size: 0.95rem; font-variant-numeric: tabular-nums; }
.waterfall { font-size: 0.82rem; font-variant-numeric: tabular-nums; margin: 0 0 0.25rem; }
.waterfall .span, .ruler {
  display: grid; grid-template-columns: minmax(9rem, 13rem) 4rem 4rem 1fr; gap: 0.75rem; align-items: center;
  padding: 0.05rem 0;
}
.waterfall .name {
  padding-left: calc(var(--depth)*0.9rem); overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
}
.waterfall .track { position: relative; height: 1.35rem; min-width: 0; }
.waterfall .span .track {
  background: linear-gradient(90deg, var(--grid) 1px, transparent 1px) 0 0/25% 100%;
  border-right: 1px solid var(--grid);
}
.track i {
  position: absolute; top: 0.2rem; bottom: 0.2rem; min-width: 3px; background: var(--first); opacity: 0.45;
  border-radius: 3px;
}
.peer .track i { background: var(--second); }
.cycles .finding { display: block; margin-left: 1.1em; font-size: 0.85rem; }
.cycles summary:target { text-decoration: underline; }
.failed .track i { background: var(--dead); opacity: 0.6; }
.waterfall .time { text-align: right; font-weight: 500; white-space: nowrap; }
.ruler { color: var(--muted); font-size: 0.75rem; }
.ruler .track span { position: absolute; transform: translateX(-50%); white-space: nowrap; }
.ruler .track span:first-child { transform: none; }
.ruler .track span:last-child { transform: translateX(-100%); }
.trace { font-size: 0.78rem; margin: 0; }

/* Footer */
.files { display: flex; flex-wrap: wrap; gap: 0.3rem 1.25rem; list-style: none; margin: 0; padding: 0; }
footer { color: var(--muted); font-size: 0.8rem; }

/* Other widths, and paper */
/* With room, a caption follows its title, and the controls below a chart share the line of its axis title. */
@media (min-width: 60rem) {
  section > figure > figcaption > * { display: inline; margin-right: 0.6rem; }
  section > figure > :is(details, .zoom) { margin-top: -1.5rem; }
  section > figure > details > summary { position: relative; padding-bottom: 0; }
}
@media (max-width: 34rem) {
  .about, nav ul { flex-wrap: nowrap; white-space: nowrap; overflow-x: auto; scrollbar-width: none; }
  .verdict { font-size: 1rem; }
  .numbers .value { font-size: 1.3rem; }
  tbody > tr > .text:first-child { white-space: normal; min-width: 7rem; }
  .waterfall .span, .ruler { grid-template-columns: 1fr 4rem 4rem; gap: 0; }
  .waterfall .track { grid-column: 1 / -1; }
  .ruler .track span:nth-child(2), .ruler .track span:nth-child(4) { display: none; }
  .numbers { grid-template-columns: repeat(2, minmax(0, 1fr)); }
  .facts div { grid-template-columns: 2fr 3fr; }
}
@media print {
  :root { ${variables(LIGHT)}; --page: #fff; color-scheme: light; }
  body { font-size: 11px; }
  .page { max-width: none; padding: 0; }
  nav, .skip, .zoom, figure details, footer { display: none; }
  section { border: 0; border-top: 1px solid var(--grid); border-radius: 0; padding: 0.8rem 0; break-inside: auto; }
  figure, .numbers div, .cycles > li { break-inside: avoid; }
  .scroll { overflow: visible; max-height: none; }
}
`
