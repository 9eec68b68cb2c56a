/** Reasons to doubt what is shown, each with what to do about it. */
import { plural } from '../../formatting/format.ts'
import { asSentence, type Doubt } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'

/** `framed` is a section of its own; the other is a list among other things. */
export function warningsHtml(warnings: readonly Doubt[], where: 'framed' | 'within'): Html {
  const items = html`<ul>${warnings.map(
    ({ message, advice }) =>
      html`<li><p>${unbroken(asSentence(message))}</p>${advice === null ? undefined : html`<p class="advice">${advice}</p>`}</li>`,
  )}</ul>`
  if (where === 'within') return html`<div class="warnings">${items}</div>`
  return html`<section class="warnings" aria-labelledby="warnings-title"><h2 id="warnings-title">${plural(warnings.length, 'warning')}</h2>${items}</section>`
}
