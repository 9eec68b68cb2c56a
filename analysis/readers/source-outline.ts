/**
 * Finds the functions in the source of a compiled language: Go, Rust, Zig, C or C++, and in our agent. It matches braces, and looks at the
 * words before each. That needs no compiler, and misses a function that a macro defines.
 */

export type SourceFunction = {
  /** With its type, if it is a method: `(*Keyring).UseKey`, `Foca::gossip`. */
  readonly name: string
  readonly firstLine: number
  /** Each of its lines, without comments and spaces. */
  readonly lines: readonly string[]
}

type Language = 'go' | 'rust' | 'c' | 'ts'
/** What a brace opens. A `type` holds methods, and in `skipped` nothing is a function of its own. A `header` goes on after it. */
type Scope =
  | { readonly kind: 'function'; readonly name: string; readonly start: number }
  | { readonly kind: 'type'; readonly name: string | undefined }
  | { readonly kind: 'skipped' | 'header' }

const LANGUAGES: readonly (readonly [RegExp, Language])[] = [
  [/\.go$/, 'go'],
  [/\.(?:rs|zig)$/, 'rust'],
  [/\.(?:[ch](?:pp|xx)?|cc|hh)$/, 'c'],
  [/^agent\/.*\.ts$/, 'ts'],
]
const COMMENT = String.raw`\/\/.*|\/\*[^]*?\*\/`
/** Rust's comments nest. This follows one level of that. */
const NESTED_COMMENT = String.raw`\/\*(?:\/\*[^]*?\*\/|(?!\/\*)[^])*?\*\/`
const CHARACTER = String.raw`'(?:\\.[\w{}]*|[^'\\\n])'`
const STRING = String.raw`"(?:\\[^]|[^"\\\n])*"`
/** A comment may begin in a line of the preprocessor, and go on below it. */
const DIRECTIVE = String.raw`^[ \t]*#(?:\\\r?\n|${STRING}|${COMMENT}|.)*`
/** Code that is switched off need not be code. */
const SWITCHED_OFF = String.raw`(?<=^[ \t]*#[ \t]*if[ \t]+0\b.*\n)(?:(?![ \t]*#[ \t]*(?:if|el|endif)).*\n)+`
const REGULAR_EXPRESSION = String.raw`(?<=[=(,:!&|?]\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/[\\\n])+\/`
/** The comments and literals, in which a brace means nothing. In C that includes the preprocessor's lines. */
const OPAQUE: Readonly<Record<Language, RegExp>> = {
  go: anyOf(COMMENT, STRING, CHARACTER, '`[^`]*`'),
  rust: anyOf(
    NESTED_COMMENT,
    COMMENT,
    String.raw`\bb?r(#*)"[^]*?"\1|"(?:\\[^]|[^"\\])*"`,
    CHARACTER,
    String.raw`^[ \t]*\\\\.*`,
  ),
  c: anyOf(
    SWITCHED_OFF,
    String.raw`\/\/(?:.*\\\r?\n)*.*`,
    COMMENT,
    String.raw`R"(\w*)\([^]*?\)\1"`,
    STRING,
    CHARACTER,
    DIRECTIVE,
  ),
  ts: anyOf(COMMENT, STRING, String.raw`'(?:\\.|[^'\\\n])*'`, '`[^`]*`', REGULAR_EXPRESSION),
}
/** The arguments of a lint level: names, and perhaps a reason. */
const LINT = String.raw`(?:allow|expect|warn|deny|forbid)\((?:${STRING}|${COMMENT}|[^()"\/])*\)`
/** Rust's attributes that only set lint levels, also under a condition, or that address the formatter. */
const LINT_ATTRIBUTE = String.raw`#!?\[(?:${LINT}|cfg_attr\((?:[^,()\]]|\((?:[^()]|\([^()]*\))*\))*(?:,\s*${LINT})+,?\s*\)|must_use|doc\(\w+\)|rustfmt::skip)\]`
/** The first alternative that matches wins, so an attribute in a literal stays. */
const RUST_WITH_LINTS = anyOf(OPAQUE.rust.source, LINT_ATTRIBUTE)
/** These stand for `#if`, `#else` or `#elif`, and `#endif`, in code whose directives are blank. */
const CONDITIONAL = { if: '\uE000', el: '\uE001', endif: '\uE002' } as const
/** A brace after this is part of a function's header: a type in Go, an error set in Zig, or a member's initializer in C++. */
const WITHIN_HEADER: Readonly<Record<Language, RegExp>> = {
  go: /\b(?:interface|struct)$/,
  rust: /\)\s*error\s*$/,
  c: /\)\s*(?:noexcept\s*)?:[^:][\s\S]*[\w>]\s*$/,
  ts: /[:|&<]\s*$/,
}
/** A short string literal with two words in a row. Others may be keys, durations, patterns or data. */
const MESSAGE = /^(?=.{0,200}$)["'`].*[a-z]{2} [a-z]{2}/i
/** No declaration is longer. */
const HEADER_CHARS_MAX = 2000
const SKIPPED: Scope = { kind: 'skipped' }

export function isOutlined(path: string): boolean {
  return languageOf(path) !== undefined
}

function languageOf(path: string): Language | undefined {
  return LANGUAGES.find(([pattern]) => pattern.test(path))?.[1]
}

/** The lines of a file, without comments, lint attributes and spaces. Empty for another language. */
export function codeLines(path: string, source: string): string[] {
  const language = languageOf(path)
  if (language === undefined) return []
  return source
    .replace(language === 'rust' ? RUST_WITH_LINTS : OPAQUE[language], (text) =>
      /^(?:\/[/*]|#!?\[)/.test(text) ? blank(text) : text,
    )
    .split('\n')
    .map((line) => line.replace(/\s+/g, ''))
}

/** The source without the words of its messages. The expressions in a template stay, because they are code. */
export function withoutMessages(path: string, source: string): string {
  const language = languageOf(path)
  if (language === undefined) return source
  return source.replace(OPAQUE[language], (text) =>
    MESSAGE.test(text) ? `\`${/\$\{.*\}/.exec(text)?.[0] ?? ''}\`` : text,
  )
}

/** Renames a function. A literal, a field, or a qualified or aliased name may be another thing of the same name, and stays. */
export function withRenamed(path: string, source: string, from: string, to: string): string {
  const language = languageOf(path)
  if (language === undefined) return source
  const unqualified = from.startsWith('#') ? '' : String.raw`(?<![\w$#]|(?:\.|::|->)\s*)`
  // In `{ name }`, the name is also a key that a library may read, unless the braces import from a file of the program.
  const notKey =
    language === 'ts' && !from.startsWith('#')
      ? String.raw`(?!\s*[,\}])|(?=[\w\s,]*\}\s*from\s*['"]\.)`
      : ''
  const name = String.raw`${unqualified}${from}(?![\w$.:!]|\s+as\b)(?:${notKey})`
  return source.replace(anyOf(OPAQUE[language].source, name), (text) => (text === from ? to : text))
}

/** Leaves out tests. Empty for another language. */
export function outline(path: string, source: string): SourceFunction[] {
  const language = languageOf(path)
  if (language === undefined) return []
  const code = source.replace(OPAQUE[language], blankButConditionals)
  const lines = codeLines(path, source)
  const functions: SourceFunction[] = []
  const scopes: Scope[] = []
  let [headerStart, line, parentheses] = [0, 1, 0]
  const beforeIfs: { readonly scopes: readonly Scope[]; readonly parentheses: number }[] = []
  for (const { 0: mark, index } of code.matchAll(/[{}()[\];\n\uE000-\uE002]/g)) {
    if (mark === '\n') line++
    if (mark === CONDITIONAL.if) beforeIfs.push({ scopes: [...scopes], parentheses })
    if (mark === CONDITIONAL.endif) beforeIfs.pop()
    // Each branch of an `#if` may open or close the same block, so each starts from the same state.
    const beforeIf = mark === CONDITIONAL.el ? beforeIfs.at(-1) : undefined
    if (beforeIf !== undefined) {
      scopes.splice(0, scopes.length, ...beforeIf.scopes)
      parentheses = beforeIf.parentheses
    }
    if (mark === '(' || mark === '[') parentheses++
    if (mark === ')' || mark === ']') parentheses = Math.max(0, parentheses - 1)
    // A brace among parameters is that of a type or a default value.
    if (parentheses > 0 || !'{};'.includes(mark)) continue
    const header = code.slice(Math.max(headerStart, index - HEADER_CHARS_MAX), index)
    // Macros can leave braces unmatched. A brace in the first column closes the function all the same.
    if (language === 'c' && mark === '}' && code[index - 1] === '\n')
      scopes.length = scopes.findIndex(({ kind }) => kind === 'function') + 1 || scopes.length
    const outer = scopes.at(-1)
    if (mark === '{') {
      if (outer !== undefined && outer.kind !== 'type') scopes.push(SKIPPED)
      else if (WITHIN_HEADER[language].test(header)) scopes.push({ kind: 'header' })
      else scopes.push(scopeOf(language, header, line, outer))
    } else if (mark === '}' && scopes.pop()?.kind === 'function' && outer?.kind === 'function') {
      const { name, start } = outer
      functions.push({ name, firstLine: start, lines: lines.slice(start - 1, line) })
    }
    const isInHeader = outer?.kind === 'header' || scopes.some(({ kind }) => kind === 'header')
    // Go's declarations end without a mark, so `scopeOf` finds the last one.
    if (language === 'go' ? outer?.kind === 'function' : !isInHeader) headerStart = index + 1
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
  const owner =
    outer?.kind === 'type' && outer.name ? `${outer.name}${language === 'ts' ? '.' : '::'}` : ''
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
    const closure = /^var\s+(\w+)[^=]*=\s*func\b/.exec(header.slice(declaration?.index ?? 0))?.[1]
    if (closure !== undefined) return functionAt(closure, declaration?.index ?? 0)
    if (name === undefined) return SKIPPED
    const receiver = type === undefined ? '' : pointer ? `(*${type}).` : `${type}.`
    return functionAt(receiver + name, declaration?.index ?? 0)
  }
  if (language === 'rust') {
    if (/#\[(?:cfg\((?:all\()?test|(?:\w+::)?test|bench)\b|^\s*test\b/m.test(header)) return SKIPPED
    const macro = /\bmacro_rules!\s*(\w+)/.exec(header)
    if (macro !== null) return functionAt(`${macro[1]}!`, macro.index)
    const declared = /\bfn\s+(\w+)/.exec(header)
    if (declared?.[1] !== undefined) return functionAt(declared[1], declared.index)
    const plain = withoutAngles(header).replace(/\bwhere\b[\s\S]*/, '')
    const name = /\b(?:impl|trait)\b(?:[\s\S]*\bfor\b)?[\s&]*(?:\w+::)*(\w+)/.exec(plain)?.[1]
    return { kind: 'type', name }
  }
  if (language === 'ts') {
    // The code is formatted, so a declaration begins with the last word at the indentation of its scope.
    const start = [...header.matchAll(outer ? /^ {2}[\w#*[]/gm : /^\w/gm)].at(-1)?.index ?? 0
    const text = withoutAngles(header.slice(start))
    const type = /^(?:\w+ )*class (\w+)/.exec(text)?.[1]
    if (type !== undefined) return { kind: 'type', name: type }
    const name = /([\w#$]+)\]?\s*(?:\(|(?::[^=]*)?= (?:async )?\([\s\S]*=>\s*$)/.exec(text)?.[1]
    const isValue = /^\s*(?:export )?(?:type|interface)\b|=\s*$/.test(text)
    return name === undefined || isValue ? SKIPPED : functionAt(name, start)
  }
  const plain = withoutAngles(header).replace(
    /\b(?:__attribute__|__declspec|alignas)\s*\(+[^;{]*?\)+(?=\s)/g,
    blank,
  )
  const declared = /([\w:~]*\boperator\b[^(]*|[\w:~]+)\s*\(/.exec(plain)
  if (/=\s*$/.test(header) || plain.slice(0, declared?.index).includes('=')) return SKIPPED
  if (declared?.[1] !== undefined) return functionAt(declared[1].trim(), declared.index)
  return { kind: 'type', name: /\b(?:class|struct)\s+(\w+)/.exec(plain)?.[1] }
}

/** Everything else keeps its place. */
function withoutAngles(text: string): string {
  const plain = text.replace(/->|(?<!operator<?)<(?:[^<>-]|-(?!>))*>/g, blank)
  return plain === text ? text : withoutAngles(plain)
}

function anyOf(...patterns: readonly string[]): RegExp {
  return new RegExp(patterns.join('|'), 'gmu')
}

function blankButConditionals(text: string): string {
  const keyword = /^[ \t]*#[ \t]*(if|el|endif)/.exec(text)?.[1] as
    | keyof typeof CONDITIONAL
    | undefined
  return keyword === undefined ? blank(text) : CONDITIONAL[keyword] + blank(text).slice(1)
}

function blank(text: string): string {
  return text.replace(/[^\n]/g, ' ')
}
