/** Turns what a reader found into the report that a record stores, and the lines to quote. */
import type { CrashReport, StackFrame } from '../../records/member-crash.ts'
import type { Frame } from './runtime.ts'
import type { Sighting } from './scanner.ts'

const STORED_FRAMES_MAX = 8
/** A quote has a frame more than it needs only if its frames then take at most this many lines. */
const QUOTED_FRAME_LINES = 3
/** The folders into which Go, Cargo, pip and npm put packages. */
const PACKAGE_FOLDER =
  /(?:^|\/)(?:pkg\/mod|vendor|registry\/src|git\/checkouts|(?:site|dist)-packages|node_modules)\//
const VERSION_SUFFIX = /[@-]v?\d.*/
const STACK_OVERFLOW = /stack.?overflow|^RecursionError|Maximum call stack/i

export type Describing = {
  /** The subject's name. Its released package is in the same folder as its dependencies. */
  readonly subject?: string | undefined
  /** Removes secrets from a line of the output. */
  readonly mask: (text: string) => string
}

export function reportFrom(sighting: Sighting, { mask, subject }: Describing): CrashReport {
  const { runtime, severity, message, cause, otherFrames } = sighting
  const stored = (frames: readonly Frame[]): StackFrame[] =>
    innermostFrames(frames, subject, STORED_FRAMES_MAX).map((frame) => ({
      ...(frame.function !== undefined && { function: mask(frame.function) }),
      ...(frame.file !== undefined && { file: mask(frame.file) }),
      ...(frame.line !== undefined && { line: frame.line }),
      ...(isDependency(frame, subject) && { isDependency: true }),
    }))
  return {
    runtime: runtime.name,
    isFatal: severity !== 'caught',
    message: mask(message),
    ...(cause !== undefined && { cause: mask(cause) }),
    frames: stored(repeatableStackOf(sighting)),
    ...(otherFrames && { otherFrames: stored(otherFrames) }),
  }
}

/** The report's own lines for its message and the frames of its signature, and for one more frame if they are few. */
export function quoteFrom(sighting: Sighting, { mask, subject }: Describing): string[] {
  const stack = repeatableStackOf(sighting)
  const linesOf = (frameCount: number): string[] => {
    const frames = innermostFrames(stack, subject, frameCount)
    return (sighting.isInnermostLast ? frames.toReversed() : frames).flatMap(({ text }) => text)
  }
  // A signature names the innermost frame. If that is a dependency's, it names the subject's innermost frame too.
  const signatureFrames = stack[0] && isDependency(stack[0], subject) ? 2 : 1
  const withOneMore = linesOf(signatureFrames + 1)
  const lines = withOneMore.length <= QUOTED_FRAME_LINES ? withOneMore : linesOf(signatureFrames)
  return sighting.quote(lines).map(mask)
}

/** At most `count` frames. If all of them are in dependencies, the subject's innermost frame replaces the last. */
function innermostFrames(
  stack: readonly Frame[],
  subject: string | undefined,
  count: number,
): Frame[] {
  const innermost = stack.slice(0, count)
  const own = stack.find((frame) => !isDependency(frame, subject))
  return own === undefined || innermost.includes(own) ? innermost : innermost.with(-1, own)
}

/**
 * The frames, starting at the same function whenever the bug repeats. That takes work only for a stack overflow, which
 * can happen in any function of its recursion: its stack is cut to start at the first of them in alphabetical order.
 */
function repeatableStackOf({ message, cause = message, frames }: Sighting): readonly Frame[] {
  if (!STACK_OVERFLOW.test(cause)) return frames
  const names = frames.flatMap((frame) => frame.function ?? []).sort()
  const firstRecursive = names.find((name, index) => name === names[index + 1])
  if (firstRecursive === undefined) return frames
  return frames.slice(frames.findIndex((frame) => frame.function === firstRecursive))
}

/** Whether a frame is in an installed package other than the subject itself. */
function isDependency(frame: Frame, subject: string | undefined): boolean {
  const names = packageNamesOf(frame)
  if (names === undefined) return false
  return subject === undefined || !names.map(comparable).includes(comparable(subject))
}

/**
 * The names that a frame's package may have, or undefined if the frame is in no installed package. For
 * `pkg/mod/a.io/gossip@v0.5.0/state.go` they are `a.io` and `gossip`.
 */
function packageNamesOf(frame: Frame): string[] | undefined {
  // Packages can be installed inside packages, and the last one holds the file.
  const installedPath = frame.file?.split(PACKAGE_FOLDER).slice(1).at(-1) ?? frame.package
  if (installedPath === undefined) return undefined
  const parts = installedPath.split('/')
  const folders = parts.length > 1 ? parts.slice(0, -1) : parts
  return folders.map((folder) => folder.replace(VERSION_SUFFIX, ''))
}

/** A package's folder may spell its name with other capitals and separators. */
function comparable(name: string): string {
  return name.toLowerCase().replace(/[^a-z\d]/g, '')
}
