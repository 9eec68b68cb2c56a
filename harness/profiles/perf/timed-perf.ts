/** perf for the stacks inside `options.periods`, with as much of the waits as this user and machine permit. */
import { GO_WAIT } from '../../../analysis/round-trips/sites.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { UserError } from '../../machine/errors.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import type { Backend } from '../backend.ts'
import { GoTable } from '../symbols/go-table.ts'
import { perf } from './perf.ts'

export const timedPerf: Pick<Backend, 'watch'> = {
  async watch(target, options) {
    requireAvailable(await perf.availability(thisMachine()))
    const frequencyHz = Math.min(options.frequencyHz, perf.frequencyHzMax ?? options.frequencyHz)
    // The stacks of context switches need a privilege, and some virtual machines have no breakpoints.
    const breakpoints = [goWaitAddresses(target.memberPids().flat())].filter(
      ({ length }) => length > 0,
    )
    const attempts = [...breakpoints, []].flatMap((waitAddresses) =>
      [true, false].map(
        (isOffCpu) => () =>
          perf.watch(target, { ...options, frequencyHz, isOffCpu, waitAddresses }),
      ),
    )
    return await firstPermitted(attempts)
  },
}

export async function firstPermitted<T>(attempts: readonly (() => Promise<T>)[]): Promise<T> {
  let refusal: unknown
  for (const attempt of attempts) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      refusal = error
    }
  }
  throw refusal
}

/** At most one for each program. A position-independent program runs elsewhere, so its goroutines' waits are not seen. */
function goWaitAddresses(pids: readonly number[]): number[] {
  const addresses = pids.flatMap((pid) => {
    using elf = ElfFile.open(`/proc/${pid}/exe`)
    return (elf && GoTable.read(elf)?.addressOf(GO_WAIT)) ?? []
  })
  return [...new Set(addresses)]
}
