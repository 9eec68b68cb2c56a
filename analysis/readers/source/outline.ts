/**
 * Finds the functions in the source of a compiled language: Go, Rust, Zig, C or C++. It matches braces, and looks at the
 * words before each. That needs no compiler, and misses a function that a macro defines.
 */

export type SourceFunction = {
  /** With its type, if it is a method: `(*Keyring).UseKey`, `Foca::gossip`. */
  readonly name: string
  readonly firstLine: number
  /** Each of its lines, without comments and spaces. */
  readonly lines: readonly string[]
}

type Language = 'go' | 'rust' | 'c'
/** What a brace opens. A `type` holds methods, and in `skipped` nothing is a function of its own. */
type Scope =
  | { readonly kind: 'function'; readonly name: string; readonly start: number }
  | { readonly kind: 'type'; readonly name: string | undefined }
  | { readonly kind: 'skipped' }

const LANGUAGES: readonly (readonly [RegExp, Language])[] = [
  [/\.go$/, 'go'],
  [/\.(?:rs|zig)$/, 'rust'],
  [/\.(?:[ch](?:pp|xx)?|cc|hh)$/, 'c'],
]
const COMMENT = String.raw`\/\/.*|\/\*[^]*?\*\/`
const QUOTED = String.raw`"(?:\\[^]|[^"\\])*"|'(?:\\.[\w{}]*|[^'\\\n])'`
/** The comments and literals, in which a brace means nothing. In C that includes the preprocessor's lines. */
const OPAQUE: Readonly<Record<Language, RegExp>> = {
  go: new RegExp(`${COMMENT}|${QUOTED}|\`[^\`]*\``, 'gu'),
  rust: new RegExp(String.raw`${COMMENT}|\bb?r(#*)"[^]*?"\1|${QUOTED}|^[ \t]*\\\\.*`, 'gmu'),
  c: new RegExp(
    String.raw`${COMMENT}|R"(\w*)\([^]*?\)\1"|${QUOTED}|^[ \t]*#(?:.*\\\r?\n)*.*`,
    'gmu',
  ),
}
/** No declaration is longer. */
const HEADER_CHARS_MAX = 2000
const SKIPPED: Scope = { kind: 'skipped' }

export function isOutlined(path: string): boolean {
  return LANGUAGES.some(([pattern]) => pattern.test(path))
}

/** Leaves out tests. Empty for another language. */
export function outline(path: string, source: string): SourceFunction[] {
  const language = LANGUAGES.find(([pattern]) => pattern.test(path))?.[1]
  if (language === undefined) return []
  const blank = (text: string): string => text.replace(/[^\n]/g, ' ')
  const code = source.replace(OPAQUE[language], blank)
  const lines = source
    .replace(OPAQUE[language], (text) => (text.startsWith('/') ? blank(text) : text))
    .split('\n')
    .map((line) => line.replace(/\s+/g, ''))
  const functions: SourceFunction[] = []
  const scopes: Scope[] = []
  let [headerStart, line, parentheses] = [0, 1, 0]
  for (const { 0: mark, index } of code.matchAll(/[{}()[\];\n]/g)) {
    if (mark === '\n') line++
    if (mark === '(' || mark === '[') parentheses++
    if (mark === ')' || mark === ']') parentheses = Math.max(0, parentheses - 1)
    // A brace among parameters is that of a type or a default value.
    if (parentheses > 0 || !'{};'.includes(mark)) continue
    const header = code.slice(Math.max(headerStart, index - HEADER_CHARS_MAX), index)
    const isGoType = language === 'go' && mark === '{' && /\b(?:interface|struct)$/.test(header)
    const outer = scopes.at(-1)
    if (mark === '{') {
      const isNested = isGoType || (outer !== undefined && outer.kind !== 'type')
      scopes.push(isNested ? SKIPPED : scopeOf(language, header, line, outer))
    } else if (mark === '}' && scopes.pop()?.kind === 'function' && outer?.kind === 'function') {
      const { name, start } = outer
      functions.push({ name, firstLine: start, lines: lines.slice(start - 1, line) })
    }
    // Go's `interface{}` may be a function's result, so its header goes on.
    if (language !== 'go' || outer?.kind === 'function') headerStart = index + 1
  }
  return functions
}

/** `line` is that of the brace. */
function scopeOf(
  language: Language,
  header: string,
  line: number,
  outer: Scope | undefined,
): Scope {
  const owner = outer?.kind === 'type' && outer.name ? `${outer.name}::` : ''
  const functionAt = (name: string, index: number): Scope => ({
    kind: 'function',
    name: owner + name,
    start: line - (header.slice(index).match(/\n/g)?.length ?? 0),
  })
  if (language === 'go') {
    const declaration = [...header.matchAll(/^(?:func|type|var|const)\b/gm)].at(-1)
    const [, pointer, type, name] =
      /^func\s*(?:\(\s*(?:\w+\s+)?(\*?)\s*(\w+)[^)]*\))?\s*(\w+)/.exec(
        header.slice(declaration?.index ?? 0),
      ) ?? []
    if (name === undefined) return SKIPPED
    const receiver = type === undefined ? '' : pointer ? `(*${type}).` : `${type}.`
    return functionAt(receiver + name, declaration?.index ?? 0)
  }
  if (language === 'rust') {
    if (
      /#\[(?:cfg\((?:all\()?test|(?:\w+::)?test|bench)\b|^\s*(?:test|macro_rules)\b/m.test(header)
    )
      return SKIPPED
    const declared = /\bfn\s+(\w+)/.exec(header)
    if (declared?.[1] !== undefined) return functionAt(declared[1], declared.index)
    const plain = withoutAngles(header).replace(/\bwhere\b[\s\S]*/, '')
    const name = /\b(?:impl|trait)\b(?:[\s\S]*\bfor\b)?[\s&]*(?:\w+::)*(\w+)/.exec(plain)?.[1]
    return { kind: 'type', name }
  }
  const declared = /([\w:~]*\boperator\b[^(]*|[\w:~]+)\s*\(/.exec(
    header.replace(/\b(?:__attribute__|__declspec|alignas)\s*\(+[^;{]*?\)+(?=\s)/g, (text) =>
      text.replace(/[^\n]/g, ' '),
    ),
  )
  if (/=\s*$/.test(header) || header.slice(0, declared?.index).includes('=')) return SKIPPED
  if (declared?.[1] !== undefined) return functionAt(declared[1].trim(), declared.index)
  return { kind: 'type', name: /\b(?:class|struct)\s+(\w+)/.exec(withoutAngles(header))?.[1] }
}

function withoutAngles(text: string): string {
  const plain = text.replaceAll('->', ' ').replace(/<[^<>]*>/g, '')
  return plain === text ? text : withoutAngles(plain)
}
