/**
 * Parses the ticks of one thread from a `--prof` log that `node --prof-process --preprocess` has converted to JSON, which
 * is the format that 0x uses. It never throws, and counts the input that it could not use.
 */
import { parseJson } from '../../readers/logs/fields.ts'
import type { PerfFrame } from '../../readers/perf-line.ts'
import { ANONYMOUS, type NamedFrame } from '../../stacks/frame-name.ts'
import { layerOf } from '../../stacks/layers.ts'
import type { Profile } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'
import { locateSymbol, type SourceLocator } from '../../stacks/source-position.ts'
import { systemCallFrom } from '../../stacks/system-calls.ts'
import { IDLE, isWaitingIn } from '../../stacks/waiting.ts'
import { nameStack } from './perf-frames.ts'

export type ProfLogOptions = {
  readonly title: string
  readonly thread: string
  /** The time range of the ticks to keep, in seconds since V8 started its log. */
  readonly fromS?: number
  readonly toS?: number
  readonly locate?: SourceLocator
}

type Tick = {
  /** Microseconds since V8 started its log. */
  readonly tm: number
  /** V8's VM state. */
  readonly vm: number
  /** The stack, innermost first, as alternating code indices (−1 for none) and offsets. */
  readonly s: readonly unknown[]
}

export const NOT_A_PROF_LOG = 'not a preprocessed --prof log'
const SAMPLING_S = 0.001
const STATES: ReadonlyMap<unknown, string> = new Map([
  [1, '(garbage collector)'],
  // Atomics.wait
  [7, IDLE],
  [8, IDLE],
  [9, '(log of --prof)'],
])
/** The marks that V8 uses for JIT tiers in perf symbols. */
const MARKS: ReadonlyMap<string, string> = new Map([
  ['Unopt', '~'],
  ['Ignition', '~'],
  ['Baseline', '^'],
  ['Sparkplug', '^'],
  ['Maglev', '+'],
  ['Opt', '*'],
])

export function parseProfLog(text: string, options: ProfLogOptions): Profile {
  const { title, fromS = 0, toS = Number.POSITIVE_INFINITY } = options
  const builder = new ProfileBuilder('wall')
  const thread = builder.thread(options.thread)
  const log: Record<string, unknown> = Object(parseJson(text))
  const { code, ticks: entries } = log
  if (!Array.isArray(code) || !Array.isArray(entries)) {
    builder.problem(NOT_A_PROF_LOG)
    return builder.build({ title, unit: 'samples', durationS: undefined })
  }
  const symbols = code
    .map(symbolOf)
    .map((frame) => frame && { ...frame, symbol: locateSymbol(frame.symbol, options.locate) })
  const ticks = entries.filter(isTick)
  builder.problem('ticks without a time or a stack', entries.length - ticks.length)
  const timed = ticks
    .map((tick) => ({ ...tick, atS: tick.tm / 1e6 }))
    .filter(({ atS }) => atS >= fromS && !(atS > toS))
    .sort((a, b) => a.atS - b.atS)
  timed.forEach(({ s: stack, vm, atS }, index) => {
    const frames = stack
      .filter((_, at) => at % 2 === 0)
      .flatMap((entry) => (typeof entry === 'number' ? (symbols[entry] ?? []) : []))
    const named = withSystemCall(nameStack(frames))
    let node = thread.stack(named.map((frame) => builder.sampledFrame(frame, 1)))
    const state = STATES.get(vm) ?? (node === 0 ? '[unknown]' : undefined)
    if (state !== undefined) {
      node = thread.child(node, builder.frame({ name: state, file: '', line: 0 }))
    }
    // Node holds the sampling signal back while its event loop waits, so a whole wait is one tick, at its end. A busy
    // tick counts one period: the gap around it is a wait, or time in which the sampler had no CPU.
    const isWaiting = state === IDLE || named.some((frame) => isWaitingIn('wall', frame))
    const sinceLastS = atS - (timed[index - 1]?.atS ?? atS - SAMPLING_S)
    thread.hit(node, isWaiting ? sinceLastS : SAMPLING_S, 1)
  })
  const durationS = (timed.at(-1)?.atS ?? 0) - (timed[0]?.atS ?? 0)
  return builder.build({
    title,
    unit: 'seconds',
    counts: 'samples',
    durationS: durationS || undefined,
  })
}

/** V8 names the C function that a tick is in, but not its object. Below the agent's transport, the caller tells. */
function withSystemCall(stack: NamedFrame[]): NamedFrame[] {
  const at = stack.findLastIndex(({ line }) => line > 0)
  const [caller, leaf] = [stack[at], stack.at(-1)]
  const isInLibc =
    leaf !== caller && leaf !== undefined && ['native', 'stdlib'].includes(layerOf(leaf))
  const method = caller?.name.replace(/^\w+\.(?=#)/, '').replace(ANONYMOUS, '') ?? ''
  const call =
    isInLibc && !isWaitingIn('wall', leaf) ? systemCallFrom(method, `/${caller?.file}`) : undefined
  return call ? [...stack.slice(0, at + 1), { ...call, tier: undefined }] : stack
}

/** The time of the last complete tick in a raw `--prof` log, which V8 may still be writing. */
export function lastTickS(rawLog: string): number | undefined {
  const start = rawLog.lastIndexOf('\ntick,', rawLog.lastIndexOf('\n') - 1)
  const [, microseconds] = /^\ntick,\w+,(\d+),/.exec(rawLog.slice(start)) ?? []
  return microseconds === undefined ? undefined : Number(microseconds) / 1e6
}

/** Converts a code entry to the frame that perf would print for it. */
function symbolOf(code: unknown): PerfFrame | undefined {
  const [name, kind] = [textIn(code, 'name'), textIn(code, 'kind')]
  const symbol = (text: string, object = '') => ({
    symbol: text,
    object,
    isHigh: false,
    address: 0,
  })
  switch (textIn(code, 'type')) {
    case 'JS':
      return symbol(kind === 'Builtin' ? `Builtin:${name}` : `JS:${MARKS.get(kind) ?? ''}${name}`)
    case 'CODE':
      return symbol(`${kind}:${name}`)
    case 'SHARED_LIB':
      return symbol('[unknown]', name)
    default:
      return name === '' ? undefined : symbol(name)
  }
}

/** Returns an empty string if the field is missing or not a string. */
function textIn(code: unknown, key: string): string {
  const text: unknown = Object(code)[key]
  return typeof text === 'string' ? text : ''
}

function isTick(value: unknown): value is Tick {
  const { tm, s: stack } = Object(value) as Partial<Tick>
  return Number.isFinite(tm) && Array.isArray(stack)
}
