/** Circumstances as a person reads them: `nodes` 8 is "agents 8". Nothing is decided by these words. */
import type { Circumstances } from '../../records/comparison.ts'
import { formatCount, formatDurationShort } from '../format.ts'

type Value = Circumstances[string]

/** Where a key does not say it well by itself. */
const NAMES: Readonly<Record<string, string>> = {
  nodes: 'agents',
  requestedDurationS: 'requested duration',
  warmupS: 'warm-up',
  realtime: 'real-time priority',
  host: 'machine',
  cpuModel: 'CPU',
  memoryGiB: 'memory',
  platform: 'system',
  arch: 'architecture',
}

/** `settings.probeIntervalS` → `probe interval`. */
export function circumstanceName(key: string): string {
  const known = Object.hasOwn(NAMES, key) ? NAMES[key] : undefined
  return (
    known ??
    key
      .replace(/^settings\./, '')
      .replace(/(?<=[a-z])S$/, '')
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .toLowerCase()
  )
}

export function circumstanceText(key: string, value: Value): string {
  if (typeof value === 'string') return value
  if (key === 'spans') return value ? 'on' : 'off'
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (key === 'memoryGiB') return `${value} GiB`
  if (!/[a-z]S$/.test(key)) return formatCount(value)
  // An interval of zero switches off what would happen at it.
  return value === 0 && key.startsWith('settings.') ? 'off' : formatDurationShort(value)
}
