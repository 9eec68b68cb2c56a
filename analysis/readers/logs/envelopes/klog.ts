/** The header of klog and glog: `W0309 10:00:01.000000 1 cluster.go:42] …`. */
import type { Layer, Level } from '../log-record.ts'
import { leadingTimestamp } from '../timestamps.ts'

const LEVELS: Readonly<Record<string, Level>> = { I: 'info', W: 'warn', E: 'error', F: 'error' }

export function klog(text: string): Layer | undefined {
  const match = /^([IWEF])(\d{4} [\d:.]+) +\d+ ([^\s\]]+)\]/.exec(text)
  if (match === null) return undefined
  const [header, letter = '', time = '', logger] = match
  return {
    message: text.slice(header.length),
    level: LEVELS[letter],
    time: leadingTimestamp(time)?.time,
    logger,
  }
}
