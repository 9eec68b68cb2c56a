/** Looks up a log record in the message tables. */
import { parseLogfmt } from '../../readers/logs/fields.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { memoized } from '../../readers/logs/memoized.ts'
import { quotedLine, redact } from '../../readers/logs/redact.ts'
import { errorOf, type Warning } from '../../readers/logs/warning.ts'
import type { Product } from '../../records/observation.ts'
import { exhaustion, innerFailure, withTwins } from './products/go-errors.ts'
import type { Fact, Message, Row } from './products/message-table.ts'
import { MESSAGE_TABLES } from './products/registry.ts'

/** A message of the gossip layer. */
export type MessageMatch = {
  /** False for a warning or error that matches no message table. Its inner error may still give facts. */
  readonly isKnown: boolean
  readonly facts: readonly Fact[]
  readonly product: Product | undefined
  readonly isWan: boolean
  /** The message with the fields that were used, without secrets. */
  readonly text: string
}

const MESSAGE_CHARS_MAX = 8192
/**
 * journald can export a message as an array of bytes. The `hint` patterns cannot match that, so it is always parsed.
 */
const ENCODED = /"MESSAGE" ?: ?\[/
const HINT = anyOf([ENCODED, ...MESSAGE_TABLES.map(({ hint }) => hint)])
const GOSSIP_LOGGER = anyOf(MESSAGE_TABLES.flatMap(({ gossipLogger }) => gossipLogger ?? []))
const GOSSIP_MESSAGE = /\b(?:memberlist|serf): /
const MEMBERSHIP_TOPIC = new RegExp(
  anyOf([/\b(?:memberlist|gossip)/, ...MESSAGE_TABLES.flatMap(({ topic }) => topic ?? [])]),
  'i',
)
/** These inner errors occur only while the writer shuts down or hands over its leadership. */
const INTERRUPTED =
  /context canceled|use of closed network connection|raft is already shutdown|leadership lost while|node is not the leader/
const TROUBLE = /\b(?:fail|err\b|error|warn|unable|cannot|invalid|unexpected|drop|reject|timeout)/i
/** Matches the start of an info-level failure message that a pager or a line wrap has truncated. */
const CUT_OFF = /^(?:Susp|Mark|EventMemberF)/
const ROWS: readonly { row: Row; product?: Product }[] = MESSAGE_TABLES.flatMap(
  ({ product, rows, sharedRows = [] }) => [
    ...rows.map((row) => ({ row, product })),
    ...sharedRows.map((row) => ({ row })),
  ],
)

const redacted = memoized(redact)
const firstMatchingRow = memoized((text) => ROWS.findIndex(({ row }) => row[0].test(text)))

/** A match's text as one line of limited length. Most texts were just redacted, so that step is a lookup. */
export function quoteOf(text: string): string {
  return quotedLine(redacted(text))
}

/** A cheap prefilter. It returns false for most lines of most logs, which then need no parsing. */
export function mayBeGossip(entry: string): boolean {
  return HINT.test(entry)
}

/** Whether a warning comes from a gossip, ring or membership component. */
export function isAboutMembership({ logger, message }: LogRecord, { head }: Warning): boolean {
  return (
    GOSSIP_LOGGER.test(logger) ||
    GOSSIP_MESSAGE.test(message) ||
    MEMBERSHIP_TOPIC.test(`${logger}\t${head}`)
  )
}

/** Undefined if the record is not from the gossip layer. */
export function matchMessage(
  record: LogRecord,
  isMembershipWarning = false,
): MessageMatch | undefined {
  const { fields, logger, level } = record
  const error = errorOf(record)
  const fullText = record.message + (record.message && error ? ': ' : '') + error
  // Redact before extracting facts, because a seed or a name can contain a secret.
  const text = redacted(fullText.slice(0, MESSAGE_CHARS_MAX))
  let quoted = text
  const message: Message = {
    text,
    isGossipLogger: GOSSIP_LOGGER.test(logger) || GOSSIP_MESSAGE.test(text),
    field(name) {
      const value = redacted(
        parseLogfmt(redacted(record.message)).get(name) ?? fields?.get(name) ?? '',
      )
      if (!quoted.includes(value)) quoted += ` ${name}=${value}`
      return value
    },
  }
  const byField = MESSAGE_TABLES.find(({ field }) => field && fields?.get(field[0]) === field[1])
  const result = (facts: readonly Fact[], product?: Product, isKnown = true): MessageMatch => ({
    isKnown,
    facts: withTwins(facts),
    product:
      (MESSAGE_TABLES.find(({ logger: pattern }) => pattern?.test(logger)) ?? byField)?.product ??
      product,
    isWan: /\.wan\b|\bnomad\b/.test(logger) || /^\(WAN\)|start WAN Serf/i.test(text),
    text: quoted,
  })
  const firstRowIndex = firstMatchingRow(text)
  for (const { row, product } of firstRowIndex < 0 ? [] : ROWS.slice(firstRowIndex)) {
    const match = row[0].exec(text)
    if (match === null) continue
    const groups = [match[1] ?? '', match[2] ?? '', match[3] ?? ''] as const
    const content = typeof row[1] === 'function' ? row[1](groups, message) : row[1]
    if (content === undefined) continue
    const facts = [exhaustion(text) ?? content].flat().map((fact) => ({ subject: '', ...fact }))
    return result(facts, product)
  }
  const isTrouble = message.isGossipLogger
    ? CUT_OFF.test(text) || (level === undefined && TROUBLE.test(text))
    : byField !== undefined && (level === 'warn' || level === 'error')
  if (!isTrouble && !isMembershipWarning) return message.isGossipLogger ? result([]) : undefined
  const exhausted = exhaustion(text)
  if (exhausted !== undefined) return result([exhausted])
  if (INTERRUPTED.test(text)) return result([])
  // Other components also connect to hosts that are not members.
  return result(message.isGossipLogger ? innerFailure(text) : [], undefined, false)
}

function anyOf(patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'))
}
