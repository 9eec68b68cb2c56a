/** Garbage collection and event loop delays within the measurement window, counted once per process. */
import type { RuntimeUse } from '../../../analysis/records/run-record.ts'
import type { AgentLife, Totals } from './agent-life.ts'

type RuntimeTotals = NonNullable<Totals['runtime']>
type Duration = RuntimeTotals['telemetryDelay']
type Readings = {
  /** Undefined for a process that started within the window. */
  readonly before: RuntimeTotals | undefined
  readonly after: RuntimeTotals
}

/** Null if no agent reports them. */
export function runtimeUseOf(lives: readonly AgentLife[]): RuntimeUse | null {
  const readings = [...Map.groupBy(lives, ({ process }) => process).values()].flatMap((group) => {
    const after = newest(group.map(({ last }) => last))
    return after === undefined ? [] : { before: newest(group.map(({ base }) => base)), after }
  })
  if (readings.length === 0) return null
  return {
    telemetryDelay: pausesOf(readings, ({ telemetryDelay }) => telemetryDelay),
    gc: {
      protocol: pausesOf(readings, ({ gc }) => gc.protocol),
      telemetry: pausesOf(readings, ({ gc }) => gc.telemetry),
    },
  }
}

function newest(reports: readonly (Totals | undefined)[]): RuntimeTotals | undefined {
  let latest: Totals | undefined
  for (const totals of reports) {
    if (totals?.runtime === undefined) continue
    if (latest === undefined || latest.timeNs <= totals.timeNs) latest = totals
  }
  return latest?.runtime
}

function pausesOf(
  readings: readonly Readings[],
  pick: (totals: RuntimeTotals) => Duration,
): RuntimeUse['gc']['protocol'] {
  let [count, totalNs, maxNs, measuredMaxNs] = [0, 0, 0, 0]
  for (const { before, after } of readings) {
    const current = pick(after)
    const previous = before === undefined ? undefined : pick(before)
    count += current.count - (previous?.count ?? 0)
    totalNs += current.totalNs - (previous?.totalNs ?? 0)
    maxNs = Math.max(maxNs, current.maxNs)
    if (previous !== undefined && current.maxNs > previous.maxNs) {
      measuredMaxNs = Math.max(measuredMaxNs, current.maxNs)
    }
  }
  const orNull = (ns: number) => (ns === 0 ? null : ns / 1e9)
  return {
    count,
    totalS: totalNs / 1e9,
    maxS: orNull(maxNs),
    measuredMaxS: orNull(measuredMaxNs),
  }
}
