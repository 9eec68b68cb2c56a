/** A schedule in words. */
import { formatBytes, formatDurationShort, formatPercent, plural } from '../../formatting/format.ts'
import type { Schedule, Step, StepKind } from './schedule.ts'

type Words = { readonly who: string; readonly links: string; readonly lasting: string }

const RETURNS = {
  restart: 'restart it',
  move: 'restart it at a new address',
  replace: 'start a new member at its address',
}

const time = (ms = 0): string => formatDurationShort(ms / 1000)
const share = ({ amount }: Step): string => `${formatPercent(amount)} of`
const returning = ({ returns, forMs }: Step): string =>
  returns === undefined ? '' : `, and ${RETURNS[returns]} after ${time(forMs)}`

const TEXTS: Readonly<Record<StepKind, (step: Step, words: Words) => string>> = {
  cut: (_, { links }) => `cut ${links}`,
  hold: (_, { links }) => `hold back ${links}`,
  replay: (_, { links }) => `record ${links}, then replay them`,
  loss: (step, { links }) => `drop ${share(step)} ${links}`,
  duplicates: (step, { links }) => `duplicate ${share(step)} ${links}`,
  reordering: (step, { links }) => `reorder ${share(step)} ${links}`,
  damage: (step, { links }) => `damage ${share(step)} ${links}`,
  delay: ({ amount }, { links }) => `add ${time(amount)} of delay to ${links}`,
  rate: ({ amount }, { links }) => `allow ${formatBytes(amount)}/s of ${links}`,
  starve: ({ amount }, { who, lasting }) =>
    `make ${who} read packets ${time(amount)} late ${lasting}`,
  'interface-down': (_, { who, lasting }) => `take down the interface of ${who} ${lasting}`,
  join: (_, { who }) => `start a new member that joins through ${who}`,
  pause: (_, { who, lasting }) => `pause ${who} ${lasting}`,
  crash: (step, { who }) => `kill ${who}${returning(step)}`,
  leave: (step, { who }) => `make ${who} leave${returning(step)}`,
  'wrong-key': (_, { who, lasting }) => `give ${who} a wrong key ${lasting}`,
  'wrong-name': (_, { who, lasting }) => `give ${who} another member's name ${lasting}`,
  'wrong-address': (_, { who, lasting }) => `make ${who} advertise a wrong address ${lasting}`,
  updates: ({ amount = 0, bytes, forMs }, { who }) =>
    `publish ${plural(amount, 'update')} of ${formatBytes(bytes ?? 16)} on ${who} within ${time(forMs)}`,
  calls: ({ amount = 0, forMs }, { who }) =>
    `make ${plural(amount, 'API call')} on ${who} within ${time(forMs)}`,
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
  const { members, peers, direction, protocol, largerThanBytes, forMs } = step
  const named = (numbers: readonly number[]): string =>
    numbers.length === clusterSize
      ? 'all members'
      : `member${numbers.length > 1 ? 's' : ''} ${new Intl.ListFormat('en-GB').format(numbers.map(String))}`
  const [who, lasting] = [named(members), `for ${time(forMs)}`]
  const [near, far] = direction === 'in' ? ['to', 'from'] : ['from', 'to']
  const ends = direction
    ? `${near} ${who}${peers ? ` ${far} ${named(peers)}` : ''}`
    : `${peers ? `between ${named(peers)} and` : 'of'} ${who}`
  const size = largerThanBytes === undefined ? '' : ` above ${formatBytes(largerThanBytes)}`
  const links = `the ${protocol ? `${protocol.toUpperCase()} ` : ''}packets${size} ${ends} ${lasting}`
  return TEXTS[step.kind](step, { who, links, lasting })
}
