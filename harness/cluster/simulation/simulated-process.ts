/** Stands in for the process of a simulated member, which the run record expects. */

import type { MemberLine } from '../../../agent/contract.ts'
import type { MemberExit } from '../../../analysis/records/member-exit.ts'
import type { Exit } from '../../machine/command.ts'
import type { LastWords } from '../members/crash-watch.ts'
import type { ReceivedEvent } from '../members/member-rows.ts'
import type { EndRequest } from '../processes/launched-process.ts'

/** Receives what simulated members would have printed, as a `ProcessObserver` does for real ones. */
export type SimulationObserver = {
  event(process: SimulatedProcess, event: ReceivedEvent): void
  report?(process: SimulatedProcess, line: MemberLine): void
  /** The member has exited without being told to. */
  ended?(process: SimulatedProcess): void
}

/** How a member exited by itself, and its last output. */
export type Crash = Pick<Exit, 'code' | 'signal' | 'memory'> & LastWords

export class SimulatedProcess {
  readonly name: string
  readonly addresses: readonly string[]
  readonly pid: number = 0
  readonly problemCount: number = 0
  readonly problems: string[] = []
  condition: 'running' | 'paused' | 'stopped' | 'killed' | 'died' = 'running'
  exit: Exit | undefined
  unexpectedExit: MemberExit | undefined
  /** Whether the member did not finish its leave, and was killed. */
  isOverdue = false
  ignoredRequest: EndRequest | undefined
  #end = 'simulated'
  readonly #startedAtNs: number

  constructor(address: string, startedAtNs: number) {
    this.#startedAtNs = startedAtNs
    this.name = address
    this.addresses = [address]
  }

  end(condition: 'killed' | 'stopped', atNs: number): void {
    const signal = condition === 'killed' ? 'SIGKILL' : undefined
    this.condition = condition
    this.exit = { code: signal ? undefined : 0, signal, atNs }
  }

  die({ code, signal, memory, ...lastWords }: Crash, atNs: number): void {
    this.condition = 'died'
    this.#end = `${signal ? `signal ${signal}` : `exit code ${code}`}: ${lastWords.lastLines.join('\n')}`
    this.exit = { code, signal, atNs }
    this.unexpectedExit = {
      members: [this.name],
      code: code ?? null,
      signal: signal ?? null,
      afterS: (atNs - this.#startedAtNs) / 1e9,
      ...lastWords,
      ...(memory && { memory }),
    }
  }

  describeEnd(): string {
    return this.#end
  }
}
