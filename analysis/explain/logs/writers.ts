/** Separates the members that share one label, as in `cat *.log`, by the identity that each logs at its start. */
import { factOf, isBanner, type LogEvent } from './log-event.ts'
import { hostOf } from './products/go-errors.ts'

/** memberlist announces the local member first, at most this long after the process starts. */
const OWN_JOIN_WITHIN_S = 60
/** Alertmanager's name, and the suffix of dskit's, are random at every start. */
const RANDOM_PART = /^[\dA-Z]{26}$|-[\da-f]{8}$/

type Identity = { name: string; address: string }
type Writer = Identity & { readonly label: string }

export class Writers {
  readonly #label: string
  readonly #earlierWriters = new Map<string, Writer>()
  #current: Writer

  constructor(label: string) {
    this.#label = label
    this.#current = { label, name: '', address: '' }
  }

  /** Splits events, oldest first, into runs by one writer. Adds a `self` fact to a member's own join. */
  *attribute(events: readonly LogEvent[]): Generator<[label: string, events: LogEvent[]]> {
    for (const run of splitAtStarts(events)) {
      markOwnJoin(run)
      this.#switchTo(identityIn(run))
      yield [this.#current.label, run]
    }
  }

  #switchTo({ name, address }: Identity): void {
    const current = this.#current
    if (differ(name, current.name) || differ(address, current.address)) {
      this.#earlierWriters.set(`${current.name} ${current.address}`, current)
      this.#current = this.#earlierWriters.get(`${name} ${address}`) ?? {
        label: `${this.#label}#${this.#earlierWriters.size + 1}`,
        name,
        address,
      }
    } else {
      current.name ||= name
      current.address ||= address
    }
  }
}

export function differ(one: string, other: string): boolean {
  // Names that differ only by a dotted suffix count as equal: Consul's `web1` and Nomad's `web1.global` write to the
  // same host's journal.
  return (
    one !== '' && other !== '' && !`${one}.`.startsWith(`${other}.`) && !other.startsWith(`${one}.`)
  )
}

export function splitAtStarts(events: readonly LogEvent[]): LogEvent[][] {
  const runs: LogEvent[][] = [[]]
  let name = ''
  let isPastBanner = false
  for (const event of events) {
    const statedName = isBanner(event) ? (factOf(event, 'self')?.subject ?? '') : ''
    if ((isPastBanner && factOf(event, 'started')) || differ(statedName, name)) {
      runs.push([])
      name = ''
      isPastBanner = false
    }
    name ||= statedName
    isPastBanner ||= event.facts.length > 0 && !isBanner(event)
    runs.at(-1)?.push(event)
  }
  return runs
}

function markOwnJoin(run: readonly LogEvent[]): void {
  const start = run.find((event) => factOf(event, 'started')) ?? firstJoinAttempt(run)
  if (start === undefined) return
  const selfFacts = run.filter(isBanner).flatMap((event) => factOf(event, 'self') ?? [])
  const name = selfFacts.find(({ subject }) => subject !== '')?.subject
  const eventsAfterBanner = run.filter(
    (event) =>
      event.facts.length > 0 &&
      !isBanner(event) &&
      !factOf(event, 'unroutable') &&
      [start.product, 'serf', 'memberlist'].includes(event.product),
  )
  const event =
    name === undefined
      ? firstJoin(eventsAfterBanner)
      : eventsAfterBanner.find((next) => factOf(next, 'membership')?.subject === name)
  const join = event && factOf(event, 'membership')
  if (!event || join?.state !== 'alive' || Math.abs(event.atS - start.atS) > OWN_JOIN_WITHIN_S)
    return
  event.facts = [{ kind: 'self', subject: join.subject, address: join.address }, ...event.facts]
}

/** Stands in for a missing banner if one address was listed before it, since peers are listed only afterwards. */
function firstJoinAttempt(run: readonly LogEvent[]): LogEvent | undefined {
  const events = run.filter(({ facts }) => facts.length > 0)
  const at = events.findIndex((one) => {
    const { seeds, isSync, isJoining } = factOf(one, 'self') ?? {}
    return isJoining || (seeds && !isSync)
  })
  const hosts = events.slice(0, Math.max(0, at)).map((one) => factOf(one, 'membership')?.address)
  return new Set(hosts).size === 1 && hosts[0] ? events[at] : undefined
}

/** Returns the first join, skipping the WAN join (`name.datacenter`) that a Consul server logs before its LAN join. */
function firstJoin(events: readonly LogEvent[]): LogEvent | undefined {
  const joins = events.filter((event) => !factOf(event, 'stream')).sort((a, b) => a.atS - b.atS)
  const [first, second] = joins.slice(0, 2).map((event) => factOf(event, 'membership')?.subject)
  return first?.startsWith(`${second}.`) ? joins[1] : joins[0]
}

export function identityIn(run: readonly LogEvent[]): Identity {
  const selfFacts = run.flatMap((event) =>
    factOf(event, 'refutation') ? [] : (factOf(event, 'self') ?? []),
  )
  const name =
    selfFacts.find(({ subject }) => subject !== '')?.subject.replace(RANDOM_PART, '') ?? ''
  const address = selfFacts.findLast((self) => self.address)?.address ?? ''
  // Without a stable name, keep the port: it is the only way to distinguish members on the same host.
  return { name, address: name === '' ? address : hostOf(address) }
}
