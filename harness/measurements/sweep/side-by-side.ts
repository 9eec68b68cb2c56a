/** Runs among scripted peers mostly wait, so the sizes of one round of a sweep can share the machine. */
import { availableParallelism } from 'node:os'
import type { RunOptions } from '../../run/run-options.ts'

type Point = Pick<RunOptions, 'peers' | 'nodes' | 'updates' | 'program' | 'protocol'>

/** A member and its peers then need a few percent of a core. */
const LIGHT = { membersPerCore: 2, intervalMsMin: 100 }

/** Whether these points leave the machine idle enough not to disturb each other. */
export function fitSideBySide(points: readonly Point[], cores = availableParallelism()): boolean {
  const isLight = ({ peers, updates, program, protocol }: Point): boolean =>
    peers !== undefined &&
    updates === undefined &&
    !program.facts?.isBusyAmongPeers &&
    protocol.probeIntervalMs >= LIGHT.intervalMsMin
  const members = points.reduce((sum, { nodes }) => sum + nodes, 0)
  return points.length > 1 && points.every(isLight) && members <= LIGHT.membersPerCore * cores
}
