/** What was done to members and their packets, on the cluster's clock, until a record places it in the measured part. */
import type { Fault, UntimedFault } from '../../../analysis/records/fault.ts'

export type NewFault = UntimedFault & {
  readonly startedAtNs: number
}

type LoggedFault = NewFault & {
  endedAtNs?: number | undefined
  agreedAtNs?: number | undefined
}

/** Tells when a fault was over, or that it is not after all; one of which nobody does lasted until the end. */
export type EndFault = (atNs: number | undefined) => void

export class FaultLog {
  readonly #faults: LoggedFault[] = []

  add(begun: NewFault): EndFault {
    const fault: LoggedFault = { ...begun }
    this.#faults.push(fault)
    return (atNs) => {
      fault.endedAtNs = atNs
      fault.agreedAtNs = undefined
    }
  }

  /** Ends the outage of a member that had exited by itself. */
  restarted(member: string, atNs: number): void {
    for (const fault of this.#faults) {
      if (fault.kind === 'died' && fault.to?.includes(member)) fault.endedAtNs ??= atNs
    }
  }

  /** All members see each other alive, for the first time since some faults were over. */
  agreed(atNs: number): void {
    for (const fault of this.#faults) {
      if (fault.endedAtNs !== undefined) fault.agreedAtNs ??= Math.max(atNs, fault.endedAtNs)
    }
  }

  /** `secondsAt` counts from the start of the measured part. */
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
