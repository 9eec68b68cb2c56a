/**
 * How many healthy members are suspected because packets get lost, by the SWIM paper (§3.1): a probe fails when the
 * ping or its ack is lost, and one of the four messages on the way through each relay.
 */
import { affectsAllPackets } from '../../records/fault-scope.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { poissonInterval } from '../../statistics/poisson.ts'

export type LossTheory = {
  /** The share of packets that was lost. */
  readonly lost: number
  readonly expected: number
  /** Where 95 of 100 such runs end up. */
  readonly interval: readonly [number, number]
}

/** Undefined unless one share of all packets was lost all the time, and nothing else was done to anybody. */
export function lossTheory({
  faults,
  probes,
  implementation,
  durationS,
  config,
}: Pick<RunRecord, 'faults' | 'probes' | 'implementation' | 'durationS' | 'config'>):
  | LossTheory
  | undefined {
  const [loss, ...others] = faults.filter(({ kind }) => !HARMLESS.has(kind))
  const { relayCount, tcpPing } = implementation.settings
  // The model covers UDP only.
  if (tcpPing === true) return undefined
  if (loss?.kind !== 'loss' || loss.amount === null || others.length > 0) return undefined
  const isPartial =
    !affectsAllPackets(loss) ||
    loss.from !== null ||
    loss.to !== null ||
    (loss.endedAtS ?? durationS) < durationS
  if (isPartial || typeof relayCount !== 'number' || probes.sent === null) return undefined
  const arrives = 1 - loss.amount
  // Neither the prober nor its target can be asked.
  const relays = Math.min(relayCount, config.nodes - 2)
  const fails = (1 - arrives ** 2) * (1 - arrives ** 4) ** relays
  const expected = probes.sent * fails
  return { lost: loss.amount, expected, interval: poissonInterval(expected) }
}

/** Packets that are late by less than a time-out are as good as others. */
const HARMLESS: ReadonlySet<string> = new Set(['delay', 'jitter', 'duplicates', 'reordering'])
