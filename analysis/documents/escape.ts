/**
 * Escapes untrusted text (addresses, error messages, host names) for HTML, Markdown and terminals. The `html` tag
 * escapes every interpolated value that is not already `Html`, so escaping cannot be forgotten.
 */

import { printable } from '../formatting/printable.ts'

/** Text that is already safe to use as HTML. */
export class Html {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type HtmlValue = string | number | Html | undefined | readonly HtmlValue[]

/** A template tag that escapes strings, concatenates arrays and omits undefined values. */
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

/** Serializes a value as JSON for a script element. Every `<` is escaped, so the value cannot close the element. */
export function scriptJson(value: unknown): Html {
  return new Html(
    JSON.stringify(value)
      .replaceAll('<', '\\u003c')
      .replaceAll('\u2028', '\\u2028')
      .replaceAll('\u2029', '\\u2029'),
  )
}

/** Embeds our own script or style text, escaping any sequence in its strings that could close the element. */
export function elementText(text: string): Html {
  return new Html(text.replace(/<(?=\/script|\/style|!--)/gi, '\\x3c'))
}

/** Escapes text for a line or table cell in GitHub Markdown, so that it produces no markup, HTML, mention or link. */
export function markdownText(text: string): string {
  return markdownSummary(printable(text).replace(/[\\`*_[\]|~$]/g, '\\$&'))
    .replace(/(https?|ftp):\/\//gi, '$1&#58;//')
    .replace(/www\./gi, 'www&#46;')
    .replace(/^(\s*)([-=]|\+(?=\s|$))/, '$1\\$2')
    .replace(/^(\s*\d+)([.)])(?=\s|$)/, '$1\\$2')
}

/**
 * Escapes text for a `<summary>` in GitHub Markdown, where backslash escapes do not work. GitHub detects mentions and
 * issue numbers after decoding entities, so only an empty comment after `@` or `#` prevents them.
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

/** XML 1.0 forbids these even as references. `html` already spells out control characters. */
const NOT_XML = /[\p{Surrogate}\ufffe\uffff]/gu

export function asXml({ text }: Html): string {
  return text.replace(NOT_XML, '\ufffd')
}
