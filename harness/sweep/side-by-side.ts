/** Runs among scripted peers mostly wait, so the sizes of a sweep, and several of its rounds, can share the machine. */
import { availableParallelism } from 'node:os'
import type { RunOptions } from '../run/run-options.ts'

type Point = Pick<RunOptions, 'peers' | 'nodes' | 'updates' | 'program' | 'protocol'>

/** A member and its peers then need a few percent of a core. */
const LIGHT = { membersPerCore: 2, intervalMsMin: 100 }
/** Further rounds join the first up to this many members for each core. */
const ROUNDS_MEMBERS_PER_CORE = 3
/** Runs at different times show the machine's drift, so even a sweep of three rounds has two turns. */
const ROUNDS_MAX = 2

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

/** How many rounds of points that fit side by side are measured at the same time. */
export function roundsSideBySide(
  points: readonly Pick<Point, 'nodes'>[],
  cores = availableParallelism(),
): number {
  const members = points.reduce((sum, { nodes }) => sum + nodes, 0)
  return Math.min(ROUNDS_MAX, Math.max(1, Math.floor((ROUNDS_MEMBERS_PER_CORE * cores) / members)))
}
