/** Schedules and a repertoire for tests of the random case. */
import { seededRandom } from '../../agent/runtime/random.ts'
import { drawSchedule } from '../../analysis/check/random/generate.ts'
import { STEP_KINDS } from '../../analysis/check/random/schedule.ts'

export const REPERTOIRE = {
  kinds: STEP_KINDS,
  features: { label: [null, 'a'], buffer: [null, null, 512], reconnectMs: [500] },
  filtersBySize: true,
  paceMs: 1000,
  updateBytesMax: ({ buffer = 1400 }) => buffer - 5,
}

export const drawn = (count, repertoire = REPERTOIRE) =>
  Array.from({ length: count }, (_, seed) => drawSchedule(repertoire, seededRandom(seed, 0)))

export const stepOf = (kind, more = {}) => ({ kind, atMs: 0, forMs: 4000, members: [2], ...more })

export const scheduleOf = (steps = [], more = {}) => ({
  schemaVersion: 1,
  seed: 1,
  members: 3,
  features: {},
  steps,
  ...more,
})

/** The condition of a planted bug: a member leaves while it is cut off. */
export const leavesWhileCut = ({ steps }) =>
  steps.some(
    (cut) =>
      cut.kind === 'cut' &&
      steps.some(
        ({ kind, atMs, members }) =>
          kind === 'leave' &&
          cut.members.includes(members[0]) &&
          atMs >= cut.atMs &&
          atMs <= cut.atMs + cut.forMs,
      ),
  )
