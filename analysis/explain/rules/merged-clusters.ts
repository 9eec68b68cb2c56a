/** Two clusters that should be separate gossip with each other. */

import { hostOf, parseAddress } from '../../readers/member-labels.ts'
import type { Product } from '../../records/observation.ts'
import { byTime, during, hasPurpose, only, spanOf, widened } from '../history/events.ts'
import { type History, PROBE_S_MAX } from '../history/history.ts'
import type { Investigation } from '../locate/investigation.ts'
import { AFTERMATH_S } from '../locate/locate.ts'
import type { Event } from '../model/event.ts'
import { areSeparateInstallations } from '../products/installations.ts'
import { productNamedIn } from '../products/registry.ts'
import type { Rule } from './rule.ts'

const ON_DSKIT: readonly Product[] = ['loki', 'mimir', 'tempo', 'cortex']

/**
 * `TOGETHER_S`: joins this close together come from one state sync, which brings in the whole other cluster. `SYNC_S`:
 * each member starts a state sync at least this often.
 */
const [TOGETHER_S, SYNC_S] = [2, 90]

export const mergedClusters: Rule = {
  cause: 'merged-clusters',
  detect(investigation) {
    const { history } = investigation
    const foreignState = investigation.unexplained(
      'foreign-state:codec',
      'foreign-state:service',
      'foreign-state:instance',
      'foreign-state:bootstrap',
    )
    const misdirected = investigation.unexplained('misdirected')
    const contacts = [
      ...contactsBetweenClusters(history, misdirected.length > 0),
      ...mixedList(history),
      ...joinsAfterUnknownPing(history, misdirected),
    ]
    if (foreignState.length === 0 && contacts.length === 0) return []
    // An unknown codec alone can also come from another version, or from a feature that is off in one component.
    const isCertain =
      only(foreignState, 'foreign-state:service').length > 0 ||
      (foreignState.length > 0 && contacts.length > 0)
    const evidence = [...foreignState, ...contacts].sort(byTime)
    // The merge began when a lost member's address was reused, so that member's failures belong to this problem.
    const symptoms = misdirected.concat(
      [...Map.groupBy(misdirected, ({ subject }) => subject)].flatMap(([member, pings]) =>
        investigation.failuresOf(member, widened(spanOf(pings), AFTERMATH_S)),
      ),
      misdirected.length === 0 ? [] : sentWhileVacant(investigation, spanOf(misdirected).fromS),
    )
    const variant =
      only(foreignState, 'foreign-state:bootstrap').length > 0 ? 'bootstrap' : undefined
    return [{ member: undefined, evidence, symptoms, isCertain, variant }]
  },
}

/** Returns the rows of a pasted dskit ring or member list if it contains pods from two installations. */
function mixedList({ events, profile }: History): Event[] {
  const rows = profile.transport === 'tcp' ? only(events, 'listed:alive', 'listed:suspect') : []
  return areSeparateInstallations(rows.map(({ subject }) => subject)) ? rows : []
}

/**
 * Finds this sign of a merge: a member that already has peers gets a ping for an unknown name from an unknown sender,
 * and the sender then joins together with other new members. A sender from the same cluster would have been listed
 * since the member started.
 */
function joinsAfterUnknownPing(history: History, misdirected: readonly Event[]): Event[] {
  return [...Map.groupBy(misdirected, ({ observer }) => observer)].flatMap(([member, pings]) => {
    const changes = history
      .of(member)
      .filter(({ traits, subject }) => traits.kind === 'membership' && subject !== member)
    const firstReports = new Map(changes.toReversed().map((change) => [change.subject, change]))
    const isNew = (change: Event): boolean =>
      change.signal === 'membership:alive' && firstReports.get(change.subject) === change
    const byHost = new Map(
      [...firstReports.values()].map((report) => [
        hostOf(('address' in report.traits && report.traits.address) || ''),
        report,
      ]),
    )
    for (const { traits, subject, atS } of pings) {
      if (traits.kind !== 'misdirected' || traits.sender === undefined) continue
      const join = byHost.get(traits.sender)
      if (!join || !isNew(join) || join.atS < atS - TOGETHER_S || join.atS > atS + SYNC_S) continue
      const wasKnown = (change: Event | undefined): boolean =>
        change !== undefined && change.atS < join.atS - 2 * TOGETHER_S
      if (!wasKnown(changes[0]) || wasKnown(firstReports.get(subject))) continue
      const newcomers = during(changes, widened(spanOf([join]), TOGETHER_S)).filter(isNew)
      if (newcomers.length > 1) return [...pings, ...newcomers]
    }
    return []
  })
}

/**
 * Returns failed sends from the time when the reused address was unassigned. They are selected by time, because logs do
 * not say which member had the address.
 */
function sentWhileVacant(investigation: Investigation, reusedAtS: number): Event[] {
  const span = { fromS: reusedAtS - AFTERMATH_S, toS: reusedAtS + PROBE_S_MAX }
  return during(investigation.unexplained(), span).filter(
    (event) => hasPurpose(event, 'packet') && parseAddress(event.subject) !== undefined,
  )
}

/**
 * Finds events in which a member lists, probes or syncs with a peer that is named after another product or
 * installation, or that shares none of its seeds. A ping meant for such a peer counts too: it passed the label check,
 * so the gossip that comes with it is accepted.
 */
function contactsBetweenClusters(history: History, wasAddressReused: boolean): Event[] {
  if (history.profile.transport !== 'tcp') return []
  const isListed = ({ traits }: Event): boolean =>
    ['suspicion', 'membership', 'probe', 'misdirected'].includes(traits.kind) ||
    (traits.kind === 'identity' && traits.isSync === true)
  const seedsOf = sharedSeeds(history)
  const isForeignByPair = new Map<string, boolean>()
  return history.events.filter((event) => {
    const { observer, subject } = event
    if (!isListed(event) || subject === '' || observer === subject) return false
    const pair = `${observer} ${subject}`
    const isForeign =
      isForeignByPair.get(pair) ??
      (areOfDifferentProducts(observer, subject, history) ||
        (history.namesakeFile(observer) === undefined &&
          areSeparateInstallations([observer, subject])) ||
        (wasAddressReused && areDisjoint(seedsOf.get(observer), seedsOf.get(subject))))
    isForeignByPair.set(pair, isForeign)
    return isForeign
  })
}

/**
 * Whether the two members run different dskit products. A name taken from a file's path is not evidence, so in that
 * case the observer's product is detected from its log messages.
 */
function areOfDifferentProducts(observer: string, subject: string, history: History): boolean {
  const detectedProducts = ON_DSKIT.filter((product) => history.products.has(product))
  const observerProduct =
    history.namesakeFile(observer) === undefined
      ? productNamedIn(observer)
      : detectedProducts.find(() => detectedProducts.length === 1)
  const subjectProduct = productNamedIn(subject)
  return (
    observerProduct !== subjectProduct &&
    [observerProduct, subjectProduct].every((one) => one !== undefined && ON_DSKIT.includes(one))
  )
}

function areDisjoint(
  observerSeeds: readonly string[] = [],
  subjectSeeds: readonly string[] = [],
): boolean {
  return (
    observerSeeds.length > 0 &&
    subjectSeeds.length > 0 &&
    !observerSeeds.some((seed) => subjectSeeds.includes(seed))
  )
}

/**
 * Maps each log writer to the seeds that identify its cluster: an address list that other writers share, or else
 * service names.
 */
function sharedSeeds(history: History): Map<string, readonly string[]> {
  const lists = Map.groupBy(history.writers, (member) =>
    history.configuration.seedsOf(member).toSorted().join(' '),
  )
  const seeds = new Map<string, readonly string[]>()
  for (const [list, members] of lists) {
    const addresses = list.split(' ')
    const isShared = members.length > 1 && addresses.every(parseAddress)
    for (const member of members)
      seeds.set(member, isShared ? addresses : servicesOf(member, history))
  }
  return seeds
}

/**
 * Returns the service names among a member's seeds. Seeds that name single members can differ within a cluster, but a
 * service name is the same for all members.
 */
function servicesOf(member: string, { configuration, identities }: History): string[] {
  return configuration
    .seedsOf(member)
    .filter((seed) => /^dns(?:srv(?:noa)?)?\+/.test(seed))
    .map((seed) => seed.replace(/^\w+\+(?:_[\w-]+\.)*|[.:].*/g, ''))
    .filter((name) => identities.aliasesOf(identities.memberOf(name)).length === 0)
}
