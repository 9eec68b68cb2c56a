/**
 * Reads and writes folded stacks, the common text format of flame graph tools: one `thread;outer;inner 42` per line.
 * Our output also includes the file (`name (file:line)`) and can be read back unchanged. The output of other tools is
 * parsed on a best-effort basis.
 */
import { linesOf } from '../../records/text-lines.ts'
import { colonSeparated, located, nativeName, scriptSymbol } from '../../stacks/frame-name.ts'
import { KERNEL_FILE } from '../../stacks/layers.ts'
import {
  type Frame,
  isEvenlyWeighted,
  type Profile,
  type ProfileKind,
} from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import { differentialLine, type FoldedLine, foldedLine, isDifferential } from './folded-lines.ts'
import { IDLE_FRAME, isIdleStack } from './idle-task.ts'
import { KERNEL_OBJECT } from './perf-frames.ts'
import { divisorProblem, type InferredWeighting, inferWeighting } from './unstated-weights.ts'

export type FoldedOptions = {
  readonly title: string
  readonly kind: ProfileKind
  /** The unit of the number at the end of each line. If it is `unstated`, the numbers decide whether they are samples. */
  readonly counts: 'samples' | 'microseconds' | 'bytes' | 'goroutines' | 'unstated'
  /** Sampling frequency. If given, weights are converted to seconds. */
  readonly frequencyHz?: number
  /** Whether each stack starts with a thread name. If not, all belong to one unnamed thread. */
  readonly hasThreads: boolean
}

type Split = (line: string) => FoldedLine | undefined
type PlainFrame = Pick<Frame, 'name' | 'file' | 'line'>

/** The functions through which system calls, interrupts and kernel threads begin, on x64 and arm64. */
const ENTERS_KERNEL =
  /^(?:entry_SYSCALL\w*|do_syscall_64|system_call_fastpath|__(?:x64|arm64)_sys_\w+|el0t?_(?:64_|svc|sync|irq)\w*|asm_(?:exc_|sysvec_|common_interrupt)\w*|ret_from_fork(?:_asm)?)$/
/** Austin begins each stack with the numbers of its process and thread, which are no functions. */
const AUSTIN_THREAD = /^P\d+;T[\da-fx:]+(?:;|$)/
const AUSTIN_WALL = /^# austin: .*\r?\n(?:#.*\r?\n)*# mode: wall/
/** stackcollapse-perf begins each stack with the name of its process, which is no function. Only that comes before a thread's entry. */
const PROCESS_ROOT =
  /^(?!_|clone|\[)[^;]+;(?:_start|__libc_start_main\w*|_*clone3?|runtime\.goexit[.\w]*);/
/** In the stacks of bcc's offwaketime, those of the waker follow this frame. */
const WAKER_SEPARATOR = '--'

/** Formats folded stacks, one per line. The number is a count of samples if all weigh the same, and otherwise the weight, with time in microseconds. */
export function foldedStacks(profile: Profile): string {
  const names = profile.frames.map(frameText)
  const lines: string[] = []
  const isCounted =
    profile.unit === 'seconds' && profile.kind !== 'off-cpu' && isEvenlyWeighted(profile)
  for (const { name, tid, tree } of profile.threads) {
    const texts: string[] = []
    tree.frames.forEach((frame, node) => {
      const parent = texts[tree.parents[node] ?? -1]
      texts.push(parent === undefined ? threadText(name, tid) : `${parent};${names[frame]}`)
      const self = tree.self[node] ?? 0
      const weight = profile.unit === 'seconds' ? Math.round(self * 1e6) : self
      const count = isCounted ? (tree.samples[node] ?? 0) : weight
      if (count > 0) lines.push(`${texts[node]} ${count}`)
    })
  }
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`
}

/** About how many characters `foldedStacks` would return. It grows with the square of a stack tree's depth. */
export function foldedLength({ frames, threads }: Profile): number {
  let total = 0
  for (const { name, tree } of threads) {
    const lengths: number[] = []
    tree.frames.forEach((id, node) => {
      const frame = frames[id]
      const frameLength =
        frame === undefined ? name.length : frame.name.length + frame.file.length + 1
      const length = (lengths[tree.parents[node] ?? -1] ?? 0) + frameLength
      lengths.push(length)
      if ((tree.samples[node] ?? 0) > 0) total += length
    })
  }
  return total
}

/** Parses folded stacks. Of differential stacks, it reads the weights after the change. */
export function parseFolded(text: string, options: FoldedOptions): Profile {
  // Our own stacks start with a thread, and have one count even if every name ends in a number.
  if (options.hasThreads) return profileOf(stackLines(text, options), foldedLine, options)
  return parseFoldedSides(text, options).after
}

/** `before` is undefined unless the stacks are differential, with two weights each. */
export function parseFoldedSides(
  text: string,
  given: FoldedOptions,
): { readonly before: Profile | undefined; readonly after: Profile } {
  const options: FoldedOptions = AUSTIN_WALL.test(text) ? { ...given, kind: 'wall' } : given
  const lines = stackLines(text, options)
  if (!isDifferential(lines))
    return { before: undefined, after: profileOf(lines, foldedLine, options) }
  const before: Split = (line) => differentialLine(line, 'before')
  const after: Split = (line) => differentialLine(line, 'after')
  return {
    before: profileOf(lines, before, options, [before, after]),
    after: profileOf(lines, after, options, [before, after]),
  }
}

function stackLines(text: string, { hasThreads }: FoldedOptions): string[] {
  return linesOf(text).filter(
    (line) => line.trim() !== '' && (hasThreads || !line.startsWith('# ')),
  )
}

/** `sides` are all the weights of the file. They get one scale, so that their totals stay comparable. */
function profileOf(
  lines: readonly string[],
  split: Split,
  options: FoldedOptions,
  sides: readonly Split[] = [split],
): Profile {
  const { title, kind, hasThreads } = options
  const builder = new ProfileBuilder(kind)
  const numbers = sides.flatMap((side) => lines.map((line) => side(line)?.weight ?? 0))
  const { weighting, divisor, scale = 1 } = weightingFor(numbers, options)
  const frameOf = hasThreads ? parseFrame : parseForeignFrame
  const startsWithThread = threadTest(lines, hasThreads)
  const ids = new Map<string, number>()
  for (const line of lines) {
    const { stack, weight: number = 0 } = split(line) ?? {}
    if (stack === undefined) {
      builder.problem('lines skipped: not a stack followed by a number')
      continue
    }
    const weight = number / divisor
    const samples = weighting.counts === 'records' ? Math.sign(weight) : weight
    if (divisor > 1) builder.problem(divisorProblem(divisor))
    const texts = hasThreads ? stack.split(';') : foreignFrames(stack)
    if (!builder.admits(texts.length + 1)) break
    const isIdle = kind === 'on-cpu' && isIdleStack(texts) && !texts.includes(IDLE_FRAME.name)
    const thread = builder.thread(...threadOf(startsWithThread(texts) ? (texts.shift() ?? '') : ''))
    let node = isIdle ? thread.child(0, builder.frame(IDLE_FRAME)) : 0
    for (const frameText of hasThreads ? texts : withKernelMarks(texts)) {
      const id = ids.get(frameText) ?? builder.frame(frameOf(frameText))
      ids.set(frameText, id)
      const tier = scriptSymbol(withJsPrefix(frameText))?.tier
      if (tier !== undefined) builder.ran(id, tier, samples)
      node = thread.child(node, id)
    }
    thread.hit(node, weight * scale, samples)
  }
  return builder.build({ title, ...weighting, durationS: undefined })
}

/** Whether the first frame of a stack names its thread or process. */
function threadTest(lines: readonly string[], hasThreads: boolean): (stack: string[]) => boolean {
  if (hasThreads) return () => true
  const hasProcesses = lines.some((line) => PROCESS_ROOT.test(line))
  return (stack) => hasProcesses && stack.length > 1
}

/** Some tools put a space after each semicolon. */
function foreignFrames(stack: string): string[] {
  const texts = stack.split(';').map((one) => one.trim())
  return AUSTIN_THREAD.test(stack) ? texts.slice(2) : texts
}

/** stackcollapse-perf marks the kernel's functions only on request, but everything below its entry is the kernel's. */
function withKernelMarks(texts: readonly string[]): string[] {
  let isInKernel = false
  return texts.map((text) => {
    isInKernel = text !== WAKER_SEPARATOR && (isInKernel || ENTERS_KERNEL.test(text))
    return isInKernel && /^(?:[\w.+]+|\[+\w+\]+)$/.test(text) ? `${text}_[k]` : text
  })
}

/** A frame that names the kernel as its object: `[[kernel.kallsyms]]` without a symbol, or DTrace's object`function. */
function kernelFrameIn(text: string): PlainFrame | undefined {
  const [, object = '', name] = /^([^`]+)`(.+)$/.exec(text) ?? /^\[(.+)\]$/.exec(text) ?? []
  if (![object, `[${object}]`].some((one) => KERNEL_OBJECT.test(one))) return undefined
  return { name: name === undefined ? KERNEL_FILE : nativeName(name), file: KERNEL_FILE, line: 0 }
}

/** `scale` converts a line's number to the unit. */
function weightingFor(
  numbers: readonly number[],
  { counts, frequencyHz }: FoldedOptions,
): InferredWeighting & { readonly scale?: number } {
  if (counts === 'microseconds')
    return { weighting: { unit: 'seconds', counts: 'records' }, divisor: 1, scale: 1e-6 }
  if (counts === 'bytes') return { weighting: { unit: counts, counts: 'records' }, divisor: 1 }
  if (counts === 'goroutines') return { weighting: { unit: counts, counts: 'samples' }, divisor: 1 }
  if (counts === 'unstated' || !numbers.every(Number.isInteger)) return inferWeighting(numbers)
  if (frequencyHz === undefined) return { weighting: { unit: 'samples' }, divisor: 1 }
  return { weighting: { unit: 'seconds', counts }, divisor: 1, scale: 1 / frequencyHz }
}

/** Formats a thread as `protocol-27770`, like `stackcollapse-perf.pl --tid`. */
function threadText(name: string, tid: number | undefined): string {
  if (tid !== undefined) return `${escaped(name)}-${tid}`
  return escaped(name).replace(/-(?=\d{1,10}$)/, percent)
}

function threadOf(text: string): [string, number?] {
  const [, name, tid] = /^(.*)-(\d{1,10})$/s.exec(text) ?? []
  return name === undefined ? [unescaped(text)] : [unescaped(name), Number(tid)]
}

/** Appends the file in parentheses. A frame without a file gets empty parentheses if its bare name would be misread. */
function frameText({ name, file, line }: PlainFrame): string {
  const text = escaped(name)
  if (file === '' && line === 0) {
    const reparsed = parseFrame(text)
    return reparsed.name === name && reparsed.file === '' ? text : `${text} ()`
  }
  const fileText = escaped(file).replace(/[()]/g, percent)
  return `${text} (${line > 0 || /:\d+$/.test(file) ? `${fileText}:${line}` : fileText})`
}

/** Other tools have several names for the kernel's object. In our own stacks, a file keeps the name that was written. */
function parseForeignFrame(text: string): PlainFrame {
  const frame = parseFrame(text)
  const isKernel = frame.line === 0 && KERNEL_OBJECT.test(frame.file)
  return isKernel ? { ...frame, file: KERNEL_FILE } : frame
}

function parseFrame(text: string): PlainFrame {
  const withFile = /^(.*) \(([^()]*?)(?::(\d+))?\)$/s.exec(text)
  if (withFile !== null) {
    const [, name = '', file = '', line = '0'] = withFile
    return { name: unescaped(name), file: unescaped(file), line: Number(line) }
  }
  const script = scriptSymbol(withJsPrefix(text))
  if (script !== undefined) return script
  // Brendan Gregg's marks: kernel, JIT, inlined, waker.
  const [, bare = text, mark] = /^(.*)_\[([kjiw])\]$/s.exec(text) ?? []
  const inKernel = kernelFrameIn(bare)
  if (inKernel !== undefined) return inKernel
  if (mark === 'k') return { name: nativeName(bare), file: KERNEL_FILE, line: 0 }
  const at = colonSeparated(bare) ?? located(bare)
  if (at.name === IDLE_FRAME.name) return at
  if (at.file !== '') return at
  return { name: unescaped(bare === text ? text : nativeName(bare)), file: '', line: 0 }
}

/** Restores the `JS:` prefix. JavaScript-only tools drop it but keep the tier mark that follows it. */
function withJsPrefix(text: string): string {
  return /^(?:[~^]|o?[+*])'?(?=[\w#$ (])/.test(text) ? `JS:${text}` : text
}

function escaped(text: string): string {
  return text.replace(/%(?=[0-9a-f]{2})|[;\n\r]/g, percent)
}

function percent(character: string): string {
  return `%${character.charCodeAt(0).toString(16).padStart(2, '0')}`
}

function unescaped(text: string): string {
  return text.replace(/%([0-7][0-9a-f])/g, (_, code) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  )
}
