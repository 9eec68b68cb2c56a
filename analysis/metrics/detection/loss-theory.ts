/**
 * The number of false suspicions that packet loss causes according to the SWIM paper (§3.1). A probe fails if the ping
 * or its ack is lost, and for every relay one of the four messages of the indirect probe is lost too.
 */
import { FAULTS } from '../../records/fault-kinds.ts'
import { affectsAllPackets } from '../../records/fault-scope.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { poissonInterval } from '../../statistics/poisson.ts'

export type LossTheory = {
  readonly expected: number
  /** The range that contains the count in 95 % of such runs. */
  readonly interval: readonly [number, number]
}

/** Returns undefined unless the only harmful fault was uniform packet loss that lasted until the end of the run. */
export function lossTheory(
  record: Pick<RunRecord, 'faults' | 'probes' | 'implementation' | 'durationS' | 'config'>,
): LossTheory | undefined {
  const { faults, probes, implementation, durationS, config } = record
  const [loss, ...otherFaults] = faults.filter(({ kind }) => !FAULTS[kind].losesNothing)
  const { relayCount, tcpPing } = implementation.settings
  // The model covers UDP only.
  if (tcpPing === true) return undefined
  if (loss?.kind !== 'loss' || loss.amount === null || otherFaults.length > 0) return undefined
  const isPartial =
    !affectsAllPackets(loss) ||
    loss.from !== null ||
    loss.to !== null ||
    (loss.endedAtS ?? durationS) < durationS
  if (isPartial || typeof relayCount !== 'number' || probes.sent === null) return undefined
  const deliveryRate = 1 - loss.amount
  // Neither the prober nor its target can act as a relay.
  const relays = Math.min(relayCount, config.nodes - 2)
  const failureProbability = (1 - deliveryRate ** 2) * (1 - deliveryRate ** 4) ** relays
  const expected = probes.sent * failureProbability
  return { expected, interval: poissonInterval(expected) }
}
