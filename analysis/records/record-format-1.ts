/**
 * Upgrades run records from format 1 to format 2 without losing any value. Only the fields that changed are handled here.
 * All others are passed through, to be validated by the schema of format 2.
 */
import { z } from 'zod'
import type { Fault } from './fault.ts'
import { currentName } from './former-names.ts'

/** In format 1, a crash and the restart that ends it were separate events. */
const faultEvent = z.object({
  kind: z.enum(['crash', 'died', 'restart']),
  member: z.string(),
  atS: z.number(),
})

const detection = z.looseObject({
  crashedAtS: z.number(),
  restartedAtS: z.number().nullable(),
})

const threshold = z.looseObject({ metric: z.string(), value: z.number().nullable() })

const format1 = z.looseObject({
  implementation: z.looseObject({}),
  measuredUnder: z.looseObject({}),
  config: z.looseObject({
    crashes: z.number().nullable(),
    protocol: z.record(z.string(), z.unknown()),
  }),
  rtt: z.looseObject({}),
  probes: z.looseObject({ ackedIndirect: z.number() }),
  detection: z.array(detection),
  faults: z.array(faultEvent),
  slowest: z.array(z.looseObject({})),
  thresholds: z.array(threshold).default([]),
  warnings: z.array(z.unknown()),
  /** The baseline RTT. */
  floor: z.unknown().default(null),
})

type FaultEvent = { kind: Fault['kind'] | 'restart'; member: string; atS: number }

export const fromFormat1 = format1.transform((record) => {
  const { floor, config, probes, ...same } = record
  const { crashes, protocol, ...keptConfig } = config
  const relayed = {
    code: 'relayed-among-rtts',
    message: `${probes.ackedIndirect} of the RTT samples are indirect acks, which record format 1 did not separate`,
    advice: 'They raise the highest percentiles. A new run counts them separately.',
  }
  return {
    runtime: null,
    ...same,
    schemaVersion: 2,
    world: 'local',
    implementation: { ...record.implementation, settings: protocol },
    measuredUnder: { realtime: false, methodVersion: 1, ...record.measuredUnder },
    config: { ...keptConfig, scenarioOptions: crashes === null ? {} : { crashes } },
    rtt: { segments: null, ...record.rtt },
    relayed: null,
    bareRtt: floor,
    probes,
    detection: record.detection.map(({ crashedAtS, restartedAtS, ...rest }) => {
      return { ...rest, goneAtS: crashedAtS, backAtS: restartedAtS }
    }),
    faults: faultsOf(record.faults),
    slowest: record.slowest.map(({ rttS, ...cycle }) => ({ blame: null, ...cycle, answerS: rttS })),
    thresholds: record.thresholds.map((one) => ({
      ...one,
      metric: currentName(one.metric),
      reason: one.value === null ? 'not measured, or too few samples' : null,
    })),
    warnings: [...record.warnings, ...(probes.ackedIndirect === 0 ? [] : [relayed])],
  }
})

/** Converts events to faults. A member's next event, usually its restart, ends its open fault. */
function faultsOf(events: readonly FaultEvent[]): Fault[] {
  const faults: Fault[] = []
  for (const { kind, member, atS } of events.toSorted((a, b) => a.atS - b.atS)) {
    const last = faults.findLast(({ to, endedAtS }) => endedAtS === null && to?.[0] === member)
    if (last !== undefined) last.endedAtS = atS
    if (kind === 'restart') continue
    const open = { startedAtS: atS, endedAtS: null, agreedAtS: null }
    faults.push({ kind, from: null, to: [member], amount: null, ...open })
  }
  return faults
}
