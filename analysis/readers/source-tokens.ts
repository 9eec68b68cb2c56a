/**
 * Reduces Go or Rust source to the tokens that decide what its program does. Files with equal tokens compile to the same
 * program, apart from the line numbers in panics and logs. Equal tokens let a commit pass unmeasured, so whatever is not
 * known to be without effect stays.
 */

const SPACE = String.raw`[^\S\n]+|\n`
const COMMENT_START = String.raw`\/\/[^\n]*|\/\*`
const STRING = String.raw`"(?:\\[^]|[^"\\])*"`
const CHARACTER = String.raw`'(?:\\.[\w{}]*|[^'\\\n])'`
const WORD = String.raw`[\p{L}\p{N}_]+`
/** Adjacent operators are one token, because `a & &b` is not `a && b`. */
const OPERATORS = String.raw`(?:[-+*%&|^<>=!:.]|\/(?![/*]))+`
const RAW_STRING = { go: '`[^`]*`', rust: '[bc]?r(#*)"[^]*?"\\1' }

type Language = keyof typeof RAW_STRING

/** The comments that Go's tools obey. */
const GO_DIRECTIVE = /^\/\/(?:go:|line |export |\s*\+build)|^\/\*line /
/** The attributes that only rustdoc, rustfmt or a lint reads. */
const INERT_ATTRIBUTE = /^(?:allow|warn|deny|forbid|expect|must_use|deprecated|doc|rustfmt|clippy)$/
const OPENING = ['(', '[', '{']
const CLOSING = [')', ']', '}']

/** Undefined for another language, and for a file whose comments or line numbers are part of its code. */
export function programTokens(path: string, source: string): string[] | undefined {
  if (path.endsWith('.go')) return goTokens(source)
  if (path.endsWith('.rs')) return rustTokens(source)
  return undefined
}

function goTokens(source: string): string[] | undefined {
  const tokens: string[] = []
  for (const token of lex('go', source)) {
    if (!isLayout(token) || GO_DIRECTIVE.test(token)) tokens.push(token)
    // The end of a line can end a statement.
    else if (token.includes('\n') && (tokens.at(-1) ?? '\n') !== '\n') tokens.push('\n')
  }
  // cgo compiles the comment before this import.
  return tokens.includes('"C"') ? undefined : tokens
}

function rustTokens(source: string): string[] | undefined {
  const all = [...lex('rust', source)].filter((token) => !isLayout(token))
  const tokens: string[] = []
  for (let at = 0; at < all.length; at++) {
    const inertEnd = endOfInert(all, at)
    if (inertEnd === undefined) tokens.push(all[at] ?? '')
    else at = inertEnd
  }
  const readsPosition = tokens.some(
    (token, at) => (token === 'line' || token === 'column') && tokens[at + 1] === '!',
  )
  return readsPosition ? undefined : tokens
}

/** If an attribute without effect or a module of tests begins at `start`, returns the index of its last token. */
function endOfInert(tokens: readonly string[], start: number): number | undefined {
  const open = start + (tokens[start + 1] === '!' ? 2 : 1)
  if (tokens[start] !== '#' || tokens[open] !== '[') return undefined
  const close = closingOf(tokens, open)
  if (close === undefined) return undefined
  const attribute = tokens.slice(open + 1, close)
  if (isInert(attribute)) return close
  // After another attribute the module must stay, or that attribute would seem to belong to the next item.
  const isOnlyAttribute = open === start + 1 && tokens[start - 1] !== ']'
  const isModule = tokens[close + 1] === 'mod' && tokens[close + 3] === '{'
  return attribute.join('') === 'cfg(test)' && isOnlyAttribute && isModule
    ? closingOf(tokens, close + 3)
    : undefined
}

/** `cfg_attr(condition, a, b)` has an effect only if `a` or `b` has. */
function isInert([name = '', ...rest]: readonly string[]): boolean {
  if (name !== 'cfg_attr') return INERT_ATTRIBUTE.test(name)
  const list = rest.slice(1, -1)
  for (let at = 0; at < list.length - 1; at++) {
    if (list[at] === '(') at = closingOf(list, at) ?? list.length
    else if (list[at] === ',' && !INERT_ATTRIBUTE.test(list[at + 1] ?? '')) return false
  }
  return true
}

function closingOf(tokens: readonly string[], open: number): number | undefined {
  let depth = 0
  for (let at = open; at < tokens.length; at++) {
    if (OPENING.includes(tokens[at] ?? '')) depth++
    if (CLOSING.includes(tokens[at] ?? '')) depth--
    if (depth === 0) return at
  }
  return undefined
}

function isLayout(token: string): boolean {
  return /^(?:\s|\/[/*])/.test(token)
}

/** Every character of the source is in exactly one token. */
function* lex(language: Language, source: string): Generator<string> {
  const kinds = [SPACE, COMMENT_START, RAW_STRING[language], STRING, CHARACTER, WORD, OPERATORS]
  const next = new RegExp(`${kinds.join('|')}|[^]`, 'uy')
  for (let match = next.exec(source); match !== null; match = next.exec(source)) {
    if (match[0] === '/*') next.lastIndex = endOfComment(language, source, next.lastIndex)
    yield source.slice(match.index, next.lastIndex)
  }
}

/** Rust's comments nest, and Go's do not. */
function endOfComment(language: Language, source: string, from: number): number {
  const marks = language === 'rust' ? /\/\*|\*\//g : /\*\//g
  marks.lastIndex = from
  let depth = 1
  for (const { 0: mark, index } of source.matchAll(marks)) {
    depth += mark === '/*' ? 1 : -1
    if (depth === 0) return index + mark.length
  }
  return source.length
}
