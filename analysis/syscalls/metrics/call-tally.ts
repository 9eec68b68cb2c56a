/** Running totals of system calls, per call name and per thread. */

import { type CallNature, natureOf } from '../../records/call-kinds.ts'
import type { SyscallRow, ThreadRow } from '../../records/syscall-report.ts'
import type { Syscall } from '../readers/syscall.ts'
import { nameOfNewCall } from '../readers/syscall-names.ts'
import { RecentWaits } from './ack-waits.ts'
import { CappedMap } from './capped-map.ts'
import { effectOf } from './descriptor-kinds.ts'
import { DurationHistogram } from './duration-histogram.ts'
import { OpenCycles } from './open-cycles.ts'
import type { BlockingHistory } from './waits.ts'

/** A busy machine or a CPU quota can hold any call for a tenth of a second. A call that takes this long has blocked. */
export const STALL_S_MIN = 0.2
const ERRNOS_MAX = 64
/** More than the number of system calls on any architecture. */
export const NAMES_MAX = 512
const MOSTLY_MAX = 3
const THREAD_SUMS = ['calls', 'errors', 'workNs', 'waitNs', 'wakeUps', 'datagramsReceived'] as const
/** The label for all call names, or errors, beyond the limit. */
export const OTHERS: string = '(others)'

export class CallTally {
  readonly name: string
  readonly nature: CallNature
  readonly effect: ReturnType<typeof effectOf>
  readonly durations = new DurationHistogram()
  readonly errors = new CappedMap(ERRNOS_MAX, OTHERS, (errno) => ({ errno, count: 0 }))
  calls = 0
  workNs = 0
  waitNs = 0
  #longestNs = STALL_S_MIN * 1e9
  #longest: SyscallRow['longest']

  constructor(name: string) {
    this.name = name
    this.nature = natureOf(name)
    this.effect = effectOf(name)
  }

  noteWait(call: Syscall): void {
    if (call.durationNs <= this.#longestNs) return
    this.#longestNs = call.durationNs
    this.#longest = { errno: call.errno, target: targetOf(call) }
  }

  row(allWorkNs: number): SyscallRow {
    const errors = [...this.errors.values(), this.errors.rest].filter(({ count }) => count > 0)
    return {
      name: this.name,
      kind: this.nature.kind,
      calls: this.calls,
      errors: Object.fromEntries(
        errors.sort((a, b) => b.count - a.count).map(({ errno, count }) => [errno, count]),
      ),
      timing: this.durations.timing(),
      waitS: this.waitNs / 1e9,
      ...(this.#longest && { longest: this.#longest }),
      timeShare: allWorkNs === 0 ? null : this.workNs / allWorkNs,
      histogram: this.durations.octaves(),
    }
  }
}

const IP_ADDRESS = /htons\((?<port>\d+)\)[^"]*"(?<host>[\da-f.:]+)"/

/** The address of a connect, or else the call's descriptor, as far as the tracer shows them. */
function targetOf(call: Syscall): string {
  if (call.name !== 'connect') return call.descriptor() || (call.fd() < 0 ? '' : `fd ${call.fd()}`)
  const { host, port } = IP_ADDRESS.exec(call.argumentText?.() ?? '')?.groups ?? {}
  if (host === undefined) return ''
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** A thread's calls of one name. */
export type Cell = { readonly tally: CallTally } & BlockingHistory

export class ThreadTally {
  readonly tid: number
  readonly cells: CappedMap<string, Cell>
  readonly cycles = new OpenCycles()
  readonly waits = new RecentWaits()
  calls = 0
  errors = 0
  workNs = 0
  waitNs = 0
  wakeUps = 0
  tickNs = 0
  /** NaN if it is unknown. */
  datagramsReceived = 0

  constructor(tid: number, tallies: CappedMap<string, CallTally>) {
    this.tid = tid
    this.cells = new CappedMap(NAMES_MAX, OTHERS, (name) => {
      const tally = name === OTHERS ? tallies.rest : tallies.at(nameOfNewCall(name))
      return { tally, calls: 0, blocked: 0 }
    })
  }

  /** Merges in the calls of `other`, after both tallies were found to belong to the same thread. */
  absorb(other: ThreadTally): void {
    for (const cell of other.cells.values()) {
      this.cells.at(cell.tally.name).calls += cell.calls
      cell.calls = 0
    }
    for (const sum of THREAD_SUMS) {
      this[sum] += other[sum]
      other[sum] = 0
    }
  }

  row(name: string | null): ThreadRow {
    const cells = this.cells.values().sort((a, b) => b.calls - a.calls)
    return {
      tid: this.tid,
      name,
      calls: this.calls,
      errors: this.errors,
      workS: this.workNs / 1e9,
      waitS: this.waitNs / 1e9,
      wakeUps: this.wakeUps,
      datagramsReceived: Number.isNaN(this.datagramsReceived) ? null : this.datagramsReceived,
      mostly: cells.slice(0, MOSTLY_MAX).map(({ tally, calls }) => ({ name: tally.name, calls })),
    }
  }
}
