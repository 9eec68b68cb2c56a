/** A process that hosts members, with one interface for local and remote processes. */
import { type Exit, startCommand } from '../../machine/command.ts'
import { watchDenials } from '../../machine/confinement/denied-write.ts'
import type { CommandLine } from '../../machine/namespaces.ts'
import { nowNs } from '../../machine/now-ns.ts'

export type Program = CommandLine & { readonly cwd?: string }

/** A line of output, and the best known time at which it was written. */
export type OutputLine = { readonly text: string; readonly atNs: number }

/** `stopped`: it was asked to exit; `killed`: by a fault; `died`: it exited by itself. */
export type ProcessCondition = 'starting' | 'running' | 'paused' | 'stopped' | 'killed' | 'died'

export interface MemberProcess {
  readonly pid: number
  readonly exit: Exit | undefined
  /** Resolves when the process has exited. Some of its output may still be unread. */
  readonly exited: Promise<Exit>
  readonly stderrTail: string
  /** The lines of stderr that a remote host did not pass on, because there were too many. */
  readonly stderrLinesCut?: number
  /** The text on stdout after the last line feed, as far as `lines` has read. Unknown on a remote host. */
  readonly unfinishedLine?: string
  readStderr(listener: (line: string) => void): void
  /** Its stdout. The process may block if this is not read. */
  lines(): AsyncIterable<OutputLine>
  /** Returns false if the text is known to be dropped, because the process does not read its stdin. */
  write(text: string): boolean
  endInput(): void
  /** Returns whether there still was a process to signal. */
  signal(signal: NodeJS.Signals): boolean
  /** Sends SIGKILL, and returns the time at which it was sent. */
  kill(): Promise<number>
}

export type StartProgram = (
  program: Program,
  environment: Readonly<Record<string, string>>,
) => Promise<MemberProcess>

export const startHere: StartProgram = async ({ file, args, ...place }, environment) => {
  const options = {
    ...place,
    environment,
    stdin: 'pipe',
    wholeTree: true,
    memoryRole: 'member',
    runsAs: 'member',
  } as const
  const command = await startCommand(file, args, options)
  const watch = watchDenials(place.cwd)
  if (watch !== undefined) command.readStderr(watch)
  return {
    pid: command.pid,
    exited: command.exited,
    get exit() {
      return command.exit
    },
    get stderrTail() {
      return command.stderrTail
    },
    get unfinishedLine() {
      return command.unfinishedLine
    },
    readStderr: (listener) => command.readStderr(listener),
    async *lines() {
      for await (const text of command.lines()) {
        yield { text, atNs: nowNs() }
        watch?.(text)
      }
      // The exit can be noticed before the last of stderr has been read.
      await command.exited
      await command.lastWords()
    },
    write: (text) => command.write(text),
    endInput: () => void command.stdin?.end(),
    signal: (signal) => command.signal(signal),
    async kill() {
      const atNs = nowNs()
      command.signal('SIGKILL')
      return atNs
    },
  }
}
