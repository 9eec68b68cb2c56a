/** The time, level, logger and names that precede a message in plain text. */

import { isMessageField } from '../fields.ts'
import { type Layer, type Level, parseLevel } from '../log-record.ts'
import { leadingTimestamp } from '../timestamps.ts'

/** A leading timestamp, bare or in brackets: most loggers, `--timestamps` options and Grafana's text export. */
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

const KLOG_LEVELS: Readonly<Record<string, Level>> = {
  I: 'info',
  W: 'warn',
  E: 'error',
  F: 'error',
}

/** The header of klog and glog: `W0309 10:00:01.000000 1 cluster.go:42] …`. */
export function klog(text: string): Layer | undefined {
  const match = /^([IWEF])(\d{4} [\d:.]+) +\d+ ([^\s\]]+)\]/.exec(text)
  if (match === null) return undefined
  const [header, letter = '', time = '', logger] = match
  return {
    message: text.slice(header.length),
    level: KLOG_LEVELS[letter],
    time: leadingTimestamp(time)?.time,
    logger,
  }
}

const LEVEL_PREFIX =
  /^(?:\[ ?([A-Za-z]{3,8}) ?\]:?|([A-Z]{3,8})(?:\[\d+\]|:|(?=[\s[]))|([a-z]{4,7})(?:\t| {2})|(Err):)/

/** A leading level: `[WARN]`, `WARN`, logrus's `WARN[0012]`, zap's `warn<tab>`. */
export function levelPrefix(text: string): Layer | undefined {
  const match = LEVEL_PREFIX.exec(text)
  if (match === null) return undefined
  const level = parseLevel(match[1] ?? match[2] ?? match[3] ?? match[4])
  return level && { message: text.slice(match[0].length), level }
}

const LOGGER_PREFIX =
  /^((?:agent|consul|nomad|serf|memberlist)(?:\.(?!log\b)[a-z_]+)*(?=: )|[\w/@.-]+\.go:\d+|[\w-]+\[\d+\]):?\s/

/** A logger or source file before the message: `agent.server.serf.lan: …`, `net.go:210: …`, `consul[611]: …`. */
export function loggerPrefix(text: string): Layer | undefined {
  const match = LOGGER_PREFIX.exec(text)
  return match ? { message: text.slice(match[0].length), logger: match[1] } : undefined
}

const BRACKETED = /^\[(\w[\w./-]*)(?: [\w.-]+)?\]:?\s/
const NAME = /^(\w[\w./@-]*)(?:[:,;]\s*|\s+(?:› )?)/
const LINE_START =
  /^(?:\{"|"\d{4}|(?:ts|t|time|level|caller)=|\[[A-Z]{3,5}\]|(?:DEBU|INFO|WARN|ERRO)\[|[IWE]\d{4} |==> |(?:\|\s+)?\* Failed|(?:memberlist|serf): |(?:Node name|Datacenter|(?:Cluster|Bind|Advertise) [Aa]ddrs?): )/
const TIME_OR_ID = /^\d{9,}(?:\.\d+)?$/
const NAMES_MAX = 3

/**
 * Names before a complete log line: stern (`[namespace] pod container …`), kubetail (`[pod] …`), pdsh (`host: …`)
 * and the like. Plain words count as a prefix only if what follows starts like a log line.
 */
export function namePrefix(text: string): Layer | undefined {
  const bracketed = BRACKETED.exec(text)
  if (bracketed) return { message: text.slice(bracketed[0].length), tag: bracketed[1] }
  const names: string[] = []
  let message = text
  while (names.length < NAMES_MAX) {
    const [prefix, name = ''] = NAME.exec(message) ?? []
    // A capitalized word starts a sentence.
    if (prefix === undefined || /^[A-Z][a-z]+ /.test(prefix)) return undefined
    if (text.startsWith(`${names[0]}:`)) return undefined
    names.push(name)
    message = message.slice(prefix.length)
    if (!LINE_START.test(message) && !leadingTimestamp(message)) continue
    const origin = names.filter(
      (word) => parseLevel(word) === undefined && !TIME_OR_ID.test(word) && !isMessageField(word),
    )
    return {
      message,
      tag: origin.at(-2) ?? origin[0],
      level: names.map(parseLevel).find(Boolean),
      marks:
        origin.length > 1 ? new Map(origin.map((word, at) => [`word ${at + 1}`, word])) : undefined,
    }
  }
  return undefined
}
