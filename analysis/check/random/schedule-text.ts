/** A schedule in words. */
import {
  formatBytes,
  formatDurationShort,
  formatPercent,
  listed,
  plural,
} from '../../formatting/format.ts'
import { FAULTS, type FaultAmount } from '../../records/fault-kinds.ts'
import type { Schedule, Step } from './schedule.ts'

const RETURNS = {
  restart: 'restart it',
  move: 'restart it at a new address',
  replace: 'start a new member at its address',
}

const time = (ms = 0): string => formatDurationShort(ms / 1000)

const returning = ({ returns, forMs }: Step): string =>
  returns === undefined ? '' : `, and ${RETURNS[returns]} after ${time(forMs)}`

const AMOUNT_TEXTS: Readonly<Record<FaultAmount['unit'], (amount: number) => string>> = {
  share: formatPercent,
  milliseconds: time,
  'bytes-per-second': (amount) => `${formatBytes(amount)}/s`,
}

/** `3 members; cut all packets of member 2 for 4 s; after 1 s, make member 2 leave` */
export function scheduleText({ members, features, steps }: Schedule): string {
  const settings = Object.entries(features).map(([name, value]) => `${name}=${value}`)
  const texts = steps.map((step, index) => {
    const waitMs = step.atMs - (steps[index - 1]?.atMs ?? 0)
    return `${waitMs > 0 ? `after ${time(waitMs)}, ` : ''}${stepText(step, members)}`
  })
  const setUp = plural(members, 'member') + (settings[0] ? ` with ${settings.join(', ')}` : '')
  return [setUp, ...(texts[0] ? texts : ['no fault'])].join('; ')
}

function stepText(step: Step, clusterSize: number): string {
  const {
    kind,
    amount = 0,
    bytes = 16,
    members,
    peers,
    direction,
    protocol,
    largerThanBytes,
    forMs,
  } = step
  const named = (numbers: readonly number[]): string =>
    numbers.length === clusterSize
      ? 'all members'
      : `member${numbers.length > 1 ? 's' : ''} ${listed(numbers.map(String))}`
  const [who, lasting] = [named(members), `for ${time(forMs)}`]
  if (kind === 'updates')
    return `publish ${plural(amount, 'update')} of ${formatBytes(bytes)} on ${who} within ${time(forMs)}`
  if (kind === 'calls') {
    const names = step.names?.length ? ` (${listed(step.names)})` : ''
    return `make ${plural(amount, 'API call')}${names} on ${who} within ${time(forMs)}`
  }
  const [near, far] = direction === 'in' ? ['to', 'from'] : ['from', 'to']
  const ends = direction
    ? `${near} ${who}${peers ? ` ${far} ${named(peers)}` : ''}`
    : `${peers ? `between ${named(peers)} and` : 'of'} ${who}`
  const size = largerThanBytes === undefined ? '' : ` above ${formatBytes(largerThanBytes)}`
  const links = `the ${protocol ? `${protocol.toUpperCase()} ` : ''}packets${size} ${ends} ${lasting}`
  const fault = FAULTS[kind]
  const amountText = fault.amount ? AMOUNT_TEXTS[fault.amount.unit](amount) : ''
  const words = { who, links, lasting, amount: amountText, returning: returning(step) }
  const mutations = step.mutations && ` with ${plural(step.mutations.length, 'recorded mutation')}`
  return (fault.wording?.(words) ?? kind) + (mutations ?? '')
}
