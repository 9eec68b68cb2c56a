/** Warnings in HTML, each with its advice. */
import { plural } from '../../formatting/format.ts'
import { asSentence, type ReportWarning } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'

/** `framed` renders a section with a heading. `within` renders a list inside another section. */
export function warningsHtml(warnings: readonly ReportWarning[], where: 'framed' | 'within'): Html {
  const items = html`<ul>${warnings.map(
    ({ message, advice }) =>
      html`<li><p>${unbroken(asSentence(message))}</p>${advice === null ? undefined : html`<p class="advice">${advice}</p>`}</li>`,
  )}</ul>`
  if (where === 'within') return html`<div class="warnings">${items}</div>`
  return html`<section class="warnings" aria-labelledby="warnings-title"><h2 id="warnings-title">${plural(warnings.length, 'warning')}</h2>${items}</section>`
}
