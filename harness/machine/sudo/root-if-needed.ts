/** Under sudo, falls back to root for a build that fails as the user, and says so. `cluster/recipe/` does that for members. */
import { printableLines } from '../../../analysis/formatting/printable.ts'
import { handOverFilesOfRoot } from '../command.ts'
import { maskOutput } from '../credentials.ts'
import { isStopping } from '../interruption.ts'
import { attemptAsRoot, needsRoot, noteNeedsRoot } from './runs-as.ts'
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
  workload: 'build',
  attempt: () => Promise<T>,
): Promise<T> {
  const user = sudoUser()
  if (user === undefined || needsRoot(workload)) return await attempt()
  const first = await attempt()
  const { failure } = first
  if (failure === undefined || isStopping()) return first
  if (SOURCE_ERROR.test(failure) && !REFUSAL.test(failure)) return first
  const second = await attemptAsRoot(workload, attempt).finally(handOverFilesOfRoot)
  if (second.failure !== undefined) {
    sayOnce(`The build failed as ${user.name}, and also when it was tried as root.`)
    return first
  }
  if (!needsRoot(workload))
    sayOnce(`The build ran as root, because it failed as ${user.name}${reasonIn(failure)}`)
  noteNeedsRoot(workload)
  return second
}

/** Whether members run as the user although they could run as root. */
export function mayTryRoot(): boolean {
  return sudoUser() !== undefined && !needsRoot('member')
}

/** From now on, all members run as root. `output` is that of the one that was refused something as the user. */
export function noteRootMembers(output: string): void {
  noteNeedsRoot('member')
  sayOnce(`The members ran as root, because one exited as ${sudoUser()?.name}${reasonIn(output)}`)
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
