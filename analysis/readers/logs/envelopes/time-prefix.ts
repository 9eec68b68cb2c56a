/** A leading timestamp, bare or in brackets: most loggers, `--timestamps` options and Grafana's text export. */
import type { Layer } from '../log-record.ts'
import { leadingTimestamp } from '../timestamps.ts'

export function timePrefix(text: string): Layer | undefined {
  const rest = text.startsWith('[') ? text.slice(1) : text
  const timestamp = leadingTimestamp(rest)
  return (
    timestamp && {
      message: rest.slice(timestamp.length).replace(/^\]?[:,;]?/, ''),
      time: timestamp.time,
    }
  )
}
