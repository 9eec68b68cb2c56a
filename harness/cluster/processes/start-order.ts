/** The order in which a cluster's first processes start. */
import { untilCpuFree } from '../../machine/runnable-threads.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { commandsIn } from '../../subjects/typed-commands.ts'
import type { Place } from '../members/place.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { inParallel } from './in-parallel.ts'

const START_TOGETHER_MAX = 4

/** Whether a member may rely on all those before it: it is given their addresses, or the user gave the commands in this order. */
export function startsInTurn({ takesPeers, typedCommand = '' }: MemberProgram): boolean {
  return takesPeers === true || commandsIn(typedCommand).length > 1
}

/** Calls `startProcess` with the addresses of each process. The first address is the seed. */
export async function startInOrder(
  addresses: readonly string[],
  options: ClusterOptions,
  place: Place,
  startProcess: (addresses: readonly string[], seeds: readonly string[]) => Promise<void>,
): Promise<void> {
  const { agentsPerProcess: size, program, signal } = options
  const groups: string[][] = []
  for (let first = 0; first < addresses.length; first += size) {
    groups.push(addresses.slice(first, first + size))
  }
  const needsPeer = options.firstSeed === 'peer'
  // A member that is alone gets the address that a second one would have.
  const second = needsPeer ? (addresses[1] ?? (await place.take(1))[0]) : undefined
  const start = async (group: readonly string[]) => {
    const seeds = second && group[0] === addresses[0] ? [second] : addresses.slice(0, 1)
    const startedAtMs = performance.now()
    await startProcess(group, seeds)
    // A program that is slow to start, such as a JVM, stays busy for a while after it is ready.
    if (options.startsGradually) await untilCpuFree(2 * (performance.now() - startedAtMs), signal)
  }
  if (options.startsWithSeed && size === 1 && groups.length <= START_TOGETHER_MAX) {
    await inParallel(groups, START_TOGETHER_MAX, start)
  } else {
    // The seed starts first, so that the others can join it. Processes with many agents start one at a time:
    // hundreds of simultaneous joins would leave no core to answer them.
    await start(groups.shift() ?? [])
    await inParallel(groups, size > 1 || startsInTurn(program) ? 1 : place.startsAtOnce, start)
  }
}
