/** Stands in for the process of a simulated member, which the run record expects. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Exit } from '../../machine/command.ts'
import type { ReceivedEvent } from '../members/member-rows.ts'

/** Receives what simulated members would have printed, as a `ProcessObserver` does for real ones. */
export type SimulationObserver = {
  event(process: SimulatedProcess, event: ReceivedEvent): void
  report?(process: SimulatedProcess, line: MemberLine): void
}

export class SimulatedProcess {
  readonly name: string
  readonly addresses: readonly string[]
  readonly pid: number = 0
  readonly problemCount: number = 0
  readonly problems: string[] = []
  condition: 'running' | 'paused' | 'stopped' | 'killed' = 'running'
  exit: Exit | undefined

  constructor(address: string) {
    this.name = address
    this.addresses = [address]
  }

  end(condition: 'killed' | 'stopped', atNs: number): void {
    const signal = condition === 'killed' ? 'SIGKILL' : undefined
    this.condition = condition
    this.exit = { code: signal ? undefined : 0, signal, atNs }
  }

  describeEnd(): string {
    return 'simulated'
  }
}
