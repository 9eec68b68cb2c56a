/**
 * Identifies how a run was measured, and warns when runs were measured in different ways. A change of
 * method moves a metric although the implementation is no faster or slower.
 */

import type { MeasurementMethods, RunValues } from '../records/comparison.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { PeersRecord } from '../records/peers.ts'
import type { RttSource } from '../records/round-trip.ts'
import type { RunRecord } from '../records/run-record.ts'
import { isBacklogShortened, isUnfinished } from './capacity/backlog.ts'

/**
 * The version of the measurement method, stored in each record. Version 1 is the method of record format 1. Version 2
 * measures the baseline RTT with 15 bytes, and excludes indirect acks from RTT samples. Version 3 includes the member's
 * whole process tree and its span exports in CPU and memory. Version 4 excludes connection set-up and background
 * requests from inferred RTTs. Version 5 pairs messages by their content, and infers the RTT of one kind of request.
 */
export const METHOD_VERSION = 5

const GROUPS: readonly (readonly [keyof MeasurementMethods, string])[] = [
  ['rtt', 'RTT'],
  ['baseline', 'baseline RTT'],
  ['resources', 'CPU and memory'],
  ['peers', 'the costs among scripted peers'],
]

/** These descriptions are stored with comparisons, where they also identify the RTT source. */
const METHODS: Readonly<Record<Exclude<RttSource, 'events'>, string>> = {
  log: 'logged by the member',
  decoder: 'packet timestamps',
  inferred: 'inferred from packets, for one kind of request',
}
const INFERENCE_OF_VERSION_4 = 'inferred from packets'
const FIRST_INFERENCE = `${INFERENCE_OF_VERSION_4}, including connection set-up and background requests`

const UNFINISHED = 'from rest, without the whole backlog'
const OWN_BACKLOG = "from rest to rest, with the member's own backlog"

/** Release 0.6.0 already measured by version 4, but stored 3. */
function methodVersionOf({ measuredUnder, environment }: RunRecord): number {
  const { methodVersion = 2 } = measuredUnder
  return methodVersion === 3 && environment.swimbench === '0.6.0' ? 4 : methodVersion
}

export function methodsOf(record: RunRecord): MeasurementMethods {
  const methodVersion = methodVersionOf(record)
  const { spans } = record.measuredUnder
  const hasIndirectAcks = methodVersion < 2 && (record.probes.ackedIndirect ?? 0) > 0
  const mainProcess = spans ? 'main process only, span exports deferred' : 'main process only'
  return {
    ...(record.rtt !== null && {
      rtt: rttMethodOf(record) + (hasIndirectAcks ? ', including indirect acks' : ''),
    }),
    ...(record.bareRtt !== null && {
      baseline:
        methodVersion < 2
          ? 'format 1 floor, a 9-byte echo that may include setting a timer'
          : '15-byte echo',
    }),
    ...(record.cpu.perAgent !== null && {
      resources: methodVersion < 3 ? mainProcess : 'whole process tree',
    }),
    ...(record.peers && { peers: peersMethodOf(record.peers) }),
  }
}

function peersMethodOf(peers: PeersRecord): string {
  if (peers.backlogS === undefined) return 'as in 0.7.0, without settling and without the backlog'
  if (isUnfinished(peers)) return UNFINISHED
  if (peers.restS !== undefined) return OWN_BACKLOG
  return isBacklogShortened(peers)
    ? "from rest to rest, with the joiners' gossip sent early"
    : 'from rest to rest'
}

/** Whether a run among peers ended before its backlog did. */
export function lacksBacklog({ methods }: Pick<RunValues, 'methods'>): boolean {
  return methods?.peers === UNFINISHED
}

/** Why the backlogs of these runs cannot be compared; undefined if all that have one measured it in the same way. */
export function backlogConflict(runs: readonly Pick<RunValues, 'methods'>[]): string | undefined {
  const finished = runs.filter((run) => !lacksBacklog(run))
  const methods = new Set(finished.flatMap(({ methods }) => methods?.peers ?? []))
  return methods.size > 1 ? 'the runs measured their backlogs in different ways' : undefined
}

/** The source of a run's RTT samples. It is derived for records that predate the `rttSource` field. */
export function rttSourceOf({ implementation, measuredUnder, witnessed }: RunRecord): RttSource {
  const isDecoded = implementation.name !== 'swimbench' && witnessed !== null
  return measuredUnder.rttSource ?? (isDecoded && !measuredUnder.rttMethod ? 'decoder' : 'events')
}

/**
 * The source with whose RTTs those of a run can be compared. Recognizing a format changes how packets are paired, but not
 * their timestamps. So such a run continues the program's inferred ones, and a commit that adds encryption can be judged.
 */
export function comparableRttSource(record: RunRecord): RttSource {
  return record.recognizedFormat === undefined ? rttSourceOf(record) : 'inferred'
}

/** Why the RTTs of these runs cannot be compared; undefined if they have one source and one path. */
export function rttSourceConflict(
  runs: readonly Pick<RunValues, 'methods' | 'circumstances'>[],
): string | undefined {
  const paths = new Set(runs.flatMap(({ circumstances }) => circumstances?.['forwarding'] ?? []))
  if (paths.size > 1) return `the runs have different network paths (${[...paths].join(' and ')})`
  const sources = new Set(
    runs
      .flatMap(({ methods }) => methods?.rtt ?? [])
      .map((method) =>
        [FIRST_INFERENCE, INFERENCE_OF_VERSION_4].includes(method) ? METHODS.inferred : method,
      )
      .map((method) => Object.entries(METHODS).find(([, one]) => one === method)?.[0] ?? 'events'),
  )
  if (sources.size < 2) return undefined
  return `the runs have different RTT sources (${[...sources].join(' and ')})`
}

function rttMethodOf(record: RunRecord): string {
  const { world, implementation, measuredUnder } = record
  if (world === 'simulated') return 'simulated'
  const source = comparableRttSource(record)
  if (source === 'inferred' && methodVersionOf(record) < 4) return FIRST_INFERENCE
  if (source === 'inferred' && methodVersionOf(record) === 4) return INFERENCE_OF_VERSION_4
  if (source !== 'events') return METHODS[source]
  if (measuredUnder.rttMethod !== undefined) return measuredUnder.rttMethod
  if (implementation.name !== 'swimbench') return 'reported by the member'
  // Builds of our agent that report no method sent a cache-warming datagram first, but only on the FFI transport.
  return implementation.transport === 'ffi'
    ? 'timed after a cache-warming datagram'
    : 'send call to receive call'
}

/** A side of a comparison, or a commit in a history. */
type LabelledRuns = { readonly label: string; readonly runs: readonly Pick<RunValues, 'methods'>[] }

/** One warning for each group of metrics that was measured by more than one method. */
export function methodWarnings(sides: readonly LabelledRuns[]): Finding[] {
  return GROUPS.flatMap(([group, title]) => {
    const uses = sides.flatMap(({ label, runs }) =>
      [...new Set(runs.flatMap(({ methods }) => methods?.[group] ?? []))].map((method) => ({
        label,
        method,
      })),
    )
    const byMethod = Map.groupBy(uses, ({ method }) => method)
    if (byMethod.size < 2) return []
    const descriptions = [...byMethod].map(([method, [first, ...rest]]) => {
      return `${first?.label}${rest.length === 0 ? '' : ` and ${rest.length} more`}: ${method}`
    })
    return {
      code: `different-method-${group}`,
      message: `the measurement method for ${title} differs (${descriptions.join('; ')})`,
      advice: `A change in ${title} may come from the method alone. Compare runs that use the same method.`,
    }
  })
}
