/** Under sudo, falls back to root for a build or member that fails as the user, and says so. */
import { printableLines } from '../../../analysis/formatting/printable.ts'
import { handOverFilesOfRoot } from '../command.ts'
import { maskOutput } from '../credentials.ts'
import { isStopping } from '../interruption.ts'
import { attemptAsRoot, needsRoot, noteNeedsRoot, type Workload } from './runs-as.ts'
import { sudoUser } from './sudo-user.ts'

/** `failure` is the output of a program that has failed. */
type Outcome = { readonly failure?: string | undefined }

/** The word `root` does not count in a path, or as the name of Python's logger in `INFO:root:`. */
const REFUSAL = /permi(?:ssion|tted)|denied|EACCES|EPERM|(?<!:)\broot\b(?![/-])|privileg/i
/** A compiler's complaint about a line of source, as C, Go, Java, Rust and TypeScript print it. */
const SOURCE_ERROR = /\.(?:[ch]|cc|[ch]pp|go|java|rs|ts)(?::\[?|\()\d+[:,]/
const REASON_CHARS_MAX = 160

/**
 * `attempt` starts its programs with `runsAs: workload`. A program need not say why it fails, so every failure leads to a second
 * attempt, except a plain error in the source. If that fails too, root is not the cure, and the first outcome is returned.
 */
export async function withRootIfNeeded<T extends Outcome>(
  workload: Workload,
  attempt: () => Promise<T>,
): Promise<T> {
  const user = sudoUser()
  if (user === undefined || needsRoot(workload)) return await attempt()
  const first = await attempt()
  const { failure } = first
  if (failure === undefined || isStopping()) return first
  if (workload === 'build' && SOURCE_ERROR.test(failure) && !REFUSAL.test(failure)) return first
  const second = await attemptAsRoot(workload, attempt).finally(handOverFilesOfRoot)
  const subject = workload === 'build' ? 'The build failed' : 'The first member exited'
  if (second.failure !== undefined) {
    sayOnce(`${subject} as ${user.name}, and also when it was tried as root.`)
    return first
  }
  const reason = `as ${user.name}${reasonIn(failure)}`
  if (!needsRoot(workload)) {
    sayOnce(
      workload === 'build'
        ? `The build ran as root, because it failed ${reason}`
        : `The members ran as root, because the first one exited ${reason}`,
    )
  }
  noteNeedsRoot(workload)
  return second
}

/** Set while a caller can start its members again. */
let restart: AbortController | undefined

/** Until the result is disposed of, its signal is aborted if the members have to start again as root. One caller at a time. */
export function allowRestartAsRoot(): Disposable & { readonly signal: AbortSignal } {
  restart = new AbortController()
  return {
    signal: restart.signal,
    [Symbol.dispose]() {
      restart = undefined
    },
  }
}

/** `output` is that of a member that has exited as the user. Returns false if nobody can start the members again. */
export function restartAsRoot(output: string): boolean {
  if (restart === undefined) return false
  noteNeedsRoot('member')
  sayOnce(`The members ran as root, because one exited as ${sudoUser()?.name}${reasonIn(output)}`)
  restart.abort(new Error('The members start again.'))
  return true
}

export function mentionsRefusal(output: string): boolean {
  return REFUSAL.test(output)
}

const said = new Set<string>()

function sayOnce(line: string): void {
  if (said.has(line)) return
  said.add(line)
  // A terminal may show a status on the current line.
  process.stderr.write(`${process.stderr.isTTY ? '\r\x1b[K' : ''}${line}\n`)
}

function reasonIn(output: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '')
  const line = lines.find((one) => REFUSAL.test(one)) ?? lines.at(-1)
  if (line === undefined) return '.'
  return `: ${printableLines(maskOutput(line.trim()).slice(0, REASON_CHARS_MAX))}`
}
