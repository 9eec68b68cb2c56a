/** Which functions a commit has changed, and whether the counted runs executed them. */

import {
  codeLines,
  isOutlined,
  outline,
  type SourceFunction,
  withoutMessages,
} from '../../readers/source-outline.ts'
import type { ChangedFunction } from '../../records/cost.ts'
import { getOrInsert } from '../../records/get-or-insert.ts'
import { withoutTurbofish } from '../../stacks/code-origin.ts'
import { type CountedFunction, DEPENDENCY_FILE } from '../readers/parse-callgrind.ts'
import { isErrorPath } from './error-paths.ts'
import { hunksOf } from './line-diff.ts'

/** A file that differs between the sides, by its path in the repository. A side that lacks it has an empty text. */
export type ChangedFile = {
  readonly path: string
  readonly base: string
  readonly candidate: string
}

/** A function whose code, without comments and spaces, is not on the other side. */
export type Edit = SourceFunction & {
  readonly path: string
  /** The numbers of its lines that the other side lacks. */
  readonly editedLines: readonly number[]
  /** The other side's statements that no statement replaces. */
  readonly removals?: readonly Removal[]
  /** Set on the candidate's side if the base has no such function. */
  readonly isAdded?: true
}

/** `line` is the place on this side, and `otherLines` of `path` show whether the other side ran it. */
type Removal = {
  readonly line: number
  readonly path: string
  readonly otherLines: readonly number[]
}

export type NewName = { readonly from: string; readonly to: string }

/** One side of a commit. */
export type SideSource = {
  /** All files of the repository. */
  readonly paths: ReadonlySet<string>
  readonly edits: readonly Edit[]
  /** The files in which more than `edits` has changed, such as a constant, a dependency or code in another language. */
  readonly otherChanges?: readonly string[]
  /** On the base's side, the functions that have another name in the candidate. */
  readonly newNames?: readonly NewName[]
}

const TEST_FILE =
  /(?:^|\/)(?:tests?|testdata|testing|benches|fuzz)\/|(?:^|\/)test_[^/]*$|(?:^|[/_.-])tests?\.\w+$/
/** Documents, and the settings of tools. */
const INERT_FILE = /\.(?:md|rst)$|(?:^|\/)\./
/** The files that name a project's dependencies and their versions. */
const MANIFEST = /(?:^|\/)(?:go\.(?:mod|sum)|Cargo\.(?:toml|lock)|package(?:-lock)?\.json)$/
/** A constant or variable up to its value, or a Go variable that has none, without spaces. */
const DECLARED = /^[\w():]+=|^var[\w.*[\]]+$/
/** An import in Go, C or C++, without spaces. */
const IMPORT = /^(?:#include.*|[\w.]*"[^"]*")$/
/** A line with a call or an assignment nearly always has instructions of its own. */
const STATEMENT = /[\w\])]\(|[^=!<>]=[^=>]|\+\+|--/
/** So has one that decides or jumps, unless the compiler has merged it with another. */
const CONTROL = /^(?:\}?else)?(?:if|for|while|switch|match|return|break|continue|goto)/
/** The line after this is a block by itself. */
const BRACELESS_BRANCH = /^\}?(?:(?:else)?(?:if|for|while)\(.*\)|else)$|(?:&&|\|\|)$/
const LOOP = /^(?:for|while|loop|do).*\{$|^(?:for|while)\(/
/** Rust's futures and closures, whose code runs later or never. */
const DEFERRED = /async|\|/
/** A place to which control can jump: a case, a label, or an arm of a match. */
const LABEL = /^case.*:|^\w+:$|^default:|=>/
/** A field of a struct literal that fits one line, with or without a value. */
const FIELD = /^\w+(?::[^:].*)?,$/

export function isCompiledSource(path: string): boolean {
  return isOutlined(path) && !TEST_FILE.test(path)
}

/** Whether a change of this file may change the program, although it has no functions that can be listed. */
export function isOtherSource(path: string): boolean {
  return !isOutlined(path) && !TEST_FILE.test(path) && !INERT_FILE.test(path)
}

export function isManifest(path: string): boolean {
  return MANIFEST.test(path)
}

/** Such a file costs the same whether or not its messages are ever printed, so no run has to reach them. */
export function isOnlyReworded({ path, base, candidate }: ChangedFile): boolean {
  const codeOf = (text: string): string => codeLines(path, withoutMessages(path, text)).join('')
  return codeOf(base) === codeOf(candidate)
}

/** A new constant does not count, because only changed code can use it. */
export function differsOutsideFunctions({ path, base, candidate }: ChangedFile): boolean {
  const outsideOf = (text: string): string[] => {
    const all = codeLines(path, text)
    for (const { firstLine, lines } of outline(path, text))
      all.fill('', firstLine - 1, firstLine - 1 + lines.length)
    return all.filter((line) => !IMPORT.test(line))
  }
  const before = outsideOf(base)
  const declared = new Set(before.map((line) => DECLARED.exec(line)?.[0]))
  const isNew = (line: string): boolean =>
    DECLARED.test(line) && !declared.has(DECLARED.exec(line)?.[0])
  const after = outsideOf(candidate)
  const withoutNew = after.filter((line) => !isNew(line))
  return ![after.join(''), withoutNew.join('')].includes(before.join(''))
}

export function editsOf(files: readonly ChangedFile[]): Record<'base' | 'candidate', Edit[]> {
  const functionsOf = (side: 'base' | 'candidate') =>
    files.flatMap(({ path, [side]: text }) => outline(path, text).map((one) => ({ ...one, path })))
  const [base, candidate] = [functionsOf('base'), functionsOf('candidate')]
  const editsIn = (own: typeof base, other: typeof base): Edit[] => {
    // A function may have moved to another file.
    const byName = Map.groupBy(other, ({ name }) => name)
    return own.flatMap((one) => {
      const namesakes = byName.get(one.name) ?? []
      if (namesakes.some(({ lines }) => lines.join('') === one.lines.join(''))) return []
      const twin = namesakes.find(({ path }) => path === one.path) ?? namesakes[0]
      const isAdded = twin === undefined && own === candidate
      return [{ ...editOf(one, twin ?? { ...one, lines: [] }), ...(isAdded && { isAdded }) }]
    })
  }
  return { base: editsIn(base, candidate), candidate: editsIn(candidate, base) }
}

function editOf(one: Omit<Edit, 'editedLines'>, other: typeof one): Edit {
  const hunks = hunksOf(other.lines, one.lines)
  const linesIn = ({ firstLine, lines }: SourceFunction, indexes: number[], pattern: RegExp) =>
    indexes.filter((index) => pattern.test(lines[index] ?? '')).map((index) => firstLine + index)
  const removals = hunks.flatMap(({ at, removed, added }) => {
    const otherLines = linesIn(other, removed, STATEMENT).filter((line) => line > other.firstLine)
    if (otherLines.length === 0 || linesIn(one, added, STATEMENT).length > 0) return []
    const proofs = otherLines.flatMap((line) => linesThrough(other, line))
    return [{ line: one.firstLine + at, path: other.path, otherLines: proofs }]
  })
  return { ...one, editedLines: hunks.flatMap(({ added }) => linesIn(one, added, /./)), removals }
}

/**
 * A line, and the later statements of its block, which can be reached only through it. An inlined call has no instructions in
 * its own line, so they stand in for it. A later loop does so only if the function `wasEntered`, because it may have been
 * running since start-up.
 */
function linesThrough(
  { firstLine, lines }: SourceFunction,
  line: number,
  wasEntered = true,
): number[] {
  const [previous = '', ...following] = lines.slice(line - firstLine - 1)
  const through = [line]
  if (BRACELESS_BRANCH.test(previous)) return through
  let depth = 0
  for (const [index, text] of following.entries()) {
    if (index > 0 && !wasEntered && LOOP.test(text)) break
    if (depth === 0 && (text.startsWith('}') || LABEL.test(text))) break
    depth += text.split('{').length - text.split('}').length
    if (depth < 0) break
    if (index > 0 && STATEMENT.test(text)) through.push(line + index)
  }
  return through
}

/**
 * For a field of a struct literal, the line that opens the literal. Rust stores all fields there, so a field such as
 * `peers: Vec::new(),` has no instructions of its own. A line that also decides or defers does not prove that the literal ran.
 */
function literalOpening({ firstLine, lines }: SourceFunction, line: number): number[] {
  const index = lines
    .slice(0, line - firstLine + 1)
    .findLastIndex((text) => text && !FIELD.test(text))
  const opening = lines[index] ?? ''
  const isCertain = /\w\{$/.test(opening) && !LABEL.test(opening) && !DEFERRED.test(opening)
  return isCertain ? [firstLine + index] : []
}

/** Relates the functions that one side has executed to its source. */
export class ExecutedSource {
  readonly #source: SideSource
  /** By their bare names. */
  readonly #names: ReadonlyMap<string, readonly string[]>
  /** The folder in which the repository was built, with a final slash. Undefined without line numbers. */
  readonly #root: string | undefined
  /** By path in the repository. */
  readonly #lines = new Map<string, Set<number>>()

  constructor(source: SideSource, functions: readonly CountedFunction[]) {
    const executed = functions.filter(({ instructions }) => instructions > 0)
    this.#source = source
    this.#names = Map.groupBy(new Set(executed.map(({ name }) => name)), bareName)
    this.#root = rootOf(source.paths, executed)
    for (const counted of executed) {
      for (const [path, lines] of this.#linesOf(counted)) {
        const all = getOrInsert(this.#lines, path, () => new Set())
        for (const line of lines) all.add(line)
      }
    }
  }

  get hasLines(): boolean {
    return this.#root !== undefined
  }

  /** Whether it has code from the repository, even if only by inlining. */
  isOwn(counted: CountedFunction): boolean {
    return this.#linesOf(counted).length > 0
  }

  /**
   * The changed function whose code this is. It may have been inlined, and so may several. Then only the hottest line can tell
   * which of them has the cost.
   */
  editIn(counted: CountedFunction): Edit | undefined {
    const { edits } = this.#source
    const isNamed = (edit: Edit): boolean => isNamedAs(counted.name, edit)
    if (!this.hasLines) return edits.find(isNamed)
    const lines = this.#linesOf(counted)
    const contained = edits.filter((edit) =>
      lines.some(([path, all]) => path === edit.path && all.some((line) => spans(edit, line))),
    )
    if (contained.length <= 1) return contained[0]
    const isHottest = ({ path, editedLines }: Edit): boolean =>
      normalized(counted.file) === this.#root + path && editedLines.includes(counted.line)
    return contained.find(isHottest) ?? contained.find(isNamed)
  }

  /** The folder of the repository's files in the program's debug information. */
  get root(): string | undefined {
    return this.#root
  }

  /** The repository's files of which anything ran. */
  get paths(): string[] {
    return [...this.#lines.keys()]
  }

  /**
   * Only the `other` side shows whether a removed statement was reached. Without line numbers, a function that is missing may
   * have been inlined, so the result is undefined unless all of them ran.
   */
  changed(other?: ExecutedSource): ChangedFunction[] | undefined {
    const changed = this.#source.edits.map((edit) => {
      const { name, path: file } = edit
      const line = firstChangedLine(edit)
      if (!this.hasLines) {
        const namesakes = this.#names.get(bareName(name)) ?? []
        return { name, file, line, ran: namesakes.some((one) => isNamedAs(one, edit)) }
      }
      const statements = this.#statementsOf(edit, other)
      const ran = statements.some((one) => one.ran)
      const unreachedLines = statements
        .filter((one) => !one.ran && !(ran && this.#precedesRunningLoop(edit, one.line)))
        .map((one) => one.line)
      const reached = { name, file, line, ran }
      if (unreachedLines.length === 0) return reached
      const lacksOnlyErrors = unreachedLines.every((one) => isErrorPath(edit, one))
      return {
        ...reached,
        ...(ran && { unreachedLines }),
        ...(lacksOnlyErrors && { lacksOnlyErrors }),
      }
    })
    return this.hasLines || changed.every(({ ran }) => ran) ? changed : undefined
  }

  /** Whether any line of the function ran, changed or not. */
  hasEntered(edit: Edit): boolean {
    return [...(this.#lines.get(edit.path) ?? [])].some((line) => spans(edit, line))
  }

  /** A loop that has been running since start-up proves that the statements which lead to it ran then. */
  #precedesRunningLoop(edit: Edit, line: number): boolean {
    const { path, editedLines, firstLine } = edit
    if (line <= firstLine || !editedLines.includes(line)) return false
    return linesThrough(edit, line).some((later) => this.#lines.get(path)?.has(later))
  }

  /** Never empty. A change without instructions of its own, such as an argument's, belongs to the statement before it. */
  #statementsOf(edit: Edit, other: ExecutedSource | undefined): { line: number; ran: boolean }[] {
    const { path, firstLine, lines, editedLines, removals = [] } = edit
    const executed = this.#lines.get(path) ?? new Set()
    const isStatement = (line: number): boolean =>
      line > firstLine &&
      (executed.has(line) ||
        [STATEMENT, CONTROL].some((one) => one.test(lines[line - firstLine] ?? '')))
    const all = lines.map((_, index) => firstLine + index)
    const firstExecuted = all.find((line) => executed.has(line)) ?? Infinity
    // The first statement may be nothing but an inlined call, so the function's prologue proves it too. In a script, the
    // line of a declaration runs without any call.
    const hasPrologueRun =
      executed.has(firstLine) && !path.endsWith('.ts') && !DEFERRED.test(lines.slice(0, 2).join(''))
    const proofsOf = (line: number): number[] => [
      ...linesThrough(edit, line, firstExecuted <= line),
      ...literalOpening(edit, line),
    ]
    const statementAt = (line: number) => ({
      line,
      ran:
        (hasPrologueRun && line === firstLine + 1) ||
        proofsOf(line).some((proof) => executed.has(proof)),
    })
    const statements = [
      ...editedLines.filter(isStatement).map(statementAt),
      ...(other?.hasLines
        ? removals.map((one) => ({ line: one.line, ran: other.#hasRun(one) }))
        : []),
    ]
    if (statements.length > 0) return statements.sort((a, b) => a.line - b.line)
    const line = firstChangedLine(edit)
    const before = all.findLast((one) => one < line && isStatement(one))
    return [{ line, ran: before ? statementAt(before).ran : all.some((one) => executed.has(one)) }]
  }

  #hasRun({ path, otherLines }: Removal): boolean {
    return otherLines.some((line) => this.#lines.get(path)?.has(line))
  }

  #linesOf({ lines = new Map() }: CountedFunction): (readonly [string, readonly number[]])[] {
    const root = this.#root
    if (root === undefined) return []
    return [...lines].flatMap(([file, numbers]) => {
      const path = normalized(file).slice(root.length)
      const isOwn = normalized(file).startsWith(root) && this.#source.paths.has(path)
      return isOwn ? [[path, numbers] as const] : []
    })
  }
}

/** Whether a function of the program, or the one around a closure, has this name and type. */
export function isNamedAs(name: string, edit: Edit): boolean {
  if (bareName(name) !== bareName(edit.name)) return false
  const [type] = /\w+(?=\)?(?:\.|::)[\w~]+$)/.exec(edit.name) ?? []
  if (type !== undefined) return name.split(/\W+/).includes(type)
  // Go's methods have a receiver after the package, and Rust's a capitalized type or `<… as …>`.
  const owner = name.slice(name.lastIndexOf('/') + 1, name.lastIndexOf(bareName(name)))
  return edit.name.includes(':') || !/(?:\)\.|\.\w+\.|>::|::[A-Z]\w*::)$/.test(owner)
}

export function firstChangedLine({ editedLines, removals, firstLine }: Edit): number {
  return editedLines[0] ?? removals?.[0]?.line ?? firstLine
}

function spans({ firstLine, lines }: Edit, line: number): boolean {
  return line >= firstLine && line < firstLine + lines.length
}

/** The folder under which most of the executed files have the path of a file in the repository. */
function rootOf(
  paths: ReadonlySet<string>,
  functions: readonly CountedFunction[],
): string | undefined {
  const files = new Set(functions.flatMap(({ lines }) => [...(lines?.keys() ?? [])]))
  const votes = new Map<string, number>()
  for (const file of [...files].map(normalized).filter((one) => !DEPENDENCY_FILE.test(one))) {
    const starts = [0, ...[...file.matchAll(/\//g)].map(({ index }) => index + 1)]
    for (const start of starts.filter((at) => paths.has(file.slice(at)))) {
      const root = file.slice(0, start)
      // swimbench checks each commit out into a folder of this name.
      votes.set(root, (votes.get(root) ?? 0) + (root.endsWith('/tree/') ? files.size : 1))
    }
  }
  return [...votes].sort(([, a], [, b]) => b - a)[0]?.[0]
}

/** A compiler that runs in a build folder records paths such as `build/../src/a.c`. */
function normalized(path: string): string {
  const shorter = path.replace(/\/\.(?=\/)|\/(?!\.\.\/)[^/]+\/\.\.(?=\/)/, '')
  return shorter === path ? path : normalized(shorter)
}

/** Without its package, type, type arguments and parameters, and the suffixes of closures and of the compiler's copies. */
export function bareName(name: string): string {
  const plain = withoutTurbofish(name)
    .replace(/\[.*\]|(?<=\w)\(.*|::\{\{?closure.*/g, '')
    .replace(/(?:\.(?:func|part|isra|constprop|cold|lto_priv)[\d.]*)+$/, '')
  return /[\w~]+$/.exec(plain)?.[0] ?? name
}
