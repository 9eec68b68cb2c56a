/**
 * Text that others wrote (addresses, error messages, names of hosts) on its way into HTML, Markdown
 * and terminals. `html` escapes whatever is put into it unless it is already HTML, so that escaping
 * cannot be forgotten.
 */

import { printable } from '../formatting/printable.ts'

/** HTML that was made by `html`, and nothing else. */
export class Html {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type HtmlValue = string | number | Html | undefined | readonly HtmlValue[]

/** Template tag. Strings are escaped, arrays put one after the other, undefined is nothing. */
export function html(parts: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  let text = parts[0] ?? ''
  values.forEach((value, index) => {
    text += htmlOf(value) + (parts[index + 1] ?? '')
  })
  return new Html(text)
}

function htmlOf(value: HtmlValue): string {
  if (value === undefined) return ''
  if (value instanceof Html) return value.text
  if (typeof value === 'number') return String(value)
  if (typeof value === 'string') return escapeHtml(printable(value))
  return value.map(htmlOf).join('')
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}

function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ENTITIES[character] ?? '')
}

/** Keeps numbers and their units on one line: `2m 40s`, `84.2 µs`. */
export function unbroken(text: string): string {
  return text.replace(
    /(\d[mh]?) (?=(?:[nµm]?s|[KMGT]?i?B|%|\d{2}[sm])(?:$|[^\p{L}]))/gu,
    '$1\u00a0',
  )
}

/** A value as JSON inside a script element: no `<` is left that could end it. */
export function scriptJson(value: unknown): Html {
  return new Html(
    JSON.stringify(value)
      .replaceAll('<', '\\u003c')
      .replaceAll('\u2028', '\\u2028')
      .replaceAll('\u2029', '\\u2029'),
  )
}

/** Program or style text of our own inside its element: nothing in its strings can end the element. */
export function elementText(text: string): Html {
  return new Html(text.replace(/<(?=\/script|\/style|!--)/gi, '\\x3c'))
}

/** Text in a line or a table cell of GitHub's Markdown: no markup, no HTML, no mention, no link. */
export function markdownText(text: string): string {
  return markdownSummary(printable(text).replace(/[\\`*_[\]|~$]/g, '\\$&'))
    .replace(/(https?|ftp):\/\//gi, '$1&#58;//')
    .replace(/www\./gi, 'www&#46;')
    .replace(/^(\s*)([-=]|\+(?=\s|$))/, '$1\\$2')
    .replace(/^(\s*\d+)([.)])(?=\s|$)/, '$1\\$2')
}

/**
 * Text of a `<summary>` in GitHub's Markdown, where a backslash is nothing but a backslash. GitHub looks
 * for mentions and numbers of issues when entities are text again: only an empty comment keeps it from that.
 */
export function markdownSummary(text: string): string {
  return printable(text).replace(
    /[&<>@#]/g,
    (character) => ENTITIES[character] ?? `${character}<!-- -->`,
  )
}

/** Text as code in a line or a table cell. */
export function markdownCode(text: string): string {
  const plain = printable(text).replaceAll('|', '\\|')
  const longest = Math.max(0, ...(plain.match(/`+/g) ?? []).map((run) => run.length))
  const fence = '`'.repeat(longest + 1)
  const space = longest > 0 ? ' ' : ''
  return `${fence}${space}${plain}${space}${fence}`
}

/** Lines as a code block, with a fence that none of them can close. */
export function markdownFence(lines: readonly string[]): string {
  const code = lines.map(printable).join('\n')
  const fence = '`'.repeat(Math.max(2, ...(code.match(/`+/g) ?? []).map((run) => run.length)) + 1)
  return `${fence}\n${code}\n${fence}`
}
