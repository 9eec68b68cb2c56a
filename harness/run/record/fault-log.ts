/** The injected faults of a run, timed by the cluster's clock. */
import type { Fault, UntimedFault } from '../../../analysis/records/fault.ts'
import { FAULTS, type FaultKind } from '../../../analysis/records/fault-kinds.ts'
import type { Disturbance } from '../../network/virtual-network.ts'

export type NewFault = UntimedFault & {
  readonly startedAtNs: number
}

type LoggedFault = NewFault & {
  endedAtNs?: number | undefined
  agreedAtNs?: number | undefined
}

/** Sets a fault's end time, or clears it. A fault without one lasts until the end of the run. */
export type EndFault = (atNs: number | undefined) => void

const EXITS: readonly FaultKind[] = ['crash', 'died', 'leave']

export class FaultLog {
  readonly #faults: LoggedFault[] = []
  readonly #disturbances = new Map<LoggedFault, Disturbance>()

  /** `disturbance` is the source of a network fault's packet count. */
  add(newFault: NewFault, disturbance?: Disturbance): EndFault {
    const fault: LoggedFault = { ...newFault }
    this.#faults.push(fault)
    if (disturbance !== undefined) this.#disturbances.set(fault, disturbance)
    return (atNs) => {
      fault.endedAtNs = atNs
      fault.agreedAtNs = undefined
    }
  }

  /** Asks the network how many packets each fault has affected. The count stays absent if the network has failed. */
  async countPackets(): Promise<void> {
    for (const [fault, disturbance] of this.#disturbances) {
      const { counter } = FAULTS[fault.kind]
      if (counter === undefined) continue
      const counts = await disturbance.counts().catch(() => undefined)
      const packets = counts?.[counter]
      if (packets !== undefined) fault.packets = packets
    }
  }

  /** Ends the outage at an address where a process is starting again. */
  restarted(member: string, atNs: number): void {
    for (const fault of this.#faults) {
      if (EXITS.includes(fault.kind) && fault.to?.includes(member)) fault.endedAtNs ??= atNs
    }
  }

  /** Records that the cluster has converged, for every fault that has ended. */
  agreed(atNs: number): void {
    for (const fault of this.#faults) {
      if (fault.endedAtNs !== undefined) fault.agreedAtNs ??= Math.max(atNs, fault.endedAtNs)
    }
  }

  /** Returns the faults in start order. `secondsAt` converts their times to seconds since the measurement began. */
  placed(secondsAt: (atNs: number) => number): Fault[] {
    return this.#faults
      .toSorted((a, b) => a.startedAtNs - b.startedAtNs)
      .map(({ startedAtNs, endedAtNs, agreedAtNs, ...fault }) => ({
        ...fault,
        startedAtS: secondsAt(startedAtNs),
        endedAtS: endedAtNs === undefined ? null : secondsAt(endedAtNs),
        agreedAtS: agreedAtNs === undefined ? null : secondsAt(agreedAtNs),
      }))
  }
}
