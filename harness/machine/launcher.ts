/**
 * Finds the `npx` (`npm exec`, `npm run`) that started this process and is now only waiting for it. To qualify, a process
 * must be the parent or grandparent, belong to the same user, run Node, and have npm's command line.
 */

import {
  executableOf,
  isRunning,
  type ProcessInfo,
  readCommandLine,
  readProcess,
} from './process-info.ts'
import { sudoUser } from './sudo/sudo-user.ts'

/** Between npm and the program there may be a shell. */
const ANCESTORS_MAX = 2
const LAUNCH_COMMANDS = 'exec|x|run|run-script'
/** The process title that npm sets once it has parsed its command. */
const TITLE = new RegExp(`^npm (?:${LAUNCH_COMMANDS})(?: |$)`)
const SCRIPT = /(?:^|\/)(npm|npx)(?:-cli\.js)?$/
const POLL_MS = 250

export function findLauncher(): ProcessInfo | undefined {
  // Under sudo, npm has stayed root.
  const uid = sudoUser() === undefined ? process.getuid?.() : 0
  let pid = process.ppid
  for (let generation = 0; generation < ANCESTORS_MAX; generation++) {
    const ancestor = readProcess(pid)
    if (ancestor === undefined) return undefined
    const isOwnNode = ancestor.uid === uid && runsNode(pid)
    if (isOwnNode && isNpmStarting(readCommandLine(pid))) return ancestor
    pid = ancestor.parentPid
  }
  return undefined
}

/**
 * Calls `onEnd` when that npm has exited, until the result is disposed of. npm forwards a signal to the shell between
 * it and this process, and that shell may exit without forwarding it. npm then exits too, so a user who signals npm's
 * pid would otherwise be left with everything still running.
 */
export function whenLauncherEnds(onEnd: () => void): Disposable {
  const launcher = findLauncher()
  if (launcher === undefined) return { [Symbol.dispose]() {} }
  const poll = setInterval(() => {
    if (isRunning(launcher)) return
    clearInterval(poll)
    onEnd()
  }, POLL_MS).unref()
  return { [Symbol.dispose]: () => clearInterval(poll) }
}

/** Whether this is the command line of an npm that starts a program and waits for it. */
export function isNpmStarting(args: readonly string[]): boolean {
  const [first = '', script = '', command = ''] = args
  if (TITLE.test(first)) return true
  const name = SCRIPT.exec(script)?.[1]
  return name === 'npx' || (name === 'npm' && LAUNCH_COMMANDS.split('|').includes(command))
}

function runsNode(pid: number): boolean {
  return /^node(?:js)?(?: \(deleted\))?$/.test(executableOf(pid) ?? '')
}
