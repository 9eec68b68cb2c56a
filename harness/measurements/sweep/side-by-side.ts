/** Runs among scripted peers mostly wait, so the sizes of one round of a sweep can share the machine. */
import { availableParallelism } from 'node:os'
import type { Executor } from '../../experiment/executors.ts'
import type { RunOptions } from '../../run/run-options.ts'

type Point = Pick<RunOptions, 'peers' | 'nodes' | 'updates' | 'program' | 'protocol'>

/** A member and its peers then need a few percent of a core. */
const LIGHT = { membersPerCore: 2, intervalMsMin: 100 }

/** Whether these points leave the machine idle enough not to disturb each other. dskit's heartbeats do not. */
export function fitSideBySide(points: readonly Point[], cores = availableParallelism()): boolean {
  const isLight = ({ peers, updates, program, protocol }: Point): boolean =>
    peers !== undefined &&
    updates === undefined &&
    program.name !== 'dskit' &&
    protocol.probeIntervalMs >= LIGHT.intervalMsMin
  const members = points.reduce((sum, { nodes }) => sum + nodes, 0)
  return points.length > 1 && points.every(isLight) && members <= LIGHT.membersPerCore * cores
}

/** Joining is the only busy phase, and it is measured too, so each cluster starts when the one before it has formed. */
export function formingInTurn(executor: Executor): Executor {
  let formed: Promise<void> = Promise.resolve()
  return {
    width: executor.width,
    async run(options, observer, rejected) {
      const [previous, own] = [formed, Promise.withResolvers<void>()]
      formed = own.promise
      const { partner: shared } = options
      const partner: RunOptions['partner'] = shared && {
        meet(milestone) {
          own.resolve()
          return shared.meet(milestone)
        },
        [Symbol.dispose]: () => shared[Symbol.dispose](),
      }
      await previous
      return await executor.run({ ...options, partner }, observer, rejected).finally(own.resolve)
    },
    // The caller disposes of the executor that it has passed.
    async [Symbol.asyncDispose]() {},
  }
}
