/**
 * Signatures: the part of a failure that stays the same when it repeats. That of a crash is its message with the values
 * masked, and the innermost function that is the subject's own. Lines, folders, addresses and threads are left out.
 */
import { reportIn, reportOf } from '../../readers/crash-report.ts'
import type { CrashReport, MemberCrash, StackFrame } from '../../records/member-crash.ts'
import type { MemberExit } from '../../records/member-exit.ts'
import type { MemberViolation } from '../../records/member-violation.ts'
import { lineSignature } from './line-signature.ts'

export { lineSignature }

/** The quoted names of code in the messages of V8, Python and the JVM. They tell the bugs of one function apart. */
const CODE_NAME =
  /(?<=\((?:reading|setting) |attribute |name |variable |module (?:named )?)'([A-Za-z_$][\w$-]*)'|'(\w+)'(?= object)|(?<=(?:invoke|field) )"([\w$.]+)(?:\([^"]*\))?"/g
const QUOTED = /(?<!\w)b?'(?:(?:[^'\\]|\\.)*|[^']*)'(?!\w)|(?:\bb)?"(?:[^"\\]|\\.)*"/g
/** V8 quotes a piece of invalid JSON without escaping its quotes and line ends. */
const JSON_EXCERPT = /(?<=^SyntaxError: Unexpected token )'.{0,2}(?:', .*)?$/
/** The quoted message of a wrapped error, as in Rust's `Custom { kind: Other, error: "short ping" }`. */
const WRAPPED_MESSAGE = /(?<=\b(?:err|error|msg|message|value)(?:: |=))"([^"\s]+ [^"]+)"/g
const FOLDER = /(?<![\w./-])(?:\/[\w.@+-]+)+\//g

function messageSignature(message: string): string {
  // An assertion quotes source code, which has no values.
  if (message.startsWith('Assertion ')) return lineSignature(message)
  const masked = message
    .replace(JSON_EXCERPT, '# in JSON')
    .replace(CODE_NAME, '$1$2$3')
    .replace(WRAPPED_MESSAGE, '$1')
    .replace(QUOTED, '#')
    .replace(FOLDER, '')
  return lineSignature(masked) || 'an error without a message'
}

function ownFrame(frames: readonly StackFrame[]): StackFrame | undefined {
  return frames.find(({ isDependency }) => !isDependency) ?? frames[0]
}

/** A frame without a function is named after its file. */
function nameOf(frame: StackFrame | undefined): string | undefined {
  return frame?.function ?? frame?.file?.split(/[/\\]/).at(-1)
}

/** A wrapped exception is named after its cause, because one bug can reach the top through different wrappers. */
export function crashSignature({ message, cause, frames, otherFrames }: CrashReport): string {
  if (otherFrames !== undefined) {
    // Either access can come first in a report.
    const names = [frames, otherFrames].flatMap(([first]) => nameOf(first) ?? [])
    return `data race in ${names.sort().join(' and ') || 'an unknown function'}`
  }
  const text = messageSignature(cause ?? message)
  const [innermost, own] = [frames[0], ownFrame(frames)]
  if (own === undefined) return text
  // One call into a dependency can reach many bugs.
  const via = innermost === own ? '' : ` via ${nameOf(innermost)}`
  return `${text}${via} in ${nameOf(own)}`
}

/** A line that states why a program ended. Ordinary log lines before an exit differ from run to run. */
const REASON = /\b(?:panic|fatal|assert|abort|terminate|segmentation|simulation is stuck)/i
/** Before a signal, such a line is more likely an ordinary one. */
const ERROR = /(?:error|exception)\b/i

/** Without a crash report, an exit is named after the line that gives a reason, or else its code or signal. */
export function exitSignature(exit: Omit<MemberExit, 'members' | 'afterS'>): string {
  const { lastLines, code, signal, memory } = exit
  if (memory !== undefined) return 'memory exhausted'
  const report = reportOf(exit)
  if (report !== undefined) return crashSignature(report)
  const reason = lastLines.find(
    (line) => REASON.test(line) || (signal === null && ERROR.test(line)),
  )
  return reason === undefined ? (signal ?? `code ${code}`) : lineSignature(reason)
}

/**
 * Whether two failures of one kind, given by their signatures, may be one bug before and after an edit that left it in place.
 * They then differ in one name. A violation, or a crash in the same function, need keep only half of its words.
 */
export function mayBeRenamed(one: string, other: string, isViolation: boolean): boolean {
  const isSameFunction = other.endsWith(/ in \S+$/.exec(one)?.[0] ?? '\n')
  return [/\S+/g, /\w+/g].some((word) => {
    const [ours = [], theirs = []] = [one, other].map((text) => [...new Set(text.match(word))])
    const shared = ours.filter((name) => theirs.includes(name)).length
    const changedMax = isViolation || isSameFunction ? shared : 1
    return shared > 1 && Math.max(ours.length, theirs.length) - shared <= changedMax
  })
}

export type CrashSite = {
  /** If false, two crashes with one signature are only probably the same bug. */
  readonly hasStack: boolean
  /** The subject's innermost frame, as `file:line`. */
  readonly location: string | null
}

export function crashSiteOf(failure: MemberExit | MemberCrash | MemberViolation): CrashSite {
  const frames = framesOf(failure) ?? []
  const { file, line } = ownFrame(frames.filter((frame) => frame.file !== undefined)) ?? {}
  const location = file === undefined ? null : line === undefined ? file : `${file}:${line}`
  return { hasStack: ownFrame(frames)?.function !== undefined, location }
}

function framesOf(failure: MemberExit | MemberCrash | MemberViolation): StackFrame[] | undefined {
  if ('lastLines' in failure) return reportOf(failure)?.frames
  if ('report' in failure) return failure.report.frames
  return failure.frames ?? reportIn(failure.lines.join('\n'))?.frames
}
